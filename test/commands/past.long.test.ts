/** `revisions`, `diff`, `rewind` and `--as-of` on real clusters. `test/server/past` has more seeds, and the cases of damaged files. */

import { readdirSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { Random } from '../../src/base/random/random.js';
import { splitArguments } from '../../src/base/resp/split-arguments.js';
import { ClientError } from '../../src/cluster/api/client-error.js';
import { LocalClusters } from '../../src/cluster/local/local-clusters.js';
import { nodeDataFolder, requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { asOperation } from '../../src/cluster/transfer/data/as-operation.js';
import { connectToNode } from '../connect-to-node.js';
import { IS_CAMPAIGN, TEST_SEED } from '../seed.js';
import { type Request, randomRequests } from '../server/past/random-writes.js';
import { Conclave } from './conclave.js';

const ROUNDS = IS_CAMPAIGN ? 10 : 1;
const SHORT_TTL_MS = 20;
const ANSWER_MS_MAX = 30_000;
/** An export shortens longer times to live. */
const TTL_MS_MAX = Number.MAX_SAFE_INTEGER;

const conclave = new Conclave();
const { home } = conclave;
const record = () => requireClusterRecord(home, 'default');
beforeAll(() => conclave.output('up', '--election-timeout', '2000', '--heartbeat', '200'));
afterAll(() => conclave.remove());

async function status(): Promise<{ leader: string; nodes: { id: string; role: string }[] }> {
  await conclave.output('wait', '--for', 'leader', '--timeout', '60s');
  return conclave.json('status');
}

function connectTo(node: string) {
  return connectToNode(record().members.find(({ id }) => id === node)!, {
    password: null,
    timeoutMs: ANSWER_MS_MAX,
  });
}

/** Sends requests to the leader, all at once. */
async function send(requests: readonly Request[]): Promise<void> {
  const connection = await connectTo((await status()).leader);
  const commands = requests.flatMap(({ commands, database }) => [['SELECT', String(database)], ...commands]);
  await connection.callAll(commands, ANSWER_MS_MAX);
  connection.close();
}

/** Returns the revision of a write that changes nothing but the time of the log. */
async function mark(): Promise<number> {
  await conclave.output('exec', 'DEL', 'nothing');
  return ((await conclave.json('revisions', 'nothing', '--since', '0s')) as { until: { revision: number } })
    .until.revision;
}

interface Export {
  /** By database and name. The lines are without the times to live of the key and its fields. */
  readonly keys: ReadonlyMap<string, { lines: string[]; ttlsMs: number[] }>;
  /** The times to live count from a moment between these. */
  readonly earliestMs: number;
  readonly latestMs: number;
}

async function exported(revision?: number): Promise<Export> {
  const file = join(home.folder, 'keys.redis');
  const startMs = Date.now();
  const { asOf }: { asOf?: { time: string } } = await conclave.json(
    'export',
    file,
    ...(revision === undefined ? [] : ['--as-of', String(revision)]),
  );
  const [earliestMs, latestMs] = asOf
    ? [Date.parse(asOf.time), Date.parse(asOf.time)]
    : [startMs, Date.now()];
  const keys = new Map<string, { lines: string[]; ttlsMs: number[] }>();
  let database = '0';
  for (const line of readFileSync(file, 'latin1').split('\n').slice(0, -1)) {
    const words = [...splitArguments(line)!];
    if (words[0] === 'SELECT') {
      database = words[1]!;
      continue;
    }
    const name = `${database} ${words[words[0] === 'XGROUP' ? 2 : 1]}`;
    const key = keys.get(name) ?? { lines: [], ttlsMs: [] };
    keys.set(name, key);
    if (words[0] === 'PEXPIRE' || (words[0] === 'SET' && words.length === 5))
      key.ttlsMs.push(Number(words.pop()));
    if (words[0] === 'HPEXPIRE') key.ttlsMs.push(Number(words.splice(2, 1)));
    key.lines.push(words.join(' '));
  }
  return { keys, earliestMs, latestMs };
}

/** The keys are the same, but each time to live is shorter by an amount within the bounds. */
function expectAged(actual: Export, expected: Export, leastMs: number, mostMs: number): void {
  const aged = (ttlMs: number): unknown =>
    ttlMs === TTL_MS_MAX
      ? ttlMs
      : // Beyond 2^53, an expiry time is rounded.
        expect.toSatisfy(
          (left: number) => ttlMs - left >= leastMs - 2 && ttlMs - left <= mostMs + 2,
          `${ttlMs} less ${leastMs} to ${mostMs}`,
        );
  const keys = [...expected.keys].map(([name, { lines, ttlsMs }]) => [
    name,
    { lines, ttlsMs: ttlsMs.map(aged) },
  ]);
  expect(Object.fromEntries(actual.keys)).toEqual(Object.fromEntries(keys));
}

/** Both are exports of the past, whose expiry times are exact. */
function differing(...exports: [Export, Export]): string[] {
  const [before, after] = exports.map(({ keys, latestMs }) => (name: string) => {
    const { lines, ttlsMs } = keys.get(name) ?? {};
    return JSON.stringify([lines, ttlsMs?.map((ttlMs) => (ttlMs < TTL_MS_MAX ? ttlMs + latestMs : ttlMs))]);
  });
  const names = new Set(exports.flatMap(({ keys }) => [...keys.keys()]));
  return [...names].filter((name) => before!(name) !== after!(name)).sort();
}

/** Runs a command line that `rewind` has printed, expects the keys of `target`, and returns the one that undoes it. */
async function expectRewind(command: string, target: Export): Promise<string> {
  const startMs = Date.now();
  const { otherWrites, undo }: { otherWrites: unknown; undo: string } = await conclave.json(
    ...command.split(' ').slice(1),
    '--yes',
  );
  expect(otherWrites).toEqual({ count: 0, keys: [] });
  const result = await exported();
  expectAged(result, target, 0, result.latestMs - startMs);
  return undo;
}

const revisionIn = (command: string): number => Number(command.split(' ')[2]);

test('the past is what was exported then, and a rewind and its undoing bring it back', {
  timeout: ROUNDS * 120_000,
}, async () => {
  const random = new Random(TEST_SEED);
  const disturbances = [
    () => conclave.output('snapshot'),
    async () => {
      const { leader } = await status();
      await conclave.output('node', 'kill', leader);
      await status();
      await conclave.output('node', 'start', leader);
    },
    () => conclave.output('node', 'restart', 'all'),
  ];
  for (let round = 0; round < ROUNDS; round += 1) {
    const points: { revision: number; live: Export }[] = [];
    for (const disturb of [...random.sample(disturbances, 3), null]) {
      await send(randomRequests(random, 40, [SHORT_TTL_MS, 10_000_000, 20_000_000]));
      // A key that expired during the export would belong to no revision.
      await sleep(SHORT_TTL_MS + 1);
      points.push({ revision: await mark(), live: await exported() });
      await disturb?.();
    }
    const pasts: Export[] = [];
    for (const { live, revision } of points) {
      const past = await exported(revision);
      expectAged(live, past, live.earliestMs - past.latestMs, live.latestMs - past.latestMs);
      pasts.push(past);
    }

    const [first, last] = random.sample([0, 1, 2, 3], 2).toSorted() as [number, number];
    const span = ['--since', String(points[first]!.revision), '--until', String(points[last]!.revision)];
    const names = differing(pasts[first]!, pasts[last]!);
    type Row = { database: number; key: string };
    const nameOf = ({ database, key }: Row): string => `${database} ${key}`;
    const { keys }: { keys: Row[] } = await conclave.json('diff', ...span, '--all');
    expect(keys.map(nameOf).sort()).toEqual(names);
    const name = random.pick(names.filter((one) => one.includes('{t}')));
    const { revisions }: { revisions: Row[] } = await conclave.json(
      'revisions',
      name.split(' ')[1]!,
      ...span,
      '--limit',
      '10000',
    );
    expect(revisions.map(nameOf)).toContain(name);

    await conclave.output('exec', 'LOCK', 'ACQUIRE', `lock-${round}`, 'owner', '3600000');
    const holder = (): Promise<string> => conclave.output('exec', 'LOCK', 'RENEW', `lock-${round}`, 'owner');
    const token = await holder();
    const undo = await expectRewind(`conclave rewind ${points[first]!.revision}`, pasts[first]!);
    const before = await exported(revisionIn(undo));
    expect(differing(before, pasts[3]!)).toEqual([]);
    await expectRewind(undo, before);
    expect(await holder()).toBe(token);
    // After an election, a held lock adds entries to the log. Nodes would then take their snapshots at different revisions.
    await conclave.output('exec', 'LOCK', 'RELEASE', `lock-${round}`, 'owner');
  }
});

test('entries that an isolated leader could not commit never appear', async () => {
  const since = String(await mark());
  const { leader } = await status();
  const folder = join(nodeDataFolder(home, record(), leader), 'log');
  const connection = await connectTo(leader);
  await conclave.output('fault', 'isolate', leader);
  onTestFinished(async () => void (await conclave.output('fault', 'heal')));
  void connection.callAll(
    Array.from({ length: 20 }, () => ['SET', 'split', 'never-committed']),
    ANSWER_MS_MAX,
  );
  await expect
    .poll(() =>
      readdirSync(folder).some((name) => readFileSync(join(folder, name)).includes('never-committed')),
    )
    .toBe(true);
  connection.close();
  const leaders = async (): Promise<string> =>
    (await status()).nodes.flatMap(({ id, role }) => (role === 'leader' ? id : [])).join();
  await expect.poll(leaders, { timeout: 60_000 }).toMatch(new RegExp(`^(?!${leader})n\\d$`));
  await conclave.output('put', 'split', 'committed', '--at', await leaders());
  for (const end of [
    ['node', 'pause', leader],
    ['node', 'resume', leader],
    ['fault', 'heal'],
    ['wait', '--for', 'healthy'],
  ]) {
    await conclave.output(...end);
    expect(await conclave.json('revisions', 'split', '--since', since)).toMatchObject({
      revisions: [{ command: ['SET', 'split', 'committed'] }],
    });
  }
});

test('a rewind of some keys leaves the others, and keeps times to live under a wrong clock', async () => {
  await conclave.output('fault', 'clock', 'all', '+1h');
  onTestFinished(async () => void (await conclave.output('fault', 'heal')));
  await conclave.output('exec', 'SET', 'in:a', 'old', 'PX', '600000');
  const point = String(await mark());
  await conclave.output('exec', 'MSET', 'in:a', 'new', 'in:b', 'new', 'out', 'new');
  const startMs = Date.now();
  const [ttlMs] = (await exported(Number(point))).keys.get('0 in:a')!.ttlsMs;
  expect(await conclave.json('rewind', point, '--match', 'in:*', '--yes')).toMatchObject({
    changed: 1,
    deleted: 1,
    undo: expect.stringContaining("--match='in:*'"),
  });
  const { keys } = await exported();
  expect(['in:a', 'in:b', 'out'].map((key) => keys.get(`0 ${key}`)?.lines)).toEqual([
    ['SET in:a old PX'],
    undefined,
    ['SET out new'],
  ]);
  expect(Math.abs(Number(/\d+/.exec(await conclave.output('exec', 'PTTL', 'in:a'))) - ttlMs!)).toBeLessThan(
    Date.now() - startMs + 2,
  );
});

test('revisions --prefix, diff --prefix and rewind --prefix take their text literally', async () => {
  const point = String(await mark());
  await conclave.output('exec', 'MSET', 'p?:a', '1', 'px:a', '1');
  const keys = [{ key: 'p?:a' }];
  const choice = ['--prefix', 'p?:'];
  expect(await conclave.json('revisions', '--since', point, ...choice)).toMatchObject({ revisions: keys });
  expect(await conclave.json('diff', '--since', point, ...choice)).toMatchObject({ keys });
  expect(await conclave.failure('rewind', point, '--yes', '--prefix', '')).toMatchObject({ exit: 2 });
  expect(await conclave.json('rewind', point, '--yes', ...choice)).toMatchObject({ deleted: 1 });
  expect(await conclave.output('get', 'px:a')).toBe('1');
});

test('a write of unknown outcome also says how to finish its operation', async () => {
  const backend = new LocalClusters(home).open('default');
  const operation = { kind: 'reset', command: 'conclave reset' } as const;
  const options = { signal: new AbortController().signal, timeoutMs: ANSWER_MS_MAX };
  onTestFinished(() => backend.markOperation(operation, 'ended', options));
  const lose = (): Promise<void> => Promise.reject(new ClientError('UNKNOWN_OUTCOME', 'no reply', 'wait'));
  await expect(asOperation(backend, operation, options, lose)).rejects.toMatchObject({
    code: 'UNKNOWN_OUTCOME',
    hint: 'Wait.\nTo delete all keys and start it over: conclave reset',
  });
});

test('nodes do not mind a damaged past, and the oldest point that its error names works', async () => {
  for (const value of ['1', '2']) {
    await conclave.output('put', 'count', value);
    for (const { id } of record().members) await conclave.output('get', 'count', '--at', id);
    await conclave.output('snapshot');
  }
  const { since }: { since: { revision: number } } = await conclave.json('revisions', 'count');
  await conclave.output('put', 'count', '3');
  const get = (point: string): string[] => ['get', 'count', '--as-of', point];
  for (const { id } of record().members) {
    expect(await conclave.output(...get(String(since.revision)))).toBe('1');
    const folder = join(nodeDataFolder(home, record(), id), 'past');
    for (const name of readdirSync(folder)) truncateSync(join(folder, name), 30);
  }
  await conclave.output('node', 'restart', 'n1');
  const { code, message } = await conclave.failure(...get(String(since.revision)));
  expect(code).toBe('PAST_DAMAGED');
  const [, ...points] = /works is revision (\d+) \((.*)\)/.exec(message)!;
  for (const point of points) expect(await conclave.output(...get(point))).toBe('2');
});
