// The pages of the manual, its contents, and what the reader may know about the cluster that a runbook is for.
import { useEffect, useMemo, useState } from "react";
import { manualPath, type Subject } from "../address";
import type { Target } from "../text/commands";
import { BOOKS, type Chapter, chaptersOf, readmeOf } from "../text/contents";
import { type Token, tokensOf } from "../text/markdown";
import { type Section, sectionsOf } from "../text/search";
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

/** The result of `request`, which runs again when `key` changes. It never returns the result for an earlier key. */
function useLoaded<T>(key: string, request: () => Promise<T>): Resource<T> {
  const [result, setResult] = useState<Resource<T> & { key: string }>();
  useEffect(() => {
    let isShown = true;
    request().then(
      (data) => isShown && setResult({ key, data, problem: undefined }),
      (problem: Error) => isShown && setResult({ key, data: undefined, problem }),
    );
    return () => {
      isShown = false;
    };
  }, [key]);
  return result?.key === key ? result : { data: undefined, problem: undefined };
}

/** `file` is below docs/. */
export const useManualPage = (file: string, { cluster, member }: Subject): Resource<Token[]> =>
  useLoaded(JSON.stringify([file, cluster, member]), () => load(file, { cluster, member }).then(tokensOf));

/** A page as it is for every cluster, which needs neither a login nor the active monitor. */
const genericPage = (file: string) => textAt(query(manualPath(file), { generic: "" })).then(tokensOf);

/** Keeps what `make` returns until the page is reloaded, unless it fails. */
function kept<T>(make: (name: string) => Promise<T>): (name: string) => Promise<T> {
  const results = new Map<string, Promise<T>>();
  return (name) => {
    const result = results.get(name) ?? make(name);
    results.set(name, result);
    result.catch(() => results.delete(name));
    return result;
  };
}

const chaptersIn = kept(async (folder) => chaptersOf(folder, await genericPage(readmeOf(folder))));
const sectionsIn = kept(async (file) => sectionsOf(file, await genericPage(file)));

export const useChapters = (folder: string): Resource<Chapter[]> => useLoaded(folder, () => chaptersIn(folder));

// A browser has six connections for a host, and the timeout of a request also runs while it waits for one.
const PARALLEL = 5;

async function allSections(): Promise<Section[]> {
  const files: string[] = [];
  for (const { folder } of BOOKS) {
    const pages = (await chaptersIn(folder)).flatMap((chapter) => chapter.pages);
    files.push(readmeOf(folder), ...pages.map(({ file }) => file));
  }
  const waiting = files.values();
  const work = async () => {
    for (const file of waiting) await sectionsIn(file);
  };
  await Promise.all(Array.from({ length: PARALLEL }, work));
  return (await Promise.all(files.map(sectionsIn))).flat();
}

/** The text of the three books. The first search requests their pages, so no other page pays for it. */
export const useSections = (): Resource<Section[]> => useLoaded("", allSections);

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
