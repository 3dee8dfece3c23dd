/** Once clocks are right, so is expiry. */
import { describe, expect, it } from 'vitest';
import { single, VirtualCluster } from './virtual-cluster.js';

const HOUR_MS = 3_600_000;

async function expectRightTime(cluster: VirtualCluster): Promise<void> {
  const atMs = cluster.node('n1').clock.wallMs() + 1000;
  await cluster.ask('n1', 'SET relative v PX 1000', `SET absolute v PXAT ${atMs}`);
  await cluster.pass(900);
  expect(await cluster.ask('n2', 'GET relative', 'GET absolute')).toEqual(['v', 'v']);
  await cluster.pass(150);
  expect(await cluster.ask('n1', 'GET relative', 'GET absolute')).toEqual([null, null]);
}

async function writeWithWrongClock(cluster: VirtualCluster, byMs: number): Promise<void> {
  cluster.node('n1').clock.jump(byMs);
  await cluster.lead('n2');
  await cluster.lead('n1');
  await cluster.pass(1000);
  await cluster.ask('n1', 'SET x 1');
  cluster.node('n1').clock.jump(-byMs);
}

describe.each(['raft', 'paxos'] as const)('under %s', (engine) => {
  describe.each([HOUR_MS, -HOUR_MS])('time is right after a step of %i ms', (byMs) => {
    it.each(['at once', 'under another leader', 'after a restart'])('that is healed, %s', async (when) => {
      const cluster = await new VirtualCluster(engine).restart();
      await writeWithWrongClock(cluster, byMs);
      if (when === 'under another leader') await cluster.lead('n3');
      if (when === 'after a restart') await cluster.restart();
      await expectRightTime(cluster);
    });

    it('on all nodes', async () => {
      const cluster = await new VirtualCluster(engine).restart();
      await cluster.ask('n1', 'SET x 1');
      for (const { clock } of cluster.nodes) clock.jump(byMs);
      await expectRightTime(cluster);
    });
  });

  it('an older key has its time to live again, without a write', async () => {
    const cluster = await new VirtualCluster(engine).restart();
    await cluster.ask('n1', 'SET k v EX 7200');
    await writeWithWrongClock(cluster, HOUR_MS);
    expect(await cluster.ask('n1', 'TTL k')).toEqual([7199]);
  });

  it.each([
    ['GET k', 'linearizable', null],
    ['GET k', 'stale', null],
    ['DBSIZE', 'linearizable', 0],
  ] as const)('a key that %s (%s) found expired does not return', async (read, consistency, reply) => {
    const cluster = await new VirtualCluster(engine).restart();
    await cluster.ask('n2', 'SET k v EX 60');
    cluster.node('n1').clock.jump(HOUR_MS);
    await cluster.pass(50);
    expect(await cluster.call('n1', (node, done) => node.read(single(read), consistency, done))).toBe(reply);
    await cluster.pass(50);
    cluster.node('n1').clock.jump(-HOUR_MS);
    expect(await cluster.ask('n3', 'GET k')).toEqual([null]);
  });
});

it('a log that is ahead is set back, also from a snapshot', async () => {
  const cluster = new VirtualCluster('raft');
  await writeWithWrongClock(await cluster.restart(), HOUR_MS);
  for (const { id } of cluster.nodes)
    await cluster.call<unknown>(id, (engine, done) => engine.takeSnapshot?.(done));
  await cluster.restart();
  await expectRightTime(cluster);
});
