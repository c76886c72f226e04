// The search of the manual. It matches parts of the text as typed, so that flags, keys and error messages are found.
import { anchorsOf, plainText, type Token } from "./markdown";

/** A heading with the text below it. */
export interface Section {
  /** Below docs/. */
  file: string;
  /** The title of its page. */
  page: string;
  /** Empty for the beginning of a page, as is `fragment`. */
  heading: string;
  fragment: string;
  text: string;
}

function textOf(token: Token): string {
  if (token.type === "list") return token.items.flatMap((item) => item.tokens.map(textOf)).join(" ");
  if (token.type === "table")
    return token.rows
      .flatMap((row) => row.map((cell) => plainText(cell.tokens)))
      .filter(Boolean)
      .join(" · ");
  return token.type === "html" ? "" : plainText([token]);
}

export function sectionsOf(file: string, tokens: readonly Token[]): Section[] {
  const anchors = anchorsOf(tokens);
  const sections: Section[] = [];
  for (const token of tokens) {
    const text = textOf(token).replace(/\s+/g, " ");
    const last = sections.at(-1);
    if (token.type !== "heading") {
      if (last && text) last.text += `${text} `;
    } else if (last) {
      sections.push({ file, page: last.page, heading: text, fragment: `#${anchors.get(token)}`, text: "" });
    } else {
      sections.push({ file, page: text, heading: "", fragment: "", text: "" });
    }
  }
  return sections;
}

const FILLERS = "a|an|the|is|are|do|does|i|my|how|what|why|can|to|of|in|on|for|from|with";
const FILLER = new RegExp(`^(${FILLERS})$`);

/** In lower case, and without the punctuation that ends a sentence. */
const phraseOf = (query: string) =>
  query
    .trim()
    .toLowerCase()
    .replace(/(\w)[.!?:;]+(?=\s|$)/g, "$1");

/** What a query asks for, in lower case: "How do I restore backups?" is "restor" and "backup". */
export function termsOf(query: string): string[] {
  const words = phraseOf(query).match(/[^\s"“”?,]+/g) ?? [];
  const terms = words.filter((word) => !FILLER.test(word));
  return (terms.length > 0 ? terms : words).map((word) => word.replace(/^([a-z]{4,}?)(ing|ed|es|e|s)$/, "$1"));
}

/** A runbook does not call itself one, so in runbooks that word is not looked for. */
const withoutKind = (query: string) => query.replace(/(^|\s)runbooks?(\s+(for|of))?(?=\s|$)/gi, "").trim() || query;

/** A short word must begin a word: "out" is not in "timeout". */
const literal = (term: string) => `${/^[a-z]{1,3}$/.test(term) ? "\\b" : ""}${term.replace(/\W/g, "\\$&")}\\w*`;

/** `inOrder` finds "restore the cluster from a backup" for "restore cluster from backup". */
function askedBy(query: string) {
  const terms = termsOf(query);
  const inOrder = terms.length > 1 ? new RegExp(terms.map(literal).join(`(?: (?:${FILLERS}))* `)) : undefined;
  return { terms: terms.map((term) => new RegExp(literal(term), "g")), inOrder, phrase: phraseOf(query) };
}

/** The sections that have all terms. Matches in titles count most, then the whole query, then repeated matches. */
export function search(sections: readonly Section[], query: string): Section[] {
  const [inRunbooks, elsewhere] = [askedBy(withoutKind(query)), askedBy(query)];
  const scored = sections.flatMap((section) => {
    const { terms, inOrder, phrase } = section.file.startsWith("runbooks/") ? inRunbooks : elsewhere;
    const [page = "", heading = "", text = ""] = [section.page, section.heading, section.text].map((part) =>
      part.toLowerCase(),
    );
    const scores = terms.map((term) => {
      const inTitles = ((heading || page).match(term) ? 3 : 0) + (page.match(term) ? 2 : 0);
      return inTitles + Math.min(2, Math.log1p(text.match(term)?.length ?? 0));
    });
    const all = `${heading} ${text}`;
    const bonus =
      ((heading || page) === phrase ? 6 : 0) +
      (all.includes(phrase) || inOrder?.test(all) ? 3 * Math.max(1, terms.length - 1) : 0);
    return scores.length === 0 || scores.includes(0) ? [] : { section, score: scores.reduce((a, b) => a + b, bonus) };
  });
  return scored.sort((a, b) => b.score - a.score).map(({ section }) => section);
}

/** The text around the whole query, or else around its rarest term. Parts with an odd index are the matches. */
export function excerptOf({ text }: Section, query: string): string[] {
  const terms = termsOf(query);
  const lower = text.toLowerCase();
  const byRarity = [...terms].sort((a, b) => lower.split(a).length - lower.split(b).length);
  const first = [phraseOf(query), ...byRarity].map((each) => lower.indexOf(each)).find((at) => at >= 0) ?? 0;
  const pattern = new RegExp(`(${terms.map(literal).join("|")})`, "i");
  const from = first > 60 ? text.lastIndexOf(" ", first - 60) + 1 : 0;
  const to = text.indexOf(" ", first + 140);
  const isCut = to >= 0 && to < text.length - 1;
  return `${from > 0 ? "… " : ""}${isCut ? `${text.slice(from, to)} …` : text.slice(from).trimEnd()}`.split(pattern);
}
