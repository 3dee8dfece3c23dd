/** Reads all keys of Redis with SCAN. They are not those of one moment, but each that exists throughout is read once. */
import { UserError } from '../../../base/errors/user-error.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { toPrintable } from '../../../base/text/printable.js';
import { type Reading, readParts } from '../../../contracts/archive/collection-parts.js';
import { isCollectionType } from '../../../contracts/archive/elements.js';
import { RecentNames } from '../../../contracts/archive/recent-names.js';
import { endsKey, type KeyHead } from '../../../contracts/archive/record.js';
import type { KeyChoice, KeySource, OnRead, SourceRecord } from '../move/live-keys.js';
import type { RedisConnection, Send } from './redis-connection.js';
import { RedisRefusal } from './redis-errors.js';

/** Read at the same time, but only the beginning of each. */
const KEYS_AT_ONCE = 250;
const SHORT_STRING_BYTES = 64 * 1024;
/** The key was deleted or replaced, or has lost a consumer group. */
const CHANGED = /^(WRONGTYPE|NOGROUP|ERR no such key)/;

/** The first record of a key, and a function for each further one. Either may be missing. */
interface Begun {
  readonly first: SourceRecord | null;
  readonly next?: () => Promise<SourceRecord | null>;
}

export class RedisSource implements KeySource {
  constructor(private readonly connection: RedisConnection) {}

  async count(): Promise<number> {
    const databases = (
      await Promise.all(this.connection.masters.map((master) => this.databasesOf(master)))
    ).flat();
    return databases.reduce((sum, { keyCount }) => sum + keyCount, 0);
  }

  async *read(isWanted: KeyChoice, onRead: OnRead): AsyncGenerator<readonly SourceRecord[], void> {
    const { address, isCluster, masters, send } = this.connection;
    const about = await this.count();
    let read = 0;
    for (const master of masters) {
      for (const { number } of await this.databasesOf(master)) {
        if (!isCluster) await send(['SELECT', String(number)]);
        const database = address.database === null ? number : 0;
        for await (const keys of scan(master)) {
          yield* this.readKeys(
            database,
            keys.filter((key) => isWanted({ database, key })),
          );
          read += keys.length;
          onRead(read, Math.max(read, about));
        }
      }
    }
  }

  /** Those that have keys. Throws if they hold something that a move would lose. */
  private async databasesOf(master: Send): Promise<readonly { number: number; keyCount: number }[]> {
    const { address, hasShards, isCluster } = this.connection;
    // INFO answers even if a shard does not, so its keys would be missed.
    if (hasShards) await master(['DBSIZE']);
    const lines = [...String(await master(['INFO', 'keyspace'])).matchAll(/^db(\d+):keys=(\d+).*$/gm)];
    return lines
      .filter(([, number]) => address.database === null || Number(number) === address.database)
      .map(([line, number, keyCount]) => {
        const lacking = /(subexpiry|keys_with_volatile_items)=[1-9]/.test(line)
          ? 'fields of hashes that expire'
          : isCluster && number !== '0' && `keys in database ${number} of a cluster`;
        if (lacking)
          throw new UserError('NOT_SUPPORTED', `"${address.name}" has ${lacking}, which a move cannot copy.`);
        return { number: Number(number), keyCount: Number(keyCount) };
      });
  }

  private async *readKeys(
    database: number,
    keys: readonly BinaryString[],
  ): AsyncGenerator<readonly SourceRecord[], void> {
    const begun = await Promise.all(keys.map((key) => this.begin(database, key)));
    yield begun.flatMap(({ first }) => (first !== null && endsKey(first) ? first : []));
    for (const { first, next } of begun) {
      if (next === undefined || (first !== null && endsKey(first))) continue;
      for (
        let record = first ?? (await next());
        record !== null;
        record = endsKey(record) ? null : await next()
      ) {
        yield [record];
      }
    }
  }

  private async begin(database: number, key: BinaryString): Promise<Begun> {
    const { send } = this.connection;
    const [type, timeMs] = await Promise.all([
      send(['TYPE', key]).then(String),
      send(['PEXPIRETIME', key]).then(Number),
    ]);
    if (type === 'none' || timeMs === -2) return { first: null };
    const head = { database, key, expiresAtMs: timeMs < 0 ? null : timeMs };
    if (type === 'string') return this.beginString(head);
    if (!isCollectionType(type)) return { first: { ...head, value: `(${type})`, unknownType: type } };
    const reading = readParts(head, type, Date.now);
    const next = async (): Promise<SourceRecord> =>
      (await unlessChanged(this.nextPart(reading))) ?? changedMeanwhile(key);
    return unlessChanged(this.nextPart(reading)).then((first) =>
      first === null ? { first } : { first, next },
    );
  }

  private async beginString(head: KeyHead): Promise<Begun> {
    const { send } = this.connection;
    const recordOf = (value: Reply): SourceRecord | null =>
      typeof value === 'string' ? { ...head, value } : null;
    const start = await unlessChanged(send(['GETRANGE', head.key, '0', String(SHORT_STRING_BYTES)]));
    // GETRANGE does not distinguish an empty string from a missing key.
    if (start !== '' && String(start).length <= SHORT_STRING_BYTES) return { first: recordOf(start) };
    return { first: null, next: () => unlessChanged(send(['GET', head.key])).then(recordOf) };
  }

  private async nextPart(reading: Reading): Promise<SourceRecord | null> {
    for (let step = reading.next(null); !step.done; ) {
      if ('record' in step.value) return step.value.record;
      step = reading.next(await this.connection.send(step.value.command));
    }
    return null;
  }
}

async function* scan(master: Send): AsyncGenerator<readonly BinaryString[], void> {
  const recent = new RecentNames();
  let cursor = '0';
  do {
    const [next, keys] = (await master(['SCAN', cursor, 'COUNT', String(KEYS_AT_ONCE)])) as [
      string,
      BinaryString[],
    ];
    yield keys.filter((key) => recent.isNew(key));
    cursor = next;
  } while (cursor !== '0');
}

function unlessChanged<Result>(pending: Promise<Result>): Promise<Result | null> {
  return pending.catch((error: unknown) => {
    if (error instanceof RedisRefusal && CHANGED.test(error.reply.message)) return null;
    throw error;
  });
}

function changedMeanwhile(key: BinaryString): never {
  throw new UserError('KEY_CHANGED', `The key ${toPrintable(key)} was replaced while it was being read.`);
}
