/** What every runner does with the three exports, while its fake timers stand still in 2020. */
const assert = require('node:assert/strict');

exports.TITLE = 'conclave works under fake timers';
exports.NOW = Date.parse('2020-01-01');
exports.TIMEOUT_MS = 120_000;

exports.scenario = async ({ startCluster, UserError }, { createRaftCore }, { Ring }) => {
  assert.equal(Date.now(), exports.NOW);
  const ring = Ring.of(['a', 'b', 'c']);
  for (const bytes of [Buffer.from('key'), new TextEncoder().encode('key')])
    assert.equal(ring.lookup(bytes), ring.lookup('key'));

  const core = createRaftCore({ id: 'a', voters: ['a', 'b', 'c'], random: Math.random });
  assert.equal(core.role, 'follower');

  const cluster = await startCluster();
  try {
    await cluster.put('greeting', 'hello');
    const paused = await cluster.pause('leader');
    assert.equal(await cluster.get('greeting'), 'hello');
    await cluster.resume(paused);
    const leader = await cluster.leader();
    await cluster.fault('isolate', leader, '--for', '60s');
    assert.notEqual(await cluster.leader(), leader);
    assert.deepEqual(
      cluster.nodes.map(({ id }) => id),
      ['n1', 'n2', 'n3'],
    );
    // A write to the isolated node would have an unknown outcome.
    await cluster.heal();
    await cluster.waitFor('healthy');
    const lock = await cluster.lock('job');
    const changes = cluster.watch({ key: 'greeting' });
    await cluster.put('greeting', 'fenced', { fence: lock });
    assert.equal((await changes.next()).value.value, 'fenced');
    await cluster.exec('LOCK', 'BREAK', 'job');
    if (!lock.signal.aborted) await new Promise((resolve) => lock.signal.addEventListener('abort', resolve));
    assert.equal(lock.signal.reason.code, 'LOCK_LOST');
    await assert.rejects(cluster.kill('n9'), (error) => error instanceof UserError && error instanceof Error);
  } finally {
    await cluster.stop();
  }
};
