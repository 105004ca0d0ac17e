// The connections of all nodes.
import { useState } from "preact/hooks";
import { count, duration, size, visible, word } from "../format";
import { ChangeDialog } from "../parts/change";
import { Menu } from "../parts/menu";
import { Empty, Page } from "../parts/page";
import { MissingNodes, rate } from "../parts/requests";
import { Filter, Pager, Table, listParameters } from "../parts/table";
import { usePoll } from "../poll";
import { href, parameter } from "../route";
import type { ClusterList, Connection } from "../types";

const userOf = ({ principal }: Connection): string => (principal === "User:ANONYMOUS" ? "" : principal.replace(/^User:/, ""));
const nameOf = ({ name, address }: Connection): string => (name ? `${name} at ${address}` : address);

export function ClientsPage() {
  const sort = parameter("sort") ?? "name";
  const find = parameter("find");
  const { data: clients, error } = usePoll<ClusterList<Connection>>("connections", { ...listParameters(), sort });
  // The dialog outlives the row of its connection.
  const [closed, setClosed] = useState<Connection>();
  const actionsOf = (one: Connection) => (
    <Menu name={"Actions for " + nameOf(one)} items={[
      userOf(one) !== "" && { label: "Rights of its user", onChoose: () => (location.hash = href("access", { who: userOf(one) })) },
      { label: "Disconnect…", danger: true, onChoose: () => setClosed(one) },
    ]} />
  );
  const command = ["sluice client list", find && word(find), sort !== "name" && "--sort " + word(sort)].filter(Boolean).join(" ");
  return (
    <Page title="Clients" command={command} error={error} actions={<Filter label="Filter by any text" />}>
      {clients && (
        <>
          <MissingNodes nodes={clients.missing} />
          {clients.total === 0 && <Empty>{find ? "No connection has such a name, user, software or address." : "No native or Kafka client is connected."}</Empty>}
          {clients.total > 0 && <p class="quiet">{count(clients.total, "connection")}. In is what the node receives, and Out is what it sends.</p>}
          {clients.total > 0 && (
            <Table label="Clients" rows={clients.items} keyOf={(one) => one.id} sorted={sort} action={actionsOf} columns={[
              { name: "Name", sort: "name", cell: (one) => visible(one.name || "-", 100) },
              { name: "User", cell: (one) => visible(userOf(one)) || <span class="quiet">no login</span> },
              { name: "Software", cell: (one) => <>{visible(one.software || "-", 100)}<div class="quiet">{one.protocol}{one.tls && ", TLS"}</div></> },
              { name: "Address", cell: (one) => <>{visible(one.address)}<div class="quiet">node {one.node}, {duration(one.age_ms)}</div></> },
              { name: "Requests/s", sort: "requests", figure: true, cell: (one) => rate(one.requests_per_second) },
              { name: "In", sort: "received", figure: true, cell: (one) => size(one.received_bytes_per_second) + "/s" },
              { name: "Out", sort: "sent", figure: true, cell: (one) => size(one.sent_bytes_per_second) + "/s" },
            ]} />
          )}
          <Pager total={clients.total} />
          {closed && <ChangeDialog title={"Disconnect " + nameOf(closed)} call="connection/close" body={{ id: closed.id }} action="Disconnect" onClose={() => setClosed(undefined)} />}
        </>
      )}
    </Page>
  );
}
