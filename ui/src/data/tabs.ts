// A browser has six connections to a server for all of its tabs, and each event stream takes one.

const MAX_STREAMS = 2;

export interface Claim {
  tab: number;
  /** False: the tab is hidden or closed. */
  wants: boolean;
}

/**
 * The tabs that were used last hold a stream. No tab waits for an answer, so a tab that crashes can only make another
 * one poll until it is used again.
 */
export class StreamTurn {
  private readonly tab = Math.random();
  private wants = false;
  /** The tabs that have claimed a stream after this one. */
  private readonly later = new Set<number>();

  constructor(private readonly tellOthers: (claim: Claim) => void) {}

  get isMine(): boolean {
    return this.wants && this.later.size < MAX_STREAMS;
  }

  want(wants: boolean): void {
    this.wants = wants;
    this.later.clear();
    this.tellOthers({ tab: this.tab, wants });
  }

  hear({ tab, wants }: Claim): void {
    if (wants) this.later.add(tab);
    else this.later.delete(tab);
  }
}
