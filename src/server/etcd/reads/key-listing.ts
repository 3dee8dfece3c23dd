/**
 * Commands on all keys of a database: KEYS, DBSIZE, RANDOMKEY and internal counts. The names are read page by page at one revision.
 * Then the commands run as in any other engine.
 */

import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { Consistency } from '../../../contracts/report/engines.js';
import type { Answer } from '../../replica/contract/engine.js';
import type { Host } from '../../replica/contract/host.js';
import { LongTasks } from '../../replica/shared/long-tasks.js';
import { type ReadCommand, singleCommand } from '../../store/command.js';
import { commandTable } from '../../store/commands/command-table.js';
import { Execution } from '../../store/commands/execution.js';
import { internalReads, KEYSPACE_READ } from '../../store/commands/internal-reads.js';
import { longReads } from '../../store/commands/long-handlers.js';
import { parseScan } from '../../store/commands/scan.js';
import { DATABASE_OUT_OF_RANGE } from '../../store/errors.js';
import { KeyBytes } from '../../store/keyspace/key-bytes.js';
import { Encoding } from '../../store/keyspace/key-record.js';
import { DATABASE_COUNT, Keyspace } from '../../store/keyspace/keyspace.js';
import { StoredKeys } from '../../store/keyspace/stored-keys.js';
import type { LongTask } from '../../store/long-task.js';
import { guardTask, requestFailed } from '../../store/request-bugs.js';
import type { Look } from '../expiry/open-writes.js';
import type { KeyNames } from '../keys/key-names.js';
import { expiryOf } from '../keys/lease-ids.js';
import { KeyScan } from './key-scan.js';
import { KeyspaceFigures, type Sample } from './keyspace-figures.js';
import { PAGE_KEYS_MAX, type Page, type RangePages, resultOf } from './range-pages.js';

/** RANDOMKEY lists a large database only this often. */
const KEPT_MS = 30_000;
/** Handled between two pauses. */
const SLICE_KEYS = 256;

interface KeptList {
  readonly keyspace: Keyspace;
  readonly listedMs: number;
}

export class KeyListing {
  readonly scan: KeyScan;
  readonly figures: KeyspaceFigures;
  /** By database. */
  private readonly kept = new Map<number, KeptList>();
  private readonly longTasks: LongTasks;

  constructor(
    private readonly pages: RangePages,
    private readonly names: KeyNames,
    private readonly host: Pick<Host, 'defer' | 'log' | 'nowMs' | 'random'>,
  ) {
    this.longTasks = new LongTasks(host, () => true);
    this.scan = new KeyScan(pages, names, host);
    this.figures = new KeyspaceFigures(host);
  }

  read(command: ReadCommand, consistency: Consistency, look: Look, answer: Answer): void {
    if (command.database >= DATABASE_COUNT) answer(DATABASE_OUT_OF_RANGE);
    else {
      void resultOf(() => this.replyTo(command, consistency, look))
        .catch((error: unknown) => requestFailed(this.host.log, command.arguments[0] ?? '', error))
        .then(answer);
    }
  }

  /** Unlike DBSIZE, it fetches no page of names, so expired keys count until etcd deletes them. */
  countAll(): Promise<number | ErrorReply> {
    const options = { consistency: 'stale', keysOnly: true, limit: 1 } as const;
    return resultOf(async () => {
      const pages = await Promise.all(this.names.databases.map((range) => this.pages.read(range, options)));
      return pages.reduce((keys, { count }) => keys + count, 0);
    });
  }

  /** Frees lists that are not used any more. */
  tick(): void {
    this.scan.tick();
    for (const [database, { listedMs }] of this.kept) {
      if (this.host.nowMs() - listedMs > KEPT_MS) this.kept.delete(database);
    }
  }

