/** The log in use: group commit, order, replacement, new segments, released segments and disk failures. */
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { EntryKind, type HardState, LogEntry } from '../../../../src/protocols/consensus/types.js';
import type { DiskFailureError } from '../../../../src/server/wal/errors.js';
import { WriteAheadLog } from '../../../../src/server/wal/log/write-ahead-log.js';
import { addLoss, forgetLoss } from '../../../../src/server/wal/loss.js';
import { FOLDER, openOn } from '../log-model.js';
import { killedAtEachStep, SimulatedDisk, seeded, UNSYNCED_NAMES_ARE_LOST } from '../simulated-disk.js';

const entry = (index: number, term = 1, size = 10) =>
  new LogEntry(index, term, EntryKind.Command, Buffer.alloc(size, `${index}.${term}`));

function append(wal: WriteAheadLog, entries: LogEntry[], hardState: HardState | null = null): Promise<void> {
  return new Promise((done) => wal.append({ sequence: 0, hardState, entries }, done));
}

const untilTurn = () => new Promise((resolve) => setImmediate(resolve));

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await untilTurn();
}

const indexes = (entries: Iterable<LogEntry>) => Array.from(entries, ({ index, term }) => `${index}/${term}`);

describe('group commit', () => {
  test('appends during a write go into the next batch, and are acknowledged in order', async () => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null, 65_536);
    let syncs = 0;
    disk.fault = (operation) => {
      if (operation === 'sync') syncs += 1;
      return null;
    };
    const acknowledged: number[] = [];
    for (let index = 1; index <= 50; index += 1) {
      wal.append({ sequence: index, hardState: null, entries: [entry(index)] }, () =>
        acknowledged.push(index),
      );
    }
    await until(() => acknowledged.length === 50);
    expect(acknowledged).toEqual(Array.from({ length: 50 }, (_, place) => place + 1));
    expect(syncs).toBe(2);
    await wal.close();
    const { recovered } = await openOn(disk, null);
    expect(recovered.entries).toHaveLength(50);
  });

  test('nothing is acknowledged before it is durable', async () => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null);
    let acknowledged = false;
    wal.append({ sequence: 1, hardState: null, entries: [entry(1)] }, () => {
      acknowledged = true;
      expect(
        (
          disk
            .afterPowerLoss(() => 0.01)
            .files()
            .get(`${FOLDER}/${SEGMENT_1}`) ?? Buffer.alloc(0)
        ).includes('1.1'),
      ).toBe(true);
    });
    expect(acknowledged).toBe(false);
    await until(() => acknowledged);
  });

  test('waiting replacements are merged with the same result as writing them one by one', async () => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null, 65_536);
    const waits = [
      append(wal, [entry(1), entry(2), entry(3)]),
      append(wal, [entry(4), entry(5), entry(6)], { currentTerm: 1, votedFor: 'n1' }),
      append(wal, [entry(5, 2), entry(6, 2)], { currentTerm: 2, votedFor: null }),
      append(wal, [entry(3, 3)], { currentTerm: 3, votedFor: 'n2' }),
      append(wal, [entry(4, 3)]),
    ];
    await Promise.all(waits);
    await wal.close();
    const { recovered } = await openOn(disk, null);
    expect(indexes(recovered.entries)).toEqual(['1/1', '2/1', '3/3', '4/3']);
    expect(recovered.hardState).toEqual({ currentTerm: 3, votedFor: 'n2' });
  });
});

const SEGMENT_1 = '0000000001-0000000000000001.wal';

describe('an append that would break the rules of the log', () => {
  test.each<[string, RegExp, LogEntry[], HardState | null]>([
    ['a gap', /entry 4 does not follow entry 2/, [entry(4, 2)], null],
    ['a lower term', /term goes back from 2 to 1/, [entry(3, 1)], null],
    [
      'a hard state with an earlier term',
      /term goes back from 2 to 1/,
      [],
      { currentTerm: 1, votedFor: null },
    ],
    ['a second vote', /vote in term 2 changes from n1 to n3/, [], { currentTerm: 2, votedFor: 'n3' }],
    ['a withdrawn vote', /vote in term 2 changes from n1 to null/, [], { currentTerm: 2, votedFor: null }],
  ])('is not written: %s', async (_name, reason, entries, hardState) => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null);
    await append(wal, [entry(1, 2), entry(2, 2)], { currentTerm: 2, votedFor: 'n1' });
    expect(() => wal.append({ sequence: 2, hardState, entries }, () => {})).toThrow(reason);
    await append(wal, [entry(3, 2)]);
    await wal.close();
    expect(indexes((await openOn(disk, null)).recovered.entries)).toEqual(['1/2', '2/2', '3/2']);
  });

  test('a closed log accepts no appends', async () => {
    const { wal } = await openOn(new SimulatedDisk(), null);
    await wal.close();
    expect(() => wal.append({ sequence: 1, hardState: null, entries: [entry(1)] }, () => {})).toThrow(
      /closed/,
    );
  });
});

