// Charts side by side. Those without data share one line of text.
import { NO_SERIES } from "../../data/history";
import { list } from "../../text/units";
import { hasData } from "./drawing";
import { PanelChart, type Shared } from "./panel";
import { metricsIn, type Panel } from "./panels";

const namesOf = (panels: readonly Panel[]) => list(panels.map(({ name }) => name));
const withNeeds = ({ name, needs }: Panel) => (needs ? `${name} (${needs})` : name);

export function Grid({ panels, size, shared }: { panels: Panel[]; size: "small" | "large"; shared: Shared }) {
  const { history } = shared;
  const seriesOf = (panel: Panel) => metricsIn([panel]).map(history);
  const shown = panels.filter(
    (panel) => seriesOf(panel).includes(NO_SERIES) || panel.sources.some((source) => hasData(history, source)),
  );
  const others = panels.filter((panel) => !shown.includes(panel));
  const failed = others.filter((panel) => seriesOf(panel).some(({ problem }) => problem));
  const empty = others.filter((panel) => !failed.includes(panel));
  const ofHost = empty.filter((panel) => panel.needsNodeExporter);
  const ofEtcd = empty.filter((panel) => !panel.needsNodeExporter);
  return (
    <>
      <div className={`panels ${size}`}>
        {shown.map((panel) => (
          <PanelChart key={panel.id} {...{ panel, size, shared }} />
        ))}
      </div>
      {others.length > 0 && (
        <p className="note">
          {failed.length > 0 && `Could not be loaded: ${namesOf(failed)}. `}
          {ofEtcd.length > 0 && `No data in this time range: ${list(ofEtcd.map(withNeeds))}. `}
          {ofHost.length > 0 && (
            <>
              Requires node_exporter (set <code>node_exporter_url</code>): {namesOf(ofHost)}.
            </>
          )}
        </p>
      )}
    </>
  );
}
