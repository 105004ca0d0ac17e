// The logs of services, with the filters of `sluice logs`.
import { useState } from "preact/hooks";
import { word } from "../format";
import { Choice, Field } from "../parts/dialog";
import { PeriodFields, flagsOf, useFilterForm } from "../parts/filters";
import { Command, Empty, Page } from "../parts/page";
import { href, hrefWith, parameter, replaceRoute } from "../route";
import { useInquiry } from "../telemetry/inquiry";
import { LEVELS } from "../telemetry/log_line";
import { LogLines } from "../telemetry/log_lines";
import { type FoundLines, LOG_FILTERS, type LogFilter, LogSearch, MOST_LINES, servicesIn } from "../telemetry/log_search";
import { Check, Gaps, type Hues, Older, Service, huesOf } from "../telemetry/parts";

const MOST_OFFERED_SERVICES = 24;

const follows = (): boolean => parameter("follow") === "true" && !parameter("until");

function logsCommand({ service, span: _span, before: _before, ignore_case, ...rest }: LogFilter): string {
  const names = servicesIn(service).map((name) => " " + word(name)).join("");
  const flags = flagsOf({ ...rest, "ignore-case": rest.grep && ignore_case === "true", follow: follows() });
  return "sluice logs" + (names.includes("'-") ? `${flags} --${names}` : names + flags);
}

/** A click adds a service to the choice, or takes it out. */
function ServiceChoice({ services, hues }: { services: string[]; hues: Hues }) {
  const chosen = servicesIn(parameter("service"));
  const toggle = (name: string): string => (location.hash = hrefWith({ service: (chosen.includes(name) ? chosen.filter((one) => one !== name) : [...chosen, name]).join(" ") || null }));
  return (
    <div class="actions chips" role="group" aria-label="Services with logs">
      {services.slice(0, MOST_OFFERED_SERVICES).map((name) => <button aria-pressed={chosen.includes(name)} onClick={() => toggle(name)}><Service name={name} hues={hues} /></button>)}
      {services.length > MOST_OFFERED_SERVICES && <a href={href("topics", { find: "otlp_logs." })}>{services.length - MOST_OFFERED_SERVICES} more</a>}
    </div>
  );
}

function NoLines({ asked, found }: { asked: LogFilter; found: FoundLines }) {
  if (found.services.length === 0)
    return (
      <div class="empty">
        <p>There are no logs yet that you may read. This command keeps the output of any program:</p>
        <Command text="sluice service run orders --logs -- ./orders" />
        <p>A gateway takes the logs of OpenTelemetry's SDKs:</p>
        <Command text="sluice-gateway --otlp 127.0.0.1" />
      </div>
    );
  if (asked.span) return <Empty>No line names this span. <a href={hrefWith({ span: null, service: null })}>Show the lines of its whole trace</a></Empty>;
  return <Empty>No line matches{follows() && " so far"}. {Object.values(asked).some(Boolean) && <a href={href("logs")}>Show all lines</a>}</Empty>;
}

export function LogsPage() {
  const { asked, question, bind, bindAtOnce, onSubmit } = useFilterForm(LOG_FILTERS);
  const { data: found, error } = useInquiry<FoundLines>(question + (asked.trace && follows()), async (inquiry, show) => new LogSearch(inquiry, asked, show).run(follows));
  const [wantsMore, setWantsMore] = useState(false);
  const hasMore = Boolean(asked.version || asked.instance || asked.trace || asked.span);
  const hues = huesOf(found?.services ?? []);
  const actions = (
    <>
      {asked.trace && <a class="button" href={href("trace", { id: asked.trace, span: asked.span })}>Show the trace</a>}
      <button onClick={() => replaceRoute(hrefWith({ follow: !follows() || null, until: null }))}>{follows() ? "Stop following" : "Follow"}</button>
    </>
  );
  return (
    <Page title="Logs" command={logsCommand(asked)} error={error} actions={actions}>
      <form class="fields filters" role="search" onSubmit={onSubmit}>
        <Field label="Text" hint="in a line or its attributes" {...bind("grep")} />
        <Field label="Services" hint="all" {...bind("service")} />
        <Choice label="Least level" options={[["", "any"], ...LEVELS.map((level) => [level])]} {...bindAtOnce("level")} />
        <PeriodFields bind={bind} />
        <div class="actions">
          <Check label="Ignore case" {...bindAtOnce("ignore_case")} />
          <button class="primary">Search</button>
          {!hasMore && <button type="button" class="link" aria-expanded={wantsMore} onClick={() => setWantsMore(!wantsMore)}>More</button>}
        </div>
        {(hasMore || wantsMore) && (
          <div class="fields filters">
            <Field label="Trace" hint="its id" {...bind("trace")} />
            <Field label="Span" hint="its id" {...bind("span")} />
            <Field label="Version" hint="any" {...bind("version")} />
            <Field label="Instance" hint="any" {...bind("instance")} />
          </div>
        )}
      </form>
      {!found && !error && <p class="quiet">Loading…</p>}
      {found && (
        <>
          {found.services.length > 0 && (
            <div class="heading toolbar">
              <ServiceChoice services={found.services} hues={hues} />
              <span role="status" class="quiet">{follows() && "Following: new lines appear at the top. "}{found.reach}</span>
            </div>
          )}
          <Gaps gaps={found.gaps} />
          {found.lines.length > 0 ? <LogLines lines={found.lines} hues={hues} grep={asked.grep} /> : !found.isSearching && <NoLines asked={asked} found={found} />}
          {!found.isSearching && <Older things="lines" shown={found.lines.length} most={MOST_LINES} cutMs={found.cutMs} before={found.before} />}
        </>
      )}
    </Page>
  );
}
