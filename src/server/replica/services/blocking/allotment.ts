/** Shares what some keys have among their waiters, first come first served. */
import type { BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import type { Supply } from '../../../store/commands/supply.js';
import { Encoding } from '../../../store/keyspace/key-record.js';
import type { Line, Waiter } from './waiting-lines.js';

/** `empty`: its keys have nothing for it. `behind`: earlier waiters will take what there is. An error ends it. */
export type Verdict = 'attempt' | 'empty' | 'behind' | ErrorReply;

export class Allotment {
  /** How many elements the attempts so far will take, by consumer group. */
  private readonly promised = new Map<Line, Map<BinaryString | null, number>>();

  /** A line that is not among `supplies` has not changed since it last had nothing. */
  constructor(private readonly supplies: ReadonlyMap<Line, Supply>) {}

  /** The blocked waiters that may get something. Of a long line with one element, that is only the first. */
  *candidates(): Iterable<Waiter> {
    for (const [line, supply] of this.supplies) {
      const isForAll = line.groups.size > 0 || supply.encoding === Encoding.Stream;
      let left = isForAll ? Number.POSITIVE_INFINITY : supply.size;
      for (const waiter of line.waiters) {
        if (left === 0) break;
        if (!waiter.isBlocked || (!isForAll && waiter.wait.encoding !== supply.encoding)) continue;
        left -= 1;
        yield waiter;
      }
    }
  }

  /** Call it in order of arrival. */
  judge({ isBlocked, lines, wait }: Waiter): Verdict {
    if (!isBlocked) wait.start?.(lines.flatMap((line) => this.supplies.get(line) ?? []));
    let verdict: Verdict = 'empty';
    for (const [position, line] of lines.entries()) {
      const supply = this.supplies.get(line);
      if (supply === undefined) continue;
      if (!isBlocked && wait.answersAtOnce(supply)) return 'attempt';
      const interruption = isBlocked ? wait.interruption(supply) : null;
      if (interruption !== null) return interruption;
      const available = wait.available(supply, position);
      if (available === 0) continue;
      if (wait.count === 0) return 'attempt';
      const promised = this.promised.get(line) ?? new Map<BinaryString | null, number>();
      const taken = promised.get(wait.group) ?? 0;
      verdict = 'behind';
      if (taken >= available) continue;
      this.promised.set(line, promised.set(wait.group, taken + wait.count));
      return 'attempt';
    }
    return verdict;
  }
}
