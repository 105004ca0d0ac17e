// One route of a set of gateways: its figures, refusals, callers and fields.
import type { VNode } from "preact";
import { moment, number, visible, word } from "../format";
import { type Counts, routeFigures } from "../gateways/figures";
import { CallTiles, SetProblems, p99Of } from "../gateways/parts";
import { type Definition, type GatewaySet, chosenSet, hrefInSet, nameFlag, useGatewaySet } from "../gateways/set";
import { Notice, Page, Tile } from "../parts/page";
import { Table } from "../parts/table";
import { href, parameter } from "../route";

/** The records of the access log that have these fields. */
function accessLog(set: string, fields: Record<string, string>): string {
  const where = Object.entries(fields).map(([name, value]) => `value.${name} = ${JSON.stringify(value)}`).join(" and ");
  return href("records", { topic: set + ".access", where });
}

function Ranking({ title, column, counts, linkOf }: { title: string; column: string; counts: Counts; linkOf: (name: string) => string }): VNode {
  return (
    <section>
      <h2>{title}</h2>
      {counts.length === 0 ? <p class="quiet">There are none.</p> : (
        <Table label={title} rows={counts} most={10} columns={[
          { name: column, cell: ([name]) => <a href={linkOf(name)}>{visible(name || '""', 200)}</a> },
          { name: "Calls", figure: true, cell: ([, calls]) => number(calls) },
        ]} />
      )}
    </section>
  );
}

const fieldText = (value: unknown): string => [value].flat().map((one) => (typeof one === "string" ? one : JSON.stringify(one))).join(", ");

function Stored({ route: { fields = {}, row } }: { route: Definition }): VNode {
  const shown = Object.entries(Object.keys(fields).length > 0 ? fields : { value: row.value ?? "" }).slice(0, 100);
  return (
    <section>
      <h2>Definition</h2>
      <Table label="Definition" rows={shown} columns={[
        { name: "Field", cell: ([name]) => visible(name, 100) },
        { name: "Value", cell: ([, value]) => visible(fieldText(value)) },
      ]} />
      <p class="quiet">Changed at {moment(row.changed_ms)} by {visible(row.by || row.from, 200)}{row.comment && ": " + visible(row.comment)}</p>
    </section>
  );
}

function RouteInSet({ set, name }: { set: GatewaySet; name: string }): VNode {
  const route = set.routes.find((one) => one.name === name);
  if (!route) return <Notice kind="problem" label="Not found">There is no such route that you may see.</Notice>;
  if (set.figures !== "read") return <><SetProblems set={set} /><Stored route={route} /></>;
  const figures = routeFigures(set.gateways, name);
  return (
    <>
      <CallTiles figures={figures}><Tile label="p99" note="until the answer begins">{p99Of(figures)}</Tile></CallTiles>
      <Ranking title="Refusals" column="Reason" counts={figures.refusals} linkOf={(reason) => accessLog(set.name, { route: name, reason })} />
      <Ranking title="Busiest callers of the last two minutes" column="Caller" counts={figures.callers}
        linkOf={(caller) => accessLog(set.name, { route: name, [caller.startsWith("User:") ? "principal" : "address"]: caller })} />
      <Stored route={route} />
    </>
  );
}

export function GatewayRoutePage(): VNode {
  const [setName, name] = [chosenSet(), parameter("name") ?? ""];
  const { data: set, error } = useGatewaySet(setName);
  const actions = <><a class="button" href={hrefInSet("gateways", setName)}>All routes</a><a class="button" href={accessLog(setName, { route: name })}>Access log</a></>;
  return (
    <Page title={"Route " + name} command={`sluice gateway route describe ${word(name)}${nameFlag(setName)}`} error={error} actions={actions}>
      {set && <RouteInSet set={set} name={name} />}
    </Page>
  );
}
