// Each block has three states: not known yet, cannot be read, and its content, which says by itself if it is empty.
import type { ReactNode } from "react";
import { useConnection } from "../data/page";
import type { Resource } from "../data/resources";
import { tryAgain } from "../data/stream";
import { Prose } from "./prose";
import { Sign } from "./sign";

const WIDTHS = ["long", "", "short"];

/** A line where a value comes. */
export const Wait = ({ width = "" }: { width?: string }) => <span className={`wait ${width}`} />;

/** Stands for all that no answer has confirmed yet, also for lists that may be empty. */
export const Loading = ({ rows = 3 }: { rows?: number }) => (
  <div className="loading" aria-busy="true">
    <p>Loading.</p>
    {Array.from({ length: rows }, (_, row) => (
      <div key={`${row}`}>
        {WIDTHS.map((width) => (
          <Wait key={width} width={width} />
        ))}
      </div>
    ))}
  </div>
);

export function ProblemText({ problem }: { problem: Error | undefined }) {
  if (!problem) return null;
  return (
    <p className="problem" role="alert">
      <Sign tone="crit" />
      <Prose text={problem.message} />
    </p>
  );
}

interface UnreadableProps {
  problem: Error | undefined;
  /** What cannot be read: "The events". */
  name?: string;
}

/** Stands for what could not be read. */
export const Unreadable = ({ problem, name = "The data" }: UnreadableProps) => (
  <ProblemText
    problem={problem && new Error(`${name} could not be loaded: ${problem.message.replace(/([^.])$/, "$1.")}`)}
  />
);

export const TryAgain = () => (
  <button type="button" onClick={tryAgain}>
    Try again
  </button>
);

interface BlockProps<T> {
  of: Resource<T>;
  name?: string;
  /** Another line of the page says that the data is old. */
  quiet?: boolean;
  /** Stands for the content while it is not known; null: the usual text. */
  unknown?: ((problem: Error | undefined) => ReactNode) | undefined;
  children: (data: T) => ReactNode;
}

/** Shows `children` for the data. Without data, it says that they are not known yet or why they cannot be read. */
export function Block<T>({ of, name, quiet = false, unknown, children }: BlockProps<T>) {
  const { live } = useConnection();
  const isOld = of.problem !== undefined && live && !quiet;
  if (of.data !== undefined) {
    return (
      <>
        {isOld && (
          <p className="why">
            <Sign tone="unknown" />
            This data is stale. The latest values could not be loaded: {of.problem?.message}
          </p>
        )}
        {children(of.data)}
      </>
    );
  }
  const other = unknown?.(of.problem);
  if (other) return other;
  if (!of.problem) return <Loading />;
  return (
    <div className="failed">
      <Unreadable problem={of.problem} name={name} />
      <TryAgain />
    </div>
  );
}
