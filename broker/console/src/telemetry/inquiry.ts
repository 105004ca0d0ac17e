// A question that takes many calls. It shows what it has so far, outlasts a silent broker, and ends with its page.
import { useEffect, useState } from "preact/hooks";
import { ApiError, get } from "../api";
import { type Polled, pause } from "../poll";
import { type Parameters, withQuery } from "../route";

const RETRY_AFTER_MS = 2_000;

export class Inquiry {
  isOver = false;
  /** The broker counts each denial, so a denied call is not repeated. */
  private readonly denials = new Map<string, ApiError>();

  /** `onTrouble` gets an error that may pass, and undefined once it has passed. */
  constructor(private readonly onTrouble: (error?: ApiError) => void) {}

  /** Throws once nobody wants the answer. */
  async pause(ms: number): Promise<void> {
    await pause(ms);
    if (this.isOver) throw new Error("the inquiry is over");
  }

  /** Asks once, and returns the answer or the refusal. */
  async attempt<T>(name: string, parameters?: Parameters): Promise<T | ApiError> {
    await this.pause(0);
    const call = withQuery(name, parameters);
    const answer = this.denials.get(call) ?? (await get<T>(call).catch((error: ApiError) => error));
    if (answer instanceof ApiError && answer.status === 403) this.denials.set(call, answer);
    return answer;
  }

  /** The same, but it waits for an error to pass. */
  async answer<T>(name: string, parameters?: Parameters): Promise<T | ApiError> {
    for (let hadTrouble = false; ; hadTrouble = true) {
      const answer = await this.attempt<T>(name, parameters);
      const trouble = answer instanceof ApiError && answer.mayPass ? answer : undefined;
      if (trouble || hadTrouble) this.onTrouble(trouble);
      if (!trouble) return answer;
      await this.pause(trouble.status === 401 ? 0 : RETRY_AFTER_MS);
    }
  }

  /** The same, but it throws a refusal. */
  async get<T>(name: string, parameters?: Parameters): Promise<T> {
    const answer = await this.answer<T>(name, parameters);
    if (answer instanceof ApiError) throw answer;
    return answer;
  }
}

/** `run` begins anew whenever `question` changes. */
export function useInquiry<T>(question: string, run: (inquiry: Inquiry, show: (data: T) => void) => Promise<void>): Polled<T> {
  const [state, setState] = useState<Polled<T> & { question?: string }>({});
  useEffect(() => {
    const tell = (news: Polled<T>): void => void (inquiry.isOver || setState((last) => ({ ...last, ...news })));
    const inquiry: Inquiry = new Inquiry((error) => tell({ error }));
    setState({ question });
    run(inquiry, (data) => tell({ data })).catch((error: ApiError) => tell({ data: undefined, error }));
    return () => (inquiry.isOver = true);
  }, [question]);
  return state.question === question ? state : {};
}
