// All changes to the cluster, by time.
import { fieldOfTime, timeOfField, word } from "../format";
import { ChangeList, useChanges } from "../parts/change_list";
import { Field } from "../parts/dialog";
import { Empty, Notice, Page } from "../parts/page";
import { Filter, Pager, listParameters } from "../parts/table";
import { hrefWith, parameter, replaceRoute } from "../route";

export function ChangesPage() {
  const from = parameter("from");
  const to = parameter("to");
  const { data: changes, error } = useChanges({ from, to, ...listParameters() });
  const bind = (name: string) => ({
    value: fieldOfTime(parameter(name)),
    onChange: (value: string) => replaceRoute(hrefWith({ [name]: timeOfField(value), offset: null })),
  });
  const command = `sluice changes --from ${from ? word("@" + from) : "start"}${to ? " --to " + word("@" + to) : ""}`;
  return (
    <Page title="Changes" command={command} error={error} actions={<Filter label="Filter by text or author" />}>
      <div class="fields"><Field label="From" kind="time" {...bind("from")} /><Field label="To" kind="time" {...bind("to")} /></div>
      {changes && !changes.complete && <Notice kind="note">A part of the history is still being read, or is not served.</Notice>}
      {changes && changes.denied.length > 0 && <Notice kind="note" label="Hidden">Some kinds of changes need Read on these topics: {changes.denied.join(", ")}.</Notice>}
      {changes?.total === 0 && <Empty command="sluice config set db.pool=16 --service orders --comment 'first try'">There are no such changes that you may see.</Empty>}
      {changes && changes.total > 0 && <ChangeList changes={changes.items} />}
      {changes && <Pager total={changes.total} />}
      <p class="quiet">The page has the latest 5,000 changes each of topics, configuration, rights and services. The command has all. Moved positions and deleted records are in the broker's log.</p>
    </Page>
  );
}
