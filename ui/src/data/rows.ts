// Lists that may be longer than one page of the API.
import { query, send } from "./client";

const LARGEST_PAGE = 1000;

/**
 * Requests as many rows as the `limit` in `address` says, and answers like one page. `list` is the field with the rows.
 * Each call starts at the top, because the rows behind an old cursor may have moved, or been compacted away.
 */
export async function sendForRows(address: string, list: string): Promise<Response> {
  const [path = "", search] = address.split("?");
  const parameters = Object.fromEntries(new URLSearchParams(search));
  const rows: unknown[] = [];
  let cursor: string | null = null;
  for (let left = Number(parameters.limit); left > 0; left -= LARGEST_PAGE) {
    const response = await send(query(path, { ...parameters, limit: Math.min(left, LARGEST_PAGE), cursor }));
    if (!response.ok) return response;
    const page = await response.json();
    rows.push(...page[list]);
    cursor = page.next_cursor;
    if (cursor === null) break;
  }
  return new Response(JSON.stringify({ [list]: rows, next_cursor: cursor }));
}
