/** The moment of a backup under Paxos, from the registers of real acceptors. */
import { expect, test } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { ClientError } from '../../../../src/cluster/api/client-error.js';
import { type Acceptor, newestValues } from '../../../../src/cluster/transfer/backup/acceptor-copies.js';
import { type ArchivedPiece, readRecords } from '../../../../src/contracts/archive/record.js';
import type { WriteHold } from '../../../../src/server/replica/contract/engine.js';
import { single, VirtualCluster } from '../../../server/replica/virtual-cluster.js';

async function hold(cluster: VirtualCluster, id: string): Promise<WriteHold> {
  let held: WriteHold | undefined;
  await cluster.call<void>(id, (engine, done) => {
    held = engine.holdWrites?.(done);
  });
  return held!;
}

/** It fails after `piecesMax` pieces. */
function freeze(id: string, held: WriteHold, piecesMax = Number.POSITIVE_INFINITY): Acceptor {
  const { copy, report } = held.freeze!()!;
  async function* pieces(): AsyncGenerator<ArchivedPiece, void> {
    for (let count = 0; count < piecesMax; count += 1) {
      const piece = await new Promise<ArchivedPiece | ErrorReply | null>((resolve) => copy.read(resolve));
      if (piece instanceof ErrorReply) throw piece;
      if (piece === null) return;
      yield piece;
    }
    throw new ClientError('UNREACHABLE', `${id} is gone`, 'start it');
  }
  return { id, report, pieces: pieces() };
}

/** A string is shown by its first letters. `between` runs after each piece. */
async function keysOf(
  acceptors: readonly Acceptor[],
  between = async (): Promise<unknown> => null,
): Promise<string[]> {
  const keys: string[] = [];
  for await (const { bytes } of newestValues(acceptors)) {
    keys.push(
      ...readRecords(bytes).map(({ key, part, value }) => `${key} ${part?.type ?? value.slice(0, 3)}`),
    );
    await between();
  }
  return keys.sort();
}

test('has the newest value of each key once, whichever acceptor lacks it, and none of the later writes', async () => {
  const cluster = await new VirtualCluster('paxos').restart();
  const names = Array.from({ length: 20 }, (_, at) => `k${at}`);
  const setAll = (value: string) =>
    cluster.ask('n1', ...names.map((name) => `SET ${name} ${value.padEnd(10_000, '.')}`));
  await setAll('old');
  await cluster.ask('n1', 'SET deleted 1', 'RPUSH list a b', 'SET brief 1 PX 5');
  cluster.cutOff = 'n2';
  await cluster.ask('n1', 'DEL deleted');
  await setAll('new');
  cluster.cutOff = 'n3';
  await cluster.ask('n1', 'SET only 1');
  await cluster.pass(10);
  cluster.cutOff = null;
  const holds = [await hold(cluster, 'n2'), await hold(cluster, 'n3')];
  const acceptors = [freeze('n2', holds[0]!), freeze('n3', holds[1]!)];
  for (const { release } of holds) release();
  const keys = await keysOf(acceptors, () => setAll('end'));
  expect(keys).toEqual([...names.map((name) => `${name} new`), 'list list', 'only 1'].sort());
});

test('a node that holds no writes cannot make any between the freezing of two acceptors', async () => {
  const cluster = await new VirtualCluster('paxos').restart();
  const holds = [await hold(cluster, 'n2'), await hold(cluster, 'n3')];
  const first = freeze('n2', holds[0]!);
  const { engine } = cluster.node('n1').replica!;
  let isDone = false;
  // Only the frozen acceptor could make a majority for the first write. The second would reach the other one.
  cluster.cutOff = 'n3';
  engine.write(single('SET data 1'), () => {
    cluster.cutOff = null;
    engine.write(single('SET ready 1'), () => {
      isDone = true;
    });
  });
  await cluster.pass(50);
  const second = freeze('n3', holds[1]!);
  for (const { release } of holds) release();
  await cluster.until(() => isDone);
  expect(await keysOf([first, second])).toEqual([]);
});

test('a hold begins once the open writes of its node are chosen, and later ones wait for its end', async () => {
  const cluster = await new VirtualCluster('paxos').restart();
  const { engine } = cluster.node('n1').replica!;
  const answered: string[] = [];
  engine.write(single('SET a 1'), () => answered.push('a'));
  const held = await hold(cluster, 'n1');
  expect(answered).toEqual(['a']);
  engine.write(single('SET b 1'), () => answered.push('b'));
  await cluster.pass(50);
  expect(answered).toEqual(['a']);
  held.release();
  await cluster.until(() => answered.length === 2);
});

test('it goes on without an acceptor only while the others are a majority', async () => {
  const cluster = await new VirtualCluster('paxos').restart();
  await cluster.ask('n1', 'SET a 1');
  const failing = async (...ids: string[]): Promise<string[]> => {
    const acceptors: Acceptor[] = [];
    for (const id of ['n1', 'n2', 'n3']) {
      const held = await hold(cluster, id);
      acceptors.push(freeze(id, held, ids.includes(id) ? 0 : undefined));
      held.release();
    }
    return keysOf(acceptors);
  };
  expect(await failing('n1')).toEqual(['a 1']);
  await expect(failing('n1', 'n2')).rejects.toThrow('n2 is gone');
});
