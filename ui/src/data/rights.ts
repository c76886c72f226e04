// What the user of this page may do.
import { sentence } from "../text/sentence";
import { useUser } from "./session";
import type { Me } from "./types";

export type Action = "read" | "alert" | "operate" | "keys" | "admin";

export interface Rights {
  /** False until the server has said who the user is. */
  known: boolean;
  /** Without a cluster: on all of them, which pages about the monitor itself require. */
  may(action: Action, cluster?: string | null): boolean;
  maySomewhere(action: Action): boolean;
  /** Why a control is missing. */
  why(action: Action): string;
  name: string | null;
  /** The server records changes under the name of the login. Otherwise, a form asks for a name. */
  namesAuthor: boolean;
}

/** Without a login and without a role. */
export const isVisitor = (me: Me): boolean =>
  me.name === null && me.may.length === 0 && me.clusters.every((each) => each.may.length === 0);

function reasonFor(me: Me | undefined, action: Action): string {
  if (!me) return "Loading your permissions.";
  if (me.read_only) return sentence(me.read_only);
  return me.name === null && !me.authentication
    ? `Log in to get the permission “${action}”.`
    : `Your roles do not include the permission “${action}”.`;
}

export function useRights(): Rights {
  const me = useUser();
  const may = (action: Action, cluster?: string | null) => {
    const own = cluster ? me?.clusters.find((each) => each.name === cluster)?.may : undefined;
    return (own ?? me?.may ?? []).includes(action);
  };
  const name = me?.name ?? null;
  return {
    known: me !== undefined,
    may,
    maySomewhere: (action) => may(action) || (me?.clusters ?? []).some((each) => each.may.includes(action)),
    why: (action) => reasonFor(me, action),
    name,
    namesAuthor: name !== null && me?.how !== "link",
  };
}
