/** The log stops at a mistake that would lose data, whether its caller makes it or a bug that is planted here. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import { newConfiguration } from '../../../src/protocols/consensus/configuration.js';
import { EntryList } from '../../../src/protocols/consensus/entry-list.js';
import { InvariantError } from '../../../src/protocols/consensus/invariant.js';
import { EntryKind, LogEntry } from '../../../src/protocols/consensus/types.js';
import type { GroupLog } from '../../../src/server/wal/group-log.js';
import type { LogPosition } from '../../../src/server/wal/log/log-checks.js';
import { Segments } from '../../../src/server/wal/log/segments.js';
import { SharedLog } from '../../../src/server/wal/shared/shared-log.js';
import { SnapshotFiles } from '../../../src/server/wal/snapshots/snapshot-files.js';
import { openOn } from './log-model.js';
import { SimulatedDisk } from './simulated-disk.js';

const at = (index: number, term = 1) => ({ index, term, configuration: newConfiguration([]) });
const entry = (index: number, bytes = 10) => new LogEntry(index, 1, EntryKind.Command, Buffer.alloc(bytes));
const append = (wal: GroupLog, entries: readonly LogEntry[]) =>
  new Promise<void>((done) => wal.append({ sequence: 0, hardState: null, entries }, done));
const reset = (wal: GroupLog, index: number) => new Promise<void>((done) => wal.reset(at(index), done));

async function openShared(fileSystem: SimulatedDisk, groupSnapshot: LogPosition | null) {
  const log = await SharedLog.open({
    dataFolder: '/data',
    fileSystem,
    firstGroups: [1],
    logOptions: (snapshot) => ({ groupId: 1, snapshot, fileSystem, segmentBytes: 4096 }),
    afterTurn: queueMicrotask,
  });
  return log.storageOf(1).openLog(groupSnapshot);
}

afterEach(() => vi.restoreAllMocks());

describe.each([
  ['a log of one group', openOn],
  ['a part of a shared log', openShared],
])('%s', (_, open) => {
  async function threeEntries() {
    const disk = new SimulatedDisk();
    const { wal } = await open(disk, null);
    await append(wal, [entry(1), entry(2), entry(3)]);
    const restart = (index: number) =>
      open(
        disk.afterPowerLoss(() => 0.01),
        at(index),
      );
    return { wal, restart };
  }

  test('takes no entry after a gap', async () => {
    const { wal } = await threeEntries();
    await expect(append(wal, [entry(5)])).rejects.toThrow(InvariantError);
  });

  test('is not truncated beyond its end', async () => {
    const { wal } = await threeEntries();
    expect(() => wal.truncatePrefix(4)).toThrow('truncated beyond its end');
    wal.truncatePrefix(3);
  });

  test.each(['truncation', 'reset', 'restart'])(
    'changes nothing within its snapshot after a %s',
    async (step) => {
      const first = await threeEntries();
      const { wal } = step === 'restart' ? await first.restart(2) : first;
      if (step === 'truncation') wal.truncatePrefix(2);
      if (step === 'reset') await reset(wal, 2);
      await expect(append(wal, [entry(2)])).rejects.toThrow('a released entry is replaced');
      await expect(reset(wal, 1)).rejects.toThrow('reset to before its snapshot');
      await append(wal, [entry(3)]);
    },
  );

  test.each([
    ['first', 1, 0, 'do not follow the snapshot'],
    ['last', 0, 1, 'do not end with the log'],
  ])('does not open if recovery loses the %s entry', async (_which, lostFirst, lostLast, message) => {
    const { restart } = await threeEntries();
    const { dropFirst } = EntryList.prototype;
    vi.spyOn(EntryList.prototype, 'dropFirst').mockImplementation(function (this: EntryList, count) {
      if (count === 0) return;
      dropFirst.call(this, count + lostFirst);
      this.truncate(this.length - lostLast);
    });
    await expect(restart(1)).rejects.toThrow(message);
  });
});

test('a batch is not written beyond its segment', async () => {
  const { wal } = await openOn(new SimulatedDisk(), null, 4096);
  vi.spyOn(Segments.prototype, 'fits').mockReturnValueOnce(true);
  await expect(append(wal, [entry(1, 4096)])).rejects.toThrow('beyond the end of its segment');
});

test('an entry that vanishes from the queue is not acknowledged', async () => {
  const { wal } = await openOn(new SimulatedDisk(), null);
  // The test ends each write itself, so that it can catch what would end a node.
  const { calls } = vi.spyOn(Segments.prototype, 'writeBatch').mockImplementation(() => {}).mock;
  const queued = [entry(2), entry(3)];
  void append(wal, [entry(1)]);
  void append(wal, queued);
  queued.pop();
  calls[0]![2](null);
  expect(() => calls[1]![2](null)).toThrow('acknowledged but was not written');
});

test('a snapshot is not replaced by one of an older term', async () => {
  const files = await SnapshotFiles.open('/data/snapshots', { fileSystem: new SimulatedDisk() });
  await files.write(at(5, 2), []);
  await expect(files.write(at(6, 1), [])).rejects.toThrow('has an older term');
  expect(files.latest()?.index).toBe(5);
});
