// The frame of all pages: navigation, login, and notices about the connection.
import { type FunctionComponent, render } from "preact";
import { useEffect, useErrorBoundary, useState } from "preact/hooks";
import { isOutdated, logIn, logOut, needs, silentSince } from "./api";
import { moment, visible, zone } from "./format";
import { Dialog } from "./parts/dialog";
import { Finder } from "./parts/finder";
import { Icon } from "./parts/icon";
import { Login } from "./parts/login";
import { Navigation, addressOf } from "./parts/navigation";
import { Notice, Page } from "./parts/page";
import { usePoll } from "./poll";
import { parameter, replaceRoute, route } from "./route";
import { SECTIONS } from "./sections";
import "./style.css";
import type { Me } from "./types";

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
        <dt><kbd>/</kbd></dt><dd>find a topic, group, service or key of the configuration</dd>
        {SECTIONS.map(({ key, name }) => key && <><dt><kbd>{key}</kbd></dt><dd>{name}</dd></>)}
        <dt><kbd>Tab</kbd>, <kbd>Enter</kbd></dt><dd>go to the next link, and follow it</dd>
        <dt><kbd>Esc</kbd></dt><dd>close a dialog or a menu</dd>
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
      if (event.ctrlKey || event.metaKey || event.altKey || (event.target as Element).closest("input, textarea, select, dialog, [role=menu]")) return;
      const section = SECTIONS.find(({ key }) => key === event.key);
      if (section) location.hash = addressOf(section);
      if (event.key !== "/" && event.key !== "?") return;
      event.preventDefault();
      setDialog(event.key === "/" ? "find" : "keys");
    };
    addEventListener("keydown", onKey);
  }, []);
  const section = SECTIONS.find(({ pages }) => Object.hasOwn(pages, route.value.page));
  const [page, subject] = section?.pages[route.value.page] ?? [NoPage];
  const close = () => setDialog(undefined);
  return (
    <>
      <header>
        <div class="brand">
          <a href="#"><Icon name="sluice" />Sluice</a>
          {me && <span class="environment" title="The cluster's environment">{visible(me.environment)}</span>}
        </div>
        <button class="find" aria-label="Find" onClick={() => setDialog("find")}><Icon name="find" /><span>Find</span><kbd aria-hidden="true">/</kbd></button>
        <Navigation entries={SECTIONS} current={section}>
          <div class="session">
            {me?.user && <div><strong>{visible(me.user)}</strong> <button class="link" onClick={logOut}>Log out</button></div>}
            <div><span class="quiet">Local time, {zone()}</span> <button class="link" onClick={() => setDialog("keys")}>Keys</button></div>
          </div>
        </Navigation>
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
        {(me || !needs.value) && <Guarded key={section?.name + " " + (subject && parameter(subject))} page={page} />}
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
