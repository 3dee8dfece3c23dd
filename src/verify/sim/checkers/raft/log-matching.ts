/** Index and term identify an entry and all entries before it. */
import type { LogEntry, Term } from '../../../../protocols/consensus/types.js';
import { ViolationError } from '../../violation.js';
import type { Invariant } from './invariant.js';
import { keyOf } from './observation.js';

interface KnownEntry {
  /** Null if unknown, because the entry before was in a snapshot. */
  readonly termBefore: Term | null;
  readonly fingerprint: number;
}

const NAME = 'log matching';

export const logMatching: Invariant = {
  name: NAME,
  source: 'Raft, Figure 3 and section 5.3',
  promise: 'logs that share an entry with the same index and term are identical up to that entry',
  checker() {
    const known = new Map<number, KnownEntry>();
    return {
      stepped({ node, core, appended }) {
        for (const entry of appended) {
          const termBefore = core.termAt(entry.index - 1);
          const fingerprint = fingerprintOf(entry);
          const key = keyOf(entry.index, entry.term);
          const same = known.get(key);
          if (same === undefined) known.set(key, { termBefore, fingerprint });
          else if (same.fingerprint !== fingerprint || differ(same.termBefore, termBefore)) {
            throw new ViolationError(
              NAME,
              `entry ${entry.index} of term ${entry.term} on ${node} differs from the same entry on another node`,
              `${node} and another node both have an entry ${entry.index} of term ${entry.term}, but ${same.fingerprint === fingerprint ? 'different entries before it' : 'with different commands'}`,
            );
          }
        }
      },
    };
  },
};

function differ(left: Term | null, right: Term | null): boolean {
  return left !== null && right !== null && left !== right;
}

function fingerprintOf({ kind, data }: LogEntry): number {
  let hash: number = kind;
  for (const byte of data) hash = Math.imul(hash ^ byte, 0x01000193);
  return hash;
}
