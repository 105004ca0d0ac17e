// The records of a topic: following new ones, and the search back in time.
import { useEffect, useMemo, useState } from "preact/hooks";
import { count, moment, number, size, visible, word } from "../format";
import { Field } from "../parts/dialog";
import { ExportMenu } from "../parts/export";
import { PeriodFields, flagsOf } from "../parts/filters";
import { Badge, Empty, Failure, Notice } from "../parts/page";
import { Table } from "../parts/table";
import { Preview } from "../parts/value";
import { href, hrefWith, parameter, withQuery } from "../route";
import { useStoredSchemas } from "../schemas";
import { MOST_RECORDS, type Search, placeOf, useSearch } from "../search";
import { parsePeriod, tryParsing } from "../times";
import { bytesOf } from "../values/bytes";
import { RecordDetails, Uncommitted } from "./record";

interface Asked {
  [name: string]: string | undefined;
  topic: string;
  text?: string;
  where?: string;
  ignore_case?: string;
  partition?: string;
  since?: string;
  until?: string;
}

/** What the address asks for. */
function viewOf(topic: string) {
  const asked: Asked = { topic, text: parameter("text"), where: parameter("where"), ignore_case: parameter("ignore_case"), partition: parameter("partition"), since: parameter("since"), until: parameter("until") };
  const isFiltered = Boolean(asked.text || asked.where);
  const isLive = !asked.since && !asked.until && (parameter("view") ?? (isFiltered ? "back" : "live")) === "live";
  return { asked, isFiltered, isLive };
}

export function recordsCommand(topic: string, isLive = viewOf(topic).isLive): string {
  const { asked: { text, where, ignore_case, partition, since, until }, isFiltered } = viewOf(topic);
  const filters = [text && "--text " + word(text), where && "--where " + word(where), isFiltered && ignore_case === "true" && "--ignore-case"];
  const flags = [partition && "--partition " + word(partition), ...filters, flagsOf({ since, until }).trim(), isLive && "--from -10 --follow"];
  return ["sluice consume", word(topic), ...flags.filter(Boolean), "--json"].join(" ");
}

function progress(search: Search, isLive: boolean, isFiltered: boolean, sinceMs?: number): string {
  if (isLive) {
    const skipped = search.skipped > 0 ? ` ${count(search.skipped, "record")} skipped.` : "";
    return (search.state === "running" ? "Following: new records appear at the top." : "Stopped.") + skipped;
  }
  const reach = search.state === "over" ? "Searched back to " + (sinceMs === undefined ? "the start" : moment(sinceMs)) : search.searchedFromMs === null ? "Searching the newest records" : "Searched back to " + moment(search.searchedFromMs);
  const found = isFiltered ? ` ${number(search.matches)} ${search.matches === 1 ? "match" : "matches"}.` : "";
  const kept = search.matches > MOST_RECORDS ? ` The page keeps ${number(MOST_RECORDS)} of them.` : "";
  return `${reach}: ${count(search.searchedRecords, "record")}, ${size(search.searchedBytes)}.${found}${kept}`;
}

function SearchForm({ asked, onAsk }: { asked: Asked; onAsk: () => void }) {
  const fieldsOf = () => ({ text: asked.text ?? "", where: asked.where ?? "", ignore_case: asked.ignore_case ?? "", partition: asked.partition ?? "", since: asked.since ?? "", until: asked.until ?? "", offset: "" });
  const [fields, setFields] = useState(fieldsOf);
  const [showsPlace, setShowsPlace] = useState(false);
  const hasPlace = Boolean(fields.partition || fields.offset || fields.since || fields.until);
  useEffect(() => setFields(fieldsOf()), [withQuery("", asked)]);
  const bind = (name: keyof typeof fields) => ({ value: fields[name], onChange: (value: string) => setFields((last) => ({ ...last, [name]: value })) });
  const ask = (view: string) => (event: Event) => {
    event.preventDefault();
    const period = view === "live" ? {} : { since: fields.since.trim() || null, until: fields.until.trim() || null };
    const address = href("records", { topic: asked.topic, text: fields.text || null, where: fields.where.trim() || null, partition: fields.partition || null, ...period, view,
      ignore_case: fields.ignore_case || null, record: fields.offset ? `${fields.partition || 0}:${fields.offset}` : null });
    location.hash === address ? onAsk() : (location.hash = address);
  };
  return (
    <form class="fields" role="search" onSubmit={ask("back")}>
      <Field label="Text" hint="in key, value or header" {...bind("text")} />
      <Field label="Where" hint="key = 17 or value.total < 0" {...bind("where")} />
      <div class="actions">
        <label><input type="checkbox" checked={fields.ignore_case === "true"} onChange={(event) => bind("ignore_case").onChange(event.currentTarget.checked ? "true" : "")} /> Ignore case</label>
        <button class="primary">Search</button>
        <button type="button" onClick={ask("live")}>Follow</button>
        {!hasPlace && <button type="button" class="link" aria-expanded={showsPlace} onClick={() => setShowsPlace(!showsPlace)}>Time or offset</button>}
      </div>
      {(showsPlace || hasPlace) && (
        <div class="fields" onFocusIn={() => setShowsPlace(true)}>
          <Field label="Partition" kind="number" hint="all" {...bind("partition")} />
          <Field label="Open offset" kind="number" hint="none" {...bind("offset")} />
          <PeriodFields bind={bind} />
        </div>
      )}
    </form>
  );
}

