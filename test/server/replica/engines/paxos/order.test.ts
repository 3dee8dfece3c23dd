/** What the clients of one node see of two writes if the second is chosen first. */
import { expect, test } from 'vitest';
import type { ReplicaMessage } from '../../../../../src/server/replica/contract/replica-message.js';
import { plain } from '../../../store/machine.js';
import { single, VirtualCluster } from '../../virtual-cluster.js';

const isAboutFirst = (sent: ReplicaMessage): boolean =>
  sent.type === 'paxos' && JSON.stringify(sent).includes('first');

function send(cluster: VirtualCluster, text: string): unknown[] {
  const replies: unknown[] = [];
  const { engine } = cluster.node('n1').replica!;
  const answer = (reply: Parameters<typeof plain>[0]) => void replies.push(plain(reply));
  if (/^(SET|INCRBY) /.test(text)) engine.write(single(text), answer);
  else engine.read(single(text), 'linearizable', answer);
  return replies;
}

test('whoever has seen the second write finds the first, by any kind of request', async () => {
  const cluster = await new VirtualCluster('paxos').restart();
  cluster.isLost = isAboutFirst;
  send(cluster, 'SET first 1');
  expect(await cluster.ask('n1', 'SET second 1', 'GET second')).toEqual(['OK', '1']);
  const looks = ['GET first', 'INCRBY first 0', 'DBSIZE', 'KEYS f*', 'SCAN 0 MATCH f*'].map((text) =>
    send(cluster, text),
  );
  await cluster.pass(50);
  cluster.isLost = () => false;
  await cluster.until(() => looks.every(({ length }) => length > 0));
  expect(looks.flat()).toEqual(['1', 1, 2, ['first'], ['0', ['first']]]);
});

test('a listing during which two writes arrive does not have only the second', async () => {
  const cluster = await new VirtualCluster('paxos').restart();
  const held: ReplicaMessage[] = [];
  cluster.isLost = (sent) => isAboutFirst(sent) || (sent.type === 'survey' && held.push(sent) > 0);
  const listing = send(cluster, 'KEYS *');
  send(cluster, 'SET first 1');
  await cluster.ask('n1', 'SET second 1');
  cluster.isLost = isAboutFirst;
  for (const sent of held) cluster.node('n2').receive('n1', sent);
  await cluster.pass(50);
  cluster.isLost = () => false;
  await cluster.until(() => listing.length > 0);
  expect((listing[0] as string[]).sort()).toEqual(['first', 'second']);
});
