/**
 * Runs Redis's own tests (7.0, external mode) against a node. They need the source code of Redis and `tclsh`:
 * `CONCLAVE_REDIS_SOURCE=/path/to/redis-7.0 npx vitest run test/process/redis-suite.long.test.ts`
 */
import { spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { otherPorts } from '../cluster/local/free-ports.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { Cluster, findProgram, hasProgram } from './cluster.js';

const SOURCE = process.env.CONCLAVE_REDIS_SOURCE ?? '';
const DENYLIST = fileURLToPath(new URL('redis-suite-denylist.txt', import.meta.url));
const ETCD_DENYLIST = fileURLToPath(new URL('../server/etcd/redis-suite-denylist.txt', import.meta.url));
const UNITS = [
  ...['unit/type/string', 'unit/type/incr', 'unit/keyspace', 'unit/expire'],
  ...['unit/scan', 'unit/protocol', 'unit/multi', 'unit/other', 'unit/introspection', 'unit/querybuf'],
];
/** Tests that inspect a Redis process or its files. */
const DENIED_TAGS = '-needs:debug -needs:save -needs:repl -needs:config-maxmemory';
const SUITE_MS_MAX = 1_500_000;
/** The number of tests that a store of strings can pass, and etcd five fewer. */
const PASSED_MIN = 234;
/** How many ports the processes of one suite need for communication. */
const SUITE_PORT_COUNT = 50;
/** How many of these ports are below the one passed to the suite. */
const SUITE_PORTS_BELOW = 32;

const runsSuite = SOURCE !== '' && hasProgram('tclsh');

// Both clusters run in parallel, since the suites mostly wait for replies and for keys to expire.
test.skipIf(!runsSuite)(
  "Redis's own tests pass against the leader of 1 and of 3 (needs CONCLAVE_REDIS_SOURCE and tclsh)",
  async () => {
    // The suite would fail if the leader changed, and a busy machine must not cause that.
    const flags = ['--election-timeout', '3000'];
    const clusters = [await Cluster.up({ nodes: 1, flags }), await Cluster.up({ nodes: 3, flags })];
    await Promise.all(
      clusters.map((cluster, number) => passesSuite(cluster, otherPorts() + number * SUITE_PORT_COUNT)),
    );
  },
  SUITE_MS_MAX + 60_000,
);

test.skipIf(!runsSuite || !hasEtcd)(
  "Redis's own tests pass against a gateway to etcd (needs CONCLAVE_REDIS_SOURCE, tclsh and etcd)",
  async () => {
    const cluster = await Cluster.up({ nodes: 3, flags: ['--engine', 'etcd', '--election-timeout', '3000'] });
    // The first of these ports are those of etcd.
    await passes(cluster.member('n1').clientPort, otherPorts() + SUITE_PORT_COUNT, ETCD_DENYLIST);
  },
  SUITE_MS_MAX + 60_000,
);

async function passesSuite(cluster: Cluster, ownPorts: number): Promise<void> {
  const leader = await cluster.leader();
  await passes(cluster.member(leader.id).clientPort, ownPorts);
  await cluster.converged();
}

/** `denylists`: files with the names of further tests to skip. */
async function passes(port: number, ownPorts: number, ...denylists: string[]): Promise<void> {
  const report = await runSuite(port, ownPorts, denylists);
  const failures = report.split('\n').filter((line) => /^\[(err|exception|timeout)\]/.test(line));
  expect(failures, report.slice(-4000)).toEqual([]);
  expect(report).toContain('All tests passed without errors');
  const passed = report.split('\n').filter((line) => line.startsWith('[ok]'));
  expect(passed.length).toBeGreaterThanOrEqual(PASSED_MIN);
  console.log(`${passed.length} tests of Redis passed`);
}

/**
 * Returns the output of the suite without colours. Runs a copy of the suite, since it writes next to its own
 * files.
 */
async function runSuite(port: number, ownPorts: number, denylists: readonly string[]): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-redis-suite-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  cpSync(join(SOURCE, 'tests'), join(folder, 'tests'), { recursive: true });
  mkdirSync(join(folder, 'src'));
  const denylist = join(folder, 'denylist');
  writeFileSync(denylist, [DENYLIST, ...denylists].map((file) => readFileSync(file, 'utf8')).join('\n'));
  for (const name of ['redis-cli', 'redis-server', 'redis-benchmark']) {
    const program = findProgram(name);
    if (program !== null) symlinkSync(program, join(folder, 'src', name));
  }
  const child = spawn(
    'tclsh',
    [
      'tests/test_helper.tcl',
      ...['--host', '127.0.0.1', '--port', String(port)],
      ...[
        '--baseport',
        String(ownPorts + SUITE_PORTS_BELOW),
        '--portcount',
        String(SUITE_PORT_COUNT - SUITE_PORTS_BELOW),
      ],
      ...['--tags', DENIED_TAGS, '--skipfile', denylist],
      ...UNITS.flatMap((unit) => ['--single', unit]),
    ],
    { cwd: folder, timeout: SUITE_MS_MAX, killSignal: 'SIGKILL', stdio: ['ignore', 'pipe', 'pipe'] },
  );
  const chunks: Buffer[] = [];
  child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
  child.stderr.on('data', (chunk: Buffer) => chunks.push(chunk));
  await new Promise((resolve, reject) => child.on('close', resolve).on('error', reject));
  return Buffer.concat(chunks)
    .toString('utf8')
    .replaceAll(new RegExp(`${String.fromCharCode(27)}\\[[0-9;]*m`, 'g'), '');
}
