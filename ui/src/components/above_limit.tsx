// A value, marked if it exceeds a limit: by a sign, so that colour is not needed.
import type { ReactNode } from "react";
import type { Threshold } from "../judge/limits";
import { toneOf } from "./sign";

interface Props {
  limit: Pick<Threshold, "severity" | "text"> | undefined;
  children: ReactNode;
}

export function AboveLimit({ limit, children }: Props) {
  if (!limit) return <>{children}</>;
  return (
    <strong className={`above ${toneOf(limit.severity)}`} title={`Exceeded: ${limit.text}`}>
      {children}
      <span className="hidden">, exceeded: {limit.text}</span>
    </strong>
  );
}
