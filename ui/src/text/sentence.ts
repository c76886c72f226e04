// Sentences from texts of the server.

/** Errors, and alerts of older versions, are parts of sentences. A whole sentence stays as it is: it may begin with the name of a member. */
export function sentence(text: string | null | undefined): string {
  if (!text) return "";
  if (/[.!?…]$/.test(text)) return text;
  return text.startsWith("etcd") ? `${text}.` : `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}
