/** Waits for a port that the previous process of a node may still be closing. */

import { createServer } from 'node:net';
import { pollUntil } from '../../../base/system/poll.js';
import { FatalError } from '../fatal-error.js';

const CLOSING_MS_MAX = 2000;

/** Throws `PORT_TAKEN` if another program keeps listening there. */
export async function awaitFreePort(port: number): Promise<void> {
  if (await pollUntil({ timeoutMs: CLOSING_MS_MAX }, () => isFree(port))) return;
  throw new FatalError('PORT_TAKEN', `Port ${port} is in use by another process.`);
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => server.close(() => resolve(true)));
  });
}
