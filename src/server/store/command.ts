/** The commands that go into the log, and the reads that the machine answers. */
import type { BinaryString } from '../../base/resp/reply.js';

/** Names a write, so that its sender can ask what became of it: see `receipts/receipts.ts`. */
export interface WriteId {
  /** A random number, which the sending process draws anew at each start. */
  readonly sender: number;
  /** It rises with each write of the sender. */
  readonly number: number;
  /** The sender will not ask about any write with a lower number. */
  readonly firstOpen: number;
}

/** The connection from which a write has come. It is never stored. */
export interface Requester {
  /** Undefined unless the connection has come through the endpoint: see `contracts/liveness/generations.ts`. */
  readonly generation: number | undefined;
  /** Whether its client may have given the write up and gone on elsewhere. Such a write is attempted once, but never sent again. */
  readonly hasLeft: boolean;
}

/** What a command may say of its origin. Only conclave's own client gives ids. */
interface Identified {
  readonly requester?: Requester | undefined;
  readonly id?: WriteId;
  /** The command itself does not run. It only selects the log in which to ask about the earlier write with this `id`. */
  readonly isInquiry?: true;
}

/** One command of one client; `arguments[0]` is its name in uppercase. */
export interface SingleCommand extends Identified {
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
  /** Likewise only for a script, and never with that mark: its calls fail as on Redis while its slot migrates. */
  readonly meetsMigration?: true;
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
export interface TransactionCommand extends Identified {
  readonly kind: 'transaction';
  readonly watched: readonly WatchedKey[];
  readonly commands: readonly SingleCommand[];
}

/** Only advances the machine's clock, so that due keys expire. Proposed by the leader. */
interface ClockCommand extends Identified {
  readonly kind: 'clock';
}

/** What a client can have the replicated machine do. */
export type ClientCommand = SingleCommand | TransactionCommand;

export type WriteCommand = ClientCommand | ClockCommand;

export type ReadCommand = SingleCommand;

/** A command that a node issues itself. */
export function singleCommand(words: readonly BinaryString[], database = 0): SingleCommand {
  return { kind: 'single', database, arguments: words };
}