export function Records({ topic }: { topic: string }) {
  const { asked, isFiltered, isLive } = viewOf(topic);
  const [restarts, setRestarts] = useState(0);
  const { since, until, ...filters } = asked;
  const { value: period, error: mistake } = useMemo(() => tryParsing(() => parsePeriod(since, until)), [withQuery("", asked), restarts]);
  const call = period && { ...filters, from: period.sinceMs, to: period.untilMs === undefined ? null : period.untilMs + 1 };
  const [search, { stop, goOn }] = useSearch(call, isLive, restarts);
  useStoredSchemas(topic);
  const chosen = parameter("record");
  const group = parameter("group");
  // A record that is closed returns to its row.
  useEffect(() => () => void (chosen && !parameter("record") && document.getElementById(chosen)?.focus()), [chosen]);
  const isEmpty = search.records.length === 0 && search.hasAnswer && (isLive || search.state === "over");
  return (
    <>
      {chosen && <RecordDetails key={chosen} topic={asked.topic} place={chosen} group={group} />}
      <SearchForm asked={asked} onAsk={() => setRestarts(restarts + 1)} />
      <Failure error={mistake ?? search.error} />
      {(search.hasAnswer || search.state !== "over") && (
        <div class="actions toolbar">
          <span role="status" class="progress">{progress(search, isLive, isFiltered, period?.sinceMs)}</span>
          {search.state !== "over" && <button onClick={search.state === "running" ? stop : goOn}>{search.state === "running" ? (isLive ? "Stop following" : "Stop") : isLive ? "Go on" : "Search further back"}</button>}
          {isLive && <a class="button" href={hrefWith({ view: "back" })}>Older records</a>}
          {call && search.records.length > 0 && <ExportMenu asked={call} command={recordsCommand(topic, false)} />}
        </div>
      )}
      {search.withoutJson > 0 && (
        <Notice kind="warning" label="Left out">
          A path can't look into {count(search.withoutJson, "record")} without JSON. Search Avro and Protobuf by text.
        </Notice>
      )}
      {isEmpty && (isFiltered || since || until ? <Empty>{isLive ? "No new record matches so far." : "No record matches."}</Empty> : <Empty command={`echo hello | sluice produce ${word(asked.topic)}`}>There are no records.</Empty>)}
      {search.records.length > 0 && (
        <Table label="Records" most={isLive ? 100 : MOST_RECORDS} rows={search.records} keyOf={placeOf} columns={[
          { name: "Time", cell: (record) => record.unreadable ? moment(record.timestamp_ms) : <a class="whole" id={placeOf(record)} href={hrefWith({ record: placeOf(record), group: null })}>{moment(record.timestamp_ms, true)}</a> },
          { name: "Partition", figure: true, cell: (record) => record.partition },
          { name: "Offset", figure: true, cell: (record) => number(record.offset) + (record.unreadable ? " to " + number(record.last_offset) : "") },
          { name: "Key", cell: (record) => !record.unreadable && <Preview bytes={bytesOf(record, "key")} of={asked.topic + " key"} size={record.key_bytes} most={40} /> },
          { name: "Value", cell: (record) => record.unreadable ? <><Badge kind="problem">unreadable</Badge> {visible(record.unreadable)}</> : <><Uncommitted record={record} /><Preview bytes={bytesOf(record, "value")} of={asked.topic + " value"} size={record.value_bytes} most={160} /></> },
          { name: "Size", figure: true, cell: (record) => !record.unreadable && size(record.value_bytes) },
        ]} />
      )}
      {!isLive && search.state === "stopped" && search.records.length > 10 && <p><button onClick={goOn}>Search further back</button></p>}
      {until && (
        <p class="quiet">
          A search back from a past time misses records that arrived late, or after one whose clock was ahead. <a href={hrefWith({ until: null, view: "back" })}>Search back from now</a>
        </p>
      )}
    </>
  );
}
