/** This process as the host of conclave's own client or of an endpoint. */

import { setMaxListeners } from 'node:events';
import { connect } from 'node:net';
import { hostname } from 'node:os';
import type { ClientHost } from '../host/client-host.js';
import { proofFor } from './connection-proof.js';
import { randomBytes } from './late-crypto.js';
import { AWAITING_REPLY, processScheduler } from './process-timeouts.js';
import { sleepClocksMs } from './sleep-clocks.js';

export const processHost: ClientHost = {
  ...processScheduler,
  connect: (target) => connect({ ...target, noDelay: true }),
  awaitingReply: AWAITING_REPLY,
  pid: process.pid,
  hostname,
  randomBytes,
  proofFor,
  sleepClocksMs,
  allowManyListeners: (signal) => setMaxListeners(0, signal),
};
