/** A resting cluster of an earlier release is upgraded only by the commands that say so. */
import { dirname } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { wakeCluster } from '../../src/cluster/local/lifetime/use-cluster.js';
import { FORMATS } from '../../src/contracts/versions/formats.js';
import { readClusterVersion } from '../../src/server/wal/newer-data.js';
import type { Outcome } from '../commands/conclave.js';
import { filesLike, storedProject } from './stored-home.js';

const STORED_VERSION = 6;
const NOTICE = 'Earlier releases can no longer open it.';

interface RestingProject {
  run(line: string): Promise<Outcome>;
  version(): number;
  /** Keeps the cluster awake until the test ends, as an open REPL would. */
  wake(): Promise<void>;
}

async function restingProject(): Promise<RestingProject> {
  const { cluster, conclave, folder } = await storedProject('259053bf-project');
  return {
    run: (line) => conclave.run(line.split(' '), { cwd: folder }),
    version: () => readClusterVersion(dirname(filesLike(conclave, /cluster-version-/)[0])),
    wake: async () => {
      const use = await wakeCluster(conclave.home, cluster, { timeoutMs: 60_000, isPatient: true });
      onTestFinished(async () => void (await use.leave()));
    },
  };
}

test('commands on data keep the version, and dev raises it once on the nodes that they have woken', async () => {
  const { run, version, wake } = await restingProject();
  await wake();
  const { until } = JSON.parse((await run('revisions --json')).stdout);
  expect(await run('put user:2 Alan')).toMatchObject({ code: 0 });
  expect((await run(`rewind ${until.revision} --yes`)).stderr).toMatch(/cannot open it.*conclave upgrade/s);
  expect(version()).toBe(STORED_VERSION);
  expect((await run('dev -- true')).stderr).toContain(NOTICE);
  await expect.poll(version).toBe(FORMATS.clusterVersion.version);
  expect((await run('up')).stderr).not.toContain(NOTICE);
});

test('upgrade raises the version of a resting cluster, and lets it rest again', async () => {
  const { run, version } = await restingProject();
  expect((await run('up --dry-run')).stdout).toContain('Upgrade the data');
  expect((await run('upgrade')).stdout).toContain(NOTICE);
  expect(version()).toBe(FORMATS.clusterVersion.version);
  expect((await run('upgrade')).stdout).toContain('has no running process');
});

test('node start keeps the version of a resting cluster, and up reports that it raises it', async () => {
  const { run, version } = await restingProject();
  expect(await run('node start n1')).toMatchObject({ code: 0 });
  expect(version()).toBe(STORED_VERSION);
  expect(JSON.parse((await run('up --json')).stdout)).toMatchObject({ upgraded: true });
  await expect.poll(version).toBe(FORMATS.clusterVersion.version);
});
