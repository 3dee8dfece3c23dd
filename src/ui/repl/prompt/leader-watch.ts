import { attempt } from '../../../base/errors/user-error.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import { leaderlessShards, type SeenLeader } from '../session/leader-news.js';

const PERIOD_MS = 1000;

/** Queries the nodes; null if the cluster does not exist or its files cannot be read. */
export async function lookForLeader(clusters: Clusters, cluster: string): Promise<SeenLeader | null> {
  const backend = attempt(() => clusters.find(cluster));
  if (!backend) return null;
  // The next command shows the error.
  return backend
    .describe(undefined, true)
    .catch(() => ({ leader: null, term: null, quorum: false, engine: backend.engine }));
}

export class LeaderWatch {
  /** The result of the last poll; null if the cluster does not exist. */
  seen: SeenLeader | null = null;
  private looking: Promise<void> | null = null;
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly look: () => Promise<SeenLeader | null>) {}

  get isLooking(): boolean {
    return this.looking !== null;
  }

  /** Polls regularly, and calls `onChange` whenever the result changes. */
  start(onChange: () => void): void {
    clearInterval(this.timer);
    const poll = async (): Promise<void> => {
      const before = textOf(this.seen);
      await this.refresh();
      if (textOf(this.seen) !== before) onChange();
    };
    this.timer = setInterval(() => void poll(), PERIOD_MS).unref();
  }

  /** Polls once. Calls during a poll share its result. */
  refresh(): Promise<void> {
    this.looking ??= this.lookOnce().finally(() => {
      this.looking = null;
    });
    return this.looking;
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private async lookOnce(): Promise<void> {
    this.seen = await this.look();
  }
}

function textOf(seen: SeenLeader | null): string {
  return seen === null ? '' : `${seen.leader} ${seen.term} ${seen.quorum} ${leaderlessShards(seen).length}`;
}
