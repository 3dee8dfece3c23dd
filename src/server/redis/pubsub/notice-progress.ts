/**
 * How far the stream of one shard's keyspace notifications has come. The streams of two shards may lag by different times. So the reply to a
 * write waits here for its events, or those of the client's next write could arrive first.
 */
import type { Scheduler } from '../../../base/host/scheduler.js';
import type { Shard } from '../../replica/contract/engine.js';
import { Queue } from '../../replica/shared/queue.js';
import { singleCommand } from '../../store/command.js';
import { APPLIED_REVISION, VERSION_READ } from '../../store/commands/internal-reads.js';

/** A stream that lags for longer has lost its source. The write is done, so its client must not wait for the next one. */
const WAIT_MS_MAX = 2000;
const REVISION_READ = singleCommand([VERSION_READ, '', APPLIED_REVISION]);

/** The writes that were answered in one turn. */
interface Round {
  /** None of their entries is later. Null until the shard has said so. */
  revision: number | null;
  readonly replies: (() => void)[];
  cancelTimeout(): void;
}

export class NoticeProgress {
  private revision = 0;
  private gathering: (() => void)[] = [];
  private readonly rounds = new Queue<Round>();

  constructor(
    private readonly shard: Pick<Shard, 'read'>,
    private readonly scheduler: Pick<Scheduler, 'after' | 'defer'>,
  ) {}

  /** The events up to this revision are delivered. */
  reached(revision: number): void {
    this.revision = revision;
    this.advance();
  }

  /** Calls `reply` once the events of all writes that are done now are delivered. */
  afterEvents(reply: () => void): void {
    if (this.gathering.push(reply) === 1) this.scheduler.defer(() => this.ask());
  }

  private ask(): void {
    const settle = (revision: number): void => {
      round.revision = revision;
      this.advance();
    };
    const cancelTimeout = this.scheduler.after(WAIT_MS_MAX, () => settle(0));
    const round: Round = { revision: null, replies: this.gathering, cancelTimeout };
    this.gathering = [];
    this.rounds.push(round);
    this.shard.read(REVISION_READ, 'linearizable', (reply) => settle(typeof reply === 'number' ? reply : 0));
  }

  private advance(): void {
    const { rounds } = this;
    for (let round = rounds.first; round !== undefined; round = rounds.first) {
      if (round.revision === null || round.revision > this.revision) return;
      rounds.shift();
      round.cancelTimeout();
      for (const reply of round.replies) reply();
    }
  }
}
