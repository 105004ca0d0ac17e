// The NATS ports of a set of gateways, and their clients.
import type { VNode } from "preact";
import { number, visible } from "../format";
import { Table } from "../parts/table";
import { type Counts, type Gateway, natsClients, natsPorts } from "./figures";

const causesOf = (counts: Counts): string => visible(counts.map(([cause, count]) => `${cause} ${number(count)}`).join(", ") || "-", 200);

export function Nats({ gateways }: { gateways: Gateway[] }): VNode | null {
  const ports = natsPorts(gateways);
  const clients = natsClients(gateways);
  return ports.length === 0 ? null : (
    <>
      <section>
        <h2>NATS ports</h2>
        <Table label="NATS ports" rows={ports} keyOf={({ gateway }) => gateway} columns={[
          { name: "Gateway", cell: ({ gateway, listen }) => <>{visible(gateway, 100)}<div class="quiet">{visible(listen.join(" "), 200)}</div></> },
          { name: "Connections", figure: true, cell: ({ connections }) => number(connections) },
          { name: "Subscriptions", figure: true, cell: ({ subscriptions }) => number(subscriptions) },
          { name: "Received", figure: true, cell: ({ received }) => number(received) },
          { name: "Delivered", figure: true, cell: ({ delivered }) => number(delivered) },
          { name: "Refused", figure: true, cell: ({ refused }) => number(refused) },
          { name: "Dropped", cell: ({ drops }) => causesOf(drops) },
          { name: "Closed", cell: ({ closes }) => causesOf(closes) },
        ]} />
      </section>
      {clients.length > 0 && (
        <section>
          <h2>NATS clients</h2>
          <Table label="NATS clients" rows={clients} most={25} keyOf={({ key }) => key} columns={[
            { name: "Client", cell: ({ name }) => visible(name || "-", 100) },
            { name: "Language", cell: ({ language }) => visible(language || "-", 40) },
            { name: "User", cell: ({ principal }) => visible(principal || "-", 100) },
            { name: "Gateway", cell: ({ gateway }) => visible(gateway, 100) },
            { name: "Connections", figure: true, cell: ({ connections }) => number(connections) },
            { name: "Subscriptions", figure: true, cell: ({ subscriptions }) => number(subscriptions) },
          ]} />
        </section>
      )}
    </>
  );
}
