/**
 * Paxos stores a collection as one value. So it has a greatest size, and each command on it takes longer than the one before.
 * This follows the commands of a load to tell both beforehand. It never overestimates a size, so nothing that fits is refused.
 */

import { UserError } from '../../../base/errors/user-error.js';
import { describedWrite } from '../../../base/resp/catalog/catalog.js';
import { keysOf } from '../../../base/resp/catalog/command-keys.js';
import { PAXOS_COLLECTION_BYTES_MAX } from '../../../base/resp/limits.js';
import type { BinaryString, Words } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { sizeText } from '../../../base/text/figures.js';
import { toPrintable } from '../../../base/text/printable.js';
import { LiveFields } from '../../../contracts/archive/expiring-fields.js';
import type { ArchivedKey } from '../../../contracts/archive/record.js';
import type { EngineName } from '../../../contracts/report/engines.js';
import { partCommands } from '../backup/collection-commands.js';
import { Flaw } from './bad-lines.js';

/** An element that replaces another of the same name has that name. */
type Added = readonly [name: BinaryString | null, bytes: number];

/** Rewriting so much of one collection takes seconds. */
const SLOW_BYTES = 20 * 1024 ** 2;
const SLOW_COMMANDS = 500;
/** Bounds the memory. The commands of a large collection usually follow each other. */
const FOLLOWED_MAX = 10_000;
const SHOWN_BYTES = 60;
const INTEGER = /^-?\d+$/;
const ZADD_OPTION = /^(?:NX|XX|GT|LT|CH|INCR)$/i;
/** What the store needs at least for an element besides its text. */
const OVERHEAD_BYTES = { element: 1, member: 10, entry: 5 };

class Growth {
  bytes = 0;
  commands = 0;
  rewrittenBytes = 0;
  readonly named = new Map<BinaryString, number>();
}

export class CollectionGrowth {
  private readonly followed = new Map<string, Growth>();
  private readonly liveFields = new LiveFields();
  private database = '0';
  private slowKey: BinaryString | null = null;

  /** Null if the engine stores only what a command changes. */
  static under(engine: EngineName): CollectionGrowth | null {
    return engine === 'paxos' ? new CollectionGrowth() : null;
  }

  /** Whole sentences; null if the load will not be slow. */
  get warning(): string | null {
    if (this.slowKey === null) return null;
    return `Loading ${shown(this.slowKey)} will be slow: Paxos rewrites a whole collection for each command on it, so twice as many commands take four times as long. The engine raft does not.`;
  }

  /** Call it with the commands in their order. Returns a flaw for the one that makes a collection too large. */
  add(words: Words): Flaw | null {
    const name = upperCase(words[0] ?? '');
    if (name === 'SELECT') this.database = words[1] ?? '';
    const added = elementsAdded(name, words);
    if (added !== null) return this.grow(words[1] ?? '', added);
    const write = describedWrite(name);
    if (write === undefined || write.effect === 'expires') return null;
    const keys = keysOf(write, words);
    if (keys.length === 0) this.followed.clear();
    for (const key of keys) this.followed.delete(`${this.database} ${key}`);
    return null;
  }

  /** Like `add`, for the records of the backup `name`, but throws. */
  addRecords(records: readonly ArchivedKey[], name: string): void {
    for (const record of this.liveFields.filter(records, Date.now())) {
      if (record.part === undefined || (record.expiresAtMs ?? Number.POSITIVE_INFINITY) <= Date.now())
        continue;
      for (const words of partCommands(record, record.part)) {
        const flaw = this.add(words);
        if (flaw !== null)
          throw new UserError('NOT_SUPPORTED', `${name} cannot be loaded: ${flaw.problem}.`, flaw.hint);
      }
    }
  }

  private grow(key: BinaryString, added: readonly Added[]): Flaw | null {
    const bytesMax = PAXOS_COLLECTION_BYTES_MAX;
    const growth = this.followed.get(`${this.database} ${key}`) ?? this.follow(key);
    const hasFitted = growth.bytes <= bytesMax;
    for (const [name, bytes] of hasFitted ? added : []) {
      growth.bytes += bytes - (name === null ? 0 : (growth.named.get(name) ?? 0));
      if (name !== null) growth.named.set(name, bytes);
    }
    growth.commands += 1;
    growth.rewrittenBytes += growth.bytes;
    if (growth.commands >= SLOW_COMMANDS && growth.rewrittenBytes >= SLOW_BYTES) this.slowKey ??= key;
    if (!hasFitted || growth.bytes <= bytesMax) return null;
    return new Flaw(
      `the key ${shown(key)} grows beyond ${sizeText(bytesMax)}, the most that Paxos allows for a collection`,
      'Split it across several keys, or use a cluster with the engine raft.',
      { refusal: 'NOT_SUPPORTED', isFatal: true },
    );
  }

  private follow(key: BinaryString): Growth {
    const { followed } = this;
    if (followed.size >= FOLLOWED_MAX) {
      const smaller = [...followed]
        .sort(([, one], [, other]) => one.bytes - other.bytes)
        .slice(0, FOLLOWED_MAX / 2);
      for (const [name] of smaller) followed.delete(name);
    }
    const growth = new Growth();
    followed.set(`${this.database} ${key}`, growth);
    return growth;
  }
}

/** Null unless the command only adds to its key. */
function elementsAdded(name: string, words: Words): readonly Added[] | null {
  const { element, entry, member } = OVERHEAD_BYTES;
  const pairsFrom = (start: number): readonly (readonly [BinaryString, BinaryString])[] =>
    words.flatMap((word, at) =>
      at > start && (at - start) % 2 === 1 ? [[words[at - 1] ?? '', word] as const] : [],
    );
  switch (name) {
    case 'LPUSH':
    case 'RPUSH':
      return words.slice(2).map(({ length }) => [null, length + element]);
    case 'SADD':
      // A set may store integers in fewer bytes than their digits.
      return words
        .slice(2)
        .map((text) => [text, (INTEGER.test(text) ? Math.floor(text.length / 3) : text.length) + element]);
    case 'HMSET':
    case 'HSET':
      return pairsFrom(2).map(([field, value]) => [field, field.length + value.length + element]);
    case 'ZADD':
      // A member is stored once by its name and once by its score.
      return ZADD_OPTION.test(words[2] ?? '')
        ? null
        : pairsFrom(2).map(([, text]) => [text, 2 * text.length + member]);
    case 'XADD':
      // Entries share the names of their fields.
      return /^[\d*]/.test(words[2] ?? '')
        ? [[null, pairsFrom(3).reduce((sum, [, value]) => sum + value.length + element, entry)]]
        : null;
    default:
      return null;
  }
}

function shown(key: BinaryString): string {
  return toPrintable(key.slice(0, SHOWN_BYTES));
}
