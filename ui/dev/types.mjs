// Writes generated/api.ts: the types of the API, from the contract in src/services/api/openapi.json.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import openapiTS, { astToString } from "openapi-typescript";

const contract = JSON.parse(readFileSync(new URL("../../src/services/api/openapi.json", import.meta.url), "utf8"));

// The server adds the same when it serves the contract: all fields of an object are required, unless it lists them.
function requireAll(schema) {
  if (schema === null || typeof schema !== "object") return;
  if (schema.properties && !schema.required) schema.required = Object.keys(schema.properties);
  for (const part of Object.values(schema)) requireAll(part);
}

requireAll(contract.components.schemas);
contract.paths = {};
const folder = new URL("../generated/", import.meta.url);
mkdirSync(folder, { recursive: true });
writeFileSync(new URL("api.ts", folder), astToString(await openapiTS(contract)));
