/** A copy of the machine at one log entry. */
import type { Term } from '../../../protocols/consensus/types.js';
import type { FrozenKeys } from '../../store/codec/frozen-keys.js';
import type { KeyCopy } from '../key-copy.js';

/** `term` is that of the last entry in `keys`; null if it is no longer known. */
export function machineCopy(keys: FrozenKeys, term: Term | null): KeyCopy {
  return {
    report: { index: keys.lastApplied, term, keyCount: keys.size },
    read: (answer) => answer(keys.read()),
    end: () => keys.end(),
  };
}
