// The quorum bar: one block a voter. Left of the mark: needed for quorum. Right of it: may fail.
import type { ClusterStatus, ClusterSummary } from "../data/types";

export interface Quorum {
  voters: number;
  up: number;
  /** Alive, but cut off from the leader. */
  cut?: number;
  /** The members are not known. */
  unknown?: boolean;
}

/** `available` counts members that are alive, also on a side without the leader. */
export function quorumOf(cluster: ClusterStatus | ClusterSummary | undefined, cut = 0): Quorum {
  const voters = cluster && "voters" in cluster ? cluster.voters : cluster?.member_count;
  const up = cluster?.available ?? null;
  if (!voters || up === null || cluster?.state === "unknown") return { voters: voters || 3, up: 0, unknown: true };
  return { voters, up: Math.max(0, up - cut), cut };
}

const SIZES = {
  tiny: { width: 3, height: 9, gap: 1.5, over: 2, split: 3 },
  small: { width: 5, height: 14, gap: 2, over: 2, split: 3 },
  large: { width: 16, height: 34, gap: 4, over: 4, split: 5 },
};
export type BarSize = keyof typeof SIZES;

/** How many may still fail is left to the headline. */
export function quorumText({ voters, up, unknown }: Quorum): string {
  const needed = Math.floor(voters / 2) + 1;
  return unknown ? "members unknown" : `${up} of ${voters} voters up, ${needed} needed`;
}

const box = (x: number, y: number, width: number, height: number) => `M${x} ${y}h${width}v${height}h${-width}z`;

/** One path for all blocks of a kind: a page with hundreds of clusters has as many bars. */
export function QuorumBar({ quorum, size = "small" }: { quorum: Quorum; size?: BarSize }) {
  const { width, height, gap, over, split } = SIZES[size];
  const { voters, up, cut = 0, unknown = false } = quorum;
  const needed = Math.floor(voters / 2) + 1;
  const x = (index: number) => 0.75 + index * (width + gap) + (index >= needed ? split : 0);
  const mark = x(needed) - (gap + split) / 2;
  const places = Array.from({ length: voters }, (_, index) => index);
  const filled = places.map((index) => {
    if (index < up) return box(x(index), over, width, height);
    return index < up + cut ? box(x(index), over + height / 2, width, height / 2) : "";
  });
  const framed = places.slice(up).map((index) => box(x(index) + 0.75, over + 0.75, width - 1.5, height - 1.5));
  return (
    <svg
      className={`quorum ${unknown ? "unknown" : ""}`}
      width={x(voters) - gap + 0.75}
      height={height + 2 * over}
      role="img"
      aria-label={quorumText(quorum)}
    >
      {framed.length > 0 && <path className="down" d={framed.join("")} />}
      {up + cut > 0 && <path className="up" d={filled.join("")} />}
      {voters > needed && <path className="mark" d={`M${mark} 0V${height + 2 * over}`} />}
    </svg>
  );
}
