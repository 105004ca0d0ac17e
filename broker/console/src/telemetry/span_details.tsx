// All about one span, with links to its logs, its record and the traces that it names.
import { useMemo } from "preact/hooks";
import { count, moment, number, visible } from "../format";
import { href } from "../route";
import { Attributes, type Hues, Service, longText, recordHref } from "./parts";
import { spanTime } from "./period";
import { type Span, contentOf, msOf, tookMs } from "./span";
import { MARKS } from "./timeline";
import type { Row } from "./trace_tree";

const MOST_EVENTS = 128;
const OPEN_EVENTS = 3;

function Content({ span }: { span: Span }) {
  const content = contentOf(span);
  if (!content) return <p class="callout warning">Its attributes or events are malformed.</p>;
  const { attributes, events, resource } = content;
  return (
    <>
      {attributes.length > 0 && <><h4>Attributes</h4><Attributes all={attributes} /></>}
      {events.length > 0 && <h4>Events</h4>}
      {events.slice(0, MOST_EVENTS).map((event, nth) => (
        <details open={nth < OPEN_EVENTS}>
          <summary>{visible(event.name, 200)} after {spanTime(msOf(event.timeNs - span.startNs))}</summary>
          <Attributes all={event.attributes} />
        </details>
      ))}
      {events.length > MOST_EVENTS && <p class="quiet">{count(events.length - MOST_EVENTS, "more event")}</p>}
      {span.links.length > 0 && <h4>Links to</h4>}
      {span.links.map((link) => <div><a href={href("trace", { id: link.trace, span: link.span || null })}><code>{link.trace}</code></a></div>)}
      {span.linksLeftOut > 0 && <p class="quiet">{count(span.linksLeftOut, "more link")}</p>}
      {resource.length > 0 && <><h4>Resource</h4><Attributes all={resource} /></>}
    </>
  );
}

interface DetailsProps {
  row: Row;
  /** The shown trace, and its start. */
  trace: string;
  startNs: bigint;
  hues: Hues;
  /** The address that shows only this span and those below it. */
  zoom?: string;
  onClose: () => void;
}

export function SpanDetails({ row, trace, startNs, hues, zoom, onClose }: DetailsProps) {
  const { span, marks, waitedMs, attempt } = row;
  const record = row.record || row.producers[0]?.record;
  const content = useMemo(() => <Content span={span} />, [span]);
  return (
    <section class="span-details" aria-label="The chosen span">
      <div class="heading">
        <h3>{visible(span.name).trim() || "(no name)"}</h3>
        <button class="link" aria-label="Close the span" onClick={onClose}>Close</button>
      </div>
      <div class="actions toolbar">
        <a class="button" href={href("logs", { service: span.service, trace: span.trace })}>Its logs</a>
        {record && <a class="button" href={recordHref(record)}>Its record</a>}
        {span.trace !== trace && <a class="button" href={href("trace", { id: span.trace, span: span.id })}>Its own trace</a>}
        {zoom && <a class="button" href={zoom}>Zoom in</a>}
      </div>
      {span.failed && <p class="callout problem"><strong>Error</strong> {longText(span.failure, 10_000)}</p>}
      {marks.map((mark) => <p class={"callout " + (mark === "linked" ? "note" : "warning")}>{MARKS[mark][1]}</p>)}
      {span.endNs < span.startNs && <p class="callout warning">It ends before it starts.</p>}
      <dl class="facts">
        <dt>Service</dt><dd><Service name={span.service} hues={hues} /> <span class="quiet">{visible(span.version)}</span></dd>
        <dt>Kind</dt><dd>{span.kind}{attempt && `, attempt ${number(attempt)}`}</dd>
        <dt>Start</dt><dd>{spanTime(msOf(span.startNs - startNs))} <span class="quiet">at {moment(msOf(span.startNs), true)}</span></dd>
        <dt>Took</dt><dd>{spanTime(tookMs(span))}</dd>
        {waitedMs !== undefined && <><dt>Waited</dt><dd>{spanTime(waitedMs)} in the topic</dd></>}
        {row.record && <><dt>Record</dt><dd>{visible(row.record)}</dd></>}
        <dt>Id</dt><dd><a title="Only the lines that name this span" href={href("logs", { service: span.service, trace: span.trace, span: span.id })}><code>{span.id}</code></a></dd>
      </dl>
      {content}
    </section>
  );
}
