/** Real nodes that sync in the background: killed, stopped, and after a power failure that is imitated on their files. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Random } from '../../src/base/random/random.js';
import {
  DURABLE_MARK_POSITION,
  DurableMarkEncoder,
  readDurableMark,
} from '../../src/server/wal/log/durable-mark.js';
import { decodeSegmentHeader } from '../../src/server/wal/log/segment-header.js';
import { TEST_SEED } from '../seed.js';
import { Cluster } from './cluster.js';

const PAGE_BYTES = 4096;
const WARNING = 'The writes of its last moments may be missing';

function segmentOf(cluster: Cluster, id: string): string {
  const folder = join(cluster.configuration(id).dataFolder, 'log');
  return join(folder, readdirSync(folder).find((name) => name.endsWith('.wal'))!);
}

/** Each page but the first is either that of `synced` or the current one. The first is old, and its mark is of another boot. */
function losePower(path: string, synced: Buffer, random: Random): void {
  const bytes = readFileSync(path);
  for (let at = 0; at < bytes.length; at += PAGE_BYTES)
    if (at === 0 || random.chance(0.3)) synced.copy(bytes, at, at, at + PAGE_BYTES);
  const { salt } = decodeSegmentHeader(bytes) as { salt: Buffer };
  const { end, isBackground, start } = readDurableMark(bytes, salt)!;
  new DurableMarkEncoder(salt, 'another boot', isBackground)
    .encode(start, end, false)
    .copy(bytes, DURABLE_MARK_POSITION);
  writeFileSync(path, bytes);
}

test('kills and stops lose nothing; after a power failure, the cluster starts with a prefix of the writes and says so once', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3, flags: ['--no-sync'] });
  const items: string[] = [];
  const push = async (count: number) => {
    const client = await cluster.connect((await cluster.leader()).id);
    for (let left = count; left > 0; left -= 1) {
      items.push(String(items.length).padEnd(500, '.'));
      expect(await client.call(['RPUSH', 'log', items.at(-1)!], 20_000)).toBe(items.length);
    }
  };
  const killAll = () => Promise.all(cluster.ids.map((id) => cluster.signal(id, 'SIGKILL')));
  const listAt = async (id: string) =>
    (await (await cluster.connect(id)).call(['LRANGE', 'log', '0', '-1'], 20_000)) as string[];
  const up = async () => {
    const { code, stderr, stdout } = await cluster.run('up', '--json');
    expect(code, stderr).toBe(0);
    return JSON.parse(stdout).lostPower;
  };

  await push(20);
  await killAll();
  expect(await up()).toBeUndefined();
  expect(await listAt('n1')).toEqual(items);

  await push(20);
  await cluster.command('down');
  const random = new Random(TEST_SEED);
  for (const path of cluster.ids.map((id) => segmentOf(cluster, id)))
    losePower(path, readFileSync(path), random);
  expect(await up()).toBeUndefined();
  expect(await listAt('n1')).toEqual(items);

  // The first entry of a term is synced at once, and so are all before it.
  await cluster.converged();
  const synced = cluster.ids.map((id) => readFileSync(segmentOf(cluster, id)));
  await push(200);
  await killAll();
  for (const [at, id] of cluster.ids.entries()) losePower(segmentOf(cluster, id), synced[at]!, random);
  const { code, stderr } = await cluster.run('up');
  expect([code, stderr]).toEqual([0, expect.stringContaining(WARNING)]);
  const lists = await Promise.all(cluster.ids.map(listAt));
  const { length } = lists[0]!;
  expect(lists).toEqual(Array(3).fill(items.slice(0, length)));
  expect([length >= 40, length < items.length]).toEqual([true, true]);
  expect(await up()).toBeUndefined();

  // The next `up` still says it if other commands have started the nodes.
  await killAll();
  for (const path of cluster.ids.map((id) => segmentOf(cluster, id)))
    losePower(path, readFileSync(path), random);
  await cluster.command('node', 'start', 'all');
  expect(await up()).toBe(true);
});
