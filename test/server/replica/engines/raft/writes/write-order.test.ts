/** The writes of a follower take effect once and in order, whatever happens to single messages. n1 leads, and n2 forwards. */
import { expect, it } from 'vitest';
import type { ReplicaMessage } from '../../../../../../src/server/replica/contract/replica-message.js';
import { plain } from '../../../../store/machine.js';
import { single, VirtualCluster } from '../../../virtual-cluster.js';

async function start() {
  const cluster = await new VirtualCluster('raft').restart();
  const replies: Record<string, unknown> = {};
  const caught: ReplicaMessage[] = [];
  return {
    cluster,
    replies,
    /** Catches the next messages of a type. */
    catchNext: (type: ReplicaMessage['type'], count = 1) => {
      const until = caught.length + count;
      cluster.isLost = (message) =>
        message.type === type && caught.length < until && caught.push(message) > 0;
    },
    deliverFirstCaught: () => cluster.node('n1').receive('n2', caught[0]!),
    push: async (item: string) => {
      cluster.node('n2').replica?.engine.write(single(`RPUSH l ${item}`), (reply) => {
        replies[item] = plain(reply);
      });
      await cluster.pass(1);
    },
    finalList: async () => {
      await cluster.pass(1000);
      return (await cluster.ask('n2', 'LRANGE l 0 -1'))[0];
    },
  };
}

it('a write waits for an earlier one that it has overtaken', async () => {
  const { catchNext, deliverFirstCaught, finalList, push } = await start();
  catchNext('forward');
  await push('a');
  await push('b');
  deliverFirstCaught();
  expect(await finalList()).toEqual(['a', 'b']);
});

it('a missing write is sent again until it arrives, and its late copy is ignored', async () => {
  const { catchNext, cluster, deliverFirstCaught, finalList, push, replies } = await start();
  catchNext('forward');
  await push('a');
  catchNext('forwardGap', 2);
  await push('b');
  await cluster.pass(300);
  deliverFirstCaught();
  expect([await finalList(), replies]).toEqual([['a', 'b'], { a: 1, b: 2 }]);
});

it('a write of unknown outcome does not land after a later one', async () => {
  const { catchNext, cluster, deliverFirstCaught, finalList, push, replies } = await start();
  catchNext('forward');
  await push('a');
  cluster.isLost = ({ type }) => type === 'forwardReminder';
  await cluster.until(() => 'a' in replies);
  await push('b');
  deliverFirstCaught();
  expect([await finalList(), replies]).toEqual([['b'], { a: expect.stringContaining('UNKNOWN'), b: 1 }]);
});

it('a write that waits for a missing one continues once that is given up', async () => {
  const { catchNext, cluster, finalList, push, replies } = await start();
  catchNext('forward');
  await push('a');
  catchNext('forwardGap', Infinity);
  await cluster.pass(2900);
  await push('b');
  await cluster.until(() => 'a' in replies);
  catchNext('forwardGap', 0);
  expect([await finalList(), replies.b]).toEqual([['b'], 1]);
});

it('a transfer that fails changes no order and refuses no write', async () => {
  const { catchNext, cluster, finalList, push, replies } = await start();
  cluster.isolated.add('n3');
  cluster.node('n1').transferLeadership('n3');
  await cluster.pass(1);
  catchNext('forwardReply');
  await push('a');
  await cluster.pass(500);
  await push('b');
  expect([await finalList(), replies.b]).toEqual([['a', 'b'], 2]);
});
