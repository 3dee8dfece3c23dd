/** What a simulated process gives a transport in place of sockets and the system's chance. */

import type { Connect } from '../../../../base/host/link.js';
import type { Random } from '../../../../base/random/random.js';
import type { TransportOptions } from '../../../../server/peers/transport-options.js';
import type { Loopback } from '../links/loopback.js';
import type { SimulatedProcess } from '../machine.js';

export const CLUSTER_SECRET = 'ab'.repeat(32);

export function hostAndPort(
  loopback: Loopback,
  process: SimulatedProcess,
  port: number,
  random: Random,
  connect: Connect = (target) => loopback.connect(process, target),
): Pick<TransportOptions, 'host' | 'port'> {
  return {
    host: {
      scheduler: process.scheduler,
      connect,
      random: random.next,
      randomBytes: (length) => Buffer.from(Array.from({ length }, () => random.integer(0, 255))),
    },
    port: {
      open: async (accept) => loopback.listen(port, process, accept, false),
      close: async () => loopback.close(port, process),
    },
  };
}
