/**
 * The states of a connection, and what a gate may decide about its next request.
 *
 *     reading, waiting  -> starting          input has arrived, replies have left, or `resume` was called
 *     starting          -> reading, waiting  no complete request is left, or a gate has stopped the next one
 *     any of these      -> closing           the input has ended, or QUIT, an error, a fault or a drain ends the connection
 *     any               -> closed            the link has closed, or was reset or released
 *
 * A drain is a gate and not a state, because a connection still reads, starts and waits while it drains.
 */

import type { ErrorReply } from '../../../base/resp/reply.js';

/** The gate that has stopped the next request. `connections/gates.ts` describes them in their order. */
type WaitReason = 'fence' | 'room' | 'running' | 'turn' | 'fault' | 'pause' | 'order';

export type ConnectionState =
  /** Every complete request has started, so the connection reads without a limit. */
  | 'reading'
  /** Requests are being started further up the stack. */
  | 'starting'
  /** The connection reads only a limited amount ahead. */
  | `waiting:${WaitReason}`
  /** No more requests start, and input is dropped. The running ones are still answered. */
  | 'closing'
  | 'closed';

/** After `hold`, the gates are asked again later. `close` still sends the earlier replies, and `reset` does not. An error refuses the request. */
export type Verdict = 'pass' | 'hold' | 'close' | 'reset' | ErrorReply;
