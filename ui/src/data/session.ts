// The user whom the dashboard is shown to, also while it waits for a new login.
import { createContext, useContext, useEffect, useRef } from "react";
import { useMe } from "./cluster";
import type { Me } from "./types";

/** Set while a dashboard is hidden: its forms stay as they were for this user. */
export const FormerUser = createContext<Me | undefined>(undefined);

export function useUser(): Me | undefined {
  const current = useMe().data;
  return useContext(FormerUser) ?? current;
}

/** Returns a function that says whether a field of the page has text that the user has typed. */
export function useTypedText(): () => boolean {
  const fields = useRef<(HTMLInputElement | HTMLTextAreaElement)[]>([]);
  useEffect(() => {
    const remember = ({ target }: Event) => {
      const isField = target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement;
      if (isField) fields.current = [...fields.current.filter((each) => each.isConnected && each !== target), target];
    };
    document.addEventListener("input", remember);
    return () => document.removeEventListener("input", remember);
  }, []);
  return () => fields.current.some((field) => field.isConnected && field.value !== "");
}
