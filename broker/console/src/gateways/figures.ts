// The records of NAME.figures (client/gateway/definitions/figures.h), and their sums. Pure.
// Any writer of that topic chooses the values, so each member is checked for its type.

export type Fields = Record<string, unknown>;
export type Counts = [name: string, count: number][];

const fieldsOf = (value: unknown): Fields => (typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Fields) : {});
const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
export const textOf = (value: unknown): string => (typeof value === "string" ? value : "");
export const textsOf = (value: unknown): string[] => listOf(value).map(textOf);
export const amountOf = (value: unknown): number => (typeof value === "number" && Number.isFinite(value) && value > 0 ? value : 0);
export const sum = (values: number[]): number => values.reduce((all, one) => all + one, 0);

export function parseFields(text: string | null | undefined): Fields {
  try {
    return fieldsOf(JSON.parse(text ?? ""));
  } catch {
    return {};
  }
}

export interface GatewayProblem {
  text: string;
  advice: string;
  isError: boolean;
}

export interface Gateway {
  id: string;
  state: string;
  version: string;
  listen: string[];
  timeMs: number;
  /** It is 0 for a gateway without figures. */
  startedMs: number;
  connections: number;
  withoutRoute: number;
  routes: Fields;
  webhooks: Fields;
  otlp: Fields;
  nats: Fields;
  problems: GatewayProblem[];
}

export const gatewayOf = (id: string, told: Fields): Gateway => ({
  id,
  state: textOf(told.state),
  version: textOf(told.version),
  listen: textsOf(told.listen),
  timeMs: amountOf(told.time_ms),
  startedMs: amountOf(told.started_ms),
  connections: amountOf(told.connections),
  withoutRoute: amountOf(fieldsOf(told.without_route).calls),
  routes: fieldsOf(told.routes),
  webhooks: fieldsOf(told.webhooks),
  otlp: fieldsOf(told.otlp),
  nats: fieldsOf(told.nats),
  problems: listOf(told.problems).map(fieldsOf).map((one) => ({ text: textOf(one.text), advice: textOf(one.advice), isError: one.is_error !== false })),
});

export interface RouteFigures {
  calls: number;
  failed: number;
  perSecond: number;
  /** That of the slowest gateway. */
  p99Ms: number;
  streams: number;
  refused: number;
  refusals: Counts;
  callers: Counts;
}

/** The largest count comes first. */
function merged(parts: Fields[], member: string): Counts {
  const all = new Map<string, number>();
  for (const [name, count] of parts.flatMap((part) => Object.entries(fieldsOf(part[member])))) all.set(name, (all.get(name) ?? 0) + amountOf(count));
  return [...all].sort((one, other) => other[1] - one[1]);
}

const total = (parts: Fields[], member: string): number => sum(parts.map((part) => amountOf(part[member])));

/** Without a name, it sums up all routes. */
export function routeFigures(gateways: Gateway[], name?: string): RouteFigures {
  const parts = gateways.flatMap(({ routes }) => (name === undefined ? Object.values(routes) : [routes[name]])).map(fieldsOf);
  const refusals = merged(parts, "refusals");
  return {
    calls: total(parts, "calls"),
    failed: total(parts, "failed"),
    perSecond: total(parts, "calls_per_second"),
    p99Ms: parts.reduce((most, part) => Math.max(most, amountOf(part.p99_ms)), 0),
    streams: total(parts, "streams"),
    refused: sum(refusals.map(([, count]) => count)),
    refusals,
    callers: merged(parts, "callers"),
  };
}

export function webhookFigures(gateways: Gateway[], name: string): { delivered: number; lastError: string } {
  const parts = gateways.map(({ webhooks }) => fieldsOf(webhooks[name]));
  return { delivered: total(parts, "delivered"), lastError: parts.map((part) => textOf(part.last_error)).find(Boolean) ?? "" };
}

export interface SignalFigures {
  signal: string;
  requests: number;
  refused: number;
  stored: number;
  rejected: number;
  lastError: string;
  lastErrorMs: number;
}

/** It is empty if no gateway takes OTLP. */
export const otlpFigures = (gateways: Gateway[]): SignalFigures[] =>
  ["logs", "traces", "metrics", "unknown"].filter((signal) => gateways.some(({ otlp }) => signal in otlp)).map((signal) => {
    const parts = gateways.map(({ otlp }) => fieldsOf(otlp[signal]));
    const total = (name: string): number => sum(parts.map((one) => amountOf(one[name])));
    const latest = parts.reduce((one, other) => (amountOf(other.last_error_ms) > amountOf(one.last_error_ms) ? other : one));
    const refused = sum(parts.flatMap((one) => Object.values(fieldsOf(one.refusals)).map(amountOf)));
    return { signal, requests: total("requests"), refused, stored: total("stored"), rejected: total("rejected"), lastError: textOf(latest.last_error), lastErrorMs: amountOf(latest.last_error_ms) };
  });

export interface NatsPort {
  gateway: string;
  listen: string[];
  connections: number;
  subscriptions: number;
  received: number;
  delivered: number;
  refused: number;
  drops: Counts;
  closes: Counts;
}

/** It leaves out the gateways without such a port. */
export const natsPorts = (gateways: Gateway[]): NatsPort[] =>
  gateways.map(({ id, nats }) => ({
    gateway: id,
    listen: textsOf(nats.listen),
    connections: amountOf(nats.connections),
    subscriptions: amountOf(nats.subscriptions),
    received: amountOf(nats.received),
    delivered: amountOf(nats.delivered),
    refused: amountOf(nats.refusals),
    drops: merged([nats], "drops"),
    closes: merged([nats], "closes"),
  })).filter(({ listen }) => listen.length > 0);

/** The connections to one gateway that have the same name, language and user. */
export interface NatsClients {
  key: string;
  gateway: string;
  name: string;
  language: string;
  principal: string;
  connections: number;
  subscriptions: number;
}

/** Those with the most connections come first. */
export const natsClients = (gateways: Gateway[]): NatsClients[] =>
  gateways.flatMap(({ id, nats }) => listOf(nats.clients).map(fieldsOf).map((one, nth) => ({
    key: `${nth} ${id}`,
    gateway: id,
    name: textOf(one.name),
    language: textOf(one.lang),
    principal: textOf(one.principal),
    connections: amountOf(one.connections),
    subscriptions: amountOf(one.subscriptions),
  }))).sort((one, other) => other.connections - one.connections);
