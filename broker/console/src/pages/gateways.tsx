// One set of gateways, with its routes and webhooks.
import type { VNode } from "preact";
import { ago, count, number, visible } from "../format";
import { type Fields, type RouteFigures, otlpFigures, routeFigures, sum, textOf, textsOf, webhookFigures } from "../gateways/figures";
import { Nats } from "../gateways/nats";
import { CallTiles, SetProblems, p99Of, placeOf } from "../gateways/parts";
import { type Definition, type GatewaySet, chosenSet, hrefInSet, nameFlag, useGatewaySet } from "../gateways/set";
import { Tabs } from "../parts/navigation";
import { Badge, Command, Empty, Healthy, Page, Tile } from "../parts/page";
import { type Column, Filter, Table } from "../parts/table";
import { href, parameter } from "../route";

const FIRST_ROUTE = "sluice gateway route create orders /orders --service orders --public";
const FIRST_WEBHOOK = "sluice gateway webhook create acme --topic orders --url https://acme.example/in";

const isFound = ({ name, row }: Definition): boolean => `${name} ${row.value}`.toLowerCase().includes(parameter("find")?.toLowerCase() ?? "");

function Target({ fields }: { fields: Fields }): VNode {
  const kind = ["service", "request", "publish", "stream"].find((one) => textOf(fields[one]));
  if (!kind) return fields.check === true ? <>check</> : <Badge kind="problem">unreadable</Badge>;
  const name = textOf(fields[kind]);
  return <><div class="quiet">{kind}</div>{kind === "request" ? visible(name, 100) : <a href={href(kind === "service" ? "service" : "topic", { name })}>{visible(name, 100)}</a>}</>;
}

const ROUTE_FIGURES: Column<RouteFigures>[] = [
  { name: "Calls", sort: "calls", figure: true, cell: ({ calls }) => number(calls) },
  { name: "Failed", sort: "failed", figure: true, cell: ({ failed }) => number(failed) },
  { name: "Refused", sort: "refused", figure: true, cell: ({ refused }) => number(refused) },
  { name: "p99", figure: true, cell: p99Of },
  { name: "Streams", figure: true, cell: ({ streams }) => number(streams) },
];

function Routes({ set }: { set: GatewaySet }): VNode {
  if (set.routes.length === 0) return <Empty command={FIRST_ROUTE + nameFlag(set.name)}>There is no route that you may see.</Empty>;
  const sort = (["calls", "failed", "refused"] as const).find((one) => one === parameter("sort"));
  const rows = set.routes.filter(isFound).map((route) => ({ ...route, ...routeFigures(set.gateways, route.name) }));
  if (sort) rows.sort((one, other) => other[sort] - one[sort]);
  return rows.length === 0 ? <Empty>No route has such a text.</Empty> : (
    <Table<Definition & RouteFigures> label="Routes" rows={rows} most={25} keyOf={({ name }) => name} sorted={sort ?? "name"} columns={[
      { name: "Route", sort: "name", cell: ({ name, fields }) => <><a href={hrefInSet("route", set.name, { name })}>{visible(name || '""', 100)}</a><div class="quiet">{placeOf(fields)}</div></> },
      { name: "Target", cell: ({ fields }) => (fields ? <Target fields={fields} /> : "?") },
      { name: "Callers", cell: ({ fields }) => (fields?.public === true ? "everybody" : visible(textsOf(fields?.allow).join(", ") || "?", 80)) },
      ...(set.figures === "read" ? ROUTE_FIGURES : []),
    ]} />
  );
}

/** The query of a URL may hold a secret. */
const receiverOf = (fields?: Fields): string => visible(textOf(fields?.url).replace(/\?.*/s, "?…") || "?", 120);

function Webhooks({ set }: { set: GatewaySet }): VNode {
  if (set.webhooks.length === 0) return <Empty command={FIRST_WEBHOOK + nameFlag(set.name)}>There is no webhook that you may see.</Empty>;
  const queues = new Map(set.queues.map((queue) => [queue.name, queue]));
  const rows = set.webhooks.filter(isFound).map((one) => ({
    ...one, ...webhookFigures(set.gateways, one.name), topic: textOf(one.fields?.topic), queue: queues.get(`${set.name}.webhook.${one.name}`),
  }));
  return rows.length === 0 ? <Empty>No webhook has such a text.</Empty> : (
    <Table label="Webhooks" rows={rows} most={25} keyOf={({ name }) => name} columns={[
      { name: "Webhook", cell: ({ name, queue }) => (queue ? <><a href={href("queue", { name: queue.name })}>{visible(name, 100)}</a> {queue.paused && <Badge kind="warning">paused</Badge>}</> : visible(name, 100)) },
      { name: "Topic", cell: ({ topic }) => (topic ? <a href={href("topic", { name: topic })}>{visible(topic, 100)}</a> : "?") },
      { name: "Receiver", cell: ({ fields, lastError }) => <>{receiverOf(fields)}{lastError && <div class="quiet">Last attempt: {visible(lastError, 200)}</div>}</> },
      { name: "Delivered", figure: true, cell: ({ delivered }) => number(set.figures === "read" ? delivered : null) },
      { name: "Ready", figure: true, cell: ({ queue }) => number(queue?.jobs.ready) },
      { name: "Waiting", figure: true, cell: ({ queue }) => number(queue?.jobs.waiting) },
      { name: "Dead", figure: true, cell: ({ queue }) => number(queue?.jobs.dead) },
    ]} />
  );
}

