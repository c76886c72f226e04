// The matchers of a silence, as the API takes them: `rule=FsyncSlow`.
import type { Alert } from "../data/types";

function matcher(name: string, value: string): string {
  if (/^[\w.:/-]+$/.test(value)) return `${name}=${value}`;
  const escaped = value.replace(/[\\"]/g, "\\$&").replaceAll("\n", "\\n");
  return `${name}="${escaped}"`;
}

export type Label = "rule" | "cluster" | "subject";

/** Replaces the matchers of a label; an empty value matches all. */
export const withLabel = (matchers: readonly string[], label: Label, value: string): string[] => [
  ...matchers.filter((each) => /^\w+/.exec(each)?.[0] !== label),
  ...matchersOf({ [label]: value }),
];

/** With all labels of an alert, they match that alert alone. */
export function matchersOf({ rule, cluster, subject }: Partial<Pick<Alert, Label>>): string[] {
  return Object.entries({ rule, cluster, subject }).flatMap(([name, value]) => (value ? [matcher(name, value)] : []));
}
