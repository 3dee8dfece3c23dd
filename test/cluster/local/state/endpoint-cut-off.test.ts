import { expect, test } from 'vitest';
import { canServe } from '../../../../src/cluster/api/status.js';
import { observeNodes, summarize } from '../../../../src/cluster/local/state/status.js';
import { deskAfter } from '../memory/desk.js';

function withProxyCutOff(nodes: Awaited<ReturnType<typeof observeNodes>>, far: readonly string[]) {
  const peers = far.map((id) => ({ id, connected: true, sending: 'cut', receiving: 'cut' }) as const);
  return nodes.map((node) =>
    node.member.id === 'p1' ? { ...node, report: { ...node.report!, peers } } : node,
  );
}

test('a cluster does not serve while its endpoint is cut off from some shards', async () => {
  const desk = await deskAfter('up --keep-connections --shards 3', 'wait --for healthy');
  await desk.output(
    'leader transfer n1 --shard 0',
    'leader transfer n2 --shard 1',
    'leader transfer n2 --shard 2',
  );
  const record = desk.record();
  const nodes = await observeNodes(desk.home, record);
  const cutOffFrom = (...far: string[]) => {
    const status = summarize(record, withProxyCutOff(nodes, far));
    return [status.shardsCutOff, canServe(status)];
  };
  expect(cutOffFrom('n2')).toEqual([[1, 2], false]);
  expect(cutOffFrom('n3')).toEqual([undefined, true]);
  expect(cutOffFrom('n1', 'n2')).toEqual([[0, 1, 2], false]);
});

test.for(['raft', 'paxos'])(
  'under %s, it does not serve while its endpoint is cut off from a majority',
  async (engine) => {
    const desk = await deskAfter(`up --keep-connections --engine ${engine}`, 'wait --for healthy');
    const nodes = await observeNodes(desk.home, desk.record());
    const cutOffFrom = (...far: string[]) => {
      const status = summarize(desk.record(), withProxyCutOff(nodes, far));
      return [status.endpointCutOff, canServe(status)];
    };
    expect([cutOffFrom('n3'), cutOffFrom('n2', 'n3')]).toEqual([
      [undefined, true],
      [true, false],
    ]);
  },
);
