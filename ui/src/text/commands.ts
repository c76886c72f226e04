// The commands of a runbook, filled in for one cluster.
import type { Member } from "../data/types";
import { quoted } from "./shell";

// Their answers are about one cluster, which the request must name if the monitor has several.
const OF_CLUSTER = /^\/api\/v1\/(cluster\/|metrics\/|events|backups|rules|kv)/;
const REQUEST = /"?\$API(\/api\/v1\/[\w/-]+)(\?[^"`\s]*)?"?/g;

function withCluster(path: string, search: string, cluster: string): string {
  const name = encodeURIComponent(cluster);
  const filled = search.replaceAll("$CLUSTER", name);
  if (!OF_CLUSTER.test(path) || /[?&]cluster=/.test(filled)) return path + filled;
  return `${path}${filled ? `${filled}&` : "?"}cluster=${name}`;
}

/**
 * `$ALL`, `$ONE`, `$API` and `$CLUSTER`, as docs/runbooks/README.md defines them. What needs a choice is left to the reader.
 * `api`: address of the monitor.
 */
export function filledIn(text: string, cluster: string, members: readonly Member[], api: string): string {
  const urls = members.flatMap((member) =>
    member.voter && member.responds ? (member.client_urls[0] ?? member.endpoint) : [],
  );
  const [one] = urls;
  const requests = text
    .replace(REQUEST, (_, path: string, search = "") => quoted(api + withCluster(path, search, cluster)))
    .replaceAll("$API", api)
    .replaceAll("$CLUSTER", quoted(cluster))
    .replace(/`(etcd-monitor [^`\n]+)`/g, (_, command: string) => `\`${forCluster(command, cluster)}\``);
  if (!one) return requests;
  // The sentence that explains the names is not needed then.
  const rest = requests.replace(/^`\$ALL`.*\n/m, "");
  return rest.replaceAll("$ALL", urls.join(",")).replaceAll("$ONE", one);
}

// The commands that take --cluster, with their subcommand. `ctl` calls the flag --cluster-name.
const FOR_CLUSTER = new RegExp(
  `^etcd-monitor (?:${[
    "alerts (?:list|history)",
    "anomalies (?:list|mute|unmute)",
    "backup (?:list|now|verify|fetch|restore-plan)",
    "bench(?! compare)(?: [a-z][a-z-]*)?",
    "check(?: [a-z]+)?",
    "history (?:events|export|prefixes)",
    "incident list",
    "maintenance [a-z]+",
    "member (?:list|add|remove|replace)",
    "repair (?:list|plan|resume|move-leader)",
    "rules list",
    "silence (?:add|list)",
    "bundle|ctl|explain|report|status|top",
  ].join("|")})(?= |$)`,
);
const HAS_TARGET = / --(?:cluster=|cluster-name|endpoints|discovery-srv)/;

/** A command of etcd-monitor, so that it works on this cluster. Any other text is unchanged. */
export function forCluster(command: string, cluster: string | null | undefined): string {
  if (!cluster || HAS_TARGET.test(command)) return command;
  return command.replace(
    FOR_CLUSTER,
    (words) => `${words} --${words.endsWith(" ctl") ? "cluster-name" : "cluster"}=${quoted(cluster)}`,
  );
}
