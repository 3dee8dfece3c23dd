/** Errors blame only the nodes that a command needs, and suggest to start only nodes that can start. */
import { beforeEach, expect, test } from 'vitest';
import { ClientError } from '../../../../src/cluster/api/client-error.js';
import { explainRefusal } from '../../../../src/cluster/local/backend/explain-refusal.js';
import { stopNodes } from '../../../../src/cluster/local/processes/stop-nodes.js';
import type { ClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
import { Desk } from '../memory/desk.js';

let desk: Desk;
let record: ClusterRecord;

beforeEach(async () => {
  desk = new Desk();
  await desk.output('up');
  record = desk.record();
});

const stop = (...ids: string[]) => stopNodes(desk.home, 'default', ids, 1000);

const adviceFor = async (asked: readonly string[] | null = null) => {
  const refusal = new ClientError('NO_QUORUM', 'no leader', 'wait');
  return ((await explainRefusal(refusal, desk.home, record, asked, 0)) as ClientError).hint;
};

test('suggests to start nodes that are down, but not one that lost its data', async () => {
  await stop('n1', 'n2');
  expect(await adviceFor()).toBe('Run: conclave node start n1,n2');
  desk.lose('n2');
  expect(await adviceFor()).toBe('Run: conclave node start n1');
  await stop('n3');
  expect(await adviceFor()).toBe('Run: conclave node start n1,n3');
});

test('suggests doctor if nodes that failed to start are needed', async () => {
  await stop('n2');
  desk.logFailure('n2', 'DISK_FAILURE');
  expect(await adviceFor(['n2'])).toBe('Run: conclave doctor');
  await stop('n1');
  expect(await adviceFor()).toBe('Run: conclave node start n1');
  desk.logFailure('n1', 'DISK_FAILURE');
  expect(await adviceFor()).toBe('Run: conclave doctor');
});

test('suggests to recover from an intact node if the data of the others is lost', async () => {
  await stop('n1', 'n2');
  for (const id of ['n1', 'n2']) desk.lose(id);
  expect(await adviceFor()).toMatch(/Run: conclave recover --from n3$/);
});

test('an unknown outcome blames only nodes that have a replica of its shard', async () => {
  await desk.output('up --nodes 5 --shards 12 -c wide', 'node kill n1 -c wide');
  const backend = desk.clusters.open('wide');
  const explained = (shard: number): Promise<unknown> =>
    backend.explain(
      Object.assign(new ClientError('UNKNOWN_OUTCOME', 'no answer', 'check'), { shard }),
      null,
      0,
    );
  expect(await explained(0)).toMatchObject({ message: expect.stringContaining('n1 crashed') });
  expect(await explained(11)).toMatchObject({ message: 'no answer' });
});
