/** The commands that go into the log, and the reads that the machine answers. */
import type { BinaryString } from '../../base/resp/reply.js';

/** One command of one client; `arguments[0]` is its name in uppercase. */
export interface SingleCommand {
  readonly kind: 'single';
  /** 0 to 15. */
  readonly database: number;
  readonly arguments: readonly BinaryString[];
  /** See `revised-commands.ts`. */
  readonly isRevised?: true;
  /** The second mark, which only a revised command can have. */
  readonly isNewer?: true;
  /** The third mark, which only a command with the second can have. */
  readonly isQuiet?: true;
  /** Only for a read by which conclave looks at the cluster, and which should leave no trace in its figures. */
  readonly isProbe?: true;
  /** Only for a script, so it is never stored: its writes fail as on a replica of Redis. */
  readonly isOnReplica?: true;
  /** Likewise only for a script: see `commands/scripts/shown-calls.ts`. */
  readonly showsCalls?: true;
}

/**
 * The version of a key when WATCH was called, as returned by the read `#VERSION key`. Any change gives the
 * key a new version, even if it is created and deleted again. Versions may end in .5.
 */
export interface WatchedKey {
  readonly database: number;
  readonly key: BinaryString;
  readonly version: number;
}

/** MULTI … EXEC: applied as a unit, or not at all if the version of a watched key has changed. */
export interface TransactionCommand {
  readonly kind: 'transaction';
  readonly watched: readonly WatchedKey[];
  readonly commands: readonly SingleCommand[];
}

/** Only advances the machine's clock, so that due keys expire. Proposed by the leader. */
interface ClockCommand {
  readonly kind: 'clock';
}

export type WriteCommand = SingleCommand | TransactionCommand | ClockCommand;

export type ReadCommand = SingleCommand;

/** A command that a node issues itself. */
export function singleCommand(words: readonly BinaryString[], database = 0): SingleCommand {
  return { kind: 'single', database, arguments: words };
}
