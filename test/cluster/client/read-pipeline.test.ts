/** Reads that are sent together: their order, their failures and the memory that they take. */
import { expect, onTestFinished, test } from 'vitest';
import { ErrorReply, OK, type Words } from '../../../src/base/resp/reply.js';
import { processHost } from '../../../src/base/system/process-host.js';
import { ClusterKeys } from '../../../src/cluster/client/cluster-keys.js';
import { NodeConnection } from '../../../src/cluster/client/node-connection.js';
import { keepsReadsInOrder, ReadPipeline } from '../../../src/cluster/client/read-pipeline.js';
import { ENGINES, type EngineName } from '../../../src/contracts/report/engines.js';
import { type Behaviour, greeting, ListeningNode } from './listening-node.js';

async function open(
  behaviour: Behaviour,
  engine: EngineName = 'raft',
): Promise<{ readonly keys: ClusterKeys; readonly node: ListeningNode }> {
  const node = await ListeningNode.start('n1', greeting(behaviour));
  const options = {
    host: processHost,
    password: null,
    consistency: 'linearizable',
    timeoutMs: 5000,
  } as const;
  const keys = new ClusterKeys({ ...options, members: () => [node.address] }, ENGINES[engine]);
  onTestFinished(async () => {
    keys.close();
    await node.stop();
  });
  return { keys, node };
}

const gets = (...keys: readonly string[]): readonly Words[] => keys.map((key) => ['GET', key]);

test.each([[['SET', 'a', '1']], [['XREAD', 'BLOCK', '0', 'STREAMS', 'a', '$']], [['SELECT', '1']]])(
  'the reads end before %j',
  async (other) => {
    const { keys, node } = await open(([, key]) => key);
    expect(await keys.readAhead([...gets('a', 'b'), other, ...gets('c')])).toEqual(['a', 'b']);
    expect(node.commands).toEqual(['GET', 'GET']);
  },
);

test('a reply behind a failed read is dropped, since it would be older than the repeated read', async () => {
  const { keys } = await open(([, key]) => (key === 'b' ? new ErrorReply('TRYAGAIN later') : key));
  expect(await keys.readAhead(gets('a', 'b', 'c'))).toEqual(['a']);
});

test('reads that could overtake each other are not sent together', async () => {
  expect(keepsReadsInOrder(ENGINES.raft, true)).toBe(false);
  const paxos = await open(() => OK, 'paxos');
  expect(await paxos.keys.readAhead(gets('a', 'b'))).toEqual([]);
  const etcd = await open(([, key]) => key, 'etcd');
  expect(await etcd.keys.readAhead(gets('a', 'b'))).toEqual(['a', 'b']);
});

test('of endless reads, only a bounded number is taken', async () => {
  const { keys } = await open(() => null);
  const endless = function* (): Generator<Words> {
    for (;;) yield ['GET', 'a'];
  };
  for (let round = 0; round < 6; round += 1)
    expect((await keys.readAhead(endless())).length).toBeLessThan(1000);
});

test('large replies end a pipeline early, and make the next one short', async () => {
  const large = Buffer.from(`$${2 ** 20}\r\n${'x'.repeat(2 ** 20)}\r\n`);
  const { node } = await open(() => large);
  const connection = await NodeConnection.open(node.address, { host: processHost, timeoutMs: 60_000 }, {});
  onTestFinished(() => connection.close());
  const pipeline = new ReadPipeline(processHost);
  const reads = gets(...'abcdefghijkl');
  expect((await pipeline.send(connection, reads, 60_000)).length).toBeLessThan(reads.length);
  expect(pipeline.take(reads)).toHaveLength(2);
});
