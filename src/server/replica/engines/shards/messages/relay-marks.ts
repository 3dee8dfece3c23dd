/**
 * For each shard, a _mark_ says how far its messages are in the log of the metadata group. Marks are keys of that group. A mark changes
 * in one transaction with the messages that it covers, and that transaction watches it. So any node may relay a message, and may try again
 * after an unknown outcome, but only one attempt succeeds.
 */

import type { ShardId } from '../../../../../contracts/shards/slots.js';
import type { Term } from '../../../../../protocols/consensus/types.js';
import { type SingleCommand, singleCommand, type WatchedKey } from '../../../../store/command.js';
import type { Store } from '../../../../store/store.js';
import type { LogPosition } from '../../../../wal/log/log-checks.js';

const GAP_KEY = 'gap';
/** Every node closes its subscribers when it applies this. */
export const REPORT_GAP: SingleCommand = singleCommand(['SET', GAP_KEY, '']);

export interface Mark extends LogPosition {
  /**
   * The term of the newest message that was relayed with a mark. Release 0.14.0 relayed messages without marks, and its entries remain in
   * stored logs. So only in this term does a missing mark prove that a message was not sent.
   */
  readonly markingTerm: Term;
}

const NO_MARK: Mark = { term: 0, index: 0, markingTerm: 0 };

/** The term comes first, because a power failure without syncs can leave a shard with a shorter log than its mark says. */
export function covers(mark: Mark, { index, term }: LogPosition): boolean {
  return term < mark.term || (term === mark.term && index <= mark.index);
}

export function isRelayKey(key: string): boolean {
  return key === GAP_KEY || /^\d+$/.test(key);
}

export function setMark(shard: ShardId, { index, markingTerm, term }: Mark): SingleCommand {
  return singleCommand(['SET', String(shard), `${term} ${index} ${markingTerm}`]);
}

/** The marks as far as this node has applied the log of the metadata group. */
export class RelayMarks {
  private readonly parsed = new Map<ShardId, Mark>();

  constructor(
    private readonly store: Store,
    listener: { changed(): void; gap(): void },
  ) {
    store.changes.subscribe({
      changed: ({ changes }) => {
        for (const change of changes) {
          if (change.kind !== 'put') this.parsed.clear();
          else if (change.key === GAP_KEY) listener.gap();
          else this.parsed.delete(Number(change.key));
        }
        listener.changed();
      },
      missed: () => {
        this.parsed.clear();
        listener.changed();
      },
    });
  }

  of(shard: ShardId): Mark {
    const mark = this.parsed.get(shard) ?? this.parse(shard);
    this.parsed.set(shard, mark);
    return mark;
  }

  watch(shard: ShardId): WatchedKey {
    const { appliedKeys, timeMs } = this.store;
    return { database: 0, key: String(shard), version: appliedKeys.version(0, String(shard), timeMs) };
  }

  private parse(shard: ShardId): Mark {
    const record = this.store.appliedKeys.find(0, String(shard));
    if (record === null) return NO_MARK;
    const [term = 0, index = 0, markingTerm = 0] = record.value.split(' ').map(Number);
    return { term, index, markingTerm };
  }
}
