// The configuration: the values that a service gets with their origins, or all keys.
import { useEffect, useState } from "preact/hooks";
import { type ApiError, get } from "../api";
import { moment, size, visible, word } from "../format";
import { ChangeDialog, type Closes, Opens } from "../parts/change";
import { ChangeList, author, useChanges } from "../parts/change_list";
import { Choice, Field } from "../parts/dialog";
import { Empty, Failure, Notice, Page } from "../parts/page";
import { SystemToggle, hidesSystem } from "../parts/system";
import { Filter, Pager, Table, WholeName, listParameters } from "../parts/table";
import { Preview } from "../parts/value";
import { usePoll } from "../poll";
import { href, hrefWith, parameter, replaceRoute } from "../route";
import type { Refusals, SettingRow, Settings } from "../types";
import { bytesOf } from "../values/bytes";

function NewSetting({ prefix, onClose }: Closes & { prefix: string }) {
  const [key, setKey] = useState(prefix);
  const [value, setValue] = useState("");
  return (
    <ChangeDialog title="Add a key" call="settings/write" body={key && !key.endsWith("/") ? { key: key.trim(), value } : undefined} action="Write" withComment onClose={onClose}>
      <Field label="Key: config/SERVICE/NAME, or config/SERVICE,PROFILE/NAME" value={key} onChange={setKey} />
      <Field label="Value" kind="lines" value={value} onChange={setValue} />
    </ChangeDialog>
  );
}

/** A list has only the beginning of a value, so the dialog asks for all of it. `own` is the key that overrides a shared one. */
function EditSetting({ name, own, onClose }: Closes & { name: string; own?: string }) {
  const [key, setKey] = useState(own ?? name);
  const [stored, setStored] = useState<string>();
  const [value, setValue] = useState<string>();
  const [action, setAction] = useState("Write");
  const [error, setError] = useState<ApiError>();
  useEffect(() => void get<Settings>("settings", { key: name }).then(({ items }) => setStored(items[0]?.value ?? ""), setError), []);
  // A text area turns CR LF into LF.
  const written = stored?.includes("\r\n") ? value?.replace(/\r?\n/g, "\r\n") : value;
  const body = action === "Remove" ? { key: name, value: null } : written === undefined ? undefined : { key, value: written };
  return (
    <ChangeDialog title={"Change " + name} call="settings/write" body={body} action={action} withComment onClose={onClose}>
      <Failure error={error} always />
      {action === "Write" && <Field label="Value" kind="lines" value={value ?? stored ?? ""} onChange={setValue} />}
      {action === "Write" && own && <Choice label="For" value={key} options={[[own, "only this service"], [name, "all services"]]} onChange={setKey} />}
      <Choice label="What to do" value={action} options={[["Write", "write this value"], ["Remove", "remove the key"]]} onChange={setAction} />
    </ChangeDialog>
  );
}

function SettingValue({ row }: { row: SettingRow }) {
  return <><Preview bytes={bytesOf(row, "value")} most={200} /> {row.value_bytes > 200 && <span class="quiet">{size(row.value_bytes)}</span>}</>;
}

function RefusedBy({ row }: { row: Refusals }) {
  if (!row.refusals) return null;
  const names = row.refused_by.map((one) => `${visible(one.id)} at ${visible(one.node)}`).join(", ");
  const more = row.refusals - row.refused_by.length;
  return <Notice kind="problem" label="Refused">{names}{more > 0 && ` and ${more} more`} can't use this value. The program's log has the reason.</Notice>;
}

export function SettingsPage() {
  const service = parameter("service");
  const profile = parameter("profile");
  const { data: settings, error } = usePoll<Settings>("settings", { service, profile, hide_system: hidesSystem(), ...listParameters() });
  const history = useChanges({ service, profile, find: parameter("find"), hide_system: hidesSystem(), limit: 20 }).data;
  const changes = history?.items.filter((change) => change.kind === "setting") ?? [];
  const [edited, setEdited] = useState<Settings["items"][0]>();
  const flags = (service ? " --service " + word(service) : "") + (profile ? " --profile " + word(profile) : "");
  const layer = `config/${service ?? "application"}${service && profile ? "," + profile : ""}/`;
  const services = [...new Set([...(settings?.services ?? []), ...(service ? [service] : [])])];
  const change = (row: Settings["items"][0]) => <button class="link" aria-label={"Change " + visible(row.name, 100)} onClick={() => setEdited(row)}>Change…</button>;
  const actions = <><Filter label="Filter by name" /><Opens label="Add a key">{(close) => <NewSetting prefix={layer} onClose={close} />}</Opens></>;
  return (
    <Page title={service ? "Configuration of " + service : "Configuration"} command={service ? "sluice config explain" + flags : "sluice config export"} error={error} actions={actions}>
      {settings && (
        <>
          <div class="fields">
            <Choice label="As this service gets them" value={service ?? ""} options={[["", "all keys"], ...services.map((name) => [name])]}
              onChange={(name) => (location.hash = href("config", { service: name || null, profile }))} />
            {service && <Field label="Profile" hint="the environment" value={profile ?? ""} onChange={(name) => replaceRoute(hrefWith({ profile: name || null }))} />}
          </div>
          {settings.total === 0 && (parameter("find") ? <Empty>No key has such a name.</Empty> : <Empty command={`sluice config set db.pool=16${flags || " --service orders"}`}>{settings.system_total > 0 ? "There are only system keys." : "There are no keys that you may see."}</Empty>)}
          {settings.total > 0 && (
            <Table label="Configuration" rows={settings.items} action={change} keyOf={(row) => row.name} columns={[
              { name: service ? "Name" : "Key", cell: (row) => <WholeName name={row.name} /> },
              { name: "Value", cell: (row) => <><SettingValue row={row} /><RefusedBy row={row} /></> },
              ...(!service ? [] : [{
                name: "From",
                cell: (row: Settings["items"][0]) => <><WholeName name={row.key} />{row.overrides.map((other) => <div class="quiet">overrides <WholeName name={other.key} />: <SettingValue row={other} /></div>)}</>,
              }]),
              { name: "Changed", cell: (row) => <span class="quiet">{moment(row.changed_ms)} by {author(row)} {row.comment && <q>{visible(row.comment, 300)}</q>}</span> },
            ]} />
          )}
          <Pager total={settings.total} />
          <SystemToggle total={settings.system_total} thing="key" purpose="System keys hold routes, webhooks and the lists of sluice apply." />
          {history?.denied.includes("_config") && (
            <Notice kind="note" label="Hidden">
              You see only the keys that you may read; a service may get more. History and Undo need Read on the topic _config, which has the configuration of all services.
            </Notice>
          )}
          {changes.length > 0 && <section><h2>History</h2><ChangeList changes={changes} /></section>}
          {edited !== undefined && <EditSetting name={edited.key} own={service && /^config\/application[,/]/.test(edited.key) ? layer + edited.name : undefined} onClose={() => setEdited(undefined)} />}
        </>
      )}
    </Page>
  );
}
