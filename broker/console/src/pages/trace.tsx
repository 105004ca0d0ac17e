// One trace: where its records are, its waterfall, and the details of a span.
import { useMemo, useState } from "preact/hooks";
import { count, moment, visible, word } from "../format";
import { flagsOf } from "../parts/filters";
import { Badge, Copy, Empty, Page } from "../parts/page";
import { href, parameter } from "../route";
import { RecordFates } from "../telemetry/fates";
import { useInquiry } from "../telemetry/inquiry";
import { Gaps } from "../telemetry/parts";
import { spanTime } from "../telemetry/period";
import { msOf } from "../telemetry/span";
import { extentOf } from "../telemetry/timeline";
import { type TraceStory, followTrace } from "../telemetry/trace_story";
import { Waterfall } from "../telemetry/waterfall";
import { NoSpansYet } from "./traces";

function NoSpans({ story: { trace, found } }: { story: TraceStory }) {
  if (!trace) return <Empty>This record has no trace, because it is deleted or has no valid header <code>traceparent</code>. Let its producer use OpenTelemetry.</Empty>;
  if (!found?.hasTopic) return <NoSpansYet />;
  return <Empty>No span of this trace was found, back to the oldest record. SDKs send spans up to 5 seconds after their end, and only sampled ones. <a href={href("logs", { trace })}>Its logs</a> need no spans.</Empty>;
}

function Outline({ story: { trace, rows } }: { story: TraceStory }) {
  const { startNs, ms } = useMemo(() => extentOf(rows, trace), [rows]);
  const errors = rows.filter(({ span }) => span.failed).length;
  const linked = new Set(rows.map(({ span }) => span.trace)).add(trace).size - 1;
  return (
    <p class="outline">
      {rows.length > 0 && (
        <>
          <span>Began <strong>{moment(msOf(startNs), true)}</strong></span>
          <span>Took <strong>{spanTime(ms)}</strong></span>
          <span><strong>{count(rows.length, "span")}</strong> of {count(new Set(rows.map(({ span }) => span.service)).size, "service")}{linked > 0 && ", with " + count(linked, "linked trace")}</span>
          {errors > 0 && <Badge kind="problem">{count(errors, "error")}</Badge>}
        </>
      )}
      <span><code>{trace}</code> <Copy text={trace} /></span>
    </p>
  );
}

export function TracePage() {
  const [id, record] = [parameter("id"), parameter("record")];
  const [repeats, setRepeats] = useState(0);
  const { data: story, error } = useInquiry<TraceStory>(JSON.stringify([id, record, repeats]), (inquiry, show) => followTrace(inquiry, id, record, show));
  const root = (story?.rows.find(({ span }) => span.trace === story.trace && !span.parent) ?? story?.rows[0])?.span;
  const actions = (
    <>
      {story?.trace && <a class="button" href={href("logs", { trace: story.trace })}>Logs of the trace</a>}
      <button onClick={() => setRepeats(repeats + 1)}>Read again</button>
    </>
  );
  return (
    <Page title={"Trace " + visible(root?.name ?? "", 80)} command={"sluice trace" + (record ? flagsOf({ record }) : " " + word(story?.trace ?? "ID"))} error={error} actions={actions}>
      {story && (
        <>
          {story.trace && <Outline story={story} />}
          <Gaps gaps={[...(story.found?.gaps ?? []), ...(story.stories?.gaps ?? [])]} />
          {story.stories ? <RecordFates records={story.stories.records} asked={record} /> : <p class="quiet">Loading the readers of its records…</p>}
          {story.rows.length > 0 ? <Waterfall story={story} /> : <NoSpans story={story} />}
        </>
      )}
    </Page>
  );
}
