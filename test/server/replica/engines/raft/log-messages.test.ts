import { expect, it } from 'vitest';
import { VirtualCluster } from '../../virtual-cluster.js';

/** Subscribes on a node, and returns the list that its messages are added to. */
async function subscribe(cluster: VirtualCluster, id: string): Promise<string[]> {
  const payloads: string[] = [];
  const failure = await cluster.call<unknown>(id, ({ messages }, done) =>
    messages?.catchUp((error) => {
      messages.listen({
        deliver: ({ payload }) => payloads.push(payload),
        missed: () => payloads.push('gap'),
      });
      done(error);
    }),
  );
  expect(failure).toBeNull();
  return payloads;
}

it('delivers each message once on every node, in order, across a change of leader', async () => {
  const cluster = await new VirtualCluster('raft').restart();
  const received = [
    await subscribe(cluster, 'n1'),
    await subscribe(cluster, 'n2'),
    await subscribe(cluster, 'n3'),
  ];
  await cluster.ask('n3', 'PUBLISH a 1', 'PUBLISH a 2');
  await cluster.lead('n2');
  await cluster.ask('n3', 'PUBLISH a 3');
  await cluster.pass(100);
  expect(received).toEqual(Array(3).fill(['1', '2', '3']));
});

it('has not caught up before it has applied the messages that were answered', async () => {
  const cluster = await new VirtualCluster('raft').restart();
  await cluster.ask('n1', 'PUBLISH a old');
  const received = await subscribe(cluster, 'n3');
  await cluster.ask('n1', 'PUBLISH a new');
  await cluster.pass(100);
  expect(received).toEqual(['new']);
});

it('reports a gap when a snapshot replaces its machine', async () => {
  const cluster = await new VirtualCluster('raft').restart();
  const received = await subscribe(cluster, 'n3');
  cluster.cutOff = 'n3';
  await cluster.ask('n1', ...Array(300).fill(`PUBLISH a ${'x'.repeat(5000)}`));
  await cluster.call<unknown>('n1', (engine, done) => engine.takeSnapshot?.(done));
  cluster.cutOff = null;
  await cluster.pass(1000);
  expect(received).toEqual(['gap']);
});
