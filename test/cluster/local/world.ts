/** A separate home folder with fake nodes for each test; `remove` cleans up everything. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished, vi } from 'vitest';
import { signalProcess } from '../../../src/base/process/process-identity.js';
import type { UpOptions, UpRequest } from '../../../src/cluster/api/clusters.js';
import { LocalBackend } from '../../../src/cluster/local/backend/local-backend.js';
import { findNodeProcesses } from '../../../src/cluster/local/processes/process-table.js';
import { realMachine } from '../../../src/cluster/local/real-machine/real-machine.js';
import { startNode } from '../../../src/cluster/local/real-machine/start-servers.js';
import { Home } from '../../../src/cluster/local/registry/home.js';
import type { StartedCluster } from '../../../src/cluster/local/start/apply-plan.js';
import { bringUp } from '../../../src/cluster/local/start/start-cluster.js';
import type { ClusterSettings } from '../../../src/contracts/settings/cluster-settings.js';

export const FAKE_NODE = fileURLToPath(new URL('./fixtures/fake-node/main.js', import.meta.url));

export class World {
  readonly home = new Home(mkdtempSync(join(tmpdir(), 'conclave-test-')), {
    ...realMachine,
    startNode: async (order) => startNode(order, FAKE_NODE),
  });

  /** How each fake node behaves from now on. */
  behave(behaviours: Readonly<Record<string, string>>): void {
    process.env.FAKE_NODE = JSON.stringify(behaviours);
  }

  up(
    {
      name = 'default',
      password,
      rollback = true,
      wait = true,
      ...settings
    }: ClusterSettings & Partial<UpRequest> = {},
    options: Partial<UpOptions> = {},
  ): Promise<StartedCluster> {
    return bringUp(
      { home: this.home, backendOf: (record) => new LocalBackend(this.home, record) },
      { name, password, rollback, settings: { endpoint: false, ...settings }, wait },
      { timeoutMs: 10_000, isPatient: false, ...options },
    );
  }

  /** The pids of all running nodes in this home folder. */
  pids(): number[] {
    return findNodeProcesses(this.home).map((found) => found.identity.pid);
  }

  remove(): void {
    for (const { identity } of findNodeProcesses(this.home)) signalProcess(identity, 'SIGKILL');
    rmSync(this.home.folder, { recursive: true, force: true, maxRetries: 5 });
    delete process.env.FAKE_NODE;
  }
}

/** Until the test ends, no request times out, so a slow node does not pass for a silent one. Deadlines of whole operations still end. */
export function awaitEveryAnswer(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
}
