// Beside the title of charts: that their values are not known yet, or why they cannot be read.
import { NO_SERIES, type Series } from "../data/history";
import { TryAgain } from "./block";
import { Sign } from "./sign";

export function ChartState({ of: series, children }: { of: Series; children?: string }) {
  if (series === NO_SERIES) {
    return (
      <span className="note" aria-busy="true">
        Loading.
      </span>
    );
  }
  if (!series.problem) return <span className="note">{children}</span>;
  return (
    <span className="problem" role="alert">
      <Sign tone="crit" />
      The charts could not be loaded: {series.problem.message} <TryAgain />
    </span>
  );
}
