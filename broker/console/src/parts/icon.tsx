// Line drawings on a grid of 16 by 16. An icon only decorates: a text or a label beside it says the same.
const PATHS = {
  access: "M8 1.5 13.5 3.5V8c0 3-2.5 5.5-5.5 6.5C5 13.5 2.5 11 2.5 8V3.5zM6 8l1.5 1.5L10.5 6",
  buckets: "M2 4c0-2.5 12-2.5 12 0S2 6.5 2 4l1.5 8.5c.5 2 8.5 2 9 0L14 4",
  changes: "M8 2a6 6 0 1 0 0 12A6 6 0 0 0 8 2M8 5v3l2 2",
  check: "M3 8.5 6.5 12 13 4.5",
  clients: "M2 3h12v8H2zM5 14h6M8 11v3",
  configuration: "M2 4h12M2 8h12M2 12h12M5 2.5v3M11 6.5v3M7 10.5v3",
  down: "M4.5 6.5 8 10l3.5-3.5",
  find: "M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9M10.5 10.5 14 14",
  gateways: "M7 4.5V2h7v12H7v-2.5M1.5 8h9M8.5 6l2 2-2 2",
  groups: "M1.5 8H11M11 3H6v10h5M11 1.75h3v2.5h-3zM11 6.75h3v2.5h-3zM11 11.75h3v2.5h-3z",
  images: "M8 2l6 3-6 3-6-3zM2 8l6 3 6-3M2 11l6 3 6-3",
  locks: "M3 7h10v7H3zM5 7V5a3 3 0 0 1 6 0v2M8 10v1",
  logs: "M3 1.5h10v13H3zM5.5 5h5M5.5 8h5M5.5 11h3",
  menu: "M2 4h12M2 8h12M2 12h12",
  more: "M2.75 7.75h.5v.5h-.5zM7.75 7.75h.5v.5h-.5zM12.75 7.75h.5v.5h-.5z",
  nodes: "M2 2.5h12v4H2zM2 9.5h12v4H2zM4.5 4.5H5M4.5 11.5H5",
  overview: "M1.5 8.5h3L6.5 3l3 10 2-4.5h3",
  queues: "M2 9v4.5h12V9h-3.5l-1 1.75h-3L5.5 9zM3.5 6h9M5 3h6",
  services: "M8 1.5 14 5v6l-6 3.5L2 11V5zM2 5l6 3 6-3M8 8v6.5",
  sluice: "M3 4.5h10M3 8h7M3 11.5h10",
  topics: "M1.5 4h13v8h-13zM5 4v8M8.5 4v8",
  traces: "M1.5 2h9v2.5h-9zM4 6.75h5v2.5H4zM7.5 11.5h7V14h-7z",
  transactions: "M4.5 2.5H2v11h2.5M11.5 2.5H14v11h-2.5M5.5 8.25 7.25 10l3.25-4",
};

export type IconName = keyof typeof PATHS;

export const Icon = ({ name }: { name: IconName }) => <svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d={PATHS[name]} /></svg>;
