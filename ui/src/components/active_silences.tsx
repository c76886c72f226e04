// Silences outlast their incident, and would mute the next one.
import { address } from "../address";
import { MINUTE, useNow } from "../data/page";
import { useActiveSilences } from "../data/silences";
import { groupSilences } from "../judge/silence";
import { parse, since } from "../text/time";
import { count } from "../text/units";
import { Link } from "./link";

export function ActiveSilences({ cluster }: { cluster: string }) {
  const now = useNow(MINUTE);
  const silences = useActiveSilences(cluster);
  if (silences.length === 0) return null;
  const { length } = groupSilences(silences);
  const end = Math.max(...silences.map((silence) => parse(silence.ends_at) ?? now));
  return (
    <p className="note page-note">
      <Link href={`${address(cluster, "alerts")}?tab=silences`}>{count(length, "silence")}</Link>{" "}
      {length === 1 ? "is" : "are"} active until {since(end, now)}. Matching alerts are muted, even critical ones.
    </p>
  );
}
