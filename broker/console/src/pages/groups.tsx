// All consumer groups, with the causes of their lag.
import { number, visible } from "../format";
import { Badge, Empty, Notice, Page } from "../parts/page";
import { Filter, Pager, Table, listParameters } from "../parts/table";
import { usePoll } from "../poll";
import { href, parameter } from "../route";
import type { Cause, GroupSums, List } from "../types";

export const kindOf = ({ severity }: Cause): "warning" | "note" => (severity === "warning" ? "warning" : "note");

/** An unknown lag never looks like 0. */
export function lagText({ lag, known_lag, hidden_partitions }: Omit<GroupSums, "members">, format: (lag: number) => string = number): string {
  if (lag !== null && !hidden_partitions) return format(lag);
  return known_lag ? "at least " + number(known_lag) : hidden_partitions ? "hidden" : "unknown";
}

/** Some lag is normal while the members work, so it gets no label. */
export const isNormal = ({ code }: Cause): boolean => code === "behind";

export function GroupsPage() {
  const sort = parameter("sort") ?? "lag";
  const { data: groups, error } = usePoll<List<GroupSums & { cause: Cause | null }> & { complete: boolean }>("groups", { ...listParameters(), sort });
  return (
    <Page title="Groups" command={"sluice group list" + (sort === "lag" ? " --sort lag" : "")} error={error} actions={<Filter label="Filter by name" />}>
      {groups && (
        <>
          {!groups.complete && <Notice kind="warning">Some groups are missing, because their coordinator does not answer.</Notice>}
          {groups.total === 0 && (parameter("find") ? <Empty>No group has such a name.</Empty> : <Empty command="sluice consume orders --group billing">There are no consumer groups that you may see.</Empty>)}
          {groups.total > 0 && (
            <Table label="Groups" rows={groups.items} keyOf={({ group }) => group} sorted={sort} columns={[
              { name: "Group", sort: "name", cell: ({ group }) => <a href={href("group", { id: group })}>{visible(group || '""', 200)}</a> },
              { name: "State", cell: (group) => <span class="whole">{group.state}</span> },
              { name: "Members", figure: true, cell: (group) => number(group.members) },
              { name: "Lag", sort: "lag", figure: true, cell: (group) => lagText(group) },
              { name: "Why", cell: ({ cause, muted }) => muted ? <span class="quiet">muted</span> : cause && !isNormal(cause) && <><Badge kind={kindOf(cause)}>{cause.code.replace("_", " ")}</Badge> <span class="quiet">{cause.code !== "no_members" && visible(cause.text, 400)}</span></> },
            ]} />
          )}
          <Pager total={groups.total} />
        </>
      )}
    </Page>
  );
}
