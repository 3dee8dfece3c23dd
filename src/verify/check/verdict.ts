/** The result of a check, and its limits. */
import type { BinaryString, Reply } from '../../base/resp/reply.js';
import type { Operation } from './history.js';

/** The limits of a check. If one is exceeded, the verdict is `Unknown`. */
export interface CheckBounds {
  /** The number of times that an operation is tried on a state of the model, over all key groups. */
  readonly stepsMax: number;
  /** The estimated memory of the search at any time, in bytes. */
  readonly memoryBytesMax: number;
  /** Compared with `elapsedMs`. */
  readonly timeMs: number;
  /** Milliseconds since the check began. */
  readonly elapsedMs: () => number;
}

/** What was checked, and in how many steps. */
export interface Tally {
  readonly operations: number;
  /** The number of operations with an unknown outcome. */
  readonly unknownOutcomes: number;
  readonly clients: number;
  /** The number of key sets that no operation connects. Each is checked separately. */
  readonly keyGroups: number;
  /** The number of key groups that got a verdict. */
  readonly keyGroupsChecked: number;
  readonly steps: number;
}

export type CheckResult =
  | { readonly verdict: 'Ok'; readonly tally: Tally }
  | { readonly verdict: 'Illegal'; readonly tally: Tally; readonly violation: Violation }
  | { readonly verdict: 'Unknown'; readonly tally: Tally; readonly exceeded: ExceededBound };

export type ExceededBound = 'steps' | 'memory' | 'time';

/** Why no order of the operations explains their responses. */
export interface Violation {
  /** The key group, sorted. */
  readonly keys: readonly BinaryString[];
  /**
   * The operations in the shortest illegal prefix of the key group's history, sorted by `invoked`. Operations
   * that had not completed by its end have `completed: null`.
   */
  readonly prefix: readonly Operation[];
  /** The time of the completion at which the prefix ends. */
  readonly prefixEnd: number;
  /** False if a limit was exceeded while shortening the prefix, so a shorter one may exist. */
  readonly isShortest: boolean;
  /** The longest linearization found for a part of the prefix, from first to last. */
  readonly placed: readonly Operation[];
  /** The completed operations of the prefix that are not in `placed`. */
  readonly unplaced: readonly UnplacedOperation[];
}

export interface UnplacedOperation {
  readonly operation: Operation;
  /** The model's response after the operations in `placed`. */
  readonly expected: Reply;
}
