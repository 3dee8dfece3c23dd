/** What the script commands need from a Lua interpreter. The module `server/scripting` implements it. */
import type { BinaryString, ErrorReply, Reply } from '../../../../base/resp/reply.js';
import type { ShardId } from '../../../../contracts/shards/slots.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';

/** A script has exceeded a limit. Whoever ran it must drop its changes and answer with `reply`. */
export class ScriptAborted extends Error {
  constructor(readonly reply: ErrorReply) {
    super(reply.message);
  }
}

/** The limit that a script has exceeded is one on time, or a user has ended it. */
export class ScriptTimedOut extends ScriptAborted {}

/** The limit was a short one, because another call had just been stopped. */
export class ScriptCutShort extends ScriptTimedOut {}

/** One run of a script. */
export interface Invocation {
  /** The whole EVAL command: keys begin at position 3, and the other arguments follow them. */
  readonly commandArguments: readonly BinaryString[];
  readonly keyCount: number;
  /** Runs a command for `redis.call`. Whatever it throws is thrown on, even from inside `pcall`, and no further command runs. */
  call(commandArguments: BinaryString[]): Reply;
}

export interface CompiledScript {
  /** The text as it was given to `compile`. */
  readonly text: BinaryString;
  /** Lua errors are replies. Throws `ScriptAborted`. */
  run(invocation: Invocation): Reply;
}

/**
 * The reply to a call that asks about the node and not about keys; undefined if a script cannot make that call. `clientNode` is undefined
 * if the script's client is connected to this node. The reply may differ between nodes, since replicas get only the effects of a script.
 */
export type AskNode = (words: readonly BinaryString[], clientNode: NodeId | undefined) => Reply | undefined;

/** A command about the consumers of a stream, with the reply of the store. */
export interface ConsumerCall {
  readonly database: number;
  readonly words: readonly BinaryString[];
  readonly reply: Reply;
}

export interface ScriptRun {
  readonly commandArguments: readonly BinaryString[];
  /** The scripts of a transaction share it. See `Effects.onFinish`. */
  readonly request: { onFinish: (() => void) | null };
}

/** Tells the node of such a call, and returns the reply with what the node knows of consumers. `read` asks the store. */
export type WithSightings = (
  call: ConsumerCall,
  run: ScriptRun,
  read: (words: readonly BinaryString[]) => Reply,
) => Reply;

/** What the source of a migration of slots knows about its keys. */
export interface MovingKeys {
  hasMoved(key: BinaryString): boolean;
  noteMissing(key: BinaryString): void;
}

/** Undefined unless this node is the source of a migration of the shard. */
export type MovingKeysOf = (shard: ShardId) => MovingKeys | undefined;

export interface Interpreter {
  /** Missing where scripts run without a node, as in the simulator. */
  readonly askNode?: AskNode | undefined;
  readonly withSightings?: WithSightings | undefined;
  readonly movingKeysOf?: MovingKeysOf | undefined;
  /** The names of the scripts whose last run was slow. */
  readonly slowScripts?: ReadonlySet<string>;
  /**
   * Runs work with scripts, and throws `ScriptTimedOut` if it takes too much processor time. That can happen at any report
   * to the work meter, so the work may change only state that the caller can drop. It may also be stopped and begun again, so it
   * must create that state itself.
   */
  withinTime<Result>(work: () => Result): Result;
  /** The SHA-1 of a text, in lowercase hexadecimal digits. */
  nameOf(text: BinaryString): string;
  /** A script that was compiled recently, or null. */
  find(name: string): CompiledScript | null;
  /** Skips a first line that begins with `#!`. Throws `ScriptAborted`. */
  compile(name: string, text: BinaryString): CompiledScript | ErrorReply;
}
