// Names of clusters, members and keys.

/** Clients of etcd choose the names of keys. Control characters could hide or reorder the text around them. */
export const printable = (text: string): string =>
  text.replace(/[\p{Cc}\p{Bidi_Control}]/gu, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, "0")}`);

export interface NameParts {
  start: string;
  /** What has no room; empty: all has. */
  middle: string;
  end: string;
}

/** The start and the end have together `room` characters, with one for the ellipsis. */
export function partsOf(name: string, room: number): NameParts {
  // A character may have several code units.
  const characters = [...name];
  if (characters.length <= room) return { start: name, middle: "", end: "" };
  const last = Math.floor((room - 1) * 0.4);
  const first = room - 1 - last;
  const text = (from: number, to?: number) => characters.slice(from, to).join("");
  return { start: text(0, first), middle: text(first, -last), end: text(-last) };
}