  private async replyTo(command: ReadCommand, consistency: Consistency, look: Look): Promise<Reply> {
    const { arguments: words, database } = command;
    const [name = ''] = words;
    if (name === 'DBSIZE') return this.count(database, consistency, look);
    if (name === KEYSPACE_READ)
      return this.figures.of(database, (limit) => this.sample(database, consistency, look, limit));
    if (name === 'RANDOMKEY') return this.chooseKey(command, consistency, look);
    if (name === 'SCAN') {
      const options = parseScan(words);
      if (options instanceof ErrorReply) return options;
      return this.scan.next({ ...options, cursor: Number(words[1]), database, consistency, look });
    }
    const keyspace = await this.list(database, consistency, look);
    const read = longReads.get(name);
    if (read === undefined) return this.run(command, keyspace, look);
    return this.inSlices(() => read(this.executionOn(keyspace, database, look), words));
  }

  /** A key that exists now. In a large database, the next one from a place that is chosen among the names of a moment ago. */
  private async chooseKey(command: ReadCommand, consistency: Consistency, look: Look): Promise<Reply> {
    const { database } = command;
    const kept = this.kept.get(database);
    const place = kept && this.run(command, kept.keyspace, look);
    if (typeof place === 'string') {
      const range = { ...this.names.rangeOf(database), key: this.names.nameOf(database, place) };
      const [found] = (await this.pages.read(range, { consistency, limit: 1 })).keyValues;
      if (found && !look.hasExpired(found)) return this.names.keyIn(database, found.key);
    }
    const keyspace = await this.list(database, consistency, look);
    if (keyspace.database(database).keys.size <= PAGE_KEYS_MAX) this.kept.delete(database);
    else this.kept.set(database, { keyspace, listedMs: this.host.nowMs() });
    return this.run(command, keyspace, look);
  }

  private async list(database: number, consistency: Consistency, look: Look): Promise<Keyspace> {
    const keyspace = new Keyspace();
    for await (const page of this.pages.list(this.names.rangeOf(database), { consistency })) {
      await this.inSlices(() => this.addTo(keyspace, database, page, look));
    }
    return keyspace;
  }

  /**
   * Reads one page. In a database of more keys than that, those that have expired count until etcd deletes them, which takes a few
   * seconds.
   */
  private async count(database: number, consistency: Consistency, look: Look): Promise<number> {
    const { isWhole, keys, stored } = await this.sample(database, consistency, look);
    return isWhole ? keys : stored;
  }

  private async sample(
    database: number,
    consistency: Consistency,
    look: Look,
    limit = PAGE_KEYS_MAX,
  ): Promise<Sample> {
    const page = await this.pages.readNames(this.names.rangeOf(database), { consistency, limit });
    const keyspace = new Keyspace();
    await this.inSlices(() => this.addTo(keyspace, database, page, look));
    const figures = this.run(singleCommand([KEYSPACE_READ], database), keyspace, look);
    const [keys = 0, expires = 0, averageMs = 0] = Array.isArray(figures) ? figures.map(Number) : [];
    return { stored: page.count, isWhole: !page.more, keys, expires, averageMs };
  }

  private *addTo(keyspace: Keyspace, database: number, { keyValues }: Page, look: Look): LongTask<void> {
    const { keys } = keyspace.database(database);
    for (const [position, found] of keyValues.entries()) {
      if (position % SLICE_KEYS === 0) yield;
      if (look.hasExpired(found)) continue;
      keys.put(KeyBytes.of(this.names.keyIn(database, found.key)), {
        value: '',
        encoding: Encoding.Automatic,
        expiresAtMs: expiryOf(found.lease),
        version: 0,
      });
    }
  }

  private inSlices<Result>(begin: () => LongTask<Result>): Promise<Result> {
    const guarded = (): LongTask<Result | Promise<never>> =>
      guardTask<Result | Promise<never>>(begin, (error) => Promise.reject(error));
    return new Promise((resolve) => this.longTasks.add(guarded, resolve));
  }

  private run({ arguments: words, database }: ReadCommand, keyspace: Keyspace, look: Look): Reply {
    const [name = ''] = words;
    const run = commandTable.get(name)?.run ?? internalReads.get(name);
    return run?.(this.executionOn(keyspace, database, look), words) ?? null;
  }

  private executionOn(keyspace: Keyspace, database: number, look: Look): Execution {
    const execution = new Execution(new StoredKeys(keyspace));
    execution.nowMs = look.nowMs;
    execution.random = this.host.random;
    execution.select(database);
    return execution;
  }
}
