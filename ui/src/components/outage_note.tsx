// On a page about something less urgent: the cluster has an outage, whose next step comes first.
import { address } from "../address";
import { useClusters } from "../data/cluster";
import { MINUTE, useNow } from "../data/page";
import { wordsOf } from "../judge/headline";
import { Link } from "./link";
import { Sign } from "./sign";

export function OutageNote({ cluster }: { cluster: string }) {
  const now = useNow(MINUTE);
  const headline = useClusters().data?.clusters.find(({ name }) => name === cluster)?.headline;
  if (headline?.tone !== "critical") return null;
  return (
    <p className="page-note" role="status">
      <Sign tone="crit" />
      <b>{wordsOf(headline, now).text}</b> Follow <Link href={address(cluster)}>the next step on the Overview</Link>{" "}
      first.
    </p>
  );
}
