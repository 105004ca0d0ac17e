// The open transactions, and the records that each one holds back.
import { useState } from "preact/hooks";
import { count, duration, number, visible, word } from "../format";
import { ChangeDialog, type Closes } from "../parts/change";
import { Empty, Notice, Page, Tile } from "../parts/page";
import { Filter, Pager, Table, listParameters } from "../parts/table";
import { usePoll } from "../poll";
import { href, parameter } from "../route";
import type { List } from "../types";

interface Transaction {
  id: string;
  state: string;
  owner: string;
  age_ms: number | null;
  timeout_ms: number;
  partition_count: number;
  held_back: number | null;
}

interface HeldPartition {
  topic: string;
  partition: number;
  first_offset: number | null;
  held_back: number | null;
}

const ageOf = ({ age_ms }: Transaction): string => (age_ms === null ? "-" : duration(age_ms));

function AbortDialog({ id, onClose }: Closes & { id: string }) {
  return <ChangeDialog title={"Abort the transaction " + id} call="transaction/abort" body={{ id }} action="Abort" name={id} onClose={onClose} />;
}

export function TransactionsPage() {
  const { data: list, error } = usePoll<List<Transaction> & { left_out: number; complete: boolean }>("transactions", listParameters());
  const [aborted, setAborted] = useState<string>();
  const actionOf = ({ id, state }: Transaction) => state === "open" && <button class="link" aria-label={"Abort " + visible(id, 100)} onClick={() => setAborted(id)}>Abort…</button>;
  return (
    <Page title="Transactions" command="sluice transaction list" error={error} actions={<Filter label="Filter by id or owner" />}>
      {list && (
        <>
          {!list.complete && <Notice kind="warning">Some transactions may be missing, because a coordinator does not answer.</Notice>}
          {list.total === 0 && <Empty>{parameter("find") ? "No open transaction has such an id or owner." : "There is no open transaction that you may see."}</Empty>}
          {list.total > 0 && (
            <Table label="Open transactions" rows={list.items} keyOf={({ id }) => id} action={actionOf} columns={[
              { name: "Id", cell: ({ id }) => <a href={href("transaction", { id })}>{visible(id, 200)}</a> },
              { name: "Owner", cell: ({ owner }) => visible(owner) },
              { name: "State", cell: ({ state }) => state },
              { name: "Age", figure: true, cell: ageOf },
              { name: "Timeout", figure: true, cell: ({ timeout_ms }) => duration(timeout_ms) },
              { name: "Partitions", figure: true, cell: ({ partition_count }) => number(partition_count) },
              { name: "Records held back", figure: true, cell: ({ held_back }) => number(held_back) },
            ]} />
          )}
          <Pager total={list.total} />
          {list.left_out > 0 && <p class="quiet">The list leaves out {count(list.left_out, "younger transaction")}. The filter finds them.</p>}
          {aborted !== undefined && <AbortDialog id={aborted} onClose={() => setAborted(undefined)} />}
        </>
      )}
    </Page>
  );
}

export function TransactionPage() {
  const id = parameter("id") ?? "";
  const { data: transaction, error } = usePoll<Transaction & { partitions: HeldPartition[] }>("transaction", { id });
  const [asks, setAsks] = useState(false);
  const actions = transaction?.state === "open" && <button onClick={() => setAsks(true)}>Abort…</button>;
  return (
    <Page title={"Transaction " + id} command={"sluice transaction describe " + word(id)} error={error} actions={actions}>
      {transaction && (
        <>
          <div class="tiles">
            <Tile label="State" note={"of " + visible(transaction.owner)}>{transaction.state}</Tile>
            <Tile label="Age" note={"the timeout is " + duration(transaction.timeout_ms)}>{ageOf(transaction)}</Tile>
            <Tile label="Records held back" note={"in " + count(transaction.partition_count, "partition")}>{number(transaction.held_back)}</Tile>
          </div>
          {transaction.partitions.length > 0 && (
            <section>
              <h2>Partitions</h2>
              <Table label="Partitions" most={24} rows={transaction.partitions} keyOf={({ topic, partition }) => `${topic} ${partition}`} columns={[
                { name: "Topic", cell: ({ topic }) => <a href={href("topic", { name: topic })}>{topic}</a> },
                { name: "Partition", figure: true, cell: ({ partition }) => partition },
                { name: "First offset", figure: true, cell: ({ first_offset }) => (first_offset === null ? "-" : number(first_offset)) },
                { name: "Records held back", figure: true, cell: ({ held_back }) => number(held_back) },
              ]} />
            </section>
          )}
          {asks && <AbortDialog id={id} onClose={() => setAsks(false)} />}
        </>
      )}
    </Page>
  );
}
