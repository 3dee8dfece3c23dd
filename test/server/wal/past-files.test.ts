/** A log and its snapshots on a real folder, through the file system that keeps their past. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { diskError } from '../../../src/contracts/faults/disk-rule.js';
import { newConfiguration } from '../../../src/protocols/consensus/configuration.js';
import { EntryKind, GROUP_ID, LogEntry } from '../../../src/protocols/consensus/types.js';
import { DiskFaults } from '../../../src/server/node/faults/disk-faults.js';
import type { FileSystem } from '../../../src/server/wal/files/file-system.js';
import { ForwardingFile } from '../../../src/server/wal/files/forwarding.js';
import { nodeFileSystem, unsyncedFileSystem } from '../../../src/server/wal/files/node-file-system.js';
import { nodeMachineDisk } from '../../../src/server/wal/files/node-machine-disk.js';
import { WriteAheadLog } from '../../../src/server/wal/log/write-ahead-log.js';
import { GIVEN_UP, keepingPast } from '../../../src/server/wal/past-files.js';
import { SnapshotFiles } from '../../../src/server/wal/snapshots/snapshot-files.js';

const SEGMENT_BYTES = 8192;
const DISK = unsyncedFileSystem(setImmediate);
const configuration = newConfiguration(['n1'], []);

/** Does to its files what a replica does. */
class Node {
  readonly folder = mkdtempSync(join(tmpdir(), 'conclave-past-'));
  readonly past = join(this.folder, 'past');
  readonly logged: string[] = [];
  neighbours: readonly string[] = [];
  keepsPast = true;
  wal!: WriteAheadLog;
  private files!: SnapshotFiles;
  private lastIndex = 0;

  constructor(private readonly disk: FileSystem = DISK) {
    onTestFinished(async () => {
      await this.stop();
      rmSync(this.folder, { recursive: true });
    });
  }

  async start(): Promise<this> {
    const { disk, folder, neighbours } = this;
    const note = (_: object, message: string): void => void this.logged.push(message);
    const log = { info: note, warn: note, error: note };
    const fileSystem = this.keepsPast
      ? await keepingPast(disk, { machine: nodeMachineDisk, dataFolder: folder, neighbours, log })
      : disk;
    this.files = await SnapshotFiles.open(join(folder, 'snapshots'), { fileSystem });
    const options = { groupId: GROUP_ID, snapshot: this.files.latest(), segmentBytes: SEGMENT_BYTES };
    ({ wal: this.wal } = await WriteAheadLog.open(join(folder, 'log'), { ...options, fileSystem }));
    return this;
  }

  /** Also waits for removals in the background. */
  async stop(): Promise<void> {
    await this.wal.close().catch(() => {});
    await this.files.close();
  }

  async restart(): Promise<void> {
    await this.wal.close();
    await this.files.close();
    await this.start();
  }

  async append(count: number): Promise<void> {
    for (let left = count; left > 0; left -= 1) {
      this.lastIndex += 1;
      const entries = [new LogEntry(this.lastIndex, 1, EntryKind.Command, Buffer.alloc(600))];
      await new Promise<void>((done) => this.wal.append({ sequence: 0, hardState: null, entries }, done));
    }
  }

  save(index = this.lastIndex): Promise<boolean> {
    return this.files.write({ index, term: 1, configuration }, [Buffer.alloc(20_000)]);
  }

  /** Like `conclave snapshot` after `count` writes. */
  async snapshot(count: number): Promise<void> {
    await this.append(count);
    await new Promise<void>((done) => this.wal.beginSegment(done));
    await this.save();
    this.wal.truncatePrefix(this.lastIndex);
    await this.restart();
  }

  async installFromLeader(index: number): Promise<void> {
    await this.save(index);
    await new Promise<void>((done) => this.wal.reset({ index, term: 1 }, done));
    this.lastIndex = index;
  }

  /** Such as `snapshot 3` and `from 4`, for a segment. */
  get kept(): string[] {
    const names = existsSync(this.past) ? readdirSync(this.past).sort() : [];
    return names.map((name) =>
      name.endsWith('.wal') ? `from ${Number(name.slice(11, 27))}` : `snapshot ${Number(name.slice(0, 16))}`,
    );
  }

