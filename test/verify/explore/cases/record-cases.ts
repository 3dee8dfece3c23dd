/** Explores each test of fixtures/shop on a real cluster, and stores the runs that the explorer has asked for. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Supervisor } from '../../../../src/base/process/supervisor.js';
import { LocalClusters } from '../../../../src/cluster/local/local-clusters.js';
import { ReusedCluster } from '../../../../src/verify/explore/suite/reused-cluster.js';
import {
  type Run,
  type RunOrder,
  SuiteRun,
  type TestRun,
} from '../../../../src/verify/explore/suite/suite-run.js';
import { exploreSuite } from '../simulated-suite.js';
import { effectsOf, LABELS } from './labels.js';
import { runName, writeRuns } from './stored-runs.js';

const root = process.cwd();
process.chdir('test/verify/explore/fixtures/shop');
const file = resolve('shop.test.js');
const home = mkdtempSync(join(tmpdir(), 'conclave-'));
const { signal } = new AbortController();
const supervisor = new Supervisor();
const request = {
  engine: 'raft',
  nodes: 1,
  tempo: 'normal',
  endpoint: true,
  wait: true,
} as const;
const clusters = LocalClusters.of({ ...process.env, CONCLAVE_HOME: home });
const cluster = new ReusedCluster(clusters, { cluster: request, faults: [], timeoutMs: 30_000 }, signal);
const runs = new Map<string, TestRun>();

/** Each run notes all that it can, so that it can stand in for any other with the same fault. */
async function run(order: RunOrder): Promise<Run> {
  const orderFor: RunOrder['orderFor'] = (key) => ({ ...order.orderFor(key), readsLifetimes: true });
  const whole = { ...order, orderFor, findsPlaces: true, readsData: true };
  const program = { command: [process.execPath, file], stdio: [], supervisor, signal };
  const result = await new SuiteRun(program, await cluster.forRun(), whole, join(home, 'output')).run();
  for (const [key, test] of result.tests) {
    const [message, printed] = [
      test.message?.replaceAll(root, '') ?? null,
      test.printed.replaceAll(root, ''),
    ];
    runs.set(runName(test.id!.name, orderFor(key)), { ...test, message, printed });
  }
  return result;
}

try {
  for (const [name, label] of Object.entries(LABELS)) {
    const { verdict } = await exploreSuite([], { run, effects: effectsOf(label), tests: [{ file, name }] });
    process.stdout.write(`${name}: ${verdict}\n`);
  }
  writeRuns(runs);
} finally {
  supervisor.dismiss();
  await cluster.close();
  rmSync(home, { recursive: true });
}
