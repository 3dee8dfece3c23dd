/** Fields that expire keep their times through backups, exports and moves, and `get` shows them. */

import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Progress } from '../../../src/base/system/progress.js';
import { runBackup } from '../../../src/cluster/transfer/backup/run-backup.js';
import { runExport } from '../../../src/cluster/transfer/data/run-export.js';
import { runImport } from '../../../src/cluster/transfer/data/run-import.js';
import { runMove } from '../../../src/cluster/transfer/move/run-move.js';
import { collectionTable } from '../../../src/ui/cli/keys/collection-table.js';
import { collectionToJson, readCollection } from '../../../src/ui/cli/keys/shown-collection.js';
import { Cluster } from '../../process/cluster.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { ClusterInProcess } from '../api/in-process/cluster.js';

const OPTIONS = { cluster: 'b', timeoutMs: 20_000, signal: new AbortController().signal };
const LATER = 4_000_000_000_000;

async function start(name: string, engine: 'raft' | 'paxos' = 'raft') {
  // A backup of Paxos copies the registers of real acceptors.
  const cluster =
    engine === 'paxos' && name === 'a'
      ? (await Cluster.up({ nodes: 1, flags: ['--engine', engine] })).backend
      : await ClusterInProcess.start(name, engine, 1);
  const keys = await cluster.keys({ nodes: null, consistency: 'linearizable', timeoutMs: OPTIONS.timeoutMs });
  onTestFinished(() => keys.close());
  return { cluster, keys, run: (text: string) => keys.send(text.split(' ')) };
}

test.each(['raft', 'paxos'] as const)(
  'a backup, an export and a move of %s keep the times',
  async (engine) => {
    const [from, to] = [await start('a', engine), await start('b', engine)];
    const file = join(temporaryFolder(), 'copy');
    const takeTimes = async (): Promise<unknown[]> => {
      const reads = ['HPEXPIRETIME mixed FIELDS 2 stays ends', 'HPEXPIRETIME all FIELDS 1 ends', 'PTTL all'];
      const times = (await Promise.all(reads.map(to.run))).flat();
      for (const key of ['mixed', 'all']) await to.run(`DEL ${key}`);
      return times;
    };
    await from.run('HSET mixed stays 1');
    for (const key of ['mixed', 'all']) await from.run(`HSETEX ${key} PXAT ${LATER} FIELDS 1 ends 2`);
    await runBackup(
      { ...OPTIONS, backend: from.cluster, file, node: null },
      OPTIONS.signal,
      new Progress(null),
    );
    await runImport(to.cluster, file, OPTIONS);
    expect(await takeTimes()).toEqual([-1, LATER, LATER, -1]);

    await runExport(from.cluster, file, { prefix: '' }, OPTIONS);
    await runImport(to.cluster, file, OPTIONS);
    expect(await takeTimes()).toEqual([-1, expect.closeTo(LATER, -5), expect.closeTo(LATER, -5), -1]);

    const request = { ...OPTIONS, from: from.cluster, to: to.cluster, prefix: '', wipe: false };
    expect(await runMove(request, OPTIONS.signal, new Progress(null))).toMatchObject({
      isComplete: true,
      written: 2,
    });
    expect(await takeTimes()).toEqual([-1, LATER, LATER, -1]);
  },
);

test('get shows a time to live only for the fields that have one', async () => {
  const { keys, run } = await start('a');
  for (const text of ['HSET h ends 1 stays 2', 'HEXPIRE h 7259 FIELDS 1 ends']) await run(text);
  const hash =
    (await readCollection(keys, 'h', { limit: 10, isReadByPerson: false })) ?? expect.unreachable();
  expect(collectionToJson(hash).elements).toEqual([
    { field: 'ends', value: '1', ttlMs: expect.closeTo(7_259_000, -5) },
    { field: 'stays', value: '2' },
  ]);
  expect(collectionTable('hash', hash.elements, String, hash.ttls)).toMatch(
    /TTL +VALUE\nends +2h00m +1\nstays +- +2/,
  );
});
