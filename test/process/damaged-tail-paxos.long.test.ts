/**
 * If the last acknowledged write of a Paxos node is damaged on disk, it is neither lost nor read as missing.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ErrorReply, OK, type Reply } from '../../src/base/resp/reply.js';
import { nodeReport } from '../../src/cluster/client/node-report.js';
import { LOSS_FILE } from '../../src/server/wal/loss.js';
import { wipeLastBatch } from '../../src/server/wal/wipe-last-batch.js';
import { Cluster } from './cluster.js';

const ANSWER_MS_MAX = 30_000;

const call = async (cluster: Cluster, id: string, ...command: string[]): Promise<Reply> =>
  (await cluster.connect(id)).call(command, ANSWER_MS_MAX);

async function recovering(cluster: Cluster, id: string): Promise<string | null> {
  return (await nodeReport(await cluster.connect(id), 'paxos', ANSWER_MS_MAX)).recovering;
}

test('an acknowledged write survives if the last batch of a node is zeroed from the middle', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3, flags: ['--engine', 'paxos'] });
  await cluster.healthy();
  expect(await call(cluster, 'n1', 'SET', 'precious', 'silver')).toEqual(OK);
  expect(await call(cluster, 'n3', 'FAULT', 'ISOLATE')).toEqual(OK);
  expect(await call(cluster, 'n1', 'SET', 'precious', 'gold')).toEqual(OK);
  await Promise.all(cluster.ids.map((id) => cluster.signal(id, 'SIGKILL')));
  // Faults outlast the processes.
  await cluster.command('fault', 'heal');
  const { dataFolder } = cluster.configuration('n2');
  expect(wipeLastBatch(join(dataFolder, 'log'), 0.5)).toBe(true);

  await cluster.revive('n2', 'n3');
  // In parallel, since each of them waits for a majority until the request times out.
  await Promise.all(
    ['n2', 'n3'].flatMap((id) => [
      expect(call(cluster, id, 'GET', 'precious')).resolves.toMatchObject({ code: 'CLUSTERDOWN' }),
      expect(call(cluster, id, 'SET', 'precious', 'lead')).resolves.toBeInstanceOf(ErrorReply),
      expect(call(cluster, id, 'DBSIZE')).resolves.toBeInstanceOf(ErrorReply),
    ]),
  );
  expect(await recovering(cluster, 'n2')).toMatch(/was fsynced but is damaged/);
  expect(existsSync(join(dataFolder, LOSS_FILE))).toBe(true);

  await cluster.revive('n1');
  await expect.poll(() => recovering(cluster, 'n2'), { timeout: 60_000 }).toBeNull();
  expect(existsSync(join(dataFolder, LOSS_FILE))).toBe(false);
  await cluster.signal('n1', 'SIGKILL');
  for (const id of ['n2', 'n3']) expect(await call(cluster, id, 'GET', 'precious')).toBe('gold');
  const types = (await cluster.events('n2')).map(({ type }) => type);
  expect(types).toEqual(expect.arrayContaining(['recoveryStarted', 'recoveryEnded']));
});
