/** A log that acknowledges batches before it syncs them. */
import { expect, test } from 'vitest';
import { EntryKind, type HardState, LogEntry } from '../../../../src/protocols/consensus/types.js';
import { DamagedLogError, type DiskFailureError } from '../../../../src/server/wal/errors.js';
import { SYNC_DELAY_MS } from '../../../../src/server/wal/log/background-sync.js';
import { WriteAheadLog } from '../../../../src/server/wal/log/write-ahead-log.js';
import { SimulatedDisk, seeded } from '../simulated-disk.js';

const NOTHING_IS_KEPT = () => 0;
const settle = () => new Promise((resolve) => setImmediate(resolve));

async function open(disk: SimulatedDisk, isBackground = true) {
  const timers = new Set<() => void>();
  const failures: DiskFailureError[] = [];
  const { wal, recovered } = await WriteAheadLog.open('/data/log', {
    groupId: 1,
    snapshot: null,
    fileSystem: disk,
    segmentBytes: 16_384,
    mustSync: isBackground ? () => false : undefined,
    onFailure: (error) => failures.push(error),
    clock: {
      randomBytes: (count) => new Uint8Array(count).fill(disk.steps),
      after: (delayMs, action) => {
        expect(delayMs).toBe(SYNC_DELAY_MS);
        timers.add(action);
        return () => timers.delete(action);
      },
    },
  });
  let last = recovered.entries.length;
  /** One batch for each entry. */
  const append = async (count: number, hardState: HardState | null = null) => {
    for (let left = count; left > 0; left -= 1) {
      const entries = [new LogEntry(++last, 0, EntryKind.Command, Buffer.from(`entry ${last};`.padEnd(200)))];
      await new Promise<void>((done) => wal.append({ sequence: 0, hardState, entries }, done));
    }
  };
  const passSecond = async () => {
    const due = [...timers];
    timers.clear();
    for (const action of due) action();
    await settle();
  };
  return { wal, recovered, append, passSecond, timers, failures };
}

async function entriesAfter(disk: SimulatedDisk): Promise<number> {
  const { recovered } = await open(disk);
  expect(recovered.loss).toBeNull();
  return recovered.entries.length;
}

function damage(disk: SimulatedDisk, index: number): void {
  const [bytes] = [...disk.files().values()].filter((each) => each.includes(`entry ${index};`));
  bytes!.write('x', bytes!.indexOf(`entry ${index};`));
}

test('one sync follows for all batches of a second, and none while the log is idle', async () => {
  const disk = new SimulatedDisk();
  const { append, passSecond, timers } = await open(disk);
  await append(1);
  let syncs = 0;
  disk.fault = (operation) => {
    if (operation === 'sync') syncs += 1;
    return null;
  };
  await append(5);
  expect([syncs, timers.size]).toEqual([0, 1]);
  await passSecond();
  expect([syncs, timers.size]).toEqual([1, 0]);
  await append(1);
  expect(await entriesAfter(disk.afterPowerLoss(NOTHING_IS_KEPT))).toBe(6);
});

test('a term or a vote is synced at once, and so is an append without entries', async () => {
  const disk = new SimulatedDisk();
  const { append } = await open(disk);
  await append(3);
  await append(1, { currentTerm: 2, votedFor: 'n1' });
  const next = disk.afterPowerLoss(NOTHING_IS_KEPT);
  const again = await open(next);
  expect([again.recovered.hardState.votedFor, again.recovered.entries.length]).toEqual(['n1', 4]);
  await again.append(2);
  await new Promise<void>((done) => again.wal.append({ sequence: 0, hardState: null, entries: [] }, done));
  expect(await entriesAfter(next.afterPowerLoss(NOTHING_IS_KEPT))).toBe(6);
});

test('a log that was closed lacks nothing, and has only marks that earlier releases read', async () => {
  const disk = new SimulatedDisk();
  const { append, wal } = await open(disk);
  await append(100);
  await wal.close();
  const next = disk.afterPowerLoss(NOTHING_IS_KEPT);
  const marks = [...next.files()]
    .filter(([path]) => path.endsWith('.wal'))
    .map(([, bytes]) => bytes.toString('latin1', 516, 520));
  expect(marks).toEqual(['DRB2', 'DRB2']);
  expect(await entriesAfter(next)).toBe(100);
});

test.each([true, false])(
  'pages that arrive in any order leave a prefix, which stays (opened for background syncs: %s)',
  async (isBackground) => {
    const lengths = new Set<number>();
    for (let seed = 1; seed <= 40; seed += 1) {
      const disk = new SimulatedDisk();
      const { append, passSecond } = await open(disk);
      await append(5);
      await passSecond();
      await append(seed * 2);
      const next = disk.afterPowerLoss(seeded(seed));
      const again = await open(next, isBackground);
      const { length } = again.recovered.entries;
      expect([again.recovered.loss, length >= 5], `seed ${seed}`).toEqual([null, true]);
      // The new batch is as long as a lost one, so a later one that had stayed would follow it.
      await again.append(1);
      expect(await entriesAfter(next.afterKill()), `seed ${seed}`).toBe(length + 1);
      lengths.add(length);
    }
    expect(lengths.size).toBeGreaterThan(2);
  },
);

