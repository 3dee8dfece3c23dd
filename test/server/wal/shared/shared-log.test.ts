/** The log that the groups of a node share: whatever a group was told is durable comes back, after a crash at any step. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { newConfiguration } from '../../../../src/protocols/consensus/configuration.js';
import { EntryKind, LogEntry } from '../../../../src/protocols/consensus/types.js';
import { DamagedLogError } from '../../../../src/server/wal/errors.js';
import type { FileSystem } from '../../../../src/server/wal/files/file-system.js';
import { nodeFileSystem } from '../../../../src/server/wal/files/node-file-system.js';
import type { GroupLog } from '../../../../src/server/wal/group-log.js';
import { addLoss, forgetLoss } from '../../../../src/server/wal/loss.js';
import { SharedLog } from '../../../../src/server/wal/shared/shared-log.js';
import { SnapshotFiles } from '../../../../src/server/wal/snapshots/snapshot-files.js';
import { TEST_SEED } from '../../../seed.js';
import { killedAtEachStep, SimulatedDisk, seeded, UNSYNCED_NAMES_ARE_LOST } from '../simulated-disk.js';

const entry = (index: number, term: number) =>
  new LogEntry(index, term, EntryKind.Command, Buffer.alloc(90, `${index}/${term} `));
const textOf = (entries: Iterable<LogEntry>) =>
  [...entries].map(({ data, index, term }) => `${index}/${term}:${Buffer.from(data)}`);

function openLog(fileSystem: FileSystem, dataFolder = '/data', mustSync?: (entry: LogEntry) => boolean) {
  return SharedLog.open({
    dataFolder,
    fileSystem,
    firstGroups: [1, 2],
    logOptions: (snapshot) => ({
      groupId: 1,
      snapshot,
      fileSystem,
      segmentBytes: 4096,
      onFailure: (error) => expect.unreachable(error.message),
    }),
    afterTurn: queueMicrotask,
    mustSync,
  });
}

async function openGroup(log: SharedLog, fileSystem: SimulatedDisk, group: number) {
  const storage = log.storageOf(group);
  const files = await SnapshotFiles.open(storage.snapshotsFolder, { fileSystem });
  const snapshot = (index: number, term: number) =>
    files.write({ index, term, configuration: newConfiguration([]) }, [Buffer.of(1)]);
  return { files, snapshot, ...(await storage.openLog(files.latest())) };
}

const append = (wal: GroupLog, entries: readonly LogEntry[], currentTerm = entries.at(-1)?.term ?? 0) =>
  new Promise<void>((done) =>
    wal.append({ sequence: 0, hardState: { currentTerm, votedFor: `n${currentTerm}` }, entries }, done),
  );

/** `entries` begins after the snapshot. Null: the group does not exist. */
type Model = { readonly term: number; readonly base: number; readonly entries: readonly LogEntry[] } | null;

/** Does one random thing to a group. Before it waits for the disk, it adds the states that a crash may leave to `possible`. */
async function act(
  random: () => number,
  log: SharedLog,
  group: Awaited<ReturnType<typeof openGroup>>,
  id: number,
  possible: Model[],
): Promise<void> {
  const { base, entries, term } = possible[0] as NonNullable<Model>;
  const choice = random();
  const kept = Math.floor(random() * (entries.length + 1));
  if (choice < 0.6) {
    const [from, next] = choice < 0.15 ? [kept, term + 1] : [entries.length, Math.max(term, 1)];
    const added = [1, 2, 3].slice(0, 1 + 3 * random()).map((at) => entry(base + from + at, next));
    possible.push({ term: next, base, entries: [...entries.slice(0, from), ...added] });
    await append(group.wal, added);
  } else if (choice < 0.8 && kept > 0) {
    possible.push({ term, base: base + kept, entries: entries.slice(kept) });
    await group.snapshot(base + kept, entries[kept - 1]?.term ?? 0);
    group.wal.truncatePrefix(base + kept);
  } else if (choice >= 0.8 && choice < 0.9) {
    const index = base + entries.length + 2;
    possible.push({ term, base: index, entries: [] });
    await group.snapshot(index, term);
    await new Promise<void>((done) => group.wal.reset({ index, term }, done));
  } else if (choice > 0.95 && id > 1) {
    possible.push(null);
    await log.drop(id);
  }
}

