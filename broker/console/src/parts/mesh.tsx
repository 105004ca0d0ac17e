// The policy of a service, its callers, and its instances outside the mesh.
import { number, visible, word } from "../format";
import type { ServiceMesh } from "../types";
import { Notice, Tile } from "./page";

const listOf = (names: string[], total = 0): string => names.map((name) => visible(name)).join(", ") + (total > names.length ? ` and ${number(total - names.length)} more` : "");

export function Mesh({ name, service: { policy, mesh } }: { name: string; service: ServiceMesh }) {
  if (!policy && !mesh) return null;
  return (
    <section aria-label="Policy">
      <h2>Policy</h2>
      <div class="tiles">
        <Tile label="Mesh" note={mesh?.tls ? "calls use mutual TLS" : "calls are plaintext"}>{policy?.mesh ?? "unset"}</Tile>
        <Tile label="Deadline" unit={policy?.deadline_ms ? "ms" : undefined}>{policy?.deadline_ms ? number(policy.deadline_ms) : "none"}</Tile>
        <Tile label="Retry">{policy?.retry ? "on" : "off"}</Tile>
      </div>
      {mesh?.cut_off && <Notice kind="problem">No instance that is up takes {mesh.tls ? "TLS" : "plaintext"}, so the calls of agents and gateways fail.</Notice>}
      {mesh && mesh.outside_total > 0 && (
        <Notice kind="warning">
          Outside the mesh: {listOf(mesh.outside.map(({ id, node, state }) => `${id} on ${node} (${state})`), mesh.outside_total)}.
          {mesh.tls && " Agents and gateways don't call an instance without a mesh endpoint."}
        </Notice>
      )}
      {mesh?.callers && (
        <p>
          Callers: {listOf(mesh.callers, mesh.callers_total) || "nobody"}.{!mesh.tls && " Calls in plaintext are not checked against this list."}{" "}
          <span class="quiet"><code>sluice auth allow USER --call {word(name)}</code> adds one.</span>
        </p>
      )}
    </section>
  );
}
