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
      tokens.push({ kind: "string", text: text.slice(begin, next.lastIndex) });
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
