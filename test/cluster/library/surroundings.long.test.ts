/** What a test does to its own process does not reach its cluster. .ci/package tries other test runners. */
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { runInNewContext } from 'node:vm';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ownEnvironment } from '../../../src/base/process/own-environment.js';
import { libraryHint } from '../../../src/cluster/library/hints.js';
import { startCluster } from '../../../src/cluster/library/index.js';
import { Ring } from '../../../src/protocols/ring/index.js';

test('faults and failover work under fake timers, a false date and the NODE_OPTIONS of an application', async () => {
  vi.stubEnv('NODE_OPTIONS', '--require ./setup.cjs --max-old-space-size=2000');
  vi.useFakeTimers({ now: new Date('2020-01-01') });
  onTestFinished(() => void vi.useRealTimers().unstubAllEnvs());
  await using cluster = await startCluster();
  const leader = await cluster.leader();
  await cluster.fault('isolate', leader, '--for', '60s');
  expect(await cluster.leader()).not.toBe(leader);
  await cluster.heal();
  await cluster.waitFor('converged');
  await cluster.put('greeting', 'hello');
  await cluster.pause('leader');
  expect(await cluster.get('greeting')).toBe('hello');
});

test('a cluster from the CommonJS build lists a node that a command has added', async () => {
  const require = createRequire(import.meta.url);
  const built: { startCluster: typeof startCluster } = require('../../../dist/library/index.cjs');
  await using cluster = await built.startCluster({ nodes: 1 });
  const env = { ...process.env, ...cluster.environment };
  execFileSync(process.execPath, [require.resolve('../../../bin/run.js'), 'node', 'add', '--json'], { env });
  expect(cluster.nodes.map(({ id }) => id)).toEqual(['n1', 'n2']);
  await expect(cluster.kill(Promise.resolve('n1') as never)).rejects.toMatchObject({ code: 'USAGE' });
});

test('a ring takes bytes from another realm', () => {
  const ring = Ring.of(['a']);
  expect(ring.hashOf(runInNewContext('Uint8Array.of(107)'))).toBe(ring.hashOf('k'));
});

test.for([
  ['-r ./setup.cjs --import=tsx --loader "./my loader.js" --inspect-brk', ''],
  ['--max-old-space-size=4096 --require a --use-openssl-ca', '--max-old-space-size=4096 --use-openssl-ca'],
  ['--openssl-config "/a b.cnf" --experimental-vm-modules', '--openssl-config "/a b.cnf"'],
])('of NODE_OPTIONS=%s, nodes get "%s"', ([NODE_OPTIONS, kept]) => {
  expect(ownEnvironment({ NODE_OPTIONS }).NODE_OPTIONS).toBe(kept);
});

test.for([
  [
    'Run: conclave node start n1,n2 ; conclave node resume n3',
    "Run: cluster.start('n1,n2') ; cluster.resume('n3')",
  ],
  ['Run: conclave up', "Run: cluster.start('all')"],
  ['Run: conclave fault heal f1 f2', "Run: cluster.heal('f1', 'f2')"],
  ['End the fault first: conclave fault heal n1', 'End the fault first: cluster.heal()'],
  ['Wait for one with: conclave wait --for leader', "Wait for one with: cluster.waitFor('leader')"],
  ['Allow more time with --timeout.', 'Allow more time with startCluster({ timeoutMs }).'],
  [
    'Run: conclave node start n1 --accept-loss',
    'Run: conclave node start n1 --accept-loss (commands find this cluster with CONCLAVE_HOME=/h, as in cluster.environment)',
  ],
] as const)('the hint "%s" is reworded for the library', ([hint, reworded]) => {
  expect(libraryHint(hint, '/h')).toBe(reworded);
});