async function run(random: () => number, disk: SimulatedDisk, models: Map<number, Model[]>): Promise<void> {
  const log = await openLog(disk);
  const groups = new Map<number, Awaited<ReturnType<typeof openGroup>>>();
  for (const [id, possible] of models) {
    const group = log.groups.includes(id) ? await openGroup(log, disk, id) : null;
    const found = group && {
      term: group.recovered.hardState.currentTerm,
      base: group.files.latest()?.index ?? 0,
      entries: [...group.recovered.entries],
    };
    const describe = (model: Model) => JSON.stringify(model && { ...model, entries: textOf(model.entries) });
    expect(possible.map(describe), `group ${id}, seed ${TEST_SEED}`).toContain(describe(found));
    models.set(id, [found]);
    if (group !== null) groups.set(id, group);
  }
  const step = async (id: number, possible: Model[]) => {
    if (possible[0] === null) {
      possible.push({ term: 0, base: 0, entries: [] });
      await log.create([id], null);
      groups.set(id, await openGroup(log, disk, id));
    } else await act(random, log, groups.get(id) as never, id, possible);
    possible.splice(0, possible.length - 1);
    const { base = 0, entries = [] } = possible[0] ?? {};
    expect(textOf(groups.get(id)?.wal.read(base + 1, base + entries.length) ?? [])).toEqual(textOf(entries));
  };
  for (;;) {
    const trimming = random() < 0.3 ? log.trim(Math.floor(random() * (log.lastIndex + 1))) : null;
    await Promise.all([
      trimming,
      ...[...models].filter(() => random() < 0.7).map(([id, possible]) => step(id, possible)),
    ]);
  }
}

test('random work of three groups survives kills and power failures at any step', async () => {
  const random = seeded(TEST_SEED);
  const empty = { term: 0, base: 0, entries: [] };
  const models = new Map<number, Model[]>([
    [1, [empty]],
    [2, [empty]],
    [3, [null]],
  ]);
  let disk = new SimulatedDisk();
  for (let life = 0; life < 60; life += 1) {
    disk.stepsLeft = Math.floor(random() * 500);
    await Promise.race([run(random, disk, models), disk.powerIsOut]);
    await new Promise(setImmediate);
    disk = random() < 0.5 ? disk.afterKill() : disk.afterPowerLoss(random);
  }
  expect([...disk.files().keys()].some((path) => path.startsWith('/data/snapshots/'))).toBe(true);
});

test('a loss at the end of the log puts every group into recovery, each with its own record', async () => {
  const disk = new SimulatedDisk();
  await (await openLog(disk)).close();
  await addLoss(disk, '/data', { of: 'tail', reason: 'a test' });
  await (await openLog(disk)).close();
  const log = await openLog(disk);
  for (const id of [1, 2]) expect((await openGroup(log, disk, id)).recovered.loss?.of).toBe('tail');
  expect(disk.files().has('/data/loss')).toBe(false);
});

test('every group remembers a loss after a kill during the start, and a power failure after the next', async () => {
  const disks = killedAtEachStep(async (disk) => {
    await (await openLog(disk)).close();
    await addLoss(disk, '/data', { of: 'tail', reason: 'a test' });
    return () => openLog(disk);
  });
  for await (const killed of disks) {
    await (await openLog(killed)).close();
    const disk = killed.afterPowerLoss(UNSYNCED_NAMES_ARE_LOST);
    const log = await openLog(disk);
    for (const id of [1, 2]) expect((await openGroup(log, disk, id)).recovered.loss?.of).toBe('tail');
  }
});

test('a power failure does not change what a start found of a group that was killed at the end of its recovery', async () => {
  const disks = killedAtEachStep(async (disk) => {
    await addLoss(disk, '/data', { of: 'tail', reason: 'a test' });
    await (await openLog(disk)).close();
    return () => forgetLoss(disk, '/data/groups/2');
  });
  const lossOn = async (disk: SimulatedDisk) =>
    (await openGroup(await openLog(disk), disk, 2)).recovered.loss;
  for await (const disk of disks) {
    const found = await lossOn(disk);
    expect(await lossOn(disk.afterPowerLoss(UNSYNCED_NAMES_ARE_LOST))).toEqual(found);
  }
});

test('a power failure does not give a new group the snapshot of one whose removal was killed', async () => {
  const disks = killedAtEachStep(async (disk) => {
    const log = await openLog(disk);
    await (await openGroup(log, disk, 2)).snapshot(5, 1);
    return () => log.drop(2);
  });
  for await (const killed of disks) {
    const log = await openLog(killed);
    if (log.groups.includes(2)) await log.drop(2);
    await log.create([2], null);
    const disk = killed.afterPowerLoss(UNSYNCED_NAMES_ARE_LOST);
    expect((await openGroup(await openLog(disk), disk, 2)).files.latest()).toBeNull();
  }
});

test('a group whose snapshot is missing does not pass for an empty one', async () => {
  const disk = new SimulatedDisk();
  const log = await openLog(disk);
  const group = await openGroup(log, disk, 2);
  await append(group.wal, [entry(1, 1)]);
  await group.snapshot(1, 1);
  group.wal.truncatePrefix(1);
  await log.trim(log.lastIndex);
  await log.close();
  for (const path of disk.files().keys()) if (path.startsWith('/data/groups/2/')) await disk.remove(path);
  await expect(openGroup(await openLog(disk), disk, 2)).rejects.toThrow(DamagedLogError);
});

