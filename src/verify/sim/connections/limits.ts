/** Checks that the buffers and the receipts of a node stay within their limits, and that connections give back all that they held. */

import { OWN_BYTES } from '../../../server/redis/limits/client-memory.js';
import type { Engine } from '../../../server/replica/contract/engine.js';
import { ViolationError } from '../violation.js';
import { LONG_VALUE_BYTES } from './clients/deaf-clients.js';
import type { NodeServer } from './node-server.js';

/** The manual lets replies exceed their limit by half. */
const CEILING_FACTOR = 1.5;

/** Throws `ViolationError`. */
export function checkLimits({ clients, node, process }: NodeServer, memoryBytesMax: number): void {
  if (clients === null) return;
  const { inputBytes, outputBytes, spooledBytes } = clients.memory;
  const engine: Engine | undefined = node.replica?.engine;
  const receipts = engine?.receipts;
  const unsentBytes = [...process.links].reduce((sum, link) => sum + link.writableLength, 0);
  // Each connection has an allowance of its own, and may be in the middle of one more reply.
  const ownBytes = clients.connections * OWN_BYTES + LONG_VALUE_BYTES;
  const uses = [
    ['requests', inputBytes, memoryBytesMax + ownBytes],
    ['replies', Math.max(outputBytes, unsentBytes), CEILING_FACTOR * memoryBytesMax + ownBytes],
    ['spools', spooledBytes, memoryBytesMax + ownBytes + OWN_BYTES],
    ['receipts', receipts?.bytes ?? 0, receipts?.bytesMax ?? 0],
  ] as const;
  for (const [name, bytes, bytesMax] of uses)
    if (bytes > bytesMax)
      throw new ViolationError(
        'limits hold',
        `the ${name} of ${node.id} took ${bytes} bytes, more than ${bytesMax}`,
      );
}

/** What a node still holds although all its clients are gone, as a clause; null if nothing. */
export function leftoverOf({ clients, node, process }: NodeServer): string | null {
  if (clients === null) return null;
  const { expectedBytes, inputBytes, outputBytes, spooledBytes } = clients.memory;
  const connections = Math.max(clients.connections, process.links.size);
  if (connections > 0) return `${node.id} still had ${connections} connections`;
  const isEmpty = [expectedBytes, inputBytes, outputBytes, spooledBytes].every((bytes) => bytes === 0);
  return isEmpty ? null : `${node.id} still counted memory for connections`;
}
