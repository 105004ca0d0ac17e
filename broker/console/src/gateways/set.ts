// Reads one set of gateways from keys, topics, queues and the registry. It has the rules of client/cli/gateway/set_survey.cc.
// It asks only for what a list has shown, so a viewer without rights causes no denial.
import { type ApiError, get, revision } from "../api";
import { word } from "../format";
import { type Polled, useAsking } from "../poll";
import { type Parameters, href, parameter } from "../route";
import type { Instance, List, QueueSums, SearchStep, SettingRow, StoredRecord, Topic } from "../types";
import { type Fields, type Gateway, gatewayOf, parseFields } from "./figures";

const DEFAULT_SET = "sluice-gateway";
const SILENT_AFTER_MS = 20_000;
const FORGOTTEN_AFTER_MS = 60_000;
const PAGE = 500;
const MOST_PAGES = 24;
/** Lists cut long values. So many of them are read again, one by one. */
const MOST_LONG_VALUES = 200;

export const chosenSet = (): string => parameter("set") ?? DEFAULT_SET;
export const nameFlag = (set: string): string => (set === DEFAULT_SET ? "" : " --name " + word(set));
export const hrefInSet = (page: string, set: string, more?: Parameters): string => href(page, { ...more, set: set === DEFAULT_SET ? null : set });

async function wholeList<T>(name: string, find: string): Promise<T[]> {
  const all: T[] = [];
  for (let page = 0; page < MOST_PAGES; page++) {
    const { items, total } = await get<List<T>>(name, { find, offset: page * PAGE, limit: PAGE });
    all.push(...items);
    if ((page + 1) * PAGE >= total) break;
  }
  return all;
}

const isListed = async (list: string, name: string): Promise<boolean> => (await wholeList<{ name: string }>(list, name)).some((one) => one.name === name);
const unlessGone = <T>(answer: Promise<T>): Promise<T | undefined> => answer.catch((error: ApiError) => (error.status === 404 ? undefined : Promise.reject(error)));
const isCut = ({ value, value_bytes = 0 }: SettingRow | StoredRecord): boolean => new TextEncoder().encode(value ?? "").length < value_bytes;

export interface Definition {
  name: string;
  row: SettingRow;
  /** It is empty for a value that is no JSON, and undefined for one that was not read. */
  fields?: Fields;
}

export interface Definitions {
  /** All sets with keys or figures, and the chosen one. */
  sets: string[];
  routes: Definition[];
  webhooks: Definition[];
}

async function definitionsBelow(prefix: string, rows: SettingRow[]): Promise<Definition[]> {
  const all: Definition[] = [];
  let reads = 0;
  for (const row of rows.filter(({ key }) => key.startsWith(prefix))) {
    const whole = !isCut(row) ? row : reads++ < MOST_LONG_VALUES ? (await get<List<SettingRow>>("settings", { key: row.key })).items.at(0) : undefined;
    all.push({ name: row.key.slice(prefix.length), row, fields: whole && parseFields(whole.value) });
  }
  return all;
}

async function readDefinitions(set: string): Promise<Definitions> {
  const [own, others, topics] = await Promise.all([
    wholeList<SettingRow>("settings", set + "/"),
    wholeList<SettingRow>("settings", DEFAULT_SET + "-"),
    wholeList<{ name: string }>("topics", ".figures"),
  ]);
  const named = [...others.map(({ key }) => key), ...topics.map(({ name }) => name)];
  const sets = named.flatMap((name) => /^(sluice-gateway-[a-z0-9_-]{1,48})(\/route\/|\/webhook\/|\.figures$)/.exec(name)?.[1] ?? []);
  return {
    sets: [...new Set([DEFAULT_SET, set, ...sets])].sort(),
    routes: await definitionsBelow(set + "/route/", own),
    webhooks: await definitionsBelow(set + "/webhook/", own),
  };
}

/** The last figures of each gateway. */
async function readFigures(topic: string, nowMs: number): Promise<Gateway[]> {
  const last = new Map<string, StoredRecord>();
  let cursor: string | null = null;
  for (let steps = 0; steps === 0 || (cursor !== null && steps < MOST_PAGES); steps++) {
    const step: SearchStep = await get("records", { topic, from: new Date(nowMs - FORGOTTEN_AFTER_MS).toISOString(), limit: PAGE, cursor });
    for (const record of step.items) if (record.offset > (last.get(record.key ?? "")?.offset ?? -1)) last.set(record.key ?? "", record);
    cursor = step.cursor;
  }
  return Promise.all([...last].slice(0, MOST_LONG_VALUES).map(async ([id, record]) => {
    const whole = isCut(record) ? await unlessGone(get<StoredRecord>("record", { topic, partition: record.partition, offset: record.offset })) : record;
    return gatewayOf(id, parseFields(whole?.value));
  }));
}

/** A silent gateway loses its figures and problems. `heard` is undefined for a viewer who may not read them. */
function joined(heard: Gateway[] | undefined, instances: Instance[], nowMs: number): Gateway[] {
  const all = new Map(heard?.filter(({ timeMs }) => timeMs >= nowMs - FORGOTTEN_AFTER_MS).map((one) => [one.id, one]));
  for (const { id, state, version, changed_ms } of instances) {
    // The figures are in a memory topic, which is empty after each change of its leader.
    const one = all.get(id) ?? gatewayOf(id, { state, version, time_ms: heard?.some((old) => old.id === id) ? changed_ms : nowMs });
    all.set(id, state === "down" || state === "suspect" ? { ...one, timeMs: 0 } : one);
  }
  return [...all.values()]
    .filter(({ state }) => state !== "stopped")
    .map((one) => (one.timeMs >= nowMs - SILENT_AFTER_MS ? one : gatewayOf(one.id, { state: "silent", version: one.version, listen: one.listen })))
    .sort((one, other) => one.id.localeCompare(other.id));
}

export interface Activity {
  nowMs: number;
  /** `missing`: no gateway has run yet, or the viewer may not know of its topic. */
  figures: "read" | "denied" | "missing";
  gateways: Gateway[];
  queues: QueueSums[];
}

async function readActivity(set: string): Promise<Activity> {
  const name = set + ".figures";
  const [topic, service, queues] = await Promise.all([
    isListed("topics", name).then((exists) => (exists ? unlessGone(get<Topic>("topic", { name })) : undefined)),
    isListed("services", set).then((exists) => (exists ? unlessGone(get<{ instances: Instance[] }>("service", { name: set, limit: PAGE })) : undefined)),
    wholeList<QueueSums>("queues", set + ".webhook."),
  ]);
  const nowMs = topic?.time_ms ?? Date.now();
  const heard = topic?.may_read ? await readFigures(name, nowMs) : undefined;
  return { nowMs, figures: heard ? "read" : topic ? "denied" : "missing", gateways: joined(heard, service?.instances ?? [], nowMs), queues };
}

export type GatewaySet = Definitions & Activity & { name: string };

export function useGatewaySet(name: string): Polled<GatewaySet> {
  const definitions = useAsking(name, () => readDefinitions(name), { everyMs: 30_000, again: revision.value });
  const activity = useAsking(name, () => readActivity(name));
  return { data: definitions.data && activity.data && { name, ...definitions.data, ...activity.data }, error: definitions.error ?? activity.error };
}
