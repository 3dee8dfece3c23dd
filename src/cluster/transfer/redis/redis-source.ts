/** Reads all keys of Redis with SCAN. They are not those of one moment, but each that exists throughout is read once. */
import { UserError } from '../../../base/errors/user-error.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { toPrintable } from '../../../base/text/printable.js';
import { type Reading, readParts } from '../../../contracts/archive/collection-parts.js';
import { isCollectionType } from '../../../contracts/archive/elements.js';
import { endsKey, type KeyHead } from '../../../contracts/archive/record.js';
import { fromServerClock, type MeasureClocks } from '../backup/clocks.js';
import type { KeyChoice, KeySource, Loss, OnRead, ServerState, SourceRecord } from '../move/live-keys.js';
import { CHECK_CLUSTER } from './redis-cluster.js';
import type { RedisConnection } from './redis-connection.js';
import { unlessChanged } from './redis-errors.js';
import type { RedisServer } from './redis-server.js';
import { scan } from './scan.js';
import { lossesIn } from './stream-losses.js';

const SHORT_STRING_BYTES = 64 * 1024;
/** A line of INFO keyspace says this if its database may have fields that expire. */
const COUNTS_FIELD_TIMES = /(subexpiry|keys_with_volatile_items)=[1-9]/;

/** A line of INFO keyspace. */
interface Database {
  readonly number: number;
  readonly keyCount: number;
  readonly line: string;
}

/** The first record of a key, and a function for each further one. Either may be missing. */
interface Begun {
  readonly first: SourceRecord | null;
  readonly next?: () => Promise<SourceRecord | null>;
}

export class RedisSource implements KeySource {
  constructor(
    private readonly connection: RedisConnection,
    private readonly clocks: MeasureClocks,
  ) {}

  async count(): Promise<number> {
    const { isConclave, hasShards, servers } = this.connection;
    // INFO answers even without a majority.
    if (isConclave) await this.connection.send(hasShards ? ['DBSIZE'] : ['SCAN', '0', 'COUNT', '1']);
    let count = 0;
    for (const server of servers) {
      for (const database of await this.databasesOf(server)) count += database.keyCount;
    }
    return count;
  }

  async *read(isWanted: KeyChoice, onRead: OnRead): AsyncGenerator<readonly SourceRecord[], void> {
    const { connection } = this;
    const about = await this.count();
    let read = 0;
    for (const server of connection.servers) {
      for (const { line, number } of await this.databasesOf(server)) {
        // Only some engines of conclave count such hashes, and each node only its own.
        const checksFields = connection.isConclave || COUNTS_FIELD_TIMES.test(line);
        await server.select(number);
        const database = this.numberInMove(number);
        for await (const keys of scan(server)) {
          const wanted = keys.filter((key) => isWanted({ database, key }));
          this.refuseStray(server, wanted);
          for await (const records of this.readKeys(database, wanted, checksFields))
            yield await fromServerClock(records, this.clocks);
          read += keys.length;
          onRead(read, Math.max(read, about));
        }
      }
    }
    await connection.verify();
  }

  async absent(keys: readonly SourceRecord[]): Promise<readonly SourceRecord[]> {
    const { connection } = this;
    const origin = await connection.origin();
    const upstream = origin === null ? [] : [origin];
    const absent: SourceRecord[] = [];
    for (const database of new Set(keys.map((one) => one.database))) {
      const isAbsent = async ({ key }: SourceRecord): Promise<boolean> => {
        const asked = [connection.ownerOf(key), ...upstream];
        const types = await Promise.all(asked.map(({ send }) => send(['TYPE', key])));
        return types.every((type) => type === 'none');
      };
      const some = keys.filter((one) => one.database === database);
      const selected = await Promise.all(
        [...connection.servers, ...upstream].map((server) => connection.select(server, database)),
      );
      const answers = await Promise.all(some.map((one) => !selected.includes(true) || isAbsent(one)));
      absent.push(...some.filter((_, place) => answers[place]));
    }
    // Either may have become an empty replica since it was last asked for its role.
    if ((await connection.origin()) !== origin) return [];
    await connection.verify();
    return absent;
  }

