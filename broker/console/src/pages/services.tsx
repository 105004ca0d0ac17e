// Services, and the requests and instances of one.
import { useState } from "preact/hooks";
import { ago, number, visible, word } from "../format";
import { ChangeDialog } from "../parts/change";
import { Mesh } from "../parts/mesh";
import { Badge, Empty, Healthy, Notice, Page, Tile } from "../parts/page";
import { Requests, errorShare, rate } from "../parts/requests";
import { Filter, Pager, Table, listParameters } from "../parts/table";
import { usePoll } from "../poll";
import { href, parameter } from "../route";
import type { Instance, List, ServiceMesh, ServiceSums } from "../types";

const NOT_UP = ["starting", "draining", "suspect", "down"] as const;

const versionsOf = (service: ServiceSums): string =>
  visible(Object.entries(service.versions).sort(([one], [other]) => one.localeCompare(other, "en", { numeric: true })).map(([version, up]) => `${version || "no version"} (${number(up)})`).join(", ") || "-", 300);
const notUpOf = (service: ServiceSums): string => NOT_UP.filter((state) => service[state]).map((state) => `${number(service[state])} ${state}`).join(", ") || "-";

/** A server does not have to register, and then it is no instance. */
const isUnregistered = (service: ServiceSums): boolean => Boolean(service.subjects) && service.up === 0 && !NOT_UP.some((state) => service[state]);

function splitOf({ split }: ServiceSums): string {
  const sum = split.reduce((all, part) => all + part.weight, 0);
  return visible(split.map((part) => `${part.versions}: ${number((100 * part.weight) / sum)} %`).join(", ") || "-");
}

export function ServicesPage() {
  const { data: services, error } = usePoll<List<ServiceSums>>("services", listParameters());
  const upOf = ({ up, first_up }: ServiceSums) => (up === 0 ? <Badge kind="problem">none</Badge> : visible(first_up.join(", "), 300) + (up > first_up.length ? ` and ${number(up - first_up.length)} more` : ""));
  return (
    <Page title="Services" command="sluice service list" error={error} actions={<Filter label="Filter by name" />}>
      {services && (
        <>
          {services.total === 0 && (parameter("find") ? <Empty>No service has such a name.</Empty> : <Empty command="sluice service run orders --port 8080 -- ./orders">No service that you may see has registered or serves a subject.</Empty>)}
          {services.total > 0 && (
            <Table label="Services" rows={services.items} keyOf={(service) => service.name} columns={[
              { name: "Service", cell: ({ name }) => <a href={href("service", { name })}>{visible(name)}</a> },
              { name: "Instances that are up", cell: (service) => (isUnregistered(service) ? <span class="quiet">serves, but has not registered</span> : upOf(service)) },
              { name: "Their versions", cell: versionsOf },
              { name: "Not up", cell: notUpOf },
              { name: "Traffic split", cell: (service) => <>{splitOf(service)}{service.rollout && <span class="quiet"> (rollout)</span>}</> },
            ]} />
          )}
          <Pager total={services.total} />
          <Requests find={parameter("find")} />
        </>
      )}
    </Page>
  );
}

function Checks({ instance }: { instance: Instance }) {
  return (
    <>
      {instance.checks.map((check) => <div>{check.by}: {check.status} <span class="quiet">{visible(check.output, 300)}</span></div>)}
      {instance.drain_reason !== null && <div>drained <span class="quiet">{visible(instance.drain_reason, 300)}</span></div>}
    </>
  );
}

export function ServicePage() {
  const name = parameter("name") ?? "";
  const { data: service, error } = usePoll<ServiceSums & ServiceMesh & { instances: Instance[]; total: number }>("service", { name, ...listParameters() });
  const [drained, setDrained] = useState<Instance>();
  const verbOf = (instance: Instance) => (instance.drain_reason === null ? "Drain" : "End the drain");
  const drain = (instance: Instance) => <button class="link" aria-label={`${verbOf(instance)} ${visible(instance.id)}`} onClick={() => setDrained(instance)}>{verbOf(instance)}…</button>;
  const links = [["logs", "Its logs"], ["traces", "Its traces"], ["config", "Its configuration"]];
  const actions = <><Filter label="Filter by id or host" />{links.map(([page, label]) => <a class="button" href={href(page, { service: name })}>{label}</a>)}</>;
  return (
    <Page title={"Service " + name} command={"sluice service describe " + word(name)} error={error} actions={actions}>
      {service && (
        <>
          <div class="tiles">
            {service.requests_per_second !== undefined && (
              <>
                <Tile label="Requests" unit="a second">{rate(service.requests_per_second)}</Tile>
                <Tile label="Errors" note={`${number(service.errors)} of ${number(service.requests)} in the last minute`}>{errorShare(service)}</Tile>
              </>
            )}
            {!isUnregistered(service) && <Tile label="Up" note={NOT_UP.some((state) => service[state]) ? notUpOf(service) : undefined}>{number(service.up)}</Tile>}
            {!isUnregistered(service) && <Tile label="Versions that are up">{versionsOf(service)}</Tile>}
            {service.split.length > 0 && <Tile label="Traffic split">{splitOf(service)}</Tile>}
            {service.rollout && <Tile label="Rollout">{visible(service.rollout.version)} at {number(service.rollout.percent)} %</Tile>}
          </div>
          {service.up === 0 && !isUnregistered(service) && <Notice kind="problem">No instance is up, so calls to this service fail.</Notice>}
          <Requests service={name} />
          <Mesh name={name} service={service} />
          <h2>Instances</h2>
          {service.total > 0 && <Table label="Instances" action={drain} rows={service.instances} keyOf={(instance) => `${instance.node} ${instance.id}`} columns={[
            { name: "Instance", cell: (instance) => <>{visible(instance.id)} <span class="quiet">{visible([...instance.tags, ...Object.entries(instance.meta).filter(([key]) => key !== "version" && key !== "sluice-refused").map((pair) => pair.join("="))].join(", "), 200)}</span>{instance.meta["sluice-refused"] && <> <a href={href("settings", { service: name })}>refuses a setting</a></>}</> },
            { name: "State", cell: ({ state }) => (state === "up" ? <Healthy>up</Healthy> : <Badge kind={state === "down" ? "problem" : "warning"}>{state}</Badge>) },
            { name: "Address", cell: (instance) => visible(instance.endpoints.map((one) => `${one.host}:${one.port}${one.name === "mesh" ? " (mesh)" : ""}`).join(", ") || instance.node) },
            { name: "Version", cell: (instance) => visible(instance.version || "-") },
            { name: "Checks", cell: (instance) => <Checks instance={instance} /> },
            { name: "Changed", figure: true, cell: (instance) => ago(instance.changed_ms) },
          ]} />}
          {service.total === 0 && <Empty>{parameter("find") ? "No instance has such an id or host." : "No server has registered. Registering gives a server a version, and lets you drain it."}</Empty>}
          <Pager total={service.total} />
          {drained && (
            <ChangeDialog title={`${verbOf(drained)}: ${drained.id}`} call="service/drain" action={verbOf(drained)} onClose={() => setDrained(undefined)}
              body={{ name, id: drained.id, node: drained.node, end: drained.drain_reason !== null }} />
          )}
        </>
      )}
    </Page>
  );
}
