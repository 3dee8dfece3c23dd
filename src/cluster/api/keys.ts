/** The keys of a cluster: typed reads and writes, and any command of the Redis protocol. */

import type { UserError } from '../../base/errors/user-error.js';
import type { BinaryString, Reply } from '../../base/resp/reply.js';
import type { Consistency } from '../../contracts/report/engines.js';
import type { ShardId } from '../../contracts/shards/slots.js';
import type { ChangesRequest, KeyChange } from './changes.js';
import type { ClientError } from './client-error.js';
import type { ConnectionSettings } from './connection-commands.js';
import type { Fence, Locks } from './locks.js';

export interface KeysOptions {
  /** Use only these nodes; null: any. */
  readonly nodes: readonly string[] | null;
  /** `stale`: reads return the local state of the node that answers. */
  readonly consistency: Consistency;
  /** For one whole operation, including connecting and retries on other nodes. */
  readonly timeoutMs: number;
  /** The database of all operations; 0 by default. Locks belong to none. */
  readonly database?: number | undefined;
  /**
   * Sorted. A watch and the list of locks cover only these shards, so they work while others have no majority. If there is only one, so do
   * other commands without a key. By default, they cover all.
   */
  readonly shards?: readonly ShardId[] | undefined;
  /** No user has typed the commands, so MONITOR, the statistics and CLIENT LIST leave them out. */
  readonly isProbe?: boolean | undefined;
  /** Nodes do not learn that the connection is conclave's own, so they drain it as they do that of an application. */
  readonly isApplication?: boolean | undefined;
  /** Commands that concern the other clients of a node, such as MONITOR, go to the node of the application, unless `nodes` is given. */
  readonly joinsApplication?: boolean | undefined;
  /** For callers that send commands such as SELECT and READONLY. Its database replaces `database`. */
  readonly settings?: ConnectionSettings | undefined;
}

export interface PutOptions {
  readonly ttlMs?: number | undefined;
  /** Only if the key does not exist. */
  readonly ifAbsent?: boolean;
  /** Only if this is the current value. */
  readonly ifValue?: BinaryString | undefined;
  /** See `Keys.fenced`. */
  readonly fence?: Fence | undefined;
}

export interface ReadKey {
  readonly key: BinaryString;
  /** Null if the key no longer exists, or holds a collection. */
  readonly value: BinaryString | null;
}

export interface CallOptions {
  /**
   * The command depends on the connection of the previous call, as in a transaction. If that connection is
   * lost, the call fails with UNREACHABLE instead of using another node.
   */
  readonly isBound: boolean;
  /** Inside a transaction: MULTI and the commands that were queued. With them, another node can tell what became of EXEC. */
  readonly transaction?: readonly (readonly BinaryString[])[] | undefined;
}

/** The reply to a command, or the error with which `Keys.send` would reject. */
export type Outcome = Reply | ClientError | UserError;

/** A command as it is sent to one node. */
interface SentCall {
  readonly node: string;
  /** `host:port` of the client's end of the connection. */
  readonly client: string;
  readonly command: readonly BinaryString[];
  /** The command is not sent again: this node is asked what became of it. */
  readonly isInquiry?: true;
}

/**
 * Called with each command before it is sent. The function it returns is called with the reply, if one
 * arrives.
 */
export type CallWatcher = (call: SentCall) => (reply: Reply) => void;

/** A command that keeps sending, on a connection of its own. */
export interface Following {
  readonly node: string;
  /** Resolves when the connection has ended, for any reason. It is not opened again. */
  readonly ended: Promise<void>;
  close(): void;
}

/** Every engine can change so many keys with one command. By default, etcd accepts 128 changes at once. */
export const KEYS_TOGETHER_MAX = 100;

/**
 * Uses one connection, opened on demand. Operations reject with `ClientError` if the cluster could not carry
 * them out; only the code `UNKNOWN_OUTCOME` leaves open whether there was an effect. If the cluster rejects a
 * command, they reject with a `UserError` that has the code of the reply.
 */
export interface Keys {
  watcher: CallWatcher | null;
  /** The node that received the last command; null once that connection has closed. */
  readonly connectedTo: string | null;
  /** They use connections of their own. */
  readonly locks: Locks;
  /** Null if the key does not exist. Throws `WRONGTYPE` if it holds a collection. */
  get(key: BinaryString): Promise<BinaryString | null>;
  /** False if the condition does not hold and nothing was written. */
  put(key: BinaryString, value: BinaryString, options?: PutOptions): Promise<boolean>;
  /**
   * Returns how many of the keys existed. On engines without transactions, and with shards for keys of
   * different slots, a failure may leave some of the keys deleted.
   */
  delete(keys: readonly BinaryString[], fence?: Fence): Promise<number>;
  /** Returns the new value as text, since it has 64 bits; `by` is an integer. */
  increment(key: BinaryString, by: string, fence?: Fence): Promise<string>;
  /**
   * Up to `limit` keys that start with `prefix`, sorted. A key that exists during the whole scan is listed
   * exactly once; one that is created or deleted during the scan may be missing.
   */
  scan(prefix: BinaryString, limit: number, signal?: AbortSignal): Promise<readonly BinaryString[]>;
  /** All chosen keys, unsorted. A page may be empty, and on etcd a scan that outlasts a compaction may repeat keys. */
  scanPages(choice: KeyChoice): AsyncIterable<readonly BinaryString[]>;
  /** The values of the keys, in the same order. */
  read(keys: readonly BinaryString[]): Promise<readonly ReadKey[]>;
  /** Sends a command unchanged. */
  send(command: readonly BinaryString[], options?: CallOptions): Promise<Reply>;
  /**
   * Sends commands together on the connection of the previous call, at far less cost than `send`, and never repeats one. A failure
   * does not stop those behind it. The commands must not block, and `watcher` and `settings` do not see them.
   */
  pipeline(commands: readonly (readonly BinaryString[])[]): Promise<readonly Outcome[]>;
  /**
   * The replies to the first few commands, as if each had waited for the one before it. They end before the first command that does not
   * only read, blocks or fails, and there may be none. Use `send` for the next one. No other call or transaction may be open.
   */
  readAhead(commands: Iterable<readonly BinaryString[]>): Promise<readonly Reply[]>;
  /** Runs a command only if the fence holds. Otherwise it does nothing, and rejects with FENCED. */
  fenced(fence: Fence, command: readonly BinaryString[]): Promise<Reply>;
  /**
   * Sends a command such as SUBSCRIBE or MONITOR, and resolves once a node has confirmed it. `onReply` gets all
   * that the node sends, from that confirmation on: a message is a `PushReply`. Closing the keys ends it too.
   */
  follow(command: readonly BinaryString[], onReply: (reply: Reply) => void): Promise<Following>;
  /**
   * Every change once, in commit order, on a connection of its own. It starts with the iteration. Once it has begun, it
   * resumes on any node, however long that takes. Throws a `UserError` with the code COMPACTED if no node has the
   * next changes. Closing the keys ends it.
   */
  watchChanges(request: ChangesRequest): AsyncIterable<KeyChange>;
  /** Rejects pending operations and all later ones. */
  close(): void;
}

/** The keys that start with a text, or that match a pattern of Redis's SCAN. */
export type KeyChoice = { readonly prefix: BinaryString } | { readonly pattern: BinaryString };

/** What the keys of the past have in common with those of the present. `send` takes only reads there. */
export type KeyReader = Pick<Keys, 'get' | 'read' | 'scanPages' | 'send'>;
