// All changes to the cluster, by time.
import { useMemo } from "preact/hooks";
import { ChangeList, useChanges } from "../parts/change_list";
import { PeriodFields, flagsOf, useFilterForm } from "../parts/filters";
import { Empty, Notice, Page } from "../parts/page";
import { SystemToggle, hidesSystem } from "../parts/system";
import { Filter, Pager, listParameters } from "../parts/table";
import { parsePeriod, tryParsing } from "../times";

export function ChangesPage() {
  const { asked, question, bind, onSubmit } = useFilterForm(["since", "until"]);
  const { value: period, error: mistake } = useMemo(() => tryParsing(() => parsePeriod(asked.since, asked.until)), [question]);
  const { data, error } = useChanges({ from: period?.sinceMs, to: period?.untilMs, hide_system: hidesSystem(), ...listParameters() }, !mistake);
  const changes = mistake ? undefined : data;
  const command = "sluice changes" + flagsOf({ since: asked.since ?? "start", until: asked.until });
  return (
    <Page title="Changes" command={command} error={mistake ?? error} actions={<Filter label="Filter by text or author" />}>
      <form class="fields" role="search" onSubmit={onSubmit}>
        <PeriodFields bind={bind} />
        <div class="actions"><button class="primary">Search</button></div>
      </form>
      {changes && !changes.complete && <Notice kind="note">A part of the history is still being read, or is not served.</Notice>}
      {changes && changes.denied.length > 0 && <Notice kind="note" label="Hidden">Some kinds of changes need Read on these topics: {changes.denied.join(", ")}.</Notice>}
      {changes?.total === 0 && <Empty command="sluice config set db.pool=16 --service orders --comment 'first try'">There are no such changes that you may see.</Empty>}
      {changes && changes.total > 0 && <ChangeList changes={changes.items} />}
      {changes && <Pager total={changes.total} />}
      {changes && <SystemToggle total={changes.system_total} thing="change" purpose="Sluice makes these changes for its own topics, queues and keys." />}
      <p class="quiet">The page has the latest 5,000 changes each of topics, configuration, rights and services. The command has all. Moved positions and deleted records are in the broker's log.</p>
    </Page>
  );
}