  async states(): Promise<readonly ServerState[]> {
    if (this.connection.isConclave) return [];
    const stateOf = async (server: RedisServer): Promise<ServerState> => {
      const field = await server.information();
      return { name: server.name, runId: field('run_id'), evictedKeys: Number(field('evicted_keys')) };
    };
    return Promise.all(this.connection.servers.map(stateOf));
  }

  /** Those that may have keys. A node of conclave answers INFO from its own data, which may lack a whole database. */
  private async databasesOf(server: RedisServer): Promise<readonly Database[]> {
    const { address, isConclave } = this.connection;
    const lines = [...String(await server.send(['INFO', 'keyspace'])).matchAll(/^db(\d+):keys=(\d+).*$/gm)];
    const listed = lines.map(([line, number, keyCount]) => ({
      number: Number(number),
      keyCount: Number(keyCount),
      line,
    }));
    const all = isConclave ? await allDatabases(server, listed) : listed;
    return all.filter(({ number }) => address.database === null || number === address.database);
  }

  private numberInMove(number: number): number {
    return this.connection.address.database === null ? number : 0;
  }

  /** A resharding that was given up leaves keys on a node that does not serve them. */
  private refuseStray(server: RedisServer, keys: readonly BinaryString[]): void {
    const stray = keys.find((key) => this.connection.ownerOf(key) !== server);
    if (stray === undefined) return;
    throw server.unsuitable(
      `is a Redis Cluster whose node ${server.name} has the key ${toPrintable(stray)}, but not its slot`,
      `${CHECK_CLUSTER} --cluster-search-multiple-owners`,
    );
  }

  private async *readKeys(
    database: number,
    keys: readonly BinaryString[],
    checksFields: boolean,
  ): AsyncGenerator<readonly SourceRecord[], void> {
    const begun = await Promise.all(keys.map((key) => this.begin(database, key, checksFields)));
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

  private async begin(database: number, key: BinaryString, checksFields: boolean): Promise<Begun> {
    const { send } = this.connection;
    const [type, timeMs] = await Promise.all([
      send(['TYPE', key]).then(String),
      send(['PEXPIRETIME', key]).then(Number),
    ]);
    if (type === 'none' || timeMs === -2) return { first: null };
    const head = { database, key, expiresAtMs: timeMs < 0 ? null : timeMs };
    if (type === 'string') return this.beginString(head);
    if (!isCollectionType(type)) return { first: { ...head, value: `(${type})`, unknownType: type } };
    const losses = new Set<Loss>();
    const offsetMs = type === 'stream' ? ((await this.clocks())?.(key) ?? 0) : 0;
    const reading = readParts(head, type, () => Date.now() + offsetMs, checksFields);
    const next = async (): Promise<SourceRecord> =>
      (await unlessChanged(this.nextPart(reading, key, losses))) ?? changedMeanwhile(key);
    return unlessChanged(this.nextPart(reading, key, losses)).then((first) =>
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

  /** `losses` gathers those of all parts. */
  private async nextPart(
    reading: Reading,
    key: BinaryString,
    losses: Set<Loss>,
  ): Promise<SourceRecord | null> {
    for (let step = reading.next(null); !step.done;) {
      if ('record' in step.value) {
        const { record } = step.value;
        return losses.size > 0 && endsKey(record) ? { ...record, losses: [...losses] } : record;
      }
      const { command } = step.value;
      const reply = await this.connection.send(command);
      for (const loss of await lossesIn(command, reply, this.connection.ownerOf(key).send)) losses.add(loss);
      step = reading.next(reply);
    }
    return null;
  }
}

async function allDatabases(
  { send }: RedisServer,
  listed: readonly Database[],
): Promise<readonly Database[]> {
  const [, count] = (await send(['CONFIG', 'GET', 'databases'])) as [string, string];
  return Array.from(
    { length: Number(count) },
    (_, number) => listed.find((one) => one.number === number) ?? { number, keyCount: 0, line: '' },
  );
}

function changedMeanwhile(key: BinaryString): never {
  throw new UserError('KEY_CHANGED', `The key ${toPrintable(key)} was replaced while it was being read.`);
}
