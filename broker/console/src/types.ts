// The answers of the API, as far as the pages use them. broker/http/api/openapi.json has all fields.

export interface List<T> {
  items: T[];
  total: number;
}

export interface Plan {
  effects: string[];
  command: string;
  expect: string;
}

export interface Me {
  user: string | null;
  sees_cluster: boolean;
  environment: string;
}

export interface Disk {
  free_bytes: number;
  total_bytes: number;
}

export interface Problem {
  code: string;
  grade: "error" | "warning" | "notice";
  text: string;
  advice: string;
  page: string;
  subject: string;
}

export interface Totals {
  complete: true;
  topics: number;
  groups: number;
  lag: number | null;
  groups_with_unknown_lag: number;
  topics_with_unknown_rate: number;
  has_gaps: boolean;
  records_in_per_second: number;
  bytes_in_per_second: number;
  bytes_out_per_second: number;
  write_p99_ms: number | null;
  disk: Disk | null;
  nodes: number;
  missing: number[];
}

export type Status = { problems: Problem[]; time_ms: number } & (Totals | { complete: false });

export interface History {
  from_ms: number;
  step_ms: number;
  series: Record<string, (number | null)[]>;
}

export interface Change {
  time_ms: number;
  kind: string;
  subject: string;
  summary: string;
  knows_before: boolean;
  by: string;
  from: string;
  comment: string;
  revision: number;
}

export interface TopicSums {
  id: string;
  name: string;
  storage: string;
  compacted: boolean;
  has_gaps: boolean;
  internal: boolean;
  damaged: boolean;
  records: number | null;
  bytes: number | null;
  newest_ms: number | null;
  records_per_second: number | null;
  bytes_per_second: number | null;
  growth_bytes_per_day: number;
}

export interface Topics extends List<TopicSums & { partitions: number; groups: number; queues: number }> {
  system_total: number;
  groups_complete: boolean;
  disk?: Disk & { growth_bytes_per_day: number; watched_ms: number; full_ms: number | null };
}

export interface GroupSums {
  group: string;
  state: string;
  members: number;
  lag: number | null;
  known_lag?: number;
  muted?: boolean;
  hidden_partitions?: number;
}

export interface TopicSetting {
  value: string;
  default: string;
  is_default: boolean;
  help: string;
}

export interface Topic extends TopicSums {
  time_ms: number;
  partitions: { partition: number; leader: number | null; start: number | null; end: number | null; bytes: number | null; newest_ms: number | null }[];
  may_read: boolean;
  groups: GroupSums[];
  groups_complete: boolean;
  queues: { name: string; worker_count: number; ready: number | null; dead: number | null }[];
  settings: Record<string, TopicSetting> | null;
}

export interface Client {
  client_id: string;
  principal: string;
  address: string;
  direction: string;
  bytes: number;
  bytes_per_second: number;
  last_ms: number;
  connected: boolean;
}

export interface Cause {
  code: string;
  transaction?: string;
  severity: "warning" | "notice";
  text: string;
  advice: string;
  topic: string | null;
  partition: number | null;
  offset: number | null;
}

export interface Member {
  id: string;
  instance: string | null;
  client: string;
  host: string;
  awaited: boolean;
  connection: "open" | "silent" | "ended" | "closed" | "unknown";
}

export interface MemberEvent {
  time_ms: number;
  text: string;
  member: string;
  host: string;
}

export interface Position {
  topic: string;
  partition: number;
  position: number | null;
  start: number | null;
  end: number | null;
  lag: number | null;
  behind_ms: number | null;
  unmoved_since_ms: number | null;
  member: string | null;
  stuck: boolean;
  beyond_end: boolean;
}

export interface Group {
  group: string;
  state: string;
  lag: number | null;
  known_lag: number;
  muted: boolean;
  missing_topics: string[];
  joins: number;
  leaves: number;
  restarts: number;
  history: MemberEvent[];
  hidden_partitions: number;
  time_ms: number;
  cause: Cause | null;
  members: Member[];
  partitions: Position[];
}

/** Bytes stand under NAME if they are UTF-8, and else under NAME_base64. */
export type Bytes<Name extends string> = { [key in Name]?: string | null } & { [key in `${Name}_base64`]?: string };

export interface StoredRecord extends Bytes<"key" | "value"> {
  topic: string;
  partition: number;
  offset: number;
  timestamp_ms: number;
  headers?: Bytes<"name" | "value">[];
  has_all_headers?: boolean;
  transaction?: "open" | "aborted";
  key_bytes?: number;
  value_bytes?: number;
  unreadable?: string;
  last_offset?: number;
}

export interface SearchStep {
  items: StoredRecord[];
  cursor: string | null;
  searched_from_ms: number | null;
  searched_records: number;
  searched_bytes: number;
  without_json: number;
  skipped: number;
}

export interface ServiceSums {
  name: string;
  up: number;
  starting: number;
  draining: number;
  suspect: number;
  down: number;
  first_up: string[];
  versions: Record<string, number>;
  split: { versions: string; weight: number }[];
  rollout?: { version: string; percent: number };
  /** Only a service with subjects has these four. */
  subjects?: number;
  requests?: number;
  requests_per_second?: number;
  errors?: number;
}

/** A service has these two only if it uses them. */
export interface ServiceMesh {
  policy?: { mesh: "unset" | "on" | "off"; deadline_ms: number | null; retry: boolean };
  mesh?: { tls: boolean; cut_off: boolean; outside: { id: string; node: string; state: string }[]; outside_total: number; callers?: string[]; callers_total?: number };
}

