// The words for the user, the client and the result of an entry of the audit log.
import type { AuditEntry } from "../data/types";
import { UNKNOWN } from "../text/units";
import { scopeOf, scopeText } from "./silence";

const REFUSALS: Record<string, string> = {
  no_credentials: "not logged in",
  many_credentials: "several credentials",
  unsupported_scheme: "unsupported credentials",
  malformed: "malformed credentials",
  unknown_issuer: "token of an unknown issuer",
  unknown_api_token: "unknown or expired token",
  unknown_link: "expired or used link",
  bad_password: "wrong password",
  throttled: "too many attempts",
};

/** Without a login, a form or a command may give a name. A refused request may come from anyone. */
export function auditUser({ who, status, details: { by } }: AuditEntry): string {
  if (who === null) return by ? `${by} (no login)` : status !== null && status >= 400 ? "anonymous" : "an operator";
  return who === "local" && by ? `${by} (local)` : who;
}

/** What a silence mutes, in the words of the list of silences; undefined for other entries. */
export function auditScope({ details: { matchers } }: AuditEntry): string | undefined {
  const scope = scopeOf(matchers?.match(/\w+[=!~]+"(?:[^"\\]|\\.)*"/g) ?? []);
  return matchers && (scope.others.length === 0 && matchers.endsWith('"') ? scopeText(scope) : matchers);
}

/** Without the port, which differs for each connection. */
export const auditClient = ({ remote }: AuditEntry): string => remote.replace(/:\d+$/, "") || UNKNOWN;

/** undefined: it has succeeded. Commands and repairs have no status. */
export function auditFailure({ who, status, why }: AuditEntry): string | undefined {
  if (status === null || status < 400) return why ? `failed: ${why}` : undefined;
  if (status >= 500) return why ? `failed: ${why}` : "failed";
  if (why === "bad_password" && who === null) return "refused: unknown user";
  const byStatus = { 400: "invalid request", 403: "not permitted", 404: "not found", 409: "not possible then" }[status];
  const reasons = why && Object.hasOwn(REFUSALS, why) ? [REFUSALS[why]] : [byStatus, why];
  return `refused: ${reasons.filter(Boolean).join(", ") || `status ${status}`}`;
}
