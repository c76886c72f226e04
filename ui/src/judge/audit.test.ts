import { expect, test } from "vitest";
import type { AuditEntry } from "../data/types";
import { auditClient, auditFailure, auditScope, auditUser } from "./audit";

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

test.each([
  [{ who: null, status: 201, details: { by: "bob" } }, "bob (no login)"],
  [{ who: "local", status: 201, details: { by: "bob" } }, "bob (local)"],
  [{ who: "ann", status: 201, details: { by: "bob" } }, "ann"],
  [{ who: null, status: 201, details: {} }, "an operator"],
  [{ who: null, status: 401, details: {} }, "anonymous"],
])("the user of %j is %s", (entry, text) => expect(auditUser(entry as AuditEntry)).toBe(text));

test.each([
  [undefined, undefined],
  ['alertname=~"A|B", cluster="demo", subject=~"|m1"', "A and B on m1 in demo"],
  ['cluster="demo", team!="a"', 'cluster="demo", team!="a"'],
  ['cluster="demo", alertname=~"A|', 'cluster="demo", alertname=~"A|'],
])("a silence of %s mutes %s", (matchers, text) =>
  expect(auditScope({ details: { matchers } } as unknown as AuditEntry)).toBe(text),
);
