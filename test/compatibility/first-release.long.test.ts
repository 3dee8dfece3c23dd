/** The migration of data from release 2cb29b9 survives crashes, and hides no real loss. */
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { checkDataFolders, claimDataFolders } from '../../src/cluster/local/registry/data-folders.js';
import { recordFromNodes } from '../../src/cluster/local/registry/restore-record.js';
import { DamagedLogError } from '../../src/server/wal/errors.js';
import { BATCHES_START, DURABLE_MARK_POSITION } from '../../src/server/wal/log/durable-mark.js';
import { decodeSegmentHeader, encodeSegmentHeader } from '../../src/server/wal/log/segment-header.js';
import type { Conclave } from '../commands/conclave.js';
import { FOLDER, openOn } from '../server/wal/log-model.js';
import { SimulatedDisk, seeded } from '../server/wal/simulated-disk.js';
import { filesLike, storedHome } from './stored-home.js';

const SEGMENT_BYTES = 32 * 1024;

const removeMark = (segment: Buffer): unknown => segment.fill(0, DURABLE_MARK_POSITION, BATCHES_START);
const endOf = (segment: Buffer): number => segment.readUInt32LE(DURABLE_MARK_POSITION + 16);

/** Makes disks with the log of a stopped node. Its unused megabytes are cut off, since they would be copied at each crash. */
async function disksWith(change: (segment: Buffer) => unknown): Promise<() => SimulatedDisk> {
  const [file] = filesLike(await storedHome('2cb29b9-raft'), /n3.*\.wal$/);
  const segment = readFileSync(file).subarray(0, SEGMENT_BYTES);
  const header = decodeSegmentHeader(segment);
  if (typeof header === 'string') throw new Error(header);
  encodeSegmentHeader({ ...header, sizeBytes: SEGMENT_BYTES }).copy(segment);
  change(segment);
  return () => {
    const disk = new SimulatedDisk();
    disk.put(join(FOLDER, basename(file)), Buffer.from(segment));
    return disk;
  };
}

test.each<[string, (segment: Buffer) => unknown]>([
  ['a mark', () => undefined],
  ['no mark yet', removeMark],
  ['a torn write', (segment) => segment.write('half a batch', endOf(segment))],
])('a log with %s loses nothing if its migration crashes at any step', async (_, change) => {
  const newDisk = await disksWith(change);
  const whole = newDisk();
  const { entries, hardState } = (await openOn(whole, null)).recovered;
  expect(entries.length).toBeGreaterThan(40);
  for (let step = 0; step <= whole.steps; step += 1) {
    for (let seed = 0; seed < 4; seed += 1) {
      const disk = newDisk();
      disk.stepsLeft = step;
      await Promise.race([openOn(disk, null), disk.powerIsOut]);
      const { recovered } = await openOn(
        seed === 0 ? disk.afterKill() : disk.afterPowerLoss(seeded(seed)),
        null,
      );
      const found = [recovered.loss, recovered.entries.length, recovered.hardState];
      expect(found, `step ${step}, seed ${seed}`).toEqual([null, entries.length, hardState]);
    }
  }
});

test('damage to a batch that the old mark covers is refused', async () => {
  const newDisk = await disksWith((segment) => segment.write('damage', endOf(segment) - 6));
  await expect(openOn(newDisk(), null)).rejects.toThrow(DamagedLogError);
});

test('a missing mark is a loss once the log was migrated', async () => {
  const disk = (await disksWith(removeMark))();
  await openOn(disk, null);
  for (const [path, bytes] of disk.files()) if (path.endsWith('.wal')) removeMark(bytes);
  expect((await openOn(disk.afterKill(), null)).recovered.loss?.of).toBe('segment');
});

describe.each(['raft', 'paxos'])('under %s', (engine) => {
  test.each(['data', 'data/log'])('a node without its folder %s does not start', async (folder) => {
    const { home } = await storedHome(`2cb29b9-${engine}`);
    rmSync(join(home.nodeFolder('default', 'n2'), folder), { recursive: true });
    const record = claimDataFolders(home, requireClusterRecord(home, 'default'), ['n1']);
    expect(() => checkDataFolders(home, record, ['n2'])).toThrow(
      expect.objectContaining({ code: 'DATA_LOST' }),
    );
  });

  test('a node starts if its record was restored, or a start was killed before it saved the record', async () => {
    const { home } = await storedHome(`2cb29b9-${engine}`);
    const record = recordFromNodes(home, 'default') ?? expect.unreachable();
    expect(claimDataFolders(home, record, ['n1']).runs).toEqual({ n1: 1 });
    expect(claimDataFolders(home, record, ['n1']).runs).toEqual({ n1: 2 });
  });
});

describe('the note of a loss', () => {
  function isKept(conclave: Conclave, runs = 2): boolean {
    const [note] = filesLike(conclave, /n1.*loss$/);
    claimDataFolders(
      conclave.home,
      { ...requireClusterRecord(conclave.home, 'default'), runs: { n1: runs } },
      ['n1'],
    );
    return existsSync(note);
  }

  test.each(['nodeStarted', 'recoveryEnded'])('stays after a later release has logged %s', async (event) => {
    const conclave = await storedHome('2cb29b9-raft-touched');
    appendFileSync(
      conclave.home.nodeLogFile('default', 'n1'),
      `${JSON.stringify({ level: 'info', event, msg: '' })}\n`,
    );
    expect(isKept(conclave)).toBe(true);
  });

  test('stays if it has another reason', async () => {
    const conclave = await storedHome('2cb29b9-raft-touched');
    writeFileSync(filesLike(conclave, /n1.*loss$/)[0], 'disk its data was lost\n');
    expect(isKept(conclave)).toBe(true);
  });

  test('stays without a log file, unless the first counted run wrote it', async () => {
    const conclave = await storedHome('2cb29b9-raft-touched');
    rmSync(conclave.home.nodeLogFile('default', 'n1'));
    expect([isKept(conclave, 2), isKept(conclave, 1)]).toEqual([true, false]);
  });
});
