// Below charts: that the monitor does not store their history, and which setting changes that.
import { useHistoryStatus } from "../data/history";

export function HistoryNote() {
  const status = useHistoryStatus();
  if (status?.kept === false) {
    return (
      <p className="note page-note">
        The history is disabled, so charts start when this page is opened. To enable it, set{" "}
        <code>storage.history.enabled: true</code>.
      </p>
    );
  }
  if (status?.type !== "memory") return null;
  return (
    <p className="note page-note">
      The history is in memory and is lost when etcd-monitor stops. To keep it, set <code>storage.directory</code>.
    </p>
  );
}
