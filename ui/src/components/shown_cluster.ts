// The cluster that the page is about, for the commands that it offers. Null: all clusters.
import { createContext } from "react";

export const ShownCluster = createContext<string | null>(null);