describe('segments', () => {
  test('a batch larger than a segment gets its own segment', async () => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null);
    await append(wal, [entry(1)]);
    await append(wal, [entry(2, 1, 100_000)]);
    await append(wal, [entry(3)]);
    await wal.close();
    const { recovered } = await openOn(disk, null);
    expect([...recovered.entries].map(({ data }) => data.length)).toEqual([10, 100_000, 10]);
  });

  test('are released once a snapshot covers their entries, and the hard state is kept', async () => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null);
    await append(wal, [], { currentTerm: 7, votedFor: 'n2' });
    for (let index = 1; index <= 30; index += 1) await append(wal, [entry(index, 7, 300)]);
    const segments = () => [...disk.files().keys()].filter((path) => path.endsWith('.wal')).length;
    const before = segments();
    wal.truncatePrefix(20);
    await until(() => segments() <= before / 2);
    await wal.close();
    const { recovered } = await openOn(disk, { index: 20, term: 7 });
    expect(recovered.hardState).toEqual({ currentTerm: 7, votedFor: 'n2' });
    expect([...recovered.entries].map(({ index }) => index)).toEqual([
      21, 22, 23, 24, 25, 26, 27, 28, 29, 30,
    ]);
  });

  test('are kept as long as one of their entries is needed', async () => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null);
    for (let index = 1; index <= 12; index += 1) await append(wal, [entry(index, 1, 300)]);
    const files = [...disk.files().keys()];
    wal.truncatePrefix(1);
    await wal.close();
    expect([...disk.files().keys()].filter((path) => path.endsWith('.wal'))).toEqual(
      files.filter((path) => path.endsWith('.wal')),
    );
  });

  test('that are not full can be left for a new one, and released once a snapshot covers them', async () => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null);
    await append(wal, [entry(1), entry(2)], { currentTerm: 1, votedFor: 'n3' });
    const before = wal.bytes;
    wal.truncatePrefix(2);
    expect(wal.bytes).toBe(before);
    await new Promise<void>((done) => wal.beginSegment(done));
    expect(wal.bytes).toBeGreaterThan(before);
    wal.truncatePrefix(2);
    expect(wal.bytes).toBeLessThan(before);
    await append(wal, [entry(3)]);
    await wal.close();
    expect([...disk.files().keys()].filter((path) => path.endsWith('.wal'))).toHaveLength(1);
    const { recovered } = await openOn(disk, { index: 2, term: 1 });
    expect([recovered.hardState.votedFor, indexes(recovered.entries)]).toEqual(['n3', ['3/1']]);
  });

  test('are dropped by a reset of the log', async () => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null);
    for (let index = 1; index <= 12; index += 1) await append(wal, [entry(index, 1, 300)]);
    await new Promise<void>((done) => wal.reset({ index: 100, term: 3 }, done));
    await append(wal, [entry(101, 3)]);
    await wal.close();
    expect([...disk.files().keys()].filter((path) => path.endsWith('.wal'))).toHaveLength(1);
    const { recovered } = await openOn(disk, { index: 100, term: 3 });
    expect(indexes(recovered.entries)).toEqual(['101/3']);
  });

  test('are released based on their valid entries, ignoring replaced ones', async () => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null);
    const segments = () => [...disk.files().keys()].filter((path) => path.endsWith('.wal')).length;
    await append(wal, [entry(1), entry(2)]);
    expect(segments()).toBe(1);
    await append(wal, [entry(1, 2, 1500), entry(2, 2), entry(3, 2)]);
    expect(segments()).toBe(2);
    wal.truncatePrefix(2);
    await until(() => segments() === 1);
    await wal.close();
    expect(indexes((await openOn(disk, { index: 2, term: 2 })).recovered.entries)).toEqual(['3/2']);
  });

  test('the entries after a snapshot are kept although its last entry is gone with its segment', async () => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null);
    await append(wal, [entry(1), entry(2), entry(3)], { currentTerm: 2, votedFor: null });
    await new Promise<void>((done) => wal.beginSegment(done));
    // The header of the new segment names the replaced entry 3, so nothing there has the term of entry 2.
    await append(wal, [entry(3, 2), entry(4, 2)]);
    wal.truncatePrefix(2);
    await wal.close();
    expect([...disk.files().keys()].filter((path) => path.endsWith('.wal'))).toHaveLength(1);
    const { recovered } = await openOn(disk, { index: 2, term: 1 });
    expect(indexes(recovered.entries)).toEqual(['3/2', '4/2']);
  });

  test('a log that ends before the snapshot, or differs from it, is dropped when it is opened', async () => {
    for (const snapshot of [
      { index: 9, term: 1 },
      { index: 2, term: 2 },
    ]) {
      const disk = new SimulatedDisk();
      const first = await openOn(disk, null);
      await append(first.wal, [entry(1), entry(2), entry(3)], { currentTerm: 2, votedFor: 'n1' });
      await first.wal.close();
      const { wal, recovered } = await openOn(disk, snapshot);
      expect([recovered.hardState, recovered.entries.length, recovered.loss]).toEqual([
        { currentTerm: 2, votedFor: 'n1' },
        0,
        null,
      ]);
      await append(wal, [entry(snapshot.index + 1, 2)]);
      await wal.close();
      expect(indexes((await openOn(disk, snapshot)).recovered.entries)).toEqual([`${snapshot.index + 1}/2`]);
    }
  });
});

