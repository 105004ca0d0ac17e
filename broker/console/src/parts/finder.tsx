// Finds a topic, group, queue, bucket, service or key of the configuration by a part of its name, and a trace by its id.
import { useEffect, useRef, useState } from "preact/hooks";
import { get } from "../api";
import { visible } from "../format";
import { href } from "../route";
import { TRACE_DIGITS, typedTraceId } from "../telemetry/names";
import type { List } from "../types";
import { Dialog, Field } from "./dialog";

interface Found {
  kind: string;
  name: string;
  link: string;
}

async function findAll(find: string): Promise<Found[]> {
  const names = async (call: string, field: string): Promise<string[]> =>
    get<List<Record<string, string>>>(call, { find, limit: 6 }).then((list) => list.items.map((item) => item[field]), () => []);
  const [topics, groups, queues, buckets, services, settings] = await Promise.all([names("topics", "name"), names("groups", "group"), names("queues", "name"), names("buckets", "name"), names("services", "name"), names("settings", "key")]);
  const trace = find.length >= TRACE_DIGITS / 2 && typedTraceId(find);
  const all = [
    ...topics.map((name) => ({ kind: "topic", name, link: href("topic", { name }) })),
    ...groups.map((name) => ({ kind: "group", name, link: href("group", { id: name }) })),
    ...queues.map((name) => ({ kind: "queue", name, link: href("queue", { name }) })),
    ...buckets.map((name) => ({ kind: "bucket", name, link: href("bucket", { name }) })),
    ...services.map((name) => ({ kind: "service", name, link: href("service", { name }) })),
    ...settings.map((name) => ({ kind: "configuration", name, link: href("config", { find: name }) })),
    ...(trace ? [{ kind: "trace", name: trace, link: href("trace", { id: trace }) }] : []),
  ];
  return all.sort((one, other) => Number(other.name === find) - Number(one.name === find));
}

export function Finder({ onClose }: { onClose: () => void }) {
  const [text, setText] = useState("");
  const [found, setFound] = useState<Found[]>();
  const form = useRef<HTMLFormElement>(null);
  useEffect(() => {
    let isOld = false;
    const timer = setTimeout(() => findAll(text.trim()).then((all) => isOld || setFound(all)), found ? 120 : 0);
    return () => {
      isOld = true;
      clearTimeout(timer);
    };
  }, [text]);
  const openFirst = async (event: Event) => {
    event.preventDefault();
    const [first] = await findAll(text.trim());
    if (!first) return;
    onClose();
    location.hash = first.link;
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const step = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
    if (step === 0) return;
    event.preventDefault();
    const stops = [...form.current!.querySelectorAll<HTMLElement>("input, a")];
    stops[stops.indexOf(event.target as HTMLElement) + step]?.focus();
  };
  return (
    <Dialog title="Find" onClose={onClose}>
      <form ref={form} onSubmit={openFirst} onKeyDown={onKeyDown}>
        <Field label="A part of a name" hint="of a topic, group, queue, bucket, service or key" value={text} onChange={setText} />
        {found?.length === 0 && <p>Nothing has such a name.</p>}
        <ul class="found">
          {found?.map(({ kind, name, link }) => <li key={link}><a href={link} onClick={onClose}><span class="quiet">{kind}</span> {visible(name, 200)}</a></li>)}
        </ul>
      </form>
    </Dialog>
  );
}
