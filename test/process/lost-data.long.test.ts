/**
 * If a node loses acknowledged writes, no read treats them as missing, and the node restores them from the
 * others.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { OK } from '../../src/base/resp/reply.js';
import { readDurableMark } from '../../src/server/wal/log/durable-mark.js';
import { decodeSegmentHeader } from '../../src/server/wal/log/segment-header.js';
import { Cluster } from './cluster.js';

const ANSWER_MS_MAX = 20_000;

/** n1 leads, n3 is isolated, and n1 and n2 acknowledge a write. Then all processes are killed at once. */
async function acknowledgeAndKill(): Promise<Cluster> {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
  if ((await cluster.leader()).id !== 'n1') await cluster.command('leader', 'transfer', 'n1');
  const [one, three] = [await cluster.connect('n1'), await cluster.connect('n3')];
  await three.call(['FAULT', 'ISOLATE'], ANSWER_MS_MAX);
  expect(await one.call(['SET', 'precious', 'gold'], ANSWER_MS_MAX)).toEqual(OK);
  await Promise.all(cluster.ids.map((id) => cluster.signal(id, 'SIGKILL')));
  // Faults outlast the processes.
  await cluster.command('fault', 'heal');
  return cluster;
}

function dataOf(cluster: Cluster, id: string): string {
  return cluster.configuration(id).dataFolder;
}

/**
 * Zeroes the newest segment from a position in its last batch: `part` 0 is the start of the batch, 1 its end.
 */
function damageLastBatch(cluster: Cluster, id: string, part: number): void {
  const folder = join(dataOf(cluster, id), 'log');
  const name = readdirSync(folder)
    .filter((each) => each.endsWith('.wal'))
    .sort()
    .at(-1)!;
  const bytes = readFileSync(join(folder, name));
  const header = decodeSegmentHeader(bytes);
  if (typeof header === 'string') throw new Error(header);
  const mark = readDurableMark(bytes, header.salt)!;
  expect(mark.end).toBeGreaterThan(mark.start);
  bytes.fill(0, Math.floor(mark.start + part * (mark.end - mark.start)));
  writeFileSync(join(folder, name), bytes);
}

/** While n1 is down, a read must fail. */
async function expectRefused(cluster: Cluster): Promise<void> {
  const refused = await cluster.run('get', 'precious', '--at', 'n3', '--timeout', '5s', '--json');
  expect(refused.code).toBe(1);
  expect(JSON.parse(refused.stdout).error.code).not.toBe('KEY_NOT_FOUND');
}

/** With all nodes running, each of them must have the write. */
async function expectKept(cluster: Cluster): Promise<void> {
  await cluster.healthy();
  await cluster.converged();
  for (const id of cluster.ids) {
    expect(await cluster.command('get', 'precious', '--at', id)).toBe('gold');
  }
}

test('a last write that is damaged is restored from the others', async () => {
  const cluster = await acknowledgeAndKill();
  damageLastBatch(cluster, 'n2', 0);
  await cluster.command('node', 'start', 'n2,n3');
  expect(await cluster.status('n2')).toMatchObject({ recovering: expect.stringMatching(/was fsynced/) });
  const { findings } = JSON.parse((await cluster.run('doctor', '--json')).stdout);
  expect(findings).toContainEqual(expect.objectContaining({ kind: 'recovering node', cluster: 'default' }));
  await expectRefused(cluster);
  await cluster.command('node', 'start', 'n1');
  await expectKept(cluster);
  expect(await cluster.status('n2')).toMatchObject({ recovering: null });
});

test('a last write that is damaged on every node that had it is dropped only with --accept-loss', async () => {
  const cluster = await acknowledgeAndKill();
  for (const id of ['n1', 'n2']) damageLastBatch(cluster, id, 0.5);
  await cluster.command('node', 'start', 'all');
  const refused = await cluster.run('put', 'other', 'lead', '--timeout', '3s', '--json');
  // Together, the two could outvote n3, which has lost nothing.
  const [, id = ''] = /node start (\S+) --accept-loss/.exec(JSON.parse(refused.stdout).error.hint) ?? [];
  expect(['n1', 'n2']).toContain(id);
  await expectRefused(cluster);
  expect((await cluster.run('node', 'start', id, '--accept-loss', '--yes')).stderr).toContain(
    'stop it first',
  );
  await cluster.command('node', 'stop', id);
  await cluster.command('node', 'start', id, '--accept-loss', '--yes');
  await cluster.healthy();
  expect((await cluster.run('get', 'precious')).code).toBe(1);
});

test('a node whose data was deleted can be rebuilt', async () => {
  const cluster = await acknowledgeAndKill();
  rmSync(dataOf(cluster, 'n2'), { recursive: true });
  const start = await cluster.run('node', 'start', 'n2', '--json');
  expect(JSON.parse(start.stdout).error).toMatchObject({
    code: 'DATA_LOST',
    hint: expect.stringContaining('conclave node rebuild n2'),
  });
  await cluster.command('node', 'start', 'n3');
  await expectRefused(cluster);
  const early = await cluster.run('node', 'rebuild', 'n2', '--yes', '--json');
  expect(early.code).toBe(1);
  expect(JSON.parse(early.stdout).error).toMatchObject({
    code: 'NO_QUORUM',
    message: expect.stringContaining('Nothing was done'),
  });
  await cluster.command('node', 'start', 'n1');
  expect(await cluster.command('node', 'rebuild', 'n2', '--yes')).toContain('n2 is rebuilt');
  await expectKept(cluster);
});

test.each([
  ['without its log', 'log', /the log files are missing/],
  ['with an empty log', null, /durable mark .* is damaged/],
])(
  'a single node %s does not start without --accept-loss, and says what may be lost',
  async (_name, deleted, reason) => {
    const cluster = await Cluster.up({ timing: 'default', nodes: 1 });
    await cluster.command('put', 'precious', 'gold');
    await cluster.signal('n1', 'SIGKILL');
    const folder = join(dataOf(cluster, 'n1'), 'log');
    if (deleted !== null) rmSync(folder, { recursive: true });
    else {
      for (const name of readdirSync(folder).filter((each) => each.endsWith('.wal'))) {
        writeFileSync(join(folder, name), readFileSync(join(folder, name)).fill(0, 512));
      }
    }
    const up = await cluster.run('up', '--json');
    expect(up.code).toBe(1);
    const { error } = JSON.parse(up.stdout);
    expect(error.message).toMatch(reason);
    if (deleted !== null) return;
    expect(error).toMatchObject({ code: 'LOST_WRITES', hint: expect.stringContaining('--accept-loss') });
    const unasked = await cluster.run('node', 'start', 'n1', '--accept-loss');
    expect(unasked).toMatchObject({ code: 2, stderr: expect.stringMatching(reason) });
    await cluster.command('node', 'start', 'n1', '--accept-loss', '--yes');
    expect((await cluster.run('get', 'precious')).code).toBe(1);
  },
);
