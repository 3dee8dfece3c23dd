/** Keeps a script within its shard, since a key that it stored elsewhere could never be found, and to the rules of Redis Cluster. */

import { coversDatabases, keysOf } from '../../../../base/resp/catalog/command-keys.js';
import type { CommandDescription } from '../../../../base/resp/catalog/description.js';
import { keySlot } from '../../../../base/resp/key-slot.js';
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { type ShardId, shardOfSlot } from '../../../../contracts/shards/slots.js';
import type { Execution } from '../execution.js';
import { parseScan } from '../scan.js';
import { checkPatternSlots } from '../sort/patterns.js';
import type { MovingKeys } from './interpreter.js';

const NOT_LOCAL = new ErrorReply('ERR Script attempted to access a non local key in a cluster node');
/** Unlike `NOT_LOCAL`, this does not mean that the script mixes slots. */
const MIGRATED = new ErrorReply(`ERR ${NOT_LOCAL.detail}`);
const OTHER_SLOT = new ErrorReply('ERR Script attempted to access keys that do not hash to the same slot');
const MIXED_SLOTS = "in script attempted to access keys that don't hash to the same slot";
/** A pattern that begins with a hash tag, or with plain text and one, matches the keys of a single slot. */
const TAGGED_PATTERN = /^[^*?[\\{]*\{[^*?[\\}]+\}/;

/** The shard that runs a script, and how many the cluster has. */
export interface ScriptShard {
  readonly id: ShardId;
  readonly count: number;
}

/** The keys that a script finds on the node of its client while their slot migrates. */
export class ScriptMigration {
  private readonly deletedMeanwhile: ReadonlySet<BinaryString>;

  /** On Redis, no declared key leaves between the admission of a script and its run, unless its transaction `hasWritten`. */
  constructor(
    private readonly execution: Execution,
    private readonly moving: MovingKeys,
    private readonly declared: ReadonlySet<BinaryString>,
    readonly isAtTarget: boolean,
    hasWritten: boolean,
  ) {
    const expected = isAtTarget || hasWritten ? [] : [...declared];
    this.deletedMeanwhile = new Set(expected.filter((key) => execution.find(key) === null));
  }

  isHere(key: BinaryString): boolean {
    if (this.deletedMeanwhile.has(key)) return true;
    if (this.execution.find(key) !== null)
      return this.declared.has(key) || this.moving.hasMoved(key) === this.isAtTarget;
    this.moving.noteMissing(key);
    return false;
  }
}

export class ScriptSlots {
  /** That of the declared keys, or else of the first key that the script uses. */
  private slot: number | null;

  constructor(
    private readonly shard: ScriptShard,
    firstKey: BinaryString | undefined,
    private readonly allowsOtherSlots: boolean,
    /** Present while the shard migrates. */
    private readonly migration: ScriptMigration | undefined,
  ) {
    this.slot = firstKey === undefined ? null : keySlot(firstKey);
  }

  /** Null if the script may call the command. */
  refusalOf(description: CommandDescription, words: readonly BinaryString[]): ErrorReply | null {
    const keys = keysOf(description, words);
    if (keys.length === 0) return this.refusalWithoutKeys(description, words);
    const slot = keySlot(keys[0] ?? '');
    if (keys.some((key, at) => at > 0 && keySlot(key) !== slot))
      return new ErrorReply(`ERR Command '${description.name.toLowerCase()}' ${MIXED_SLOTS}`);
    if (!this.isLocal(slot)) return NOT_LOCAL;
    const refusal = this.refusalInMigration(description, keys);
    if (refusal !== null) return refusal;
    this.slot ??= slot;
    return slot === this.slot || this.allowsOtherSlots ? checkPatternSlots(words) : OTHER_SLOT;
  }

  /** A call fails where the same command of a client would get ASK or TRYAGAIN. So a script can create no key at the source. */
  private refusalInMigration(
    { group, name }: CommandDescription,
    keys: readonly BinaryString[],
  ): ErrorReply | null {
    const { migration } = this;
    if (migration === undefined || group === 'pubsub') return null;
    const isHere = [...new Set(keys)].map((key) => migration.isHere(key));
    if (isHere.every(Boolean) || (migration.isAtTarget && isHere.length === 1)) return null;
    if (!migration.isAtTarget && !isHere.some(Boolean)) return MIGRATED;
    return new ErrorReply(
      `ERR Unable to execute command '${name.toLowerCase()}' in script because undeclared keys were accessed during rehashing of the slot`,
    );
  }

  private refusalWithoutKeys(
    description: CommandDescription,
    words: readonly BinaryString[],
  ): ErrorReply | null {
    if (this.shard.count === 1 || !coversDatabases(description)) return null;
    const [tagged] = TAGGED_PATTERN.exec(patternOf(words) ?? '') ?? [];
    if (tagged !== undefined) return this.isLocal(keySlot(tagged)) ? null : NOT_LOCAL;
    return new ErrorReply(`NOTSUPPORTED ${description.name} covers several shards, but a script runs in one`);
  }

  private isLocal(slot: number): boolean {
    return shardOfSlot(slot, this.shard.count) === this.shard.id;
  }
}

/** Whether the error of a call is what `CROSSSLOT` is outside a script. */
export function isSlotRefusal(error: ErrorReply): boolean {
  return error === NOT_LOCAL || error === OTHER_SLOT || error.message.endsWith(MIXED_SLOTS);
}

function patternOf(words: readonly BinaryString[]): BinaryString | undefined {
  if (words[0] !== 'SCAN') return words[0] === 'KEYS' ? words[1] : undefined;
  const options = parseScan(words);
  return options instanceof ErrorReply ? undefined : options.pattern;
}