/** A list that all nodes contribute to. */
export interface ClusterList<T> extends List<T> {
  missing: number[];
}

export interface Subject {
  subject: string;
  version: string;
  servers: number;
  requests: number;
  requests_per_second: number;
  errors: number;
  failures: Record<string, number>;
  p50_us: number | null;
  p99_us: number | null;
}

export interface Connection {
  id: string;
  node: number;
  protocol: string;
  name: string;
  principal: string;
  software: string;
  address: string;
  tls: boolean;
  age_ms: number;
  received_bytes_per_second: number;
  sent_bytes_per_second: number;
  requests_per_second: number;
}

export interface Instance {
  id: string;
  node: string;
  version: string;
  state: string;
  changed_ms: number;
  tags: string[];
  meta: Record<string, string>;
  endpoints: { name: string; host: string; port: number }[];
  checks: { id: string; by: string; status: string; output: string }[];
  drain_reason: string | null;
}

export interface SettingRow extends Bytes<"value"> {
  key: string;
  value_bytes: number;
  changed_ms: number;
  by: string;
  from: string;
  comment: string;
}

export interface Refusals {
  refusals: number;
  refused_by: { service: string; id: string; node: string }[];
}

export interface Settings extends List<SettingRow & Refusals & { name: string; overrides: SettingRow[] }> {
  system_total: number;
  services: string[];
  layers: string[];
}

export interface Rule {
  principal: string;
  resource: string;
  name: string;
  prefixed: boolean;
  operation: string;
  deny: boolean;
}

export interface Issuer {
  name: string;
  kind: "tokens" | "certificates";
  url: string;
  audiences: string[];
  require: string[];
  roles: string[];
  logins: boolean;
  keys: number;
  failure: string;
  failing_since_ms: number;
}

interface User {
  name: string;
  enabled: boolean;
  comment: string;
  roles: string[];
  links: { issuer: string; subject: string }[];
  rules?: Rule[];
}

export interface Access extends List<User> {
  issuers: Issuer[];
  subject_rules?: Rule[];
  requires_login: boolean;
  requires_tls: boolean;
  complete: boolean;
  denials: { principal: string; operation: string; resource: string; name: string; command: string; count: number; last_ms: number }[];
  clients: { address: string; client_id: string; software: string; protocol: string; anonymous: boolean; plaintext: boolean; last_ms: number }[];
}

export interface ClusterNode {
  id: number;
  host: string;
  address: string;
  state: string;
  drained: boolean;
  leads: number;
  in_sync: number;
  replicas: number;
  replaced: boolean;
  zone: string;
  replica_bytes?: number;
  load_bytes_per_second?: number;
  may_stop: boolean;
  reason: string;
  answers: boolean;
  version?: string;
  problems?: string[];
  uptime_ms?: number;
  disk?: Disk | null;
  archive?: { age_ms?: number };
  telemetry?: { used_bytes: number; budget_bytes: number };
  memory?: { used_bytes: number };
  connections?: { kafka: number; native: number };
}

export interface Move {
  group: number;
  from: number | null;
  to: number | null;
  reason: string;
  state: string;
  bytes: number;
  copied_bytes: number;
  blocked_by: string;
}

export interface ClusterNodes extends List<ClusterNode> {
  groups: number;
  groups_without_leader: number;
  groups_without_failover: number;
  zones_text: string;
  balances: boolean;
  paused: boolean;
  balance: { text: string; moves: Move[]; notes: string[] } | null;
}

type JobCounts = Record<"ready" | "running" | "waiting" | "blocked" | "dead", number>;

export interface JobSums extends JobCounts {
  complete: boolean;
  done: number;
  purged: number;
  expired: number;
  lost: number;
  has_gaps: boolean;
  oldest_ready_ms: number | null;
  next_due_in_ms: number | null;
  spool_bytes: number;
  done_per_second: number;
  failed_per_second: number;
}

export interface QueueCause {
  code: string;
  severity: "notice" | "warning";
  text: string;
  advice: string;
  job: string | null;
}

export interface QueueSums {
  name: string;
  paused: boolean;
  worker_count: number;
  jobs: JobSums;
  causes: QueueCause[];
}

export interface Queue extends QueueSums {
  time_ms: number;
  topics: string[];
  may_read: boolean;
  settings: Record<string, TopicSetting>;
  partition_count: number;
  partitions: (Partial<JobCounts> & { topic: string; partition: number; leader: number | null; error?: string; next?: number })[];
  workers: { id: string; name: string; protocol: string; client_id: string; user: string; address: string; running: number }[];
}

export interface Job {
  id: string;
  state: string;
  attempts: number;
  time_ms: number | null;
  reason: string;
  worker: string | null;
  unreadable: boolean;
  shortened: boolean;
  record?: StoredRecord;
}

/** The size and the limits are null without the right to describe the bucket's data. */
export interface Bucket {
  name: string;
  used_bytes: number | null;
  max_bytes: number | null;
  ttl_ms: number | null;
  changed_ms: number | null;
}

export interface Objects extends List<{ name: string; digest: string; size: number; stored_ms: number; expires_ms: number | null }> {
  complete: boolean;
  bucket: Bucket;
  objects: number;
  object_bytes: number;
  uploads: number;
  upload_bytes: number;
}

export interface Image {
  repository: string;
  tag: string;
  digest: string;
  size: number;
  pushed_ms: number;
  by: string;
  running: number;
}

export interface Images extends List<Image> {
  complete: boolean;
  repositories: number;
  tags: number;
  running_tags: number;
  instances_complete: boolean;
}
