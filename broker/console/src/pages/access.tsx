// Who may do what, and who was refused. The page only shows: `sluice auth` makes the changes.
import { ago, number, visible, word } from "../format";
import { Badge, Command, Empty, Notice, Page } from "../parts/page";
import { Filter, Pager, Table, listParameters } from "../parts/table";
import { usePoll } from "../poll";
import { href, parameter } from "../route";
import type { Access, Issuer, Rule } from "../types";

/** The rules for images name topics that can't exist. */
const resourceOf = ({ resource, name }: { resource: string; name: string }): string =>
  resource === "cluster" ? "the cluster" : `${resource} ${visible(name, 300)}`.replace(/^topic objects\.oci\.repo\//, "repository ");

/** Commands name the subject of an issuer by its whole principal. */
const nameInCommand = (who: string): string => word(who.includes(":") ? "User:" + who : who);

function Rules({ who, rules, roles }: { who: string; rules: Rule[]; roles: string[] }) {
  const command = `sluice auth allow ${nameInCommand(who)} --consume TOPIC --group GROUP`;
  if (roles.includes("admin")) return <p>An administrator may do everything.</p>;
  if (rules.length === 0 && who.includes(":")) return <Empty command={command}>No rule names this subject. Its issuer may give it roles.</Empty>;
  if (rules.length === 0) return <Empty command={command}>No rule names this user, so it may do nothing.</Empty>;
  return (
    <>
      <Table label="Rights" rows={rules} columns={[
        { name: "Rule", cell: (rule) => (rule.deny ? <Badge kind="problem">deny</Badge> : "allow") },
        { name: "Operation", cell: (rule) => rule.operation },
        { name: "On", cell: (rule) => resourceOf(rule) + (rule.prefixed ? ">" : "") },
        { name: "As", cell: (rule) => visible(rule.principal) },
      ]} />
      <p><span class="quiet">To add a right:</span> <Command text={command} /></p>
    </>
  );
}

const linkedSubjects = {
  name: "Linked subjects",
  cell: ({ links }: Access["items"][number]) => visible(links.map(({ issuer, subject }) => `${issuer}:${subject}`).join(", ") || "-", 500),
};

function Issuers({ issuers }: { issuers: Issuer[] }) {
  return (
    <section>
      <h2>Outside issuers</h2>
      {issuers.filter(({ failure }) => failure).map(({ name, failure, failing_since_ms }) => (
        <Notice key={name} kind="warning" label={name}>Its keys can't be fetched: {visible(failure, 500)}. That began {ago(failing_since_ms)}.</Notice>
      ))}
      <Table label="Outside issuers" rows={issuers} keyOf={({ name }) => name} columns={[
        { name: "Issuer", cell: ({ name }) => name },
        { name: "Issues", cell: ({ kind, url, audiences }) => (kind === "tokens" ? visible(`tokens of ${url} for ${audiences.join(", ")}`, 500) : kind) },
        { name: "Accepted by", cell: ({ logins }) => (logins ? "the broker and gateways" : "gateways") },
        { name: "Keys", figure: true, cell: ({ keys }) => number(keys) },
        { name: "Requires", cell: (issuer) => visible(issuer.require.join(", ") || "-", 500) },
        { name: "Roles", cell: ({ roles }) => visible(roles.join(", ") || "-", 500) },
      ]} />
    </section>
  );
}

function Details({ access, who }: { access: Access; who?: string }) {
  const [user] = access.items;
  return (
    <>
      {access.requires_login
        ? <Notice kind="good" label="Guarded">Every client has to log in.{access.requires_tls && " Clients on other machines have to use TLS."}</Notice>
        : <Notice kind="note" label="Open">Clients without a login may do everything. To end that: <Command text="sluice auth require login" /></Notice>}
      <section>
        <h2>{access.complete ? "Denials of the last day" : "Your denials of the last day"}</h2>
        {access.denials.length === 0 ? <p class="quiet">Nothing was denied.</p> : (
          <Table label="Denials" most={20} rows={access.denials} columns={[
            { name: "Who", cell: ({ principal }) => <a href={href("access", { who: principal.replace(/^User:/, "") })}>{visible(principal)}</a> },
            { name: "Was not allowed to", cell: (denial) => `${denial.operation} ${resourceOf(denial)}` },
            { name: "Times", figure: true, cell: (denial) => number(denial.count) },
            { name: "Last", figure: true, cell: (denial) => ago(denial.last_ms) },
            { name: "This permits it", cell: (denial) => <Command text={denial.command} /> },
          ]} />
        )}
      </section>
      {who !== undefined && user?.rules && <section><h2>Rights</h2><Rules who={who} rules={user.rules} roles={user.roles} /></section>}
      {who !== undefined && access.subject_rules && <section><h2>Rights</h2><Rules who={who} rules={access.subject_rules} roles={[]} /></section>}
      {access.complete && !access.subject_rules && (
        <section>
          <h2>{who === undefined ? "Users" : "User"}</h2>
          {access.total === 0 ? <Empty command={"sluice auth user create " + word(who ?? "billing")}>There is no {(who ?? parameter("find")) && "such "}user.</Empty> : (
            <Table label="Users" rows={access.items} keyOf={({ name }) => name} columns={[
              { name: "User", cell: ({ name, enabled }) => <><a href={href("access", { who: name })}>{visible(name)}</a> {!enabled && <Badge kind="warning">disabled</Badge>}</> },
              { name: "Roles", cell: ({ roles }) => visible(roles.join(", ") || "-") },
              ...(access.issuers.length > 0 ? [linkedSubjects] : []),
              { name: "Comment", cell: ({ comment }) => visible(comment) },
            ]} />
          )}
          <Pager total={access.total} />
        </section>
      )}
      {who === undefined && access.issuers.length > 0 && <Issuers issuers={access.issuers} />}
      {access.clients.length > 0 && (
        <section>
          <h2>Clients without a login or TLS</h2>
          <Table label="Clients without a login or TLS" most={20} rows={access.clients} columns={[
            { name: "Client", cell: (client) => <>{visible(client.client_id || "-", 100)} <span class="quiet">{visible(client.software, 100)}</span></> },
            { name: "Address", cell: (client) => client.address },
            { name: "Protocol", cell: (client) => client.protocol },
            { name: "Lacks", cell: (client) => [client.anonymous && "a login", client.plaintext && "TLS"].filter(Boolean).join(" and ") },
            { name: "Last", figure: true, cell: (client) => ago(client.last_ms) },
          ]} />
        </section>
      )}
    </>
  );
}

export function AccessPage() {
  const who = parameter("who");
  const { data: access, error } = usePoll<Access>("access", { who, ...listParameters() });
  return (
    <Page title={who === undefined ? "Access" : "Access of " + who} command={who === undefined ? "sluice auth status" : "sluice auth list " + nameInCommand(who)} error={error}
      actions={who === undefined && <Filter label="Filter users" />}>
      {access && <Details access={access} who={who} />}
    </Page>
  );
}
