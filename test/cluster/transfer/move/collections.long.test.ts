/** Collections arrive whole, also after an interruption. */

import { expect, onTestFinished, test } from 'vitest';
import { Progress } from '../../../../src/base/system/progress.js';
import type { Keys } from '../../../../src/cluster/api/keys.js';
import { wholeCopies } from '../../../../src/cluster/transfer/backup/copied-keys.js';
import { KeyLoader } from '../../../../src/cluster/transfer/backup/key-loader.js';
import { PartialKeys } from '../../../../src/cluster/transfer/backup/partial-keys.js';
import { type Moved, runMove } from '../../../../src/cluster/transfer/move/run-move.js';
import { type ArchivedKey, readRecords } from '../../../../src/contracts/archive/record.js';
import { ClusterInProcess } from '../../api/in-process/cluster.js';
import { fillSample, SAMPLE_KEY_COUNT, type Send, viewSample } from '../sample-keys.js';

const OPTIONS = { nodes: null, consistency: 'linearizable', timeoutMs: 20_000 } as const;

interface Side {
  readonly cluster: ClusterInProcess;
  readonly keys: Keys;
  readonly send: Send;
}

async function start(name: string): Promise<Side> {
  const cluster = await ClusterInProcess.start(name, 'raft', 1);
  const keys = await cluster.keys(OPTIONS);
  onTestFinished(() => keys.close());
  return { cluster, keys, send: (command) => keys.send(command) };
}

function move(from: Side, to: Side, wipe = false): Promise<Moved> {
  const request = { from: from.cluster, to: to.cluster, prefix: '', wipe, timeoutMs: OPTIONS.timeoutMs };
  return runMove(request, new AbortController().signal, new Progress(null));
}

/** New connections to the cluster fail at the third RPUSH to the large list. Returns the repair. */
function breakInLargeList({ cluster }: Side): () => void {
  const open = cluster.keys.bind(cluster);
  let pushes = 0;
  cluster.keys = async (options): Promise<Keys> => {
    const keys = await open(options);
    const send = keys.send.bind(keys);
    keys.send = (command, manner) => {
      if (command[0] === 'RPUSH' && command[1] === 'large:list') pushes += 1;
      return pushes < 3 ? send(command, manner) : Promise.reject(new Error('killed'));
    };
    return keys;
  };
  return () => {
    cluster.keys = open;
  };
}

async function expectHalfList({ send }: Side): Promise<void> {
  await expect.poll(() => send(['LLEN', 'large:list'])).toBeGreaterThan(0);
  expect(await send(['LLEN', 'large:list'])).toBeLessThan(1500);
}

test('all types arrive, and a later move copies only the collections that differ', async () => {
  const [from, to] = [await start('a'), await start('b')];
  await fillSample(from.send);
  expect(await move(from, to)).toMatchObject({ written: SAMPLE_KEY_COUNT, isComplete: true });
  expect(await viewSample(to.send)).toEqual(await viewSample(from.send));
  await from.send(['LSET', 'large:list', '1400', 'changed']);
  await to.send(['HSET', 'hash', 'extra', '1']);
  await to.send(['RENAME', 'large:set', 'surplus']);
  expect(await move(from, to, true)).toMatchObject({ written: 3, deleted: 1, isComplete: true });
  expect(await viewSample(to.send)).toEqual(await viewSample(from.send));
});

test('a move that has left half a collection continues', async () => {
  const [from, to] = [await start('a'), await start('b')];
  await fillSample(from.send);
  const repair = breakInLargeList(to);
  await expect(move(from, to)).rejects.toThrow('killed');
  await expectHalfList(to);
  repair();
  expect(await move(from, to)).toMatchObject({ isComplete: true });
  expect(await viewSample(to.send)).toEqual(await viewSample(from.send));
});

test('a restore that continues replaces half a collection, and keeps what clients have written', async () => {
  const [from, to] = [await start('a'), await start('b')];
  await fillSample(from.send);
  const records: ArchivedKey[] = [];
  for await (const { bytes } of (await wholeCopies(from.keys).open()).pieces)
    records.push(...readRecords(bytes));
  const restore = async (part: readonly ArchivedKey[], keepsExisting: boolean): Promise<void> => {
    const keys = await to.cluster.keys(OPTIONS);
    onTestFinished(() => keys.close());
    const partial = new PartialKeys(to.cluster.moveJournalFile, '', async () => undefined);
    const loader = new KeyLoader(keys, to.cluster.traits, undefined, { keepsExisting, partial });
    await loader.discardPartial();
    await loader.load(part);
    await loader.finish();
  };
  const repair = breakInLargeList(to);
  await expect(
    restore(
      records.filter(({ key }) => key === 'large:list'),
      false,
    ),
  ).rejects.toThrow('killed');
  await expectHalfList(to);
  repair();
  await to.send(['SADD', 'integers', '7']);
  await restore(records, true);
  expect(await to.send(['SMISMEMBER', 'integers', '7', '1'])).toEqual([1, 0]);
  for (const { send } of [from, to]) await send(['DEL', 'integers']);
  expect(await viewSample(to.send)).toEqual(await viewSample(from.send));
});
