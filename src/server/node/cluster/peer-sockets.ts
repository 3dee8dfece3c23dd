/** The TCP sockets between nodes, and the rest of what this process gives its transport. */

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';
import { processScheduler } from '../../../base/system/process-timeouts.js';
import type { MemberAddress } from '../../../protocols/consensus/types.js';
import type { PeerPort, TransportHost } from '../../peers/transport-options.js';

export const transportHost: TransportHost = {
  scheduler: processScheduler,
  connect: ({ host, port }) => createConnection({ host, port, noDelay: true }),
  random: Math.random,
  randomBytes,
};

export function peerPortAt({ host, peerPort }: MemberAddress): PeerPort {
  const server = createServer({ noDelay: true });
  let opening: Promise<unknown> | undefined;
  return {
    async open(accept, failed) {
      server.on('connection', accept);
      opening = once(server.listen({ host, port: peerPort }), 'listening');
      await opening;
      server.on('error', failed);
    },
    async close() {
      // A port cannot be closed while it is being opened.
      await opening?.catch(() => {});
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
