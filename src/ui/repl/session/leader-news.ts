/** Shows the user when a command waits for a leader, and which one it found. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ENGINES, type EngineName } from '../../../contracts/report/engines.js';

export interface SeenLeader {
  readonly leader: string | null;
  readonly term: number | null;
  /** A majority of the nodes answers. */
  readonly quorum: boolean;
  /** Null if the cluster does not exist. */
  readonly engine: EngineName | null;
}

/** Shorter waits are not reported. */
const PATIENCE_MS = 250;
const POLL_MS = 100;

/** Calls `report` with a sentence for each change until `work` is done. Returns the result of `work`. */
export async function withLeaderNews<T>(
  work: Promise<T>,
  look: () => Promise<SeenLeader>,
  report: (sentence: string) => void,
): Promise<T> {
  const news = new LeaderNews(look, report);
  const done = new AbortController();
  const following = news.follow(done.signal);
  try {
    return await work;
  } finally {
    done.abort();
    if (news.isWaiting) {
      await following;
      await news.printNewest();
    }
  }
}

class LeaderNews {
  /** True after reporting that there is no leader, until one is found. */
  isWaiting = false;
  private readonly startedMs = performance.now();

  constructor(
    private readonly look: () => Promise<SeenLeader>,
    private readonly report: (sentence: string) => void,
  ) {}

  async follow(signal: AbortSignal): Promise<void> {
    for (let pauseMs = PATIENCE_MS; ; pauseMs = POLL_MS) {
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      const { engine, leader } = await this.look();
      // On engines without leaders, the command is not waiting for one.
      if (signal.aborted || (engine !== null && !ENGINES[engine].hasLeader)) return;
      if (leader === null && !this.isWaiting) this.report('No leader; waiting for one …');
      this.isWaiting ||= leader === null;
      if (leader !== null) await this.printNewest();
    }
  }

  async printNewest(): Promise<void> {
    if (!this.isWaiting) return;
    const { leader, term } = await this.look();
    if (leader === null || !this.isWaiting) return;
    this.isWaiting = false;
    const seconds = ((performance.now() - this.startedMs) / 1000).toFixed(1);
    this.report(`Found leader ${leader} (term ${term}) after ${seconds} s.`);
  }
}
