/** This process as the host of conclave's own client or of an endpoint. */

import { setMaxListeners } from 'node:events';
import { hostname } from 'node:os';
import type { ClientHost } from '../host/client-host.js';
import { proofFor } from './connection-proof.js';
import { randomBytes } from './late-crypto.js';
import { AWAITING_REPLY, processScheduler } from './process-timeouts.js';
import { connectSocket } from './secure-link.js';
import { sleepClocksMs } from './sleep-clocks.js';

export const processHost: ClientHost = {
  ...processScheduler,
  connect: connectSocket,
  awaitingReply: AWAITING_REPLY,
  pid: process.pid,
  hostname,
  randomBytes,
  proofFor,
  sleepClocksMs,
  allowManyListeners: (signal) => setMaxListeners(0, signal),
};
