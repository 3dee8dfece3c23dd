/** Takes and tries ports of this computer. */

import { once } from 'node:events';
import { connect, createServer, type Server } from 'node:net';
import { systemErrorCode, UserError } from '../../../base/errors/user-error.js';
import { AWAITING_CONDITION, timeouts } from '../../../base/system/process-timeouts.js';
import { HEALTH_CHECK, healthReply } from '../../endpoint/health-check.js';
import { LOOPBACK } from '../registry/node-ports.js';

export async function isPortFree(port: number): Promise<boolean> {
  try {
    await once((await listenOn(port)).close(), 'close');
    return true;
  } catch (error) {
    if (systemErrorCode(error) !== 'EACCES') return false;
    const hint = 'Choose a higher port with --base-port.';
    throw new UserError('PORT_FORBIDDEN', `You may not listen on port ${port}.`, hint);
  }
}

export async function holdPort(port: number): Promise<(() => void) | null> {
  const server = (await listenOn(port).catch(() => null))?.unref();
  return server ? () => void server.close() : null;
}

function listenOn(port: number): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy()).on('error', reject);
    server.listen({ port, host: LOOPBACK, exclusive: true }, () => resolve(server));
  });
}

export function acceptsConnections(host: string, port: number, timeoutMs: number): Promise<boolean> {
  const socket = connect({ host, port, timeout: timeoutMs });
  return new Promise<boolean>((resolve) => {
    for (const event of ['connect', 'timeout', 'error']) socket.on(event, () => resolve(event !== 'error'));
  }).finally(() => socket.destroy());
}

export function isEndpointAnswering(
  host: string,
  port: number,
  pid: number,
  timeoutMs: number,
): Promise<boolean> {
  const socket = connect({ host, port }).setEncoding('latin1');
  const excuses = AWAITING_CONDITION;
  const timeout = timeouts.start(Math.max(1, timeoutMs), () => socket.destroy(), { excuses });
  socket.write(HEALTH_CHECK);
  return new Promise<boolean>((resolve) => {
    // On a busy machine, the request may come after the endpoint has stopped waiting for it. A node then answers with an error.
    socket.on('data', (reply: string) => resolve(reply === healthReply(pid) || reply.startsWith('-')));
    for (const event of ['error', 'close']) socket.on(event, () => resolve(false));
  }).finally(() => {
    timeout.cancel();
    socket.destroy();
  });
}