function Otlp({ set }: { set: GatewaySet }): VNode | null {
  const rows = otlpFigures(set.gateways);
  return rows.length === 0 ? null : (
    <section>
      <h2>OpenTelemetry</h2>
      <Table label="OpenTelemetry" rows={rows} keyOf={({ signal }) => signal} columns={[
        { name: "Signal", cell: ({ signal }) => signal },
        { name: "Requests", figure: true, cell: ({ requests }) => number(requests) },
        { name: "Refused", figure: true, cell: ({ refused }) => number(refused) },
        { name: "Stored items", figure: true, cell: ({ stored }) => number(stored) },
        { name: "Rejected items", figure: true, cell: ({ rejected }) => number(rejected) },
        { name: "Last error", cell: ({ lastError, lastErrorMs }) => (lastError ? <>{ago(lastErrorMs, set.nowMs)}<div class="quiet">{visible(lastError, 300)}</div></> : "-") },
      ]} />
    </section>
  );
}

function Instances({ set }: { set: GatewaySet }): VNode {
  return (
    <Table label="Instances" rows={set.gateways} keyOf={({ id }) => id} columns={[
      { name: "Gateway", cell: ({ id }) => visible(id, 100) },
      { name: "State", cell: ({ state }) => (state === "up" ? <Healthy>up</Healthy> : <Badge kind={state === "silent" ? "warning" : "note"}>{visible(state.slice(0, 12))}</Badge>) },
      { name: "Listens at", cell: ({ listen }) => visible(listen.join(" ") || "-", 200) },
      { name: "Version", cell: ({ version }) => visible(version, 40) },
      { name: "Connections", figure: true, cell: ({ startedMs, connections }) => (startedMs ? number(connections) : "-") },
      { name: "Started", figure: true, cell: ({ startedMs }) => ago(startedMs || null, set.nowMs) },
    ]} />
  );
}

function FirstCommands({ name }: { name: string }): VNode {
  return (
    <div class="empty">
      <p>There is no gateway that you may see. A gateway lets browsers and partners reach services and topics by HTTP.</p>
      {["sluice-gateway", FIRST_ROUTE].map((command) => <p><Command text={command + nameFlag(name)} /></p>)}
    </div>
  );
}

function WholeSet({ set }: { set: GatewaySet }): VNode {
  const { gateways } = set;
  if (gateways.length + set.routes.length + set.webhooks.length === 0) return set.figures === "denied" ? <SetProblems set={set} /> : <FirstCommands name={set.name} />;
  return (
    <>
      {set.figures === "read" && (
        <CallTiles figures={routeFigures(gateways)}>
          <Tile label="Without a route">{number(sum(gateways.map((one) => one.withoutRoute)))}</Tile>
          <Tile label="Gateways up" note={count(sum(gateways.map((one) => one.connections)), "connection")}>{number(gateways.filter(({ state }) => state === "up").length)}</Tile>
        </CallTiles>
      )}
      <SetProblems set={set} />
      <section><h2>Routes</h2><Routes set={set} /></section>
      <section><h2>Webhooks</h2><Webhooks set={set} /></section>
      <Otlp set={set} />
      <Nats gateways={gateways} />
      {gateways.length > 0 && <section><h2>Instances</h2><Instances set={set} /><p class="quiet">Each gateway counts from its start.</p></section>}
    </>
  );
}

export function GatewaysPage(): VNode {
  const name = chosenSet();
  const { data: set, error } = useGatewaySet(name);
  const accessLog = set?.figures === "read" && <a class="button" href={href("records", { topic: name + ".access" })}>Access log</a>;
  return (
    <Page title="Gateways" command={"sluice gateway status" + nameFlag(name)} error={error} actions={<><Filter label="Filter by any text" />{accessLog}</>}>
      {set && (
        <>
          {set.sets.length > 1 && <Tabs label="Sets of gateways" current={visible(name, 64)} tabs={set.sets.map((one) => [visible(one, 64), hrefInSet("gateways", one)])} />}
          <WholeSet set={set} />
        </>
      )}
    </Page>
  );
}
