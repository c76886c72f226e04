// The pages of the manual, and what the reader may know about the cluster that a runbook is for.
import { useEffect, useMemo, useState } from "react";
import { manualPath, type Subject } from "../address";
import type { Target } from "../text/commands";
import { type Token, tokensOf } from "../text/markdown";
import { query, read, send } from "./client";
import { useMe, useMembers, useStatus } from "./cluster";
import type { Resource } from "./resources";
import { onMonitor } from "./root";

async function textAt(path: string): Promise<string> {
  const response = await send(path);
  return response.ok ? response.text() : read(response);
}

async function load(file: string, subject: Subject): Promise<string> {
  const path = manualPath(file);
  if (!file.startsWith("runbooks/")) return textAt(path);
  // A standby cannot adapt a runbook while the active monitor does not respond.
  return textAt(query(path, { ...subject })).catch(() => textAt(query(path, { generic: "" })));
}

/** `file` is below docs/. It never returns the text for an earlier file or subject. */
export function useManualPage(file: string, { cluster, member }: Subject): Resource<Token[]> {
  const key = JSON.stringify([file, cluster, member]);
  const [page, setPage] = useState<Resource<Token[]> & { key: string }>();
  useEffect(() => {
    let isShown = true;
    load(file, { cluster, member }).then(
      (text) => isShown && setPage({ key, data: tokensOf(text), problem: undefined }),
      (problem: Error) => isShown && setPage({ key, data: undefined, problem }),
    );
    return () => {
      isShown = false;
    };
  }, [key]);
  return page?.key === key ? page : { data: undefined, problem: undefined };
}

/** The names of the clusters that the reader may read. */
export const useReadableClusters = (): string[] => useMe().data?.clusters.map((each) => each.name) ?? [];

/** `target` is undefined unless the reader may read the cluster. `isLoading`: it may still come. */
export function useTarget(subject: Subject): { target: Target | undefined; isLoading: boolean } {
  const cluster = useReadableClusters().find((name) => name === subject.cluster) ?? null;
  const members = useMembers(cluster);
  const status = useStatus(cluster);
  const endpoints = status.data?.endpoints;
  const target = useMemo(() => {
    if (cluster === null || !members.data) return undefined;
    const all = members.data.members;
    const member = all.find((each) => subject.member && [each.id_hex, each.name].includes(subject.member));
    const api = location.origin + onMonitor("");
    return { cluster, members: all, endpoints: endpoints?.map((each) => each.url) ?? [], member, api };
  }, [cluster, members.data, endpoints, subject.member]);
  return { target, isLoading: cluster !== null && [members, status].some((each) => !each.data && !each.problem) };
}
