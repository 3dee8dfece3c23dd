/** Following the steps of nodes: which nodes report, which do not, and when there are too many steps. */

import { expect, it, onTestFinished } from 'vitest';
import { processHost } from '../../../src/base/system/process-host.js';
import type { NodeAddress } from '../../../src/cluster/api/backend.js';
import { type StepOptions, StepStream } from '../../../src/cluster/client/follow-steps.js';
import { eventually } from '../../eventually.js';
import { type Host, startHost } from '../../server/redis/harness.js';
import { deadAddress } from './listening-node.js';

const addressOf = (host: Host, id = 'n1'): NodeAddress => ({ id, host: '127.0.0.1', clientPort: host.port });

/** Reports no other members, since their ports would not belong to this test. */
const startAlone = (): Promise<Host> => startHost({ information: { members: () => [] } });

async function follow(
  members: readonly NodeAddress[],
  options: Partial<StepOptions> = {},
): Promise<StepStream> {
  const stream = await StepStream.open({
    host: processHost,
    members,
    password: null,
    timeoutMs: 2000,
    clusterId: 'cluster-1',
    engine: 'raft',
    ...options,
  });
  onTestFinished(() => stream.close());
  return stream;
}

it('collects the steps of running nodes, and detects stopped ones', async () => {
  const host = await startAlone();
  const stream = await follow([addressOf(host), await deadAddress('n2')]);
  expect([stream.presenceOf('n1'), stream.presenceOf('n2')]).toEqual(['followed', 'down']);
  const client = await host.connect();
  await client.call('SET k v');
  await eventually(() => expect(stream.steps.at(-1)).toMatchObject({ type: 'replySent', node: 'n1' }));
  expect(stream.lost).toEqual([]);
});

it('follows members that only the nodes report', async () => {
  const down = await deadAddress('n4');
  const host = await startHost({ information: { members: () => [{ ...down, peerPort: 1 }] } });
  const stream = await follow([addressOf(host)]);
  expect([stream.presenceOf('n1'), stream.presenceOf('n4')]).toEqual(['followed', 'down']);
});

it('ignores a node of another cluster, and a node with another name', async () => {
  const host = await startAlone();
  const stranger = await follow([addressOf(host)], { clusterId: 'another' });
  expect(stranger.presenceOf('n1')).toBe('silent');
  const other = await follow([addressOf(host, 'n2')]);
  expect(other.presenceOf('n2')).toBe('silent');
  const client = await host.connect();
  await client.call('SET k v');
  expect(host.steps.isFollowed).toBe(false);
  expect([...stranger.steps, ...other.steps]).toEqual([]);
});

it('disconnects a node that reports too many steps, and lists it as lost', async () => {
  const host = await startAlone();
  const stream = await follow([addressOf(host)], { stepsMax: 3 });
  const client = await host.connect();
  for (let each = 0; each < 3; each += 1) await client.call(`SET k ${each}`);
  await eventually(() => expect(stream.lost).toEqual(['n1']));
  expect(stream.presenceOf('n1')).toBe('silent');
  expect(stream.steps).toHaveLength(3);
  await eventually(() => expect(host.steps.isFollowed).toBe(false));
});

it('lists a node that stopped as lost', async () => {
  const host = await startAlone();
  const stream = await follow([addressOf(host)]);
  await host.server.close();
  await eventually(() => expect(stream.lost).toEqual(['n1']));
});

it('does not list nodes as lost after closing, and leaves no connection to an ignored node', async () => {
  const host = await startAlone();
  const stream = await follow([addressOf(host)]);
  await eventually(async () => expect(host.server.connections).toBe(1));
  stream.close();
  await eventually(async () => expect(host.server.connections).toBe(0));
  expect(stream.lost).toEqual([]);
  await follow([addressOf(host)], { clusterId: 'another' });
  await eventually(async () => expect(host.server.connections).toBe(0));
});
