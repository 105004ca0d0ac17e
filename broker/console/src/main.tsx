// The frame of all pages: navigation, login, and notices about the connection.
import { type FunctionComponent, render } from "preact";
import { useEffect, useErrorBoundary, useState } from "preact/hooks";
import { isOutdated, logIn, logOut, needs, silentSince } from "./api";
import { moment, visible, zone } from "./format";
import { AccessPage } from "./pages/access";
import { ChangesPage } from "./pages/changes";
import { GroupPage } from "./pages/group";
import { GroupsPage } from "./pages/groups";
import { NodesPage } from "./pages/nodes";
import { OverviewPage } from "./pages/overview";
import { RecordsPage } from "./pages/records";
import { ServicePage, ServicesPage } from "./pages/services";
import { SettingsPage } from "./pages/settings";
import { TopicPage } from "./pages/topic";
import { TopicsPage } from "./pages/topics";
import { Dialog } from "./parts/dialog";
import { Finder } from "./parts/finder";
import { Login } from "./parts/login";
import { Notice, Page } from "./parts/page";
import { usePoll } from "./poll";
import { parameter, replaceRoute, route } from "./route";
import "./style.css";
import type { Me } from "./types";

const SECTIONS = ["Overview", "Topics", "Groups", "Services", "Settings", "Changes", "Access", "Nodes"];
/** Each page with its section, and the parameter that names its subject. */
const PAGES = new Map<string, [FunctionComponent, string, string?]>([
  ["", [OverviewPage, "Overview"]],
  ["topics", [TopicsPage, "Topics"]],
  ["topic", [TopicPage, "Topics", "name"]],
  ["records", [RecordsPage, "Topics", "topic"]],
  ["groups", [GroupsPage, "Groups"]],
  ["group", [GroupPage, "Groups", "id"]],
  ["services", [ServicesPage, "Services"]],
  ["service", [ServicePage, "Services", "name"]],
  ["settings", [SettingsPage, "Settings"]],
  ["changes", [ChangesPage, "Changes"]],
  ["access", [AccessPage, "Access", "who"]],
  ["nodes", [NodesPage, "Nodes"]],
]);

const addressOf = (section: string): string => "#" + (section === "Overview" ? "" : section.toLowerCase());

function NoPage() {
  return <Page title="No such page" command="sluice status"><p><a href="#">Go to the overview</a></p></Page>;
}

function Guarded({ page: Shown }: { page: FunctionComponent }) {
  const [error] = useErrorBoundary();
  return error ? <Notice kind="problem">This page has failed: {visible(String(error))}. Reload it.</Notice> : <Shown />;
}

function Keys({ onClose }: { onClose: () => void }) {
  return (
    <Dialog title="Keys" onClose={onClose}>
      <dl class="facts">
        <dt><kbd>/</kbd></dt><dd>find a topic, group, service or setting</dd>
        <dt><kbd>1</kbd> to <kbd>8</kbd></dt><dd>{SECTIONS.join(", ")}</dd>
        <dt><kbd>Tab</kbd>, <kbd>Enter</kbd></dt><dd>go to the next link, and follow it</dd>
        <dt><kbd>Esc</kbd></dt><dd>close a dialog</dd>
        <dt><kbd>?</kbd></dt><dd>this list</dd>
      </dl>
    </Dialog>
  );
}

function App() {
  const me = usePoll<Me>("me", {}, { everyMs: 600_000, again: String(needs.value) + (silentSince.value === null) }).data;
  const [dialog, setDialog] = useState<"find" | "keys">();
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      if (event.ctrlKey || event.metaKey || event.altKey || (event.target as Element).closest("input, textarea, select, dialog")) return;
      const section = SECTIONS[Number(event.key) - 1];
      if (section) location.hash = addressOf(section);
      if (event.key !== "/" && event.key !== "?") return;
      event.preventDefault();
      setDialog(event.key === "/" ? "find" : "keys");
    };
    addEventListener("keydown", onKey);
  }, []);
  const [page, section, subject] = PAGES.get(route.value.page) ?? [NoPage];
  const close = () => setDialog(undefined);
  return (
    <>
      <header>
        <div class="bar">
          <a class="brand" href="#">Sluice</a>
          {me && <span class="environment" title="The cluster's environment">{visible(me.environment)}</span>}
          <button class="find" onClick={() => setDialog("find")}><kbd>/</kbd> find a topic, group, service or setting</button>
          <span class="quiet">local time ({zone()})</span>
          {me?.user && <span>{visible(me.user)} <button class="link" onClick={logOut}>Log out</button></span>}
          <button aria-label="Keys" onClick={() => setDialog("keys")}>?</button>
        </div>
        <nav aria-label="Sections">
          {SECTIONS.map((name) => <a href={addressOf(name)} aria-current={name === section ? "page" : undefined}>{name}</a>)}
        </nav>
      </header>
      <main>
        {silentSince.value !== null && (
          <Notice kind="problem" label="No answer">
            The broker has not answered since {moment(silentSince.value)}. The page shows its last data, and keeps asking.
          </Notice>
        )}
        {isOutdated.value && (
          <Notice kind="warning" label="Upgraded">
            The broker has newer pages. <button onClick={() => location.reload()}>Reload</button>
          </Notice>
        )}
        {needs.value && <Login />}
        {(me || !needs.value) && <Guarded key={route.value.page + " " + (subject && parameter(subject))} page={page} />}
      </main>
      {dialog === "find" && <Finder onClose={close} />}
      {dialog === "keys" && <Keys onClose={close} />}
    </>
  );
}

/** `sluice console` passes a token in the address. It must not stay in the browser's history. */
async function takeToken(): Promise<void> {
  if (!location.hash.startsWith("#login=")) return;
  const token = location.hash.slice("#login=".length);
  replaceRoute("#");
  await logIn(token).catch(() => undefined); // the page then asks for a login
}

addEventListener("hashchange", takeToken);
void takeToken().then(() => render(<App />, document.body));