  get bytes(): number {
    const names = readdirSync(this.folder, { recursive: true, encoding: 'utf8' });
    const files = names.filter((name) => /\.(wal|snapshot)$/.test(name));
    const sizeOf = (name: string) => statSync(join(this.folder, name), { throwIfNoEntry: false })?.size ?? 0;
    return files.reduce((sum, name) => sum + sizeOf(name), 0);
  }
}

async function withPast(disk?: FileSystem): Promise<Node> {
  const node = await new Node(disk).start();
  for (const count of [3, 3]) await node.snapshot(count);
  expect(node.kept).toEqual(['snapshot 3', 'from 4']);
  return node;
}

test('a node keeps its whole log, and later the previous snapshot and the log since, across restarts', async () => {
  const node = await new Node().start();
  await node.snapshot(3);
  expect(node.kept).toEqual(['from 1']);
  await node.snapshot(15);
  await node.restart();
  expect(node.kept).toEqual(['snapshot 3', 'from 4', expect.stringMatching(/^from/)]);
  await node.snapshot(2);
  expect(node.kept).toEqual(['snapshot 18', 'from 19']);
  expect(node.logged).toEqual([]);
});

test('the segment in which a snapshot falls stays with it', async () => {
  const node = await new Node().start();
  await node.append(3);
  await node.save();
  await node.snapshot(3);
  expect(node.kept).toEqual(['snapshot 3', 'from 1']);
});

test('a second snapshot without new entries ends the past, and the next one begins another', async () => {
  const node = await withPast();
  for (const _ of [1, 2]) {
    await node.snapshot(0);
    expect(node.kept).toEqual([]);
  }
  await node.snapshot(1);
  expect(node.kept).toEqual(['snapshot 6', 'from 7']);
});

test('what came before snapshots from the leader does not pile up', async () => {
  const node = await withPast();
  for (const index of [100, 200, 300]) {
    await node.append(15);
    await node.installFromLeader(index);
    await node.restart();
    expect(node.kept.length).toBeLessThanOrEqual(4);
  }
  for (const count of [1, 1]) await node.snapshot(count);
  expect(node.kept).toEqual(['snapshot 301', 'from 302']);
});

test('a past that an earlier release has left behind goes at the start', async () => {
  const node = await withPast();
  node.keepsPast = false;
  await node.restart();
  await node.snapshot(3);
  node.keepsPast = true;
  await node.restart();
  expect(node.kept).toEqual([]);
});

test('a crash before the older snapshot was moved does not end the past', async () => {
  const crash = { ...DISK };
  const node = await withPast(crash);
  await node.append(3);
  await new Promise<void>((moving) => {
    crash.rename = (from, to) =>
      to.startsWith(node.past) ? new Promise(() => moving()) : DISK.rename(from, to);
    void node.save();
  });
  crash.rename = DISK.rename;
  await node.wal.close();
  await node.start();
  expect(node.kept).toEqual(['snapshot 6']);
});

test.each<[string, (past: string) => void]>([
  ['is deleted', (past) => rmSync(past, { recursive: true })],
  [
    'is replaced by a file',
    (past) => {
      rmSync(past, { recursive: true });
      writeFileSync(past, '');
    },
  ],
  [
    'has a folder where a file is to go',
    (past) => mkdirSync(join(past, '0000000000000006-1.snapshot', 'inner'), { recursive: true }),
  ],
])('a node whose past %s still removes its old files, and begins another past', async (_, damage) => {
  const node = await withPast();
  damage(node.past);
  await node.snapshot(3);
  expect(['log', 'snapshots'].map((name) => readdirSync(join(node.folder, name)).length)).toEqual([1, 1]);
  await node.snapshot(3);
  expect(node.kept).toEqual(['snapshot 9', 'from 10']);
});

