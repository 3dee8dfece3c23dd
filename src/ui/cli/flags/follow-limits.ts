/** `--limit` and `--time`, which end a command that would otherwise follow a cluster until Ctrl-C. */
import type { OptionFlag } from '@oclif/core/interfaces';
import { UserError } from '../../../base/errors/user-error.js';
import { longSleep } from '../../../base/system/long-sleep.js';
import { durationText } from '../../../base/text/duration.js';
import { LIMIT_FLAG, TIME_FLAG } from './shared-flags.js';
import { durationFlag, wholeFlag } from './value-flags.js';

type Limits<Value> = Readonly<Record<'limit' | 'time', Value>>;

/** `counted` says what `--limit` counts. */
export function followFlags(counted: string): Limits<OptionFlag<number | undefined>> {
  // With the letter, a value such as that of `--prefix -tmp` would be taken for this flag.
  const { char: _, ...time } = TIME_FLAG;
  return {
    limit: wholeFlag(1)({ ...LIMIT_FLAG, description: `End after this many ${counted}.` }),
    time: durationFlag({
      ...time,
      description: 'End after this time, such as 30s. It is an error if --limit is not reached by then.',
    }),
  };
}

export class FollowLimits {
  private readonly reached = new AbortController();
  private seen = 0;
  private isTimeUp = false;

  constructor(private readonly limits: Limits<number | undefined>) {}

  get isReached(): boolean {
    return this.reached.signal.aborted;
  }

  count(): void {
    this.seen += 1;
    if (this.seen === this.limits.limit) this.reached.abort();
  }

  /** `work` must end when its signal is aborted. */
  async run(interrupted: AbortSignal, work: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const signal = AbortSignal.any([interrupted, this.reached.signal]);
    const expire = (): void => {
      this.isTimeUp = true;
      this.reached.abort();
    };
    if (this.limits.time !== undefined) longSleep(this.limits.time, signal).then(expire, () => undefined);
    await work(signal).finally(() => this.reached.abort());
  }

  /** Throws `TIMEOUT` if the time ran out before the limit was reached, or while the command could not see the cluster. */
  requireMet(counted: string, isConnected: boolean): void {
    const { limit, time = 0 } = this.limits;
    if (!this.isTimeUp || this.seen === limit) return;
    const timedOut = `Timed out after ${durationText(time)}`;
    if (!isConnected)
      throw new UserError(
        'TIMEOUT',
        `${timedOut} while no node answered, so ${counted} may be missing.`,
        'Check the cluster with "conclave status".',
      );
    if (limit !== undefined)
      throw new UserError(
        'TIMEOUT',
        `${timedOut}, with ${this.seen} of ${limit} ${counted}.`,
        'To wait longer, raise --time.',
      );
  }
}