test('a log opens on a real disk that lacks the empty folder of a group', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'conclave-shared-log-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await (await openLog(nodeFileSystem, folder)).close();
  await rm(join(folder, 'groups', '2'), { recursive: true });
  const log = await openLog(nodeFileSystem, folder);
  expect(log.groups).toEqual([1, 2]);
  await log.close();
});

test('a closed group does not hear of its last appends, which would make it touch files that are being deleted', async () => {
  const disk = new SimulatedDisk();
  const log = await openLog(disk);
  const { wal } = await openGroup(log, disk, 2);
  let isTold = false;
  void append(wal, [entry(1, 1)]).then(() => (isTold = true));
  await wal.close();
  await log.drop(2);
  expect(isTold).toBe(false);
});

/** From now on, the log's writes never complete, while other files work. */
function stallLog(disk: SimulatedDisk): void {
  const stepping = disk as unknown as { step(operation: string, path: string): Promise<void> };
  const step = stepping.step.bind(disk);
  stepping.step = (operation, path) =>
    path.startsWith('/data/log/') ? new Promise(() => {}) : step(operation, path);
}

/** The disk takes no time, so all that can happen has happened after one turn. */
async function filesIn(disk: SimulatedDisk, folder: string): Promise<string[]> {
  await new Promise(setImmediate);
  return [...disk.files().keys()].filter((path) => path.startsWith(folder));
}

test('the files of a group stay until its end is durable', async () => {
  const disk = new SimulatedDisk();
  const log = await openLog(disk);
  const group = await openGroup(log, disk, 2);
  await append(group.wal, [entry(1, 1)]);
  await group.snapshot(1, 1);
  stallLog(disk);
  void log.drop(2);
  expect(await filesIn(disk, '/data/groups/2/')).toHaveLength(1);
});

test('no checkpoint gives up entries before those that replace them are durable', async () => {
  const disk = new SimulatedDisk();
  const log = await openLog(disk);
  const { wal } = await openGroup(log, disk, 2);
  await append(wal, [entry(1, 1)]);
  // This is answered with the first sync of the trim, so the replacement comes just before it chooses what to delete.
  wal.append({ sequence: 0, hardState: null, entries: [] }, () => {
    stallLog(disk);
    void append(wal, [entry(1, 2)]);
  });
  void log.trim(0);
  expect(await filesIn(disk, '/data/snapshots/')).toEqual([]);
});

test('a long append is decoded once, although a leader reads it back entry by entry', async () => {
  const fileSystem = new SimulatedDisk();
  const { wal } = await openGroup(await openLog(fileSystem), fileSystem, 1);
  const entries = Array.from({ length: 20 }, (_, at) => entry(at + 1, 1));
  await append(wal, entries);
  const replacements = [entry(19, 2), entry(20, 2)];
  const singly = entries.flatMap(({ index }) => wal.read(index, index));
  expect(textOf(singly)).toEqual(textOf(entries));
  for (const [at, read] of wal.read(1, 20).entries()) expect(read).toBe(singly[at]);
  await append(wal, replacements);
  expect(textOf(wal.read(17, 20))).toEqual(textOf([...entries.slice(16, 18), ...replacements]));
});

const plainly = (wal: GroupLog, entries: readonly LogEntry[]) =>
  new Promise<void>((done) => wal.append({ sequence: 0, hardState: null, entries }, done));

test.each<[string, number, (log: SharedLog, other: GroupLog) => Promise<unknown>]>([
  ['an ordinary entry', 0, (_, other) => plainly(other, [entry(2, 1)])],
  ['a barrier', 1, (_, other) => plainly(other, [entry(2, 1), entry(3, 1)])],
  ['a vote', 1, (_, other) => append(other, [entry(2, 1)], 2)],
  ['the end of a recovery', 1, (_, other) => plainly(other, [])],
  [
    'a wait for the disk',
    1,
    (_, other) =>
      Promise.all([plainly(other, [entry(2, 1)]), new Promise<void>((done) => other.beginSegment(done))]),
  ],
])(
  'without syncs, %s of one group keeps %i entries of another through a power failure',
  async (_, kept, act) => {
    const disk = new SimulatedDisk();
    const log = await openLog(disk, '/data', ({ index }) => index === 3);
    const [one, other] = [await openGroup(log, disk, 1), await openGroup(log, disk, 2)];
    await append(one.wal, [], 1);
    await append(other.wal, [entry(1, 1)]);
    await plainly(one.wal, [entry(1, 1)]);
    await act(log, other.wal);
    for (const path of disk.files().keys()) disk.forgetUnsynced(path);
    const after = disk.afterPowerLoss(seeded(TEST_SEED));
    const { recovered } = await openGroup(await openLog(after), after, 1);
    expect([recovered.entries.length, recovered.loss]).toEqual([kept, null]);
  },
);
