/** What a node that drains, the endpoint and the tools agree on. */

import { ErrorReply, type Reply } from '../../base/resp/reply.js';

/**
 * All in milliseconds. A slow machine gives a node more time to finish what has arrived. It never extends the time for which a reply is held
 * back, or for which a client may go on sending.
 */
export interface DrainTimes {
  /** A client that has sent nothing for this long has finished its pipeline. A thread of Ruby can pause for 100 ms between two commands. */
  readonly silenceMs: number;
  /** After this, no reply is held back, a connection ends between any two transactions, and WAIT and LOCK wait no longer. */
  readonly patienceMs: number;
  /** How long a client may be silent in the middle of a request or a transaction. */
  readonly midwayMs: number;
  /** After this, no command starts, not even the rest of a pipeline. */
  readonly inputMs: number;
  /** How long a client may take to read a reply. */
  readonly readMs: number;
  /** The bound of the whole drain. */
  readonly totalMs: number;
}

export const DRAIN_TIMES: DrainTimes = {
  silenceMs: 150,
  patienceMs: 400,
  midwayMs: 1000,
  inputMs: 3000,
  readMs: 4000,
  totalMs: 4000,
};

/** Only conclave's own clients get it. */
export const DRAINING = new ErrorReply('CLUSTERDOWN this node is leaving; ask another one. Nothing was done');

/** The last push to one of conclave's own clients: the commands that are still unanswered have done nothing. */
export const DRAINED = 'drained';

export function isDraining(reply: Reply): boolean {
  return reply instanceof ErrorReply && reply.message === DRAINING.message;
}
