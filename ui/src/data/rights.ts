// What the user of this page may do.
import { useMe } from "./cluster";

export type Action = "read" | "alert" | "operate" | "keys" | "admin";

export interface Rights {
  /** False until the server has said who the user is. */
  known: boolean;
  may(action: Action, cluster?: string | null): boolean;
  /** Why a control is missing. */
  why(action: Action): string;
  name: string | null;
  authentication: boolean;
}

const isLoopback = (host: string) => host === "localhost" || host === "[::1]" || /^127\.\d+\.\d+\.\d+$/.test(host);

export function useRights(): Rights {
  const me = useMe().data;
  const authentication = me?.authentication ?? false;
  const may = (action: Action, cluster?: string | null) => {
    if (!me) return false;
    // Without authentication, the server accepts changes from its own machine only.
    if (!authentication) return action === "read" || isLoopback(location.hostname);
    const own = cluster ? me.clusters.find((each) => each.name === cluster)?.may : undefined;
    return (own ?? me.may).includes(action);
  };
  const why = (action: Action) =>
    !me
      ? "Loading your permissions."
      : authentication
        ? `Your roles do not include the permission “${action}”.`
        : "Authentication is off, so this is only available on the monitor’s host, at http://localhost.";
  return { known: me !== undefined, may, why, name: me?.name ?? null, authentication };
}
