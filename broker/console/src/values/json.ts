// Lays JSON out in lines and colours. It keeps each number as it was written, which JSON.parse() would not.

export interface Token {
  kind: "name" | "string" | "number" | "word" | "plain";
  text: string;
}

const MOST_INDENT = 40;

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Some writers escape all letters beyond ASCII. */
export const withLetters = (json: string): string =>
  json.replace(/\\\\|\\u(d[89ab]..)\\u(d[c-f]..)|\\u(?!00[0-9]|d[89a-f])([0-9a-f]{4})/gi, (found, ...units: (string | undefined)[]) =>
    found.length === 2 ? found : String.fromCharCode(...units.slice(0, 3).filter(Boolean).map((unit) => parseInt(unit!, 16))));

/** A loop, because a regular expression runs out of stack in a string with many escapes. */
function endOfString(text: string, begin: number): number {
  let at = begin + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === "\\" ? 2 : 1;
  return Math.min(at + 1, text.length);
}

/** It also takes the beginning of a value that was cut. */
export function layOut(text: string): Token[] {
  const tokens: Token[] = [];
  const next = /\s*([{[]\s*[}\]]|["{}[\],:]|[^\s"{}[\],:]+)/y;
  let depth = 0;
  const line = () => "\n" + "  ".repeat(Math.min(Math.max(depth, 0), MOST_INDENT));
  for (let found; (found = next.exec(text)); ) {
    const word = found[1];
    if (word === '"') {
      const begin = next.lastIndex - 1;
      next.lastIndex = endOfString(text, begin);
      tokens.push({ kind: "string", text: withLetters(text.slice(begin, next.lastIndex)) });
    } else if (word === ":") {
      if (tokens.at(-1)?.kind === "string") tokens.at(-1)!.kind = "name";
      tokens.push({ kind: "plain", text: ": " });
    } else if (word === "{" || word === "[" || word === ",") {
      if (word !== ",") depth++;
      tokens.push({ kind: "plain", text: word + line() });
    } else if (word === "}" || word === "]") {
      depth--;
      tokens.push({ kind: "plain", text: line() + word });
    } else {
      tokens.push({ kind: /^[-\d]/.test(word) ? "number" : /^[{[]/.test(word) ? "plain" : "word", text: word.replace(/\s/g, "") });
    }
  }
  return tokens;
}
