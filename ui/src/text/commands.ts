// The commands of a runbook, filled in for one cluster.
import type { Member } from "../data/types";
import { quoted } from "./shell";

// Their answers are about one cluster, which the request must name if the monitor has several.
const OF_CLUSTER = /^\/api\/v1\/(cluster\/|metrics\/|events|backups|rules|kv)/;
const REQUEST_OR_VARIABLE = /"?\$API(\/api\/v1\/[\w/-]+)(\?[^"\s]*)?"?|\$([A-Z_]+)/g;

function withCluster(path: string, search: string, cluster: string): string {
  const name = encodeURIComponent(cluster);
  const filled = search.replaceAll("$CLUSTER", name);
  if (!OF_CLUSTER.test(path) || /[?&]cluster=/.test(filled)) return path + filled;
  return `${path}${filled ? `${filled}&` : "?"}cluster=${name}`;
}

/** The cluster that commands are filled in for. */
export interface Target {
  cluster: string;
  members: readonly Member[];
  /** Those in the monitor's configuration. */
  endpoints: readonly string[];
  /** The one that the alert names, or that the reader chose. */
  member: Member | undefined;
  /** Address of the monitor. */
  api: string;
}

/** An advertised URL that the monitor cannot reach, such as `localhost`, would fail for the reader too. */
export const urlOf = (member: Member): string | undefined =>
  (member.fallback ? member.endpoint : member.client_urls[0]) || member.endpoint || undefined;

function hostOf(url: string | undefined): string | undefined {
  return url && /^https?:\/\/(\[[^\]]+\]|[^:/]+)/.exec(url)?.[1];
}

// Quotes do not protect a terminal from control characters, or a program from a name that looks like a flag.
const isSafeWord = (word: string | null | undefined): word is string => !!word && !/^-|\p{C}/u.test(word);

function variablesOf({ cluster, members, endpoints, member, api }: Target): Record<string, string | null | undefined> {
  const voters = members.filter((each) => each.voter && urlOf(each));
  const responding = voters.filter((each) => each.responds);
  const all = (responding.length > 0 ? responding : voters).map(urlOf);
  const healthy = responding.find((each) => each !== member && each.state === "serving") ?? responding[0];
  return {
    API: api,
    CLUSTER: cluster,
    ALL: (all.length > 0 ? all : endpoints).join(","),
    ONE: healthy && urlOf(healthy),
    ENDPOINTS: endpoints.join(","),
    MEMBER: isSafeWord(member?.name) ? member?.name : member?.id_hex,
    MEMBER_ID: member?.id_hex,
    MEMBER_HOST: member && hostOf(member.peer_urls[0] ?? urlOf(member)),
    MEMBER_URL: member && urlOf(member),
    MEMBER_PEER_URL: member?.peer_urls[0],
  };
}

/** One command with the variables that docs/runbooks/README.md defines. Those without a known value are unchanged. */
export function filledIn(command: string, target: Target): string {
  const variables = variablesOf(target);
  // In one pass, so that a value is never read as a variable.
  const filled = command.replace(REQUEST_OR_VARIABLE, (whole, path?: string, search = "", name = "") => {
    if (path) return quoted(target.api + withCluster(path, search, target.cluster));
    const value = variables[name];
    return isSafeWord(value) ? quoted(value) : whole;
  });
  return forCluster(filled, target.cluster);
}

export interface ShellLine {
  command: string;
  comment?: string | undefined;
}

/** The commands of a runbook's code block. An indented line continues the command above it. */
export function commandsOf(block: string): ShellLine[] {
  return block.split(/\n+(?=\S)/).map((text) => {
    const [, command = text, comment] = /^(.*?\S) +(# [^\n]*)$/s.exec(text) ?? [];
    return { command, comment };
  });
}

// The commands that take --cluster, with their subcommand.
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
const HAS_TARGET = / --(?:config=|cluster=|cluster-name|endpoints|discovery-srv)/;
// With one of these values, `ctl` takes --cluster for etcdctl's switch.
const GO_BOOLEAN = /^(?:[01tfTF]|true|True|TRUE|false|False|FALSE)$/;

/** A command of etcd-monitor, so that it works on this cluster. Any other text is unchanged. */
export function forCluster(command: string, cluster: string | null | undefined): string {
  if (!cluster || HAS_TARGET.test(command)) return command;
  const flag = (words: string) => (words.endsWith(" ctl") && GO_BOOLEAN.test(cluster) ? "cluster-name" : "cluster");
  return command.replace(FOR_CLUSTER, (words) => `${words} --${flag(words)}=${quoted(cluster)}`);
}
