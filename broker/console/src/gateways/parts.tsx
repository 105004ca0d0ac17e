// The problems of a set of gateways, and the figures that its page shares with the page of one route.
import type { ComponentChildren, VNode } from "preact";
import { useState } from "preact/hooks";
import { count, decimal, number, sentence, visible, word } from "../format";
import { Advice, Command, Notice, Tile } from "../parts/page";
import { type Fields, type GatewayProblem, type RouteFigures, textOf, textsOf } from "./figures";
import { type GatewaySet, nameFlag } from "./set";

const PROBLEMS_AT_FIRST = 4;

export const placeOf = ({ methods, host, path }: Fields = {}): string => visible(`${textsOf(methods).join(",")} ${textOf(host)}${textOf(path)}`.trim(), 200);
export const p99Of = ({ p99Ms }: RouteFigures): string => (p99Ms > 0 ? decimal(Math.max(p99Ms, 0.1)) + " ms" : "-");

export function CallTiles({ figures, children }: { figures: RouteFigures; children: ComponentChildren }): VNode {
  return (
    <div class="tiles">
      <Tile label="Calls" note={decimal(figures.perSecond) + " a second"}>{number(figures.calls)}</Tile>
      <Tile label="Failed" note="with a 5xx">{number(figures.failed)}</Tile>
      <Tile label="Refused" note="by a gateway">{number(figures.refused)}</Tile>
      <Tile label="Open streams">{number(figures.streams)}</Tile>
      {children}
    </div>
  );
}

function ownProblems({ name, figures, gateways, routes, webhooks, queues }: GatewaySet): GatewayProblem[] {
  const all: GatewayProblem[] = [];
  const add = (isError: boolean, text: string, advice: string) => all.push({ isError, text, advice });
  if (figures === "read" && routes.length + webhooks.length > 0 && !gateways.some(({ state }) => state === "up"))
    add(true, "no gateway is known to serve the routes and webhooks", `Start one with \`sluice-gateway${nameFlag(name)}\`, or read the log of one that runs.`);
  for (const { id } of gateways.filter(({ state }) => state === "silent"))
    add(false, `the gateway '${id}' has fallen silent`, "Check its process, its log, its clock and its way to the broker.");
  for (const queue of queues) {
    const webhook = queue.name.slice(`${name}.webhook.`.length);
    if (!queue.name.startsWith(`${name}.webhook.`) || !/^[\w.-]+$/.test(webhook)) continue;
    if (queue.paused) add(false, `the webhook '${webhook}' is paused`, `\`sluice queue resume ${word(queue.name)}\` ends the pause.`);
    if (queue.jobs.dead) add(false, `the webhook '${webhook}' has ${count(queue.jobs.dead, "dead job")}`, `\`sluice queue redrive ${word(queue.name)}\` posts the records again.`);
  }
  return all;
}

function WithoutFigures({ set: { name, figures, gateways } }: { set: GatewaySet }): VNode {
  const mayBeNew = figures === "missing" && gateways.length === 0;
  return (
    <Notice kind="note">
      {mayBeNew && <Advice text={`No gateway has reported yet, as far as you may see. \`sluice-gateway${visible(nameFlag(name))}\` starts one.`} />}
      <p>{mayBeNew ? "You may lack" : "You lack"} the right to read the gateways' figures and problems. An administrator gives it:</p>
      <Command text={`sluice auth allow USER --read-keys ${word(name + "/>")} --consume ${word(name + ".figures")} --call ${word(name)}`} />
    </Notice>
  );
}

/** A problem appears once. It names its gateways, unless all of them have it. */
export function SetProblems({ set }: { set: GatewaySet }): VNode {
  const [showsAll, setShowsAll] = useState(false);
  const byText = new Map(ownProblems(set).map((problem) => [problem.text, { ...problem, at: new Set<string>() }]));
  for (const { id, problems } of set.gateways)
    for (const problem of problems) byText.set(problem.text, { ...problem, at: (byText.get(problem.text)?.at ?? new Set<string>()).add(id) });
  const all = [...byText.values()].sort((one, other) => Number(other.isError) - Number(one.isError));
  return (
    <>
      {set.figures !== "read" && <WithoutFigures set={set} />}
      {(showsAll ? all : all.slice(0, PROBLEMS_AT_FIRST)).map(({ text, advice, isError, at }) => (
        <Notice key={text} kind={isError ? "problem" : "warning"}>
          <p>{sentence(text)} {at.size > 0 && at.size < set.gateways.length && <span class="quiet">At {visible([...at].join(", "), 200)}.</span>}</p>
          <Advice text={visible(advice)} />
        </Notice>
      ))}
      {all.length > PROBLEMS_AT_FIRST && (
        <p><button class="link" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>{showsAll ? "Show fewer" : `Show ${count(all.length - PROBLEMS_AT_FIRST, "more problem")}`}</button></p>
      )}
    </>
  );
}
