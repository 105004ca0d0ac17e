// Lists of changes to the cluster. A change of a setting can be undone.
import { useState } from "preact/hooks";
import { revision } from "../api";
import { moment, visible } from "../format";
import { type Polled, usePoll } from "../poll";
import type { Parameters } from "../route";
import type { Change, List } from "../types";
import { ChangeDialog } from "./change";
import { Table } from "./table";

export type Changes = List<Change> & { complete: boolean; denied: string[]; system_total: number };

/** Asks again when the broker's revision moves. New versions of services don't move it. */
export function useChanges(parameters: Parameters, when = true): Polled<Changes> {
  const [isComplete, setComplete] = useState(true);
  const polled = usePoll<Changes>("changes", { hide_system: true, ...parameters }, { everyMs: isComplete ? 30_000 : 2_000, again: revision.value + isComplete, when: when && revision.value !== "" });
  if (polled.data && polled.data.complete !== isComplete) setComplete(polled.data.complete);
  return polled;
}

export const author = ({ by, from }: { by: string; from: string }): string => visible(by.replace(/^User:/, "") || from || "-", 100);

export function ChangeList({ changes }: { changes: Change[] }) {
  // The dialog outlives its row, which the undo may push out of the list.
  const [undone, setUndone] = useState<Change>();
  const undo = (change: Change) =>
    change.kind === "setting" && change.knows_before && (
      <button class="link" aria-label={"Undo " + visible(change.summary, 100)} onClick={() => setUndone(change)}>Undo…</button>
    );
  return (
    <>
      <Table label="Changes" rows={changes} action={undo} keyOf={(change) => `${change.kind} ${change.revision} ${change.subject} ${change.summary}`} columns={[
        { name: "Time", cell: (change) => <span class="whole">{moment(change.time_ms)}</span> },
        { name: "Who", cell: (change) => <>{author(change)} {change.by && <span class="quiet">{change.from}</span>}</> },
        { name: "Change", cell: (change) => <>{visible(change.summary)} {change.comment && <q>{visible(change.comment)}</q>}</> },
      ]} />
      {undone && (
        <ChangeDialog title="Undo a change" call="settings/rollback" body={{ revision: undone.revision, key: undone.subject }} action="Undo" withComment onClose={() => setUndone(undefined)} />
      )}
    </>
  );
}