describe('reading entries back', () => {
  test('returns the newest version of each entry, from any segment', async () => {
    const disk = new SimulatedDisk();
    const first = await openOn(disk, null);
    const written: LogEntry[] = [];
    const write = async (wal: WriteAheadLog, entries: LogEntry[]): Promise<void> => {
      await append(wal, entries);
      written.splice((entries[0]?.index ?? 1) - 1, written.length, ...entries);
    };
    const expectAll = (wal: WriteAheadLog): void => {
      for (let from = 1; from <= written.length; from += 1) {
        for (const to of [from, from + 1, written.length]) {
          if (to > written.length) continue;
          expect(indexes(wal.read(from, to))).toEqual(indexes(written.slice(from - 1, to)));
        }
      }
    };
    for (let index = 1; index <= 20; index += 1) await write(first.wal, [entry(index, 1, 300)]);
    await write(first.wal, [entry(7, 2, 300), entry(8, 2, 300)]);
    expectAll(first.wal);
    for (let index = 9; index <= 20; index += 1) await write(first.wal, [entry(index, 2, 300)]);
    expectAll(first.wal);
    await first.wal.close();
    const { wal } = await openOn(disk, null);
    await write(wal, [entry(21, 3)]);
    expectAll(wal);
    wal.truncatePrefix(10);
    await wal.close();
  });

  test('never returns an entry that was replaced after its segment was read', async () => {
    const { wal } = await openOn(new SimulatedDisk(), null);
    await append(wal, [entry(1, 1), entry(2, 1), entry(3, 1)]);
    wal.read(1, 1);
    await append(wal, [entry(3, 2)]);
    expect(wal.read(1, 3).map(({ term }) => term)).toEqual([1, 1, 2]);
    await wal.close();
  });

  test('never returns damaged entries', async () => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null);
    for (let index = 1; index <= 20; index += 1) await append(wal, [entry(index, 1, 300)]);
    for (const [path, bytes] of disk.files()) if (path.endsWith('.wal')) disk.put(path, bytes.fill(7, 1100));
    const reopened = disk.files();
    expect(reopened.size).toBeGreaterThan(2);
    expect(() => wal.read(1, 20)).toThrow(/The log is damaged/);
    await wal.close();
  });
});

