/** What the simulator and `torture` agree on when they check that the loss of one node fails no request. */

import { isError, type Reply } from '../../base/resp/reply.js';

/** The time that a node gets to catch up after a fault. An earlier next fault is not a single one. */
export const CALM_MS = 1_500;

const FAILURES = ['CLUSTERDOWN', 'TRYAGAIN', 'UNKNOWNOUTCOME'] as const;

/** Whether the reply says that the cluster could not serve a request. */
export function isFailure(reply: Reply): boolean {
  return FAILURES.some((code) => isError(reply, code));
}
