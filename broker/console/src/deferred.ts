// These pages form a file of their own, which parts/deferred.tsx loads with the first of them. That keeps the first load small.
export { BucketPage, BucketsPage } from "./pages/buckets";
export { ChangesPage } from "./pages/changes";
export { ClientsPage } from "./pages/clients";
export { GatewayRoutePage } from "./pages/gateway_route";
export { GatewaysPage } from "./pages/gateways";
export { ImagesPage } from "./pages/images";
export { LocksPage } from "./pages/locks";
export { LogsPage } from "./pages/logs";
export { TracePage } from "./pages/trace";
export { TracesPage } from "./pages/traces";
export { TransactionPage, TransactionsPage } from "./pages/transactions";
