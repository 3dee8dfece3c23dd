/**
 * Ports for temporary clusters. Each one gets a block that no other temporary cluster of this machine uses, so a node that
 * was killed finds its port free when it starts again. A block belongs to the process that listens on its first port: the
 * system frees it when that process ends for any reason.
 */

import { UserError } from '../../../base/errors/user-error.js';
import { PORT_MAX } from '../../../contracts/settings/cluster-settings.js';
import { PortPool } from '../processes/port-pool.js';
import type { Home } from '../registry/home.js';
import { PORT_DISTANCE, PORTS_OF_NODE_MAX } from '../registry/ports.js';
import { findSetting } from '../settings/settings-sources.js';

/** Above those of other clusters, and below those that systems assign to outgoing connections. */
const FIRST_PORT = 10_000;
/** Enough for the client ports of the largest cluster and of nodes that join it. Its other ports are higher up. */
const BLOCK_PORTS = 20;
const BLOCKS_SIDE_BY_SIDE = PORT_DISTANCE / BLOCK_PORTS;
const ROW_PORTS = PORTS_OF_NODE_MAX * PORT_DISTANCE;

export interface PortBlock {
  /** Where the cluster looks for free ports. */
  readonly firstPort: number;
  release(): void;
}

/** Takes the first free block, at or above the base port that the user has set, if any. */
export async function takePortBlock(home: Home): Promise<PortBlock> {
  const { source, value } = findSetting(home, process.env, 'base-port');
  const start = source === 'built-in' ? FIRST_PORT : Number(value);
  // The cluster has no name yet.
  const pool = new PortPool(home, '');
  for (let number = 0; ; number += 1) {
    const rows = Math.floor(number / BLOCKS_SIDE_BY_SIDE);
    const port = start + rows * ROW_PORTS + (number % BLOCKS_SIDE_BY_SIDE) * BLOCK_PORTS;
    if (port > PORT_MAX - ROW_PORTS) {
      throw new UserError('NO_FREE_PORT', `No free ports for a temporary cluster at or above ${start}.`);
    }
    const holder = pool.isReserved(port) ? null : await home.machine.holdPort(port);
    if (holder !== null) return { firstPort: port + 1, release: holder };
  }
}
