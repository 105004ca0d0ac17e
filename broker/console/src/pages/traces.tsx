// The newest traces, with the filters of `sluice trace`.
import { useState } from "preact/hooks";
import { count, moment, number, visible } from "../format";
import { Field } from "../parts/dialog";
import { PeriodFields, flagsOf, useFilterForm } from "../parts/filters";
import { Badge, Command, Empty, Meter, Page } from "../parts/page";
import { Table } from "../parts/table";
import { href } from "../route";
import { useInquiry } from "../telemetry/inquiry";
import { Check, Gaps, Older, Service, huesOf } from "../telemetry/parts";
import { spanTime } from "../telemetry/period";
import { msOf } from "../telemetry/span";
import { MOST_TRACES, type Summary, TRACE_FILTERS, type TraceList, listTraces } from "../telemetry/trace_list";

const MOST_NAMED_SERVICES = 4;
const AWAIT_SPANS_MS = 2_000;

export function NoSpansYet() {
  return (
    <div class="empty">
      <p>No span has arrived yet. A gateway takes them from OpenTelemetry's SDKs:</p>
      <Command text="sluice-gateway --otlp 127.0.0.1" />
      <p>Then start a service that has an SDK or an agent:</p>
      <Command text="sluice service run shop --traces -- java -javaagent:opentelemetry-javaagent.jar -jar shop.jar" />
    </div>
  );
}

function OpenTrace() {
  const [text, setText] = useState("");
  const open = (event: Event): void => {
    event.preventDefault();
    location.hash = href("trace", { [text.includes("/") ? "record" : "id"]: text.trim() });
  };
  return (
    <form class="actions" onSubmit={open}>
      <input type="text" required size={32} spellcheck={false} aria-label="Id of a trace or a record" placeholder="A trace's id, or topic/partition/offset" value={text} onInput={(event) => setText(event.currentTarget.value)} />
      <button>Open</button>
    </form>
  );
}

function TraceTable({ traces }: { traces: Summary[] }) {
  const tookMs = ({ startNs, endNs }: Summary): number => msOf(endNs - startNs);
  const namedOf = ({ first, services }: Summary): string[] => [...new Set([first.service, ...[...services].sort()])].slice(0, MOST_NAMED_SERVICES);
  const longestMs = Math.max(...traces.map(tookMs)) || 1;
  const hues = huesOf(traces.flatMap(namedOf));
  return (
    <Table label="Traces" rows={traces} keyOf={({ first }) => first.trace} columns={[
      { name: "Time", cell: ({ startNs }) => moment(msOf(startNs), true) },
      { name: "Trace", cell: ({ first, errors }) => <><a href={href("trace", { id: first.trace })}>{visible(first.name, 100).trim() || "(no name)"}</a> <code class="quiet whole">{first.trace.slice(-6)}</code> {errors > 0 && <Badge kind="problem">{count(errors, "error")}</Badge>}</> },
      { name: "Services", cell: (one) => <span class="services">{namedOf(one).map((name) => <Service name={name} hues={hues} />)}{one.services.size > MOST_NAMED_SERVICES && <span class="quiet">{number(one.services.size - MOST_NAMED_SERVICES)} more</span>}</span> },
      { name: "Spans", figure: true, cell: ({ spans }) => number(spans.size) },
      { name: "Took", figure: true, cell: (one) => <span class={"took " + (one.errors > 0 ? "problem" : "note")}><Meter share={tookMs(one) / longestMs} />{spanTime(tookMs(one))}</span> },
    ]} />
  );
}

export function TracesPage() {
  const { asked, question, bind, bindAtOnce, onSubmit } = useFilterForm(TRACE_FILTERS);
  const { data: list, error } = useInquiry<TraceList>(question, async (inquiry, show) => {
    // The advice on how to begin gives way to the first trace.
    for (let isFirstUse = false; ; await inquiry.pause(AWAIT_SPANS_MS)) {
      const found = await listTraces(inquiry, asked);
      show(found);
      if (found.hasTopic && (found.traces.length > 0 || !isFirstUse)) return;
      isFirstUse = !found.hasTopic;
    }
  });
  return (
    <Page title="Traces" command={"sluice trace" + flagsOf({ ...asked, errors: asked.errors === "true" })} error={error} actions={<OpenTrace />}>
      <form class="fields filters" role="search" onSubmit={onSubmit}>
        <Field label="Service" hint="any" {...bind("service")} />
        <Field label="Version" hint="any" {...bind("version")} />
        <Field label="Slower than" hint="as in 500ms" {...bind("slower")} />
        <PeriodFields bind={bind} usualSince="1h" />
        <div class="actions">
          <Check label="Only errors" {...bindAtOnce("errors")} />
          <button class="primary">Search</button>
        </div>
      </form>
      {!list && !error && <p class="quiet">Loading…</p>}
      {list && !list.hasTopic && <NoSpansYet />}
      {list?.hasTopic && (
        <>
          <p role="status" class="toolbar quiet">{list.reach}</p>
          <Gaps gaps={list.gaps} />
          {list.traces.length > 0 ? <TraceTable traces={list.traces} /> : <Empty>No trace of this time matches. <a href={href("traces", { since: "3d" })}>Show all traces of 3 days</a></Empty>}
          <Older things="traces" shown={list.traces.length} most={MOST_TRACES} cutMs={list.cutMs} />
        </>
      )}
    </Page>
  );
}