test('the past at most doubles the peak of the disk space', async () => {
  const peakBytes = async (keepsPast: boolean): Promise<number> => {
    let peak = 0;
    // Files grow only under temporary names.
    const node: Node = new Node({
      ...DISK,
      rename: async (from, to) => {
        await DISK.rename(from, to);
        if (from.endsWith('.tmp')) peak = Math.max(peak, node.bytes);
      },
    });
    node.keepsPast = keepsPast;
    await node.start();
    for (const count of [40, 40, 0, 40, 1, 40, 40]) await node.snapshot(count);
    return peak;
  };
  const ratio = (await peakBytes(true)) / (await peakBytes(false));
  expect(ratio).toBeGreaterThan(1.5);
  expect(ratio).toBeLessThanOrEqual(2);
});

/** Has no room for as long as `isFull`. */
function diskThat(isFull: () => boolean): FileSystem {
  class File extends ForwardingFile {
    override write(...[data, position, done]: Parameters<ForwardingFile['write']>): void {
      if (isFull()) setImmediate(done, diskError('full'));
      else super.write(data, position, done);
    }
  }
  return {
    ...DISK,
    open: async (path, mode) => new File(await DISK.open(path, mode)),
    freeBytes: async (folder) => (isFull() ? 0 : DISK.freeBytes(folder)),
  };
}

test.each<[string, (node: Node) => Promise<unknown>]>([
  ['a new segment', (node) => node.append(30)],
  ['a snapshot', (node) => node.append(1).then(() => node.save())],
  [
    'the check at a start',
    (node) => {
      node.wal.checkDisk();
      return expect.poll(() => node.logged).toContain(GIVEN_UP);
    },
  ],
])('the past makes room for %s, and no write is rejected', async (_, work) => {
  let isFull = (): boolean => false;
  const node = await withPast(diskThat(() => isFull()));
  isFull = () => existsSync(join(node.past, '0000000000000003-1.snapshot'));
  await work(node);
  await node.wal.close();
  expect([node.wal.isShortOfRoom, isFull(), node.logged]).toEqual([false, false, [GIVEN_UP]]);
});

test('an injected full disk rejects writes at once, before the past is deleted', async () => {
  const faults = new DiskFaults();
  const node = await withPast(faults.wrap(DISK));
  faults.set([{ type: 'full' }]);
  node.wal.checkDisk();
  expect([node.wal.isShortOfRoom, node.kept]).toEqual([true, ['snapshot 3', 'from 4']]);
  await expect.poll(() => node.logged).toEqual([GIVEN_UP]);
});

test('a measurement from before an injected full disk does not let writes in again', async () => {
  const faults = new DiskFaults();
  const answers: ((bytes: number) => void)[] = [];
  let isSlow = false;
  const freeBytes = (folder: string): Promise<number> =>
    isSlow ? new Promise((resolve) => answers.push(resolve)) : DISK.freeBytes(folder);
  const node = await withPast(faults.wrap({ ...DISK, freeBytes }));
  isSlow = true;
  node.wal.checkDisk();
  faults.set([{ type: 'full' }]);
  node.wal.checkDisk();
  await expect.poll(() => node.logged).toEqual([GIVEN_UP]);
  expect(answers).not.toEqual([]);
  for (const answer of answers) answer(2 ** 40);
  await new Promise(setImmediate);
  expect(node.wal.isShortOfRoom).toBe(true);
});

test('an injected full disk takes the past of its node, and a real one also that of the neighbours', async () => {
  const faults = new DiskFaults();
  const [node, neighbour] = [await withPast(faults.wrap(DISK)), await withPast()];
  node.neighbours = [neighbour.folder, join(node.folder, 'missing')];
  await node.restart();
  faults.set([{ type: 'full' }]);
  node.wal.checkDisk();
  await expect.poll(() => node.logged).toEqual([GIVEN_UP]);
  expect([node.kept, neighbour.kept, node.wal.isShortOfRoom]).toEqual([[], ['snapshot 3', 'from 4'], true]);
  const real = vi.spyOn(nodeFileSystem, 'freeBytes').mockResolvedValue(0);
  onTestFinished(() => real.mockRestore());
  node.wal.checkDisk();
  await expect.poll(() => neighbour.kept).toEqual([]);
});
