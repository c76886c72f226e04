// The manual's table of contents. The README of each book lists its pages, so no second list is kept.
import { destinationOf, plainText, type Token } from "./markdown";

export const BOOKS = [
  { folder: "guide", title: "Guide" },
  { folder: "runbooks", title: "Runbooks" },
  { folder: "reference", title: "Reference" },
] as const;

export const readmeOf = (folder: string) => `${folder}/README.md`;

export interface Chapter {
  title: string;
  /** `file` is below docs/. */
  pages: { file: string; title: string }[];
}

const linksIn = (tokens: readonly Token[]): (Token & { type: "link" })[] =>
  tokens.flatMap((token) => (token.type === "link" ? token : "tokens" in token ? linksIn(token.tokens ?? []) : []));

/**
 * The pages that the lists and tables of a README link to as a whole. A heading, or a first cell without a link,
 * begins a chapter. A page that is listed twice stays in the later chapter, since shortcuts come first.
 */
export function chaptersOf(folder: string, readme: readonly Token[]): Chapter[] {
  const chapters: Chapter[] = [];
  const begin = (tokens: readonly Token[]) => chapters.push({ title: plainText(tokens), pages: [] });
  const add = (tokens: readonly Token[]) => {
    for (const link of linksIn(tokens)) {
      const to = destinationOf(link.href, readmeOf(folder));
      if (to.kind !== "page" || to.fragment || !to.file.startsWith(`${folder}/`)) continue;
      for (const chapter of chapters) chapter.pages = chapter.pages.filter(({ file }) => file !== to.file);
      chapters.at(-1)?.pages.push({ file: to.file, title: plainText(link.tokens) });
    }
  };
  for (const token of readme) {
    if (token.type === "heading") begin(token.tokens);
    if (token.type === "list") add(token.items.flatMap((item) => item.tokens));
    if (token.type !== "table") continue;
    for (const row of token.rows) {
      const first = row[0]?.tokens ?? [];
      if (first.length > 0 && linksIn(first).length === 0) begin(first);
      add(row.flatMap((cell) => cell.tokens));
    }
  }
  return chapters.filter(({ pages }) => pages.length > 0);
}
