/** Calls that wait for a lock on a node that has no replica of its shard. */
import { expect, it } from 'vitest';
import {
  type LockRequest,
  parseLockRequest,
} from '../../../../../src/server/replica/contract/lock-request.js';
import { plain } from '../../../store/machine.js';
import { ShardedNodes } from './sharded-nodes.js';

it('a waiter gets a lock that was released while its node had no stream of changes', async () => {
  const nodes = await new ShardedNodes(2, 1, 1).up();
  const holder = nodes.state(0).leader as string;
  const outsider = nodes.ids.find((id) => id !== holder) as string;
  const lock = async (id: string, text: string) => {
    const replies: unknown[] = [];
    const request = parseLockRequest(text.split(' ')) as LockRequest;
    nodes.node(id).engine.locks.run(request, (reply) => replies.push(plain(reply)));
    await nodes.pass(20);
    return replies;
  };
  const [token] = await lock(holder, 'LOCK ACQUIRE k a 9000');
  nodes.carries = ({ message }) => message.type !== 'shard' || message.message.type !== 'stream';
  const waiter = await lock(outsider, 'LOCK ACQUIRE k b 9000 WAIT 5000');
  await lock(holder, 'LOCK RELEASE k a');
  expect(waiter).toEqual([]);
  nodes.carries = () => true;
  await nodes.until(() => waiter.length > 0);
  expect(waiter).toEqual([expect.any(Number)]);
  expect(waiter[0]).toBeGreaterThan(Number(token));
});
