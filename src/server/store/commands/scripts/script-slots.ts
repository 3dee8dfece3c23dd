/** Keeps a script within its shard. A key that it stored elsewhere could never be found. */

import { coversDatabases, keysOf } from '../../../../base/resp/catalog/command-keys.js';
import type { CommandDescription } from '../../../../base/resp/catalog/description.js';
import { keySlot } from '../../../../base/resp/key-slot.js';
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { type ShardId, shardOfSlot } from '../../../../contracts/shards/slots.js';
import { parseScan } from '../scan.js';
import { checkPatternSlots } from '../sort/patterns.js';

const NOT_LOCAL = new ErrorReply('ERR Script attempted to access a non local key in a cluster node');
const OTHER_SLOT = new ErrorReply('ERR Script attempted to access keys that do not hash to the same slot');
/** A pattern that begins with a hash tag, or with plain text and one, matches the keys of a single slot. */
const TAGGED_PATTERN = /^[^*?[\\{]*\{[^*?[\\}]+\}/;

/** The shard that runs a script, and how many the cluster has. */
export interface ScriptShard {
  readonly id: ShardId;
  readonly count: number;
}

export class ScriptSlots {
  /** That of the declared keys, or else of the first key that the script uses. */
  private slot: number | null;

  constructor(
    private readonly shard: ScriptShard,
    firstKey: BinaryString | undefined,
    private readonly allowsOtherSlots: boolean,
  ) {
    this.slot = firstKey === undefined ? null : keySlot(firstKey);
  }

  /** Null if the script may call the command. */
  refusalOf(description: CommandDescription, words: readonly BinaryString[]): ErrorReply | null {
    const keys = keysOf(description, words);
    if (keys.length === 0) return this.refusalWithoutKeys(description, words);
    for (const key of keys) {
      const slot = keySlot(key);
      if (!this.isLocal(slot)) return NOT_LOCAL;
      this.slot ??= slot;
      if (slot !== this.slot && !this.allowsOtherSlots) return OTHER_SLOT;
    }
    return checkPatternSlots(words);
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
  return error === NOT_LOCAL || error === OTHER_SLOT;
}

function patternOf(words: readonly BinaryString[]): BinaryString | undefined {
  if (words[0] !== 'SCAN') return words[0] === 'KEYS' ? words[1] : undefined;
  const options = parseScan(words);
  return options instanceof ErrorReply ? undefined : options.pattern;
}
