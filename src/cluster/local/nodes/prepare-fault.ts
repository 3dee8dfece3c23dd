/**
 * Prepares faults that take effect at a chosen moment: finds the process and opens the connection beforehand.
 */

import { UserError } from '../../../base/errors/user-error.js';
import { clusterOption } from '../../api/clusters.js';
import type { NodeFault, PreparedFault } from '../../api/control.js';
import { connectToNode } from '../../client/connect-to-node.js';
import type { NodeConnection } from '../../client/node-connection.js';
import { clusterError } from '../../client/translate-errors.js';
import { requireOwnData } from '../faults/require-own-data.js';
import { type ProcessIdentity, signalProcess } from '../processes/process-identity.js';
import { processesOf } from '../processes/stop-nodes.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { clientPassword } from '../registry/password.js';

const ANSWER_MS_MAX = 2000;

/** Throws `NOT_RUNNING` if the node is not running, and `ClientError` if it cannot be reached. */
export async function prepareFault(
  home: Home,
  record: ClusterRecord,
  fault: NodeFault,
  node: string,
): Promise<PreparedFault> {
  const member = record.members.find(({ id }) => id === node);
  const process = processesOf(home, record.name, [node]).get(node)?.[0];
  if (member === undefined || process === undefined) {
    const start = `conclave node start ${node}${clusterOption(record.name)}`;
    throw new UserError('NOT_RUNNING', `${node} is not running.`, `Start it: ${start}`);
  }
  if (fault !== 'isolate') return signals(fault, process);
  requireOwnData(record);
  const password = clientPassword(record);
  return isolation(await connectToNode(member, { password, timeoutMs: ANSWER_MS_MAX }));
}

function signals(fault: 'kill' | 'pause', process: ProcessIdentity): PreparedFault {
  return {
    begin: async () => void signalProcess(process, fault === 'kill' ? 'SIGKILL' : 'SIGSTOP'),
    end: async () => void (fault === 'pause' && signalProcess(process, 'SIGCONT')),
    close: () => undefined,
  };
}

function isolation(connection: NodeConnection): PreparedFault {
  const send = async (action: 'ISOLATE' | 'HEAL'): Promise<void> => {
    const refusal = clusterError(await connection.call(['FAULT', action], ANSWER_MS_MAX), connection.address);
    if (refusal !== null) throw refusal;
  };
  return { begin: () => send('ISOLATE'), end: () => send('HEAL'), close: () => connection.close() };
}
