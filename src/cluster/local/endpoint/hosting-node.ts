/** The only node of a temporary cluster serves the port of the endpoint itself, which saves each command two hops. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { withFileErrors } from '../../../base/errors/user-error.js';
import { type ProcessIdentity, signalProcess, stateOf } from '../../../base/process/process-identity.js';
import { pollUntil } from '../../../base/system/poll.js';
import { FAULTS_SIGNAL } from '../../../contracts/configuration/configuration.js';
import {
  HOSTING_FILE,
  HOSTING_STAGE_FILE,
  type HostingOrder,
  type HostingStage,
} from '../../../contracts/configuration/hosted-endpoint.js';
import { processesOf } from '../processes/stop-nodes.js';
import type { EndpointSettings } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { writeJson } from '../registry/write-whole.js';

/** The first node of every new cluster has this name. */
export const HOSTING_NODE = 'n1';
const ANSWER_MS_MAX = 3000;

interface Hosting {
  readonly identity: ProcessIdentity;
  readonly order: HostingOrder;
  readonly isListening: boolean;
}

/** Null unless a process of the node has been ordered to host the endpoint, and is still alive. */
export function hostingOf(home: Home, cluster: string): Hosting | null {
  const text = read(home, cluster, HOSTING_FILE);
  if (text === '') return null;
  const order: HostingOrder = JSON.parse(text);
  const identity = processOf(home, cluster);
  if (identity?.pid !== order.pid) return null;
  return { identity, order, isListening: read(home, cluster, HOSTING_STAGE_FILE) === 'listening' };
}

/** Resolves with whether the node listens. It must have started. */
export async function beginHosting(
  home: Home,
  cluster: string,
  { port, standalone }: EndpointSettings,
): Promise<boolean> {
  const identity = processOf(home, cluster);
  if (identity === undefined) return false;
  await send(home, cluster, identity, { pid: identity.pid, port, standalone, stage: 'listening' });
  return hostingOf(home, cluster)?.isListening === true;
}

/** Makes the node give up the port, if it has it. */
export async function endHosting(
  home: Home,
  cluster: string,
  stage: Exclude<HostingStage, 'listening'>,
): Promise<void> {
  const hosting = hostingOf(home, cluster);
  if (hosting !== null && hosting.order.stage !== 'closed')
    await send(home, cluster, hosting.identity, { ...hosting.order, stage });
}

async function send(
  home: Home,
  cluster: string,
  identity: ProcessIdentity,
  order: HostingOrder,
): Promise<void> {
  const file = join(home.nodeFolder(cluster, HOSTING_NODE), HOSTING_FILE);
  withFileErrors(file, () => writeJson(file, order));
  signalProcess(identity, FAULTS_SIGNAL);
  await pollUntil(
    { timeoutMs: ANSWER_MS_MAX },
    () =>
      [order.stage, 'closed'].includes(read(home, cluster, HOSTING_STAGE_FILE)) ||
      stateOf(identity) !== 'running',
  );
}

function processOf(home: Home, cluster: string): ProcessIdentity | undefined {
  return processesOf(home, cluster, [HOSTING_NODE]).get(HOSTING_NODE)?.[0];
}

/** Empty if the file cannot be read. Most clusters do not have it. */
function read(home: Home, cluster: string, name: string): string {
  try {
    return readFileSync(join(home.nodeFolder(cluster, HOSTING_NODE), name), 'utf8');
  } catch {
    return '';
  }
}
