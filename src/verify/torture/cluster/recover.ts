/** Brings a cluster back after the last fault, and compares its replicas. */

import { UserError } from '../../../base/errors/user-error.js';
import { type Backend, controlOf } from '../../../cluster/api/backend.js';
import { type Condition, DIFFERENT_STATES, parseCondition } from '../../../cluster/api/condition.js';
import type { Patience } from '../../../cluster/api/control.js';
import { type ClusterFault, isSameFault } from '../../../cluster/api/faults/fault-control.js';
import { nodesAndProxyOf } from '../../../cluster/api/status.js';
import type { Finding } from '../run.js';

/** A node may have a long log to read. */
const START_MS_MAX = 30_000;

export interface Recovery {
  readonly finding: Finding | null;
  /** Why the replicas could not be compared; null if they were. */
  readonly failure: string | null;
}

/** These errors say that something else on this machine keeps a node from starting. */
const MACHINE_ERRORS: readonly string[] = ['PORT_TAKEN', 'DISK_FULL', 'DISK_READ_ONLY', 'HOME_NOT_WRITABLE'];

/** A node that did not start again after the last fault. */
export interface MissingNode {
  readonly node: string;
  readonly message: string;
  /** Whether the cluster is to blame, and not the machine. */
  readonly isLost: boolean;
}

/**
 * Ends all faults but `earlier` ones, which are not ours, and brings all nodes back. Each must be able to start again, whatever
 * ended it.
 */
export async function endFaults(
  backend: Backend,
  earlier: readonly ClusterFault[],
): Promise<readonly MissingNode[]> {
  const control = controlOf(backend);
  const faults = await control.faults.list();
  const ids = faults.filter((fault) => !earlier.some((one) => isSameFault(one, fault))).map(({ id }) => id);
  if (ids.length > 0) await control.faults.heal({ ids, nodes: null });
  const nodes = nodesAndProxyOf(await backend.describe());
  const missing: MissingNode[] = [];
  for (const { id, process } of nodes) {
    if (process === 'running') continue;
    try {
      await control.act(process === 'paused' ? 'resume' : 'start', id, { timeoutMs: START_MS_MAX });
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      const message = `${id} does not start again. ${error.message}`;
      missing.push({ node: id, message, isLost: !MACHINE_ERRORS.includes(error.code) });
    }
  }
  return missing;
}

/**
 * Waits until all nodes serve and have the same data. `isShared`: other clients write to the cluster, so that replicas may be
 * behind at any time.
 */
export async function recover(backend: Backend, isShared: boolean, patience: Patience): Promise<Recovery> {
  const late = await waitFor(backend, parseCondition('healthy'), patience);
  if (late !== null) return { finding: { type: 'no recovery', message: late }, failure: null };
  if (!backend.traits.hasSharedLog) return { finding: null, failure: null };
  const difference = await waitFor(backend, parseCondition('converged'), patience);
  if (difference === null) return { finding: null, failure: null };
  if (difference.includes(DIFFERENT_STATES)) {
    return { finding: { type: 'replicas differ', message: difference }, failure: null };
  }
  return isShared
    ? { finding: null, failure: `The replicas could not be compared. ${difference}` }
    : { finding: { type: 'no recovery', message: difference }, failure: null };
}

/** Null once the condition holds, or what was missing to the end. */
async function waitFor(backend: Backend, condition: Condition, patience: Patience): Promise<string | null> {
  try {
    await backend.waitFor(condition, patience);
    return null;
  } catch (error) {
    if (error instanceof UserError) return error.message;
    throw error;
  }
}
