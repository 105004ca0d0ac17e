// Which changes can explain a turn in a graph.
import type { Change } from "./types";

export interface Related {
  /** Changes of nodes, and of the defaults of all topics. */
  cluster?: boolean;
  topics?: string[];
  queue?: string;
  /** Changes of the versions, traffic splits and configuration of these services. */
  services?: string[];
  /** The same for the services that these groups or clients are named after: `billing-7f` belongs to `billing`. */
  clients?: string[];
}

const isNamedAfter = (name: string, service: string): boolean => name.startsWith(service) && !/[\p{L}\p{N}]/u.test(name.charAt(service.length));

export function isRelated({ kind, subject }: Change, { cluster = false, topics = [], queue, services = [], clients = [] }: Related): boolean {
  if (kind === "node" || kind === "default") return cluster;
  if (kind === "topic") return topics.includes(subject);
  if (kind === "queue") return subject === queue;
  const service = kind === "setting" ? /^config\/([^,/]+)/.exec(subject)?.[1] : kind === "version" || kind === "route" || kind === "service_policy" ? subject : undefined;
  return service !== undefined && (services.includes(service) || clients.some((name) => isNamedAfter(name, service)));
}
