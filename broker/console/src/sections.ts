// All pages, as the navigation lists them. A new page needs one row here, and an icon in parts/icon.tsx.
import type { FunctionComponent } from "preact";
import { AccessPage } from "./pages/access";
import { GroupPage } from "./pages/group";
import { GroupsPage } from "./pages/groups";
import { NodesPage } from "./pages/nodes";
import { OverviewPage } from "./pages/overview";
import { QueuePage } from "./pages/queue";
import { QueuesPage } from "./pages/queues";
import { ServicePage, ServicesPage } from "./pages/services";
import { SettingsPage } from "./pages/settings";
import { TopicPage } from "./pages/topic";
import { TopicsPage } from "./pages/topics";
import { deferred } from "./parts/deferred";
import type { Entry } from "./parts/navigation";

export interface Section extends Entry {
  /** Each address with its page, and the parameter that names its subject. The navigation leads to the first. */
  pages: Record<string, [page: FunctionComponent, subject?: string]>;
}

export const SECTIONS: Section[] = [
  { area: "", name: "Overview", icon: "overview", key: "1", pages: { "": [OverviewPage] } },

  { area: "Messaging", name: "Topics", icon: "topics", key: "2", pages: { topics: [TopicsPage], topic: [TopicPage, "name"], records: [TopicPage, "topic"] } },
  { area: "Messaging", name: "Groups", icon: "groups", key: "3", pages: { groups: [GroupsPage], group: [GroupPage, "id"] } },
  { area: "Messaging", name: "Queues", icon: "queues", pages: { queues: [QueuesPage], queue: [QueuePage, "name"] } },
  { area: "Messaging", name: "Transactions", icon: "transactions", pages: { transactions: [deferred("TransactionsPage")], transaction: [deferred("TransactionPage"), "id"] } },
  { area: "Messaging", name: "Buckets", icon: "buckets", pages: { buckets: [deferred("BucketsPage")], bucket: [deferred("BucketPage"), "name"] } },

  { area: "Platform", name: "Services", icon: "services", key: "4", pages: { services: [ServicesPage], service: [ServicePage, "name"] } },
  { area: "Platform", name: "Images", icon: "images", pages: { images: [deferred("ImagesPage"), "repository"] } },
  { area: "Platform", name: "Logs", icon: "logs", pages: { logs: [deferred("LogsPage")] } },
  { area: "Platform", name: "Traces", icon: "traces", pages: { traces: [deferred("TracesPage")], trace: [deferred("TracePage"), "id"] } },
  { area: "Platform", name: "Configuration", icon: "configuration", key: "5", pages: { config: [SettingsPage], settings: [SettingsPage] } },
  { area: "Platform", name: "Locks", icon: "locks", pages: { locks: [deferred("LocksPage")] } },
  { area: "Platform", name: "Gateways", icon: "gateways", pages: { gateways: [deferred("GatewaysPage"), "set"], route: [deferred("GatewayRoutePage"), "set"] } },

  { area: "Cluster", name: "Changes", icon: "changes", key: "6", pages: { changes: [deferred("ChangesPage")] } },
  { area: "Cluster", name: "Access", icon: "access", key: "7", pages: { access: [AccessPage, "who"] } },
  { area: "Cluster", name: "Nodes", icon: "nodes", key: "8", pages: { nodes: [NodesPage] } },
  { area: "Cluster", name: "Clients", icon: "clients", key: "9", pages: { clients: [deferred("ClientsPage")] } },
];
