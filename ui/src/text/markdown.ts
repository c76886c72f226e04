// Pages of the manual as Marked's tokens. Components draw them, so nothing of a page is ever HTML.
import { marked } from "marked";

export type Token = marked.Token;

export const tokensOf = (text: string): Token[] => marked.lexer(text, { gfm: true, mangle: false });

const ESCAPED: Record<string, string> = { amp: "&", lt: "<", gt: ">", quot: '"', "#39": "'", nbsp: "\u00a0" };

/** Marked escapes inline text for HTML. */
export const unescaped = (text: string) => text.replace(/&(#?\w+);/g, (whole, name: string) => ESCAPED[name] ?? whole);

export function plainText(tokens: readonly Token[]): string {
  return tokens
    .map((token) =>
      "tokens" in token && token.tokens ? plainText(token.tokens) : "text" in token ? unescaped(token.text) : "",
    )
    .join("");
}

/** The fragment of each heading, as on GitHub. */
export function anchorsOf(tokens: readonly Token[]): Map<Token, string> {
  const slugger = new marked.Slugger();
  return new Map(
    tokens.flatMap((token) => (token.type === "heading" ? [[token, slugger.slug(plainText(token.tokens))]] : [])),
  );
}

/** A `console` block: commands after "$ ", each with the output below it. */
export function sessionOf(block: string): { command?: string | undefined; output: string }[] {
  return block.split(/^(?=\$ )/m).map((part) => {
    // A command continues after a backslash, and through a here-document.
    const [whole = "", command] = /^\$ (.*<<-?['"]?(\w+)[\s\S]*?\n\2$|(?:.*\\\n)*.*)\n?/m.exec(part) ?? [];
    return { command, output: part.slice(whole.length).trimEnd() };
  });
}

export type Destination =
  | { kind: "web"; url: string }
  /** `file` is below docs/; `fragment` begins with "#" or is empty. */
  | { kind: "page" | "picture"; file: string; fragment: string }
  /** A file that the program does not contain. */
  | { kind: "source"; path: string };

/** Where a link on the page `from` leads. The program contains the pages and pictures of docs/: see embed.py. */
export function destinationOf(link: string, from: string): Destination {
  if (/^https?:\/\//.test(link)) return { kind: "web", url: link };
  if (/^(\w+:|\/)/.test(link)) return { kind: "source", path: link };
  const url = new URL(link, `file:///docs/${from}`);
  const [, file, ending] = /^\/docs\/(.*\.(md|png))$/.exec(url.pathname) ?? [];
  if (!file) return { kind: "source", path: url.pathname.slice(1) };
  return { kind: ending === "md" ? "page" : "picture", file, fragment: url.hash };
}
