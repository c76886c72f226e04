import { expect, test } from "vitest";
import type { AuditEntry } from "../data/types";
import { auditClient, auditFailure } from "./audit";

test.each([
  [{ status: 303, why: null }, undefined],
  [{ status: null, why: null }, undefined],
  [{ status: null, why: "timeout" }, "failed: timeout"],
  [{ status: 200, why: "not delivered" }, "failed: not delivered"],
  [{ status: 503, why: null }, "failed"],
  [{ status: 401, why: "bad_password", who: "ann" }, "refused: wrong password"],
  [{ status: 401, why: "bad_password", who: null }, "refused: unknown user"],
  [{ status: 401, why: "bad_jwt expired" }, "refused: bad_jwt expired"],
  [{ status: 403, why: "cluster prod" }, "refused: not permitted, cluster prod"],
  [{ status: 415, why: null }, "refused: status 415"],
])("the result of %j is %s", (entry, text) => expect(auditFailure(entry as AuditEntry)).toBe(text));

test.each([
  ["10.0.0.7:53214", "10.0.0.7"],
  ["[::1]:53214", "[::1]"],
  ["this machine", "this machine"],
])("the client %s is %s", (remote, text) => expect(auditClient({ remote } as AuditEntry)).toBe(text));
