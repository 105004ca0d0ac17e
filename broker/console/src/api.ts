// Calls of /api/v1/, the login, and what the answers tell about the broker.
import { signal } from "@preact/signals";
import { type Parameters, withQuery } from "./route";
import type { Plan } from "./types";

const ANSWER_LIMIT_MS = 40_000;
const SILENT_AFTER_MS = 4_000;
/** Brokers behind one proxy have different paths. */
const TOKEN_KEY = "sluice-token " + location.pathname;

export class ApiError extends Error {
  /** The status is 0 if the broker has not answered. */
  constructor(readonly status: number, readonly code: string, message: string, readonly command?: string, readonly plan?: Plan) {
    super(message);
  }
  get mayPass(): boolean {
    return this.status === 0 || this.status === 401 || this.status === 503;
  }
}

export const wrongInput = (message: string): ApiError => new ApiError(400, "invalid_argument", message);

export const silentSince = signal<number | null>(null);
export const needs = signal<"login" | "https" | null>(null);
export const isOutdated = signal(false);
/** It moves when topics, settings or rights change. */
export const revision = signal("");

let build: string | undefined;
let lastAnswer = Date.now();
let renewal: Promise<boolean> | undefined;

/** A browser may forbid the storage. The login then lasts as long as the page. */
const token = {
  own: null as string | null,
  get(): string | null {
    try {
      return localStorage.getItem(TOKEN_KEY);
    } catch {
      return this.own;
    }
  },
  set(value: string | null): void {
    this.own = value;
    try {
      value === null ? localStorage.removeItem(TOKEN_KEY) : localStorage.setItem(TOKEN_KEY, value);
    } catch {
      // `own` has it.
    }
  },
};

function noteAnswer(response: Response): void {
  const told = response.headers.get("Sluice-Build");
  if (told === null) throw new Error("a proxy has answered");
  build ??= told;
  isOutdated.value = told !== build;
  revision.value = response.headers.get("Sluice-Revision") ?? revision.value;
  lastAnswer = Date.now();
  silentSince.value = null;
}

async function send(call: string, credential: string | null, body?: object): Promise<Response> {
  const fallSilent = () => (silentSince.value ??= lastAnswer);
  const timer = call.startsWith("records?") ? undefined : setTimeout(fallSilent, SILENT_AFTER_MS);
  let response: Response;
  try {
    response = await fetch("../api/v1/" + call, {
      method: body ? "POST" : "GET",
      headers: credential ? { Authorization: "Bearer " + credential } : {},
      body: body && JSON.stringify(body),
      signal: AbortSignal.timeout(ANSWER_LIMIT_MS),
    });
    if (response.status !== 414 && response.status !== 431 && response.status !== 413) noteAnswer(response);
  } catch {
    fallSilent();
    throw new ApiError(0, "no_answer", "the broker does not answer" + (body ? ". The change may have been made" : ""));
  } finally {
    clearTimeout(timer);
  }
  if (response.ok) return response;
  const told = await response.json().catch(() => ({ error: "too_large", message: "the request is too large" }));
  throw new ApiError(response.status, told.error, told.message, told.command ?? undefined, told.plan);
}

/** Takes a secret, a token or a whole connection line. */
export async function logIn(text: string): Promise<void> {
  const secret = decodeURIComponent(/:\/\/[^:@]*:([^@]*)@/.exec(text)?.[1] ?? encodeURIComponent(text.trim()));
  if (!/^[!-~]+$/.test(secret)) throw new ApiError(401, "unauthenticated", "this is no secret, token or connection line");
  token.set((await (await send("login", secret, {})).json()).token);
  needs.value = null;
}

export function logOut(): void {
  token.set(null);
  location.reload();
}

/** Returns false if the login has ended. All calls that are refused together share one renewal. */
function renew(): Promise<boolean> {
  renewal ??= logIn(token.get() ?? "")
    .then(() => true)
    .catch((error: ApiError) => (error.status === 401 ? false : Promise.reject(error)))
    .finally(() => (renewal = undefined));
  return renewal;
}

export async function request(call: string, body?: object, mayRenew = true): Promise<Response> {
  const shown = token.get();
  try {
    return await send(call, shown, body);
  } catch (error) {
    const { status, code } = error as ApiError;
    if (status === 401 && shown !== null && mayRenew) {
      if (!(await renew())) token.set(null);
      return request(call, body, false);
    }
    if (status === 401) needs.value = "login";
    if (code === "https_required") needs.value = "https";
    throw error;
  }
}

async function json<T>(response: Response): Promise<T> {
  return response.json().catch(() => Promise.reject(new ApiError(0, "no_answer", "the broker's answer was cut off")));
}

export const get = async <T>(name: string, parameters?: Parameters): Promise<T> => json(await request(withQuery(name, parameters)));
export const post = async (name: string, body: object): Promise<Plan> => json(await request(name, body));

/** A link can't send the login, so the page fetches the file itself. */
export async function download(name: string, parameters: Parameters, fileName: string): Promise<void> {
  save(await (await request(withQuery(name, parameters))).blob(), fileName);
}

export function save(content: Blob, fileName: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(content);
  link.download = fileName;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

// Another tab has logged in.
addEventListener("storage", (event) => {
  if (event.key === TOKEN_KEY && event.newValue !== null && needs.value === "login") needs.value = null;
});