describe('a failing disk', () => {
  const failure = (code: string) => Object.assign(new Error(`${code}: simulated`), { code });

  test.each(['write', 'sync'])(
    'during a %s is reported once, and nothing is acknowledged or retried',
    async (operation) => {
      const disk = new SimulatedDisk();
      const failures: DiskFailureError[] = [];
      const { wal } = await openOn(disk, null, 65_536, (error) => failures.push(error));
      await append(wal, [entry(1)]);
      let attempts = 0;
      disk.fault = (now) => {
        if (now !== operation) return null;
        attempts += 1;
        return attempts === 1 ? failure('EIO') : null;
      };
      const acknowledged: number[] = [];
      wal.append({ sequence: 2, hardState: null, entries: [entry(2)] }, () => acknowledged.push(2));
      wal.append({ sequence: 3, hardState: null, entries: [entry(3)] }, () => acknowledged.push(3));
      await until(() => failures.length > 0);
      wal.append({ sequence: 4, hardState: null, entries: [entry(4)] }, () => acknowledged.push(4));
      for (let turn = 0; turn < 20; turn += 1) await untilTurn();
      await wal.close();
      expect(acknowledged).toEqual([]);
      expect(attempts).toBe(1);
      expect(failures).toHaveLength(1);
      expect(failures[0]?.message).toMatch(/Disk error: could not write to .*\.wal: EIO/);
    },
  );

  test('that fills up during a batch is reported as full, and the earlier log is recovered', async () => {
    const disk = new SimulatedDisk();
    let report = (_error: DiskFailureError): void => {};
    const failed = new Promise<DiskFailureError>((resolve) => {
      report = resolve;
    });
    const { wal } = await openOn(disk, null, undefined, report);
    await append(wal, [entry(1)]);
    disk.fault = (operation) => (operation === 'write' ? failure('ENOSPC') : null);
    wal.append({ sequence: 2, hardState: null, entries: [entry(2)] }, () => expect.unreachable());
    expect((await failed).message).toMatch(/^The disk is full: could not write to .*Free some space/);
    await wal.close();
    disk.fault = () => null;
    const { recovered } = await openOn(disk.afterPowerLoss(seeded(1)), null);
    expect(recovered.entries.get(0)?.index).toBe(1);
  });

  test('may leave data only in the page cache, and the next start writes it again', async () => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null, undefined, () => {});
    await append(wal, [entry(1)]);
    disk.fault = (operation) => (operation === 'sync' ? failure('EIO') : null);
    wal.append({ sequence: 2, hardState: null, entries: [entry(2)] }, () => expect.unreachable());
    await wal.close();
    disk.forgetUnsynced(`${FOLDER}/${SEGMENT_1}`);
    const restarted = disk.afterKill();
    const seen = (await openOn(restarted, null)).recovered.entries;
    const afterwards = await openOn(
      restarted.afterPowerLoss(() => 0.01),
      null,
    );
    expect(indexes(afterwards.recovered.entries)).toEqual(indexes(seen));
  });

  test('is reported by an exception if there is no listener', async () => {
    const { wal } = await openOn(new SimulatedDisk(), null);
    const error = new Error('rethrown');
    expect(() => Reflect.get(wal, 'onFailure')(error)).toThrow(error);
  });
});

describe('on a real disk', () => {
  const folders: string[] = [];
  afterEach(async () => {
    for (const folder of folders.splice(0)) await rm(folder, { recursive: true });
  });

  test('a log is written, continued in new segments, released and recovered', async () => {
    const parent = await mkdtemp(join(tmpdir(), 'conclave-wal-'));
    folders.push(parent);
    const folder = join(parent, 'node', 'wal');
    const options = { groupId: 1, segmentBytes: 65_536 };
    const { wal } = await WriteAheadLog.open(folder, { ...options, snapshot: null });
    const waits: Promise<void>[] = [];
    for (let index = 1; index <= 2000; index += 1) waits.push(append(wal, [entry(index, 1, 200)]));
    await Promise.all(waits);
    wal.truncatePrefix(1500);
    await append(wal, [entry(1999, 2, 1_500_000)], { currentTerm: 2, votedFor: 'n1' });
    await wal.close();
    const names = await readdir(folder);
    expect(names.filter((name) => name.endsWith('.wal')).length).toBeLessThan(6);
    const again = await WriteAheadLog.open(folder, { ...options, snapshot: { index: 1500, term: 1 } });
    expect(again.recovered.entries).toHaveLength(499);
    expect(again.recovered.entries.last?.data.length).toBe(1_500_000);
    expect(again.recovered.hardState).toEqual({ currentTerm: 2, votedFor: 'n1' });
    expect((await readdir(folder)).filter((name) => name.endsWith('.tmp'))).toEqual([]);
    await again.wal.close();
  });
});

test('a damaged last write is remembered after a kill during the start, and a power failure after the next', async () => {
  const disks = killedAtEachStep(async (disk) => {
    const { wal } = await openOn(disk, null);
    await append(wal, [entry(1)]);
    await wal.close();
    const path = `${FOLDER}/${SEGMENT_1}`;
    const bytes = Buffer.from(disk.files().get(path)!);
    bytes.write('?', bytes.indexOf('1.11.1'));
    disk.put(path, bytes);
    return () => openOn(disk, null);
  });
  for await (const killed of disks) {
    await (await openOn(killed, null)).wal.close();
    const { recovered } = await openOn(killed.afterPowerLoss(UNSYNCED_NAMES_ARE_LOST), null);
    expect([recovered.entries.length, recovered.loss?.of]).toEqual([0, 'tail']);
  }
});

test('a power failure does not change what a start found of a node that was killed at the end of its recovery', async () => {
  const disks = killedAtEachStep(async (disk) => {
    await (await openOn(disk, null)).wal.close();
    await addLoss(disk, '/data', { of: 'tail', reason: 'a test' });
    return () => forgetLoss(disk, '/data');
  });
  for await (const disk of disks) {
    const before = await openOn(disk, null);
    const after = await openOn(disk.afterPowerLoss(UNSYNCED_NAMES_ARE_LOST), null);
    expect(after.recovered.loss).toEqual(before.recovered.loss);
  }
});