test('the power may fail at any step from one segment to the next', async () => {
  for (let steps = 0, isFinished = false; !isFinished; steps += 1) {
    const disk = new SimulatedDisk();
    const { append, wal } = await open(disk);
    await append(3);
    disk.stepsLeft = steps;
    const begun = new Promise<boolean>((done) => wal.beginSegment(() => done(true)));
    isFinished = (await Promise.race([begun, disk.powerIsOut])) === true;
    expect(isFinished ? [3] : [1, 3]).toContain(await entriesAfter(disk.afterPowerLoss(NOTHING_IS_KEPT)));
  }
});

test('without a restart of the machine, a damaged batch is a loss although it was not synced', async () => {
  const disk = new SimulatedDisk();
  await (await open(disk)).append(6);
  damage(disk, 4);
  const { recovered } = await open(disk.afterKill());
  expect([recovered.entries.length, recovered.loss?.of]).toEqual([3, 'tail']);
});

test('damage to synced batches is not taken for a power failure', async () => {
  const afterDamage = async (index: number) => {
    const disk = new SimulatedDisk();
    const { append, passSecond } = await open(disk);
    for (const count of [5, 1]) {
      await append(count);
      await passSecond();
    }
    const next = disk.afterPowerLoss(NOTHING_IS_KEPT);
    damage(next, index);
    return open(next);
  };
  await expect(afterDamage(3)).rejects.toThrow(DamagedLogError);
  expect((await afterDamage(5)).recovered.loss?.of).toBe('tail');
});

test('a sync that fails in the background is reported, and nothing is acknowledged afterwards', async () => {
  const disk = new SimulatedDisk();
  const { append, failures, passSecond, wal } = await open(disk);
  await append(3);
  disk.fault = (operation) => (operation === 'sync' ? new Error('I/O error') : null);
  await passSecond();
  expect(failures.map(({ operation }) => operation)).toEqual(['sync']);
  disk.fault = () => null;
  expect(await Promise.race([append(1).then(() => 'acknowledged'), settle()])).toBeUndefined();
  await wal.close();
  // The kernel may have dropped the pages, so the next start writes them again.
  for (const path of disk.files().keys()) disk.forgetUnsynced(path);
  const next = disk.afterKill();
  await open(next);
  expect(await entriesAfter(next.afterPowerLoss(NOTHING_IS_KEPT))).toBe(3);
});

test('batches wait for a disk that has not ended one sync when the next is due', async () => {
  const disk = new SimulatedDisk();
  const openFile = disk.open.bind(disk);
  let hanging = Promise.resolve();
  disk.open = async (path, mode) => {
    const file = await openFile(path, mode);
    const sync = file.sync.bind(file);
    return Object.assign(file, { sync: () => hanging.then(sync) });
  };
  const { append, passSecond } = await open(disk);
  await append(1);
  let resume = () => {};
  hanging = new Promise((resolve) => {
    resume = resolve;
  });
  for (const _ of [1, 2]) {
    await append(1);
    await passSecond();
  }
  const appended = append(1).then(() => 'acknowledged');
  expect(await Promise.race([appended, settle()])).toBeUndefined();
  resume();
  expect(await appended).toBe('acknowledged');
});

test('batches that were written during a sync may be lost with the power, which is no damage', async () => {
  const lengths = new Set<number>();
  for (let seed = 1; seed <= 20; seed += 1) {
    const disk = new SimulatedDisk();
    const openFile = disk.open.bind(disk);
    let duringSync = async () => {};
    disk.open = async (path, mode) => {
      const file = await openFile(path, mode);
      const sync = file.sync.bind(file);
      return Object.assign(file, { sync: () => sync().then(duringSync) });
    };
    const { append, passSecond } = await open(disk);
    await append(5);
    duringSync = () => append(5);
    await passSecond();
    lengths.add(await entriesAfter(disk.afterPowerLoss(seeded(seed))));
  }
  expect(Math.min(...lengths)).toBe(5);
  expect(lengths.size).toBeGreaterThan(1);
});

test('without a boot id, every batch is synced', async () => {
  const disk = new SimulatedDisk();
  disk.bootId = async () => null;
  await (await open(disk)).append(4);
  expect((await open(disk.afterPowerLoss(NOTHING_IS_KEPT))).recovered.entries.length).toBe(4);
});
