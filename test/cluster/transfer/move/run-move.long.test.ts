/** Moves between clusters in this process. */

import { writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { ErrorReply, type Reply } from '../../../../src/base/resp/reply.js';
import { Progress } from '../../../../src/base/system/progress.js';
import type { Keys } from '../../../../src/cluster/api/keys.js';
import { wholeCopies } from '../../../../src/cluster/transfer/backup/copied-keys.js';
import { KeyLoader } from '../../../../src/cluster/transfer/backup/key-loader.js';
import { equalize, type Sides } from '../../../../src/cluster/transfer/move/equalize.js';
import { clusterSource } from '../../../../src/cluster/transfer/move/live-keys.js';
import type { MoveRequest } from '../../../../src/cluster/transfer/move/move-side.js';
import { type Moved, runMove } from '../../../../src/cluster/transfer/move/run-move.js';
import { eventually } from '../../../eventually.js';
import { ClusterInProcess } from '../../api/in-process/cluster.js';

const TIMEOUT_MS = 5000;
/** Long enough that a move of some hundred keys takes several pieces. */
const LONG = 'v'.repeat(10_000);

interface Pair {
  readonly from: ClusterInProcess;
  readonly to: ClusterInProcess;
}

async function startPair(): Promise<Pair> {
  const [from, to] = await Promise.all([
    ClusterInProcess.start('a', 'raft'),
    ClusterInProcess.start('b', 'paxos'),
  ]);
  return { from, to };
}

/** Runs commands on one connection. */
async function run(cluster: ClusterInProcess, ...lines: readonly string[]): Promise<readonly Reply[]> {
  const keys = await cluster.keys({ nodes: null, consistency: 'linearizable', timeoutMs: TIMEOUT_MS });
  const replies: Reply[] = [];
  for (const line of lines) replies.push(await keys.send(line.split(' ')));
  keys.close();
  return replies;
}

async function fill(cluster: ClusterInProcess, count: number): Promise<void> {
  const pairs = Array.from({ length: count }, (_, number) => `key:${number} ${LONG}`);
  await run(cluster, `MSET ${pairs.join(' ')}`);
}

interface MoveOptions extends Partial<MoveRequest> {
  readonly signal?: AbortSignal;
  /** Called whenever some keys were read. */
  readonly onProgress?: () => void;
}

function move(
  pair: Pair,
  { onProgress = () => undefined, signal, ...changes }: MoveOptions = {},
): Promise<Moved> {
  const progress = new (class extends Progress {
    override update(): void {
      onProgress();
    }
  })(null);
  const request = { ...pair, prefix: '', wipe: false, timeoutMs: TIMEOUT_MS, ...changes };
  return runMove(request, signal ?? new AbortController().signal, progress);
}

/** Calls `change` before each copy of the keys of a cluster. */
function beforeEachCopy(cluster: ClusterInProcess, change: () => Promise<unknown>): void {
  const open = cluster.keys.bind(cluster);
  cluster.keys = async (options): Promise<Keys> => {
    const keys = await open(options);
    const send = keys.send.bind(keys);
    keys.send = async (command, manner) => {
      if (command.join(' ') === 'BACKUP BEGIN') await change();
      return send(command, manner);
    };
    return keys;
  };
}

test('databases, bytes and exact expiry times arrive, and both digests are equal', async () => {
  const pair = await startPair();
  const expiresAtMs = Date.now() + 3_600_001;
  await run(pair.from, 'SET plain 1', `SET expires 2 PXAT ${expiresAtMs}`, 'SELECT 9', 'SET \0\xff \r\n');
  const moved = await move(pair);
  expect(moved).toMatchObject({ written: 3, deleted: 0, isComplete: true });
  expect([moved.source.keys, moved.target.text]).toEqual([3, moved.source.text]);
  expect(await run(pair.to, 'GET plain', 'PEXPIRETIME expires', 'DBSIZE', 'SELECT 9', 'GET \0\xff')).toEqual([
    '1',
    expiresAtMs,
    2,
    expect.anything(),
    '\r\n',
  ]);
});

test('a target with keys is refused, unless it may lose them', async () => {
  const pair = await startPair();
  await run(pair.from, 'MSET both new only 1');
  await run(pair.to, 'MSET both old extra 2', 'SELECT 3', 'SET elsewhere 3');
  await expect(move(pair)).rejects.toMatchObject({
    code: 'TARGET_NOT_EMPTY',
    message: '"b" already has 3 keys. Nothing was done.',
    hint: expect.stringContaining('--wipe'),
  });
  expect(await run(pair.to, 'GET both', 'DBSIZE')).toEqual(['old', 2]);
  expect(await move(pair, { wipe: true })).toMatchObject({ written: 2, deleted: 2, isComplete: true });
  expect(await run(pair.to, 'MGET both only extra', 'SELECT 3', 'DBSIZE')).toEqual([
    ['new', '1', null],
    expect.anything(),
    0,
  ]);
});

test('with a prefix, both clusters keep their other keys', async () => {
  const pair = await startPair();
  await run(pair.from, 'MSET user:1 a user:2 b order:1 c');
  await run(pair.to, 'SET order:9 d');
  expect(await move(pair, { prefix: 'user:' })).toMatchObject({ written: 2, isComplete: true });
  expect(await run(pair.to, 'MGET user:1 user:2 order:1 order:9')).toEqual([['a', 'b', null, 'd']]);
  await expect(move(pair, { prefix: 'order:' })).rejects.toMatchObject({
    message: '"b" already has 1 key with the prefix order:. Nothing was done.',
  });
});

test('an interrupted move continues with what is missing, and follows the source', async () => {
  const pair = await startPair();
  await fill(pair.from, 300);
  const interrupt = new AbortController();
  let updates = 0;
  const onProgress = (): void => {
    updates += 1;
    if (updates === 5) interrupt.abort();
  };
  await expect(move(pair, { signal: interrupt.signal, onProgress })).rejects.toThrow(
    /^Interrupted after copying \d+ keys\. To continue, run the same command again\.$/,
  );
  const [held] = (await run(pair.to, 'DBSIZE')) as number[];
  expect(held).toBeGreaterThan(0);
  expect(held).toBeLessThan(300);
  const [copied] = (await run(pair.to, 'RANDOMKEY')) as string[];
  await run(pair.from, `DEL ${copied}`, 'SET new 1');
  const moved = await move(pair);
  expect(moved).toMatchObject({ deleted: 1, isComplete: true });
  expect(moved.written).toBeLessThanOrEqual(301 - held!);
  expect(await run(pair.to, 'DBSIZE', `EXISTS ${copied}`, 'GET new')).toEqual([300, 0, '1']);
  // It is complete, so the target may have keys of its own from now on.
  await expect(move(pair)).rejects.toMatchObject({ code: 'TARGET_NOT_EMPTY' });
});

test('the journal of a newer version is refused by name', async () => {
  const pair = await startPair();
  writeFileSync(`${pair.to.moveJournalFile}.99`, '');
  await expect(move(pair, { wipe: true })).rejects.toMatchObject({
    code: 'HOME_TOO_NEW',
    message: expect.stringContaining('move journal format 99'),
  });
});

test('an incomplete copy is not moved back over its original', async () => {
  const { from, to } = await startPair();
  await fill(from, 300);
  const interrupt = new AbortController();
  await expect(
    move({ from, to }, { signal: interrupt.signal, onProgress: () => interrupt.abort() }),
  ).rejects.toThrow('Interrupted');
  await expect(move({ from: to, to: from }, { wipe: true })).rejects.toMatchObject({
    code: 'UNFINISHED_OPERATION',
  });
  expect(await run(from, 'DBSIZE')).toEqual([300]);
});

test('a move whose source is down leaves no claim on the target', async () => {
  const pair = await startPair();
  await pair.from.control.act('kill', 'all', { timeoutMs: TIMEOUT_MS });
  // The target must answer within the same time, also on a busy machine.
  await expect(move(pair, { timeoutMs: 2000 })).rejects.toThrow(/The move stopped/);
  expect(pair.to.operations).toEqual([]);
  await run(pair.to, 'SET mine 1');
  await pair.from.control.act('start', 'all', { timeoutMs: TIMEOUT_MS });
  await expect(move(pair)).rejects.toMatchObject({ code: 'TARGET_NOT_EMPTY' });
  expect(await run(pair.to, 'GET mine')).toEqual(['1']);
});

test.each(['mine', 'copied'])(
  'a move stops at the key "%s" if a client has written it to the target meanwhile',
  async (key) => {
    const pair = await startPair();
    await run(pair.from, 'SET copied 1');
    beforeEachCopy(pair.to, async () => {
      if ((await run(pair.to, 'DBSIZE'))[0] === 1) await run(pair.to, `SET ${key} precious`);
    });
    for (const attempt of ['first', 'continued']) {
      await expect(move(pair), attempt).rejects.toMatchObject({ code: 'TARGET_NOT_EMPTY' });
      expect(await run(pair.to, `GET ${key}`)).toEqual(['precious']);
    }
  },
);

test('a move without a journal continues if the target has only keys of the source', async () => {
  const pair = await startPair();
  await run(pair.from, 'MSET a 1 b 2');
  await run(pair.to, 'SET a 1');
  pair.to.operations = [{ kind: 'move', command: 'conclave move', from: pair.from.clusterId, prefix: '' }];
  expect(await move(pair)).toMatchObject({ written: 1, isComplete: true });
});

test('an unfinished move is not continued from another cluster or with another prefix', async () => {
  const pair = await startPair();
  await run(pair.to, 'SET k v');
  for (const unfinishedMove of [
    { from: 'an earlier cluster a', prefix: '' },
    { from: pair.from.clusterId, prefix: 'x' },
  ]) {
    pair.to.operations = [{ kind: 'move', command: 'conclave move', ...unfinishedMove }];
    await expect(move(pair)).rejects.toMatchObject({ code: 'TARGET_NOT_EMPTY' });
  }
  await expect(move({ from: pair.to, to: pair.to })).rejects.toMatchObject({ code: 'SAME_CLUSTER' });
});

test('keys that change meanwhile are copied again, and named if they do not stop changing', async () => {
  const pair = await startPair();
  await run(pair.from, 'MSET still 1 busy 0');
  let changesLeft = 3;
  beforeEachCopy(pair.from, async () => {
    if (changesLeft > 0) await run(pair.from, 'INCR busy');
    changesLeft -= 1;
  });
  expect(await move(pair)).toMatchObject({ isComplete: true });
  expect(await run(pair.to, 'GET busy')).toEqual(['3']);

  changesLeft = Number.POSITIVE_INFINITY;
  const moved = await move(pair, { wipe: true });
  expect(moved).toMatchObject({ isComplete: false, names: ['busy'] });
  expect(moved.source.text).not.toBe(moved.target.text);
  changesLeft = 0;
  expect(await move(pair)).toMatchObject({ isComplete: true });
});

test('a move survives the loss of a node, and says how to continue without a majority', async () => {
  const pair = await startPair();
  await fill(pair.from, 300);
  let updates = 0;
  const killAt = (update: number, nodes: string) => (): void => {
    updates += 1;
    if (updates === update) void pair.to.control.act('kill', nodes, { timeoutMs: TIMEOUT_MS });
  };
  expect(await move(pair, { onProgress: killAt(5, 'n1') })).toMatchObject({ isComplete: true });
  expect(await run(pair.to, 'DBSIZE')).toEqual([300]);
  updates = 0;
  await run(pair.from, 'SET more 1');
  await expect(move(pair, { wipe: true, onProgress: killAt(2, 'n2') })).rejects.toMatchObject({
    code: 'NO_QUORUM',
    message: expect.stringMatching(/^The move stopped after copying \d+ keys?: The cluster has no quorum/),
    hint: 'Start some nodes.\nTo continue, run the same command again.',
  });
  await pair.to.control.act('start', 'all', { timeoutMs: TIMEOUT_MS });
  expect(await move(pair)).toMatchObject({ isComplete: true });
});

test('a move avoids nodes that have lost their majority', async () => {
  const pair = await startPair();
  await run(pair.from, 'SET k v');
  for (const cluster of [pair.from, pair.to]) {
    cluster.node('n1').engine.refusal = new ErrorReply('CLUSTERDOWN no majority. Nothing was done');
  }
  expect(await move(pair)).toMatchObject({ written: 1, isComplete: true });
});

/** The connections of one pass, which end with the test. */
async function openSides({ from, to }: Pair): Promise<Sides> {
  const options = { nodes: null, consistency: 'linearizable', timeoutMs: TIMEOUT_MS } as const;
  const [source, target, writer] = [await from.keys(options), await to.keys(options), await to.keys(options)];
  onTestFinished(() => [source, target, writer].forEach((keys) => void keys.close()));
  return {
    source: clusterSource(wholeCopies(source), async () => null),
    target: clusterSource(wholeCopies(target), async () => null),
    journal: to.moveJournalFile,
    loader: new KeyLoader(writer, to.traits),
  };
}

test('a key that expires while the source is read makes no difference', async () => {
  const pair = await startPair();
  const expiresAtMs = Date.now() + 1000;
  for (const cluster of [pair.from, pair.to]) await run(cluster, 'SET k v', `SET soon 1 PXAT ${expiresAtMs}`);
  beforeEachCopy(pair.from, () => eventually(() => expect(Date.now()).toBeGreaterThan(expiresAtMs)));
  const sides = await openSides(pair);
  const compared = await equalize(sides, { scope: () => true, slices: 1, onRead: () => undefined });
  expect(compared.target).toEqual(compared.source);
  expect(compared.source.keys).toBe(1);
  expect(sides.loader.counts).toEqual({ written: 0, deleted: 0, expired: 0 });
});

test('more keys than fit in memory are compared in slices', async () => {
  const pair = await startPair();
  await fill(pair.from, 100);
  await run(pair.to, 'MSET key:1 old extra 1');
  const sides = await openSides(pair);
  const pass = { scope: () => true, slices: 3, onRead: () => undefined };
  await equalize(sides, pass);
  expect(sides.loader.counts).toEqual({ written: 100, deleted: 1, expired: 0 });
  const compared = await equalize(sides, pass);
  expect(sides.loader.counts).toEqual({ written: 100, deleted: 1, expired: 0 });
  expect(compared.target).toEqual(compared.source);
  expect(compared.source.keys).toBe(100);
});

test('the tokens of the target continue above those of the source', async () => {
  const pair = await startPair();
  const [, token] = await run(pair.from, 'LOCK FLOOR 8000000000000000', 'LOCK ACQUIRE a x 60000');
  await move(pair);
  expect(await run(pair.to, 'LOCK ACQUIRE a y 60000')).toEqual([Number(token) + 1]);
});
