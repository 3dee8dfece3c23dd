/**
 * Runs commands and transactions on keys that are stored elsewhere and fetched one by one, for engines without a database of
 * their own. A command may use several keys, also of other databases. Which ones it needs shows when it runs.
 *
 * Commands on whole databases are deliberately left out: only the engine can list keys.
 */
import { REPLY_BYTES_MAX } from '../../base/resp/limits.js';
import type { BinaryString, Reply } from '../../base/resp/reply.js';
import { replyBytesMax } from '../../base/resp/reply-size.js';
import type { SingleCommand } from './command.js';
import { checkArity, unknownCommand } from './commands/arity.js';
import { commandTable } from './commands/command-table.js';
import { Execution } from './commands/execution.js';
import { internalReads, KEYSPACE_READ } from './commands/internal-reads.js';
import { COUNT_KEYS_IN_SLOT_READ } from './commands/long-handlers.js';
import { DATABASE_OUT_OF_RANGE, REPLY_TOO_LONG } from './errors.js';
import { Database } from './keyspace/database.js';
import { Encoding, isDue, type KeyRecord } from './keyspace/key-record.js';
import { DATABASE_COUNT, Keyspace } from './keyspace/keyspace.js';
import { isRead, wouldExceed } from './reply-room.js';
import { SingleRecord } from './single-key.js';

/** The keys as commands find them and leave them. */
export interface FetchedKeys {
  /** Null if the key does not exist. If it is not known, the result of the command will not be used. */
  find(database: number, key: BinaryString): SingleRecord | null;
  /** Null: the key is deleted. */
  put(database: number, key: BinaryString, record: SingleRecord | null): void;
  /** For WATCH: a number that changes with the key. */
  version(database: number, key: BinaryString): number;
}

const NO_KEYS: FetchedKeys = { find: () => null, put: () => undefined, version: () => 0 };

const DATABASE_READS: ReadonlySet<string> = new Set([COUNT_KEYS_IN_SLOT_READ, KEYSPACE_READ]);

/** Whether a command is about all keys of one or more databases. */
export function isAboutDatabases({ arguments: [name = ''] }: SingleCommand): boolean {
  const specification = commandTable.get(name)?.specification;
  if (specification === undefined) return DATABASE_READS.has(name);
  const { description, keys } = specification;
  // There are no functions, so flushing them needs no keys.
  return keys === null && description.hasKeyBehindSubcommand !== true && name !== 'FUNCTION';
}

class FetchedDatabase extends Database {
  constructor(
    readonly number: number,
    private readonly find: FetchedExecution['findIn'],
    private readonly versionOfKey: (database: number, key: BinaryString) => number,
  ) {
    super();
  }

  override recordAt(key: BinaryString): KeyRecord | null {
    return this.find(this.number, key);
  }

  override versionAt(key: BinaryString): number {
    return this.versionOfKey(this.number, key);
  }
}

class FetchedKeyspace extends Keyspace {
  override readonly databases: readonly Database[];

  constructor(execution: () => FetchedExecution) {
    super();
    this.databases = Array.from(
      { length: DATABASE_COUNT },
      (_, number) =>
        new FetchedDatabase(
          number,
          (database, key) => execution().findIn(database, key),
          (database, key) => execution().keys.version(database, key),
        ),
    );
  }
}

class FetchedExecution extends Execution {
  keys = NO_KEYS;

  constructor() {
    super(new FetchedKeyspace(() => this));
  }

  readonly findIn = (database: number, key: BinaryString): KeyRecord | null => {
    const record = this.keys.find(database, key);
    return record === null || isDue(record.expiresAtMs, this.nowMs) ? null : record;
  };

  override find(key: BinaryString): KeyRecord | null {
    return this.findIn(this.databaseNumber, key);
  }

  override put(
    key: BinaryString,
    value: BinaryString,
    expiresAtMs: number | null = null,
    encoding: Encoding = Encoding.Automatic,
    database: Database = this.database,
  ): void {
    const record = isDue(expiresAtMs, this.nowMs) ? null : new SingleRecord(value, encoding, expiresAtMs);
    this.keys.put(this.numberOf(database), key, record);
  }

  override remove(key: BinaryString, database: Database = this.database): boolean {
    const number = this.numberOf(database);
    if (this.findIn(number, key) === null) return false;
    this.keys.put(number, key, null);
    return true;
  }

  private numberOf(database: Database): number {
    return database === this.database ? this.databaseNumber : this.keyspace.databases.indexOf(database);
  }
}

export class FetchedKeysMachine {
  private readonly execution = new FetchedExecution();

  /** `random` returns numbers in [0, 1). */
  constructor(random: () => number) {
    this.execution.random = random;
  }

  /** Keys that have expired at `nowMs` do not exist. */
  run(command: SingleCommand, keys: FetchedKeys, nowMs: number): Reply {
    this.begin(keys, nowMs);
    return this.carryOut(command);
  }

  /** The replies of the commands of a transaction, one after the other. */
  runAll(commands: readonly SingleCommand[], keys: FetchedKeys, nowMs: number): readonly Reply[] {
    this.begin(keys, nowMs);
    let bytesLeft = REPLY_BYTES_MAX;
    return commands.map((command) => {
      const isTooLong = wouldExceed(command, bytesLeft, this.execution.findIn);
      const reply = isTooLong ? REPLY_TOO_LONG : this.carryOut(command);
      const shown = isRead(command) && replyBytesMax(reply) > bytesLeft ? REPLY_TOO_LONG : reply;
      bytesLeft -= replyBytesMax(shown);
      return shown;
    });
  }

  private begin(keys: FetchedKeys, nowMs: number): void {
    this.execution.keys = keys;
    this.execution.nowMs = Math.floor(nowMs);
  }

  private carryOut({ arguments: words, database }: SingleCommand): Reply {
    const [name = ''] = words;
    const known = commandTable.get(name);
    const run = known?.run ?? internalReads.get(name);
    if (run === undefined) return unknownCommand(words);
    const refusal = known === undefined ? null : checkArity(known.specification, words);
    if (refusal !== null) return refusal;
    if (database >= DATABASE_COUNT) return DATABASE_OUT_OF_RANGE;
    this.execution.select(database);
    return run(this.execution, words);
  }
}
