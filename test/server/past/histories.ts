/** A store whose entries and snapshots go to the real files of nodes, for a `LocalPastService` in this process. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Reply } from '../../../src/base/resp/reply.js';
import type { PastRefusal, PastSource } from '../../../src/contracts/past/service.js';
import { newConfiguration } from '../../../src/protocols/consensus/configuration.js';
import { EntryKind, GROUP_ID, LogEntry } from '../../../src/protocols/consensus/types.js';
import { processPastHost } from '../../../src/server/past/process/process-host.js';
import { LocalPastService } from '../../../src/server/past/service.js';
import { RefusedError } from '../../../src/server/past/timeline.js';
import { encodeCommand } from '../../../src/server/store/codec/command-codec.js';
import { check } from '../../../src/server/store/commands/command-table.js';
import { hasScripts } from '../../../src/server/store/commands/scripts/script-entries.js';
import { Speculation } from '../../../src/server/store/commands/scripts/speculation.js';
import { commandFor } from '../../../src/server/store/revised-commands.js';
import { Store } from '../../../src/server/store/store.js';
import { unsyncedFileSystem } from '../../../src/server/wal/files/node-file-system.js';
import { nodeMachineDisk } from '../../../src/server/wal/files/node-machine-disk.js';
import { WriteAheadLog } from '../../../src/server/wal/log/write-ahead-log.js';
import { keepingPast } from '../../../src/server/wal/past-files.js';
import { SnapshotFiles } from '../../../src/server/wal/snapshots/snapshot-files.js';
import { UNTIMED } from '../replica/script-cluster.js';
import { START_MS } from '../store/machine.js';
import type { Request } from './random-writes.js';

const SEGMENT_BYTES = 64 * 1024;
const DISK = unsyncedFileSystem(setImmediate);

/** Makes entries as a leader does. */
export class History {
  readonly store = new Store();
  readonly entries: LogEntry[] = [];
  nowMs = START_MS;
  term = 1;

  get revision(): number {
    return this.store.lastApplied;
  }

  /** Each text is a request in database 0, a second after the one before. A transaction has ` + ` between its commands. */
  write(...texts: string[]): this {
    for (const text of texts) {
      this.nowMs += 1000;
      this.run({ database: 0, commands: text.split(' + ').map((command) => command.split(' ')) });
    }
    return this;
  }

  run({ commands, database }: Request): void {
    const { nowMs, store } = this;
    const singles = commands
      .filter((words) => words[0] === 'EVAL' || check(words) === null)
      .filter(([name]) => name !== 'MULTI' && name !== 'EXEC')
      .map(([name = '', ...rest]) => commandFor(database, [name.toUpperCase(), ...rest]));
    const command =
      commands.length > 1 ? ({ kind: 'transaction', watched: [], commands: singles } as const) : singles[0];
    if (command === undefined) return;
    let payload = encodeCommand(command, nowMs);
    if (hasScripts(command)) {
      const conditions = { interpreter: UNTIMED, isOutOfMemory: false, keepsEvaluated: true };
      ({ payload } = new Speculation(store.appliedKeys, this.revision, nowMs, () => 0.5).run(
        payload,
        nowMs,
        conditions,
      ));
    }
    this.append(payload);
  }

  append(payload: Uint8Array): Reply {
    const reply = this.store.apply(this.revision + 1, payload);
    this.entries.push(new LogEntry(this.revision, this.term, EntryKind.Command, payload));
    return reply;
  }

  /** A new leader appends an entry without a command. */
  elect(): this {
    this.term += 1;
    this.store.advance(this.revision + 1);
    this.entries.push(new LogEntry(this.revision, this.term, EntryKind.Noop, new Uint8Array()));
    return this;
  }

  /** A service for which everything so far is committed. */
  async past(
    nodes: readonly NodeFiles[],
    more: Partial<PastSource> = {},
    onProgress: (text: string) => void = () => {},
  ): Promise<LocalPastService> {
    const service = new LocalPastService(processPastHost(onProgress));
    await service.locate({ ...this.source(nodes), ...more });
    return service;
  }

  source(nodes: readonly NodeFiles[]): PastSource {
    return { folders: nodes.map(({ folder }) => folder), commitIndex: this.revision, term: this.term };
  }
}

export class NodeFiles {
  readonly folder = mkdtempSync(join(tmpdir(), 'conclave-past-'));
  private entries: readonly LogEntry[] = [];

  constructor(private readonly keepsPast = true) {
    onTestFinished(() => rmSync(this.folder, { recursive: true }));
  }

  /** Appends what it lacks of a history, in place of the entries that conflict with it. */
  follow({ entries, term }: History): Promise<this> {
    const missing = entries.filter((entry, at) => entry.term !== this.entries[at]?.term);
    this.entries = [...entries];
    return this.opened(async (wal) => {
      for (const entry of missing) {
        const hardState = { currentTerm: term, votedFor: null };
        await new Promise<void>((done) => wal.append({ sequence: 0, hardState, entries: [entry] }, done));
      }
    });
  }

  async snapshot(history: History): Promise<this> {
    await this.follow(history);
    const { revision: index, store, term } = history;
    return this.opened(async (wal, files) => {
      await new Promise<void>((done) => wal.beginSegment(done));
      await files.write({ index, term, configuration: newConfiguration(['n1'], []) }, store.snapshot());
      wal.truncatePrefix(index);
    });
  }

  /** The path of the oldest such file. */
  file(subfolder: string, ending: string): string {
    const folder = join(this.folder, subfolder);
    return join(
      folder,
      readdirSync(folder)
        .sort()
        .find((name) => name.endsWith(ending))!,
    );
  }

  private async opened(work: (wal: WriteAheadLog, files: SnapshotFiles) => Promise<void>): Promise<this> {
    const { folder, keepsPast } = this;
    const fileSystem = keepsPast
      ? await keepingPast(DISK, {
          machine: nodeMachineDisk,
          dataFolder: folder,
          neighbours: [],
          log: { info() {}, warn() {}, error() {} },
        })
      : DISK;
    const files = await SnapshotFiles.open(join(folder, 'snapshots'), { fileSystem });
    const options = { groupId: GROUP_ID, snapshot: files.latest(), segmentBytes: SEGMENT_BYTES, fileSystem };
    const { wal } = await WriteAheadLog.open(join(folder, 'log'), options);
    await work(wal, files);
    await wal.close();
    await files.close();
    return this;
  }
}

export async function refusalOf(answer: Promise<unknown>): Promise<PastRefusal | null> {
  return answer.then(
    () => null,
    (error: unknown) => (error instanceof RefusedError ? error.refusal : Promise.reject(error)),
  );
}
