/** Finds endpoints that do not run although their nodes do, or that cannot start. */

import { startEndpoint } from '../../local/endpoint/endpoint-process.js';
import { endpointStatus } from '../../local/endpoint/endpoint-status.js';
import { findNodeProcesses } from '../../local/processes/process-table.js';
import { readableRecords } from '../../local/registry/cluster-record.js';
import { newPortHint, readEndpointPort } from '../../local/registry/endpoint-file.js';
import type { Home } from '../../local/registry/home.js';
import { isPortFree } from '../../local/registry/ports.js';
import { type Problem, problemOfError, underLock } from './findings.js';

export async function findFailedEndpoints(home: Home): Promise<readonly Problem[]> {
  const problems = readableRecords(home).map(({ name }) =>
    examineEndpoint(home, name).catch((error: unknown) => problemOfError(error, name)),
  );
  return (await Promise.all(problems)).filter((problem) => problem !== null);
}

async function examineEndpoint(home: Home, cluster: string): Promise<Problem | null> {
  const port = readEndpointPort(home, cluster);
  const state = endpointStatus(home, cluster)?.process;
  if (port === null || state === 'running') return null;
  if (state !== 'paused' && !(await isPortFree(port))) {
    const message = `The endpoint of "${cluster}" needs port ${port}, but another program is listening there. ${newPortHint(cluster)}`;
    return { finding: { kind: 'taken port', cluster, message, remedy: null }, repair: null };
  }
  if (!findNodeProcesses(home).some((found) => found.cluster === cluster)) return null;
  const message = `The endpoint of "${cluster}" is not running (${state}), so port ${port} does not answer.`;
  return {
    finding: { kind: 'failed endpoint', cluster, message, remedy: 'start the endpoint' },
    repair: underLock(home, cluster, () => startEndpoint(home, cluster)),
  };
}
