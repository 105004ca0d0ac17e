// Sessions, and the locks that they hold.
import { useState } from "preact/hooks";
import { ago, number, visible } from "../format";
import { ChangeDialog } from "../parts/change";
import { Menu } from "../parts/menu";
import { Empty, Page } from "../parts/page";
import { Filter, Pager, Table, listParameters } from "../parts/table";
import { usePoll } from "../poll";
import { parameter } from "../route";
import type { List } from "../types";

interface LockSession {
  id: string;
  name: string;
  node: string;
  user: string;
  ttl_ms: number;
  created_ms: number;
  checks: string[];
  locks: { key: string; fence: number }[];
  lock_count: number;
}

const SHOWN_LOCKS = 5;

function Locks({ session: { locks, lock_count } }: { session: LockSession }) {
  if (lock_count === 0) return <span class="quiet">none</span>;
  return (
    <>
      {locks.slice(0, SHOWN_LOCKS).map(({ key, fence }) => <div>{visible(key, 200)}<div class="quiet">fence {fence}</div></div>)}
      {lock_count > SHOWN_LOCKS && <div class="quiet">and {number(lock_count - SHOWN_LOCKS)} more</div>}
    </>
  );
}

const livenessOf = ({ ttl_ms, checks }: LockSession): string =>
  visible([...(ttl_ms ? [`TTL of ${number(ttl_ms / 1000)} s`] : []), ...checks].join(", ") || "never expires", 200);

export function LocksPage() {
  const { data: sessions, error } = usePoll<List<LockSession>>("sessions", listParameters());
  const [ended, setEnded] = useState<LockSession>();
  const actionsOf = (session: LockSession) => (
    <Menu name={"Actions for " + session.id} items={[{ label: "End the session…", danger: true, onChoose: () => setEnded(session) }]} />
  );
  return (
    <Page title="Locks" command="sluice session list" error={error} actions={<Filter label="Filter by any text" />}>
      {sessions && (
        <>
          {sessions.total === 0 && (parameter("find") ? <Empty>No session has such a key, holder or host.</Empty> : <Empty command="sluice lock jobs/billing -- ./billing">There is no session that you may see.</Empty>)}
          {sessions.total > 0 && (
            <Table label="Sessions" rows={sessions.items} keyOf={(session) => session.id} action={actionsOf} columns={[
              { name: "Locks", cell: (session) => <Locks session={session} /> },
              { name: "Holder", cell: ({ name, user, id }) => <>{visible(name || "-", 200)} <span class="quiet">{visible(user)}</span><div class="quiet">{id}</div></> },
              { name: "Host", cell: ({ node }) => visible(node) },
              { name: "Liveness", cell: livenessOf },
              { name: "Began", figure: true, cell: (session) => ago(session.created_ms) },
            ]} />
          )}
          <Pager total={sessions.total} />
          {ended && <ChangeDialog title={`End the session ${ended.id}`} call="session/end" action="End the session" onClose={() => setEnded(undefined)} body={{ id: ended.id }} />}
        </>
      )}
    </Page>
  );
}
