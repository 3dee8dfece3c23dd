/** A test with Node's own test runner: the same pause does no harm if the writers have fencing tokens. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { connect, startCluster } from 'conclave';
import { FencedPriceWriter } from './fenced-price-writer.js';

let cluster;
let nodes;
let clients;

before(async () => {
  cluster = await startCluster();
  const leader = await cluster.leader();
  nodes = cluster.nodes.filter(({ id }) => id !== leader);
  clients = await Promise.all(
    nodes.map(({ host, port }) => connect(`${host}:${port}`, { timeoutMs: 60_000 })),
  );
});

after(async () => {
  for (const client of clients) await client.close();
  await cluster.stop();
});

test('a writer whose lock has expired does not replace a newer price', async () => {
  const [early, late] = clients.map((client) => new FencedPriceWriter(client));
  await early.lock({ ttlMs: 1000 });

  await cluster.pause(nodes[0].id);
  const delayed = early.write('10');

  await late.lock();
  assert.equal(early.held.signal.aborted, true, 'the early writer has been told');
  assert.equal(await late.write('12'), true);

  await cluster.resume(nodes[0].id);
  assert.equal(await delayed, false);
  assert.equal(await late.read(), '12');
});
