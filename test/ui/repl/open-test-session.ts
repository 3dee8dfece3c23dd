/** A session with every conclave command, on a cluster within the test process. */
import { onTestFinished } from 'vitest';
import { openSession, type ReplSession } from '../../../src/ui/repl/session/session.js';
import type { SessionOptions } from '../../../src/ui/repl/session/session-options.js';
import { type SettingValues, SWITCHED_OFF } from '../../../src/ui/repl/session/settings.js';
import { ClusterInProcess } from '../../cluster/api/in-process/cluster.js';
import { ClustersInProcess } from '../../cluster/api/in-process/clusters.js';
import { commandsInProcess } from '../cli/commands-in-process.js';

export interface TestSession {
  readonly session: ReplSession;
  readonly cluster: ClusterInProcess;
  readonly clusters: ClustersInProcess;
  /** Runs a line and returns its output, including errors. */
  readonly ask: (line: string) => Promise<string>;
}

const SETTINGS: SettingValues = {
  cluster: 'default',
  consistency: 'linearizable',
  at: null,
  timeout: null,
  mode: 'text',
  timer: 'off',
  output: null,
  ...SWITCHED_OFF,
};

export async function openTestSession(options: Partial<SessionOptions> = {}): Promise<TestSession> {
  const [cluster, table] = await Promise.all([ClusterInProcess.start(), commandsInProcess()]);
  const clusters = ClustersInProcess.with(cluster);
  const session = openSession({
    table,
    clusters,
    settings: { ...SETTINGS },
    timeoutMs: 5000,
    isColoured: false,
    isShown: true,
    progressStream: null,
    ...options,
  });
  onTestFinished(() => session.close());
  return { session, cluster, clusters, ask: async (line) => (await session.run(line)).output };
}
