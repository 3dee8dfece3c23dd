/** Real nodes that sync in the background: killed, stopped, and after a power failure that is imitated on their files. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Random } from '../../src/base/random/random.js';
import {
  DURABLE_MARK_POSITION,
  DurableMarkEncoder,
  readDurableMark,
} from '../../src/server/wal/log/durable-mark.js';
import { decodeSegmentHeader } from '../../src/server/wal/log/segment-header.js';
import { freeBasePort } from '../cluster/local/free-ports.js';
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

/** How many nodes would still have `text` after a power failure. The mark of a log names its last batch that is synced. */
function syncedCopies(cluster: Cluster, name: string, text: string): number {
  return cluster.ids.filter((id) => {
    const { dataFolder } = JSON.parse(readFileSync(cluster.home.nodeConfigurationFile(name, id), 'utf8'));
    const folder = join(dataFolder, 'log');
    const bytes = readFileSync(join(folder, readdirSync(folder).find((file) => file.endsWith('.wal'))!));
    const { salt } = decodeSegmentHeader(bytes) as { salt: Buffer };
    const at = bytes.lastIndexOf(text);
    return at >= 0 && at < readDurableMark(bytes, salt)!.start;
  }).length;
}

test('a command that loads keys has synced them when it ends', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-sync-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const fileWith = (text: string, more = ''): string => {
    writeFileSync(join(folder, text), `SET key ${text}\n${more}`);
    return join(folder, text);
  };
  const cluster = await Cluster.up({ nodes: 1, flags: ['--no-sync', '--data', fileWith('from-up')] });
  expect.soft(syncedCopies(cluster, 'default', 'from-up'), 'up').toBe(1);
  await cluster.command('import', '--yes', fileWith('from-import'));
  expect.soft(syncedCopies(cluster, 'default', 'from-import'), 'import').toBe(1);
  expect((await cluster.run('import', '--yes', fileWith('before-error', 'LPUSH key a\n'))).code).toBe(1);
  expect.soft(syncedCopies(cluster, 'default', 'before-error'), 'import that fails').toBe(1);
  await cluster.command('reset', '--data', fileWith('from-reset'), '--yes');
  expect.soft(syncedCopies(cluster, 'default', 'from-reset'), 'reset').toBe(1);

  const backup = join(folder, 'backup');
  await cluster.command('backup', backup);
  onTestFinished(async () => void (await cluster.run('down', '-c', 'copy', '--wipe', '--yes')));
  const basePort = String(await freeBasePort(1));
  await cluster.command(
    'restore',
    backup,
    '-c',
    'copy',
    '--nodes',
    '1',
    '--no-sync',
    '--base-port',
    basePort,
  );
  expect.soft(syncedCopies(cluster, 'copy', 'from-reset'), 'restore').toBe(1);
  await cluster.command('put', 'key', 'from-move');
  await cluster.command('move', '--from', 'default', '--to', 'copy', '--wipe', '--yes');
  expect.soft(syncedCopies(cluster, 'copy', 'from-move'), 'move').toBe(1);
});
