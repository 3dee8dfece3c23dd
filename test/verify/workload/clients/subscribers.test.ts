/** What subscribers record, and how they find a node. */
import { expect, it, onTestFinished } from 'vitest';
import { PushReply } from '../../../../src/base/resp/reply.js';
import { Subscribers } from '../../../../src/verify/workload/clients/subscribers.js';
import { targetOf } from '../../../process/target.js';
import { listen } from './listening-cluster.js';

const CONFIRMATION = '>3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n';

it('subscribers record the messages of each connection, and move on when their node is lost', async () => {
  const publishing = (id: string) =>
    listen(id, ([, channel = ''], socket) => {
      socket.write(CONFIRMATION);
      return new PushReply(['message', channel, `${channel} of ${id}`]);
    });
  const [first, second] = [await publishing('n1'), await publishing('n2')];
  const subscribers = new Subscribers(targetOf({ members: [first.address, second.address] }), 'news');
  const ending = new AbortController();
  onTestFinished(() => ending.abort());
  const run = subscribers.run(ending.signal);
  const countOn = (id: string): number =>
    subscribers.subscriptions.filter(
      ({ messages, node }) => node === id && messages.join() === `news of ${id}`,
    ).length;
  await expect.poll(() => countOn('n1') + countOn('n2'), { timeout: 30_000 }).toBeGreaterThanOrEqual(3);
  await first.stop();
  await expect.poll(() => countOn('n2'), { timeout: 30_000 }).toBeGreaterThanOrEqual(3);
  ending.abort();
  await run;
});
