/** Gateways with parts so small that a collection of a few elements has several. */
import type { PartSettings } from '../../../../src/server/etcd/parts/part-layout.js';
import type { SimulatedGateway } from '../sim/simulated-gateway.js';
import type { World } from '../sim/world.js';

export const SMALL_PARTS: PartSettings = {
  wholeBytesMax: 12,
  tailBytesMax: 16,
  inlineBytesMax: 100,
  chunkBytes: 150,
  slackBytes: 200,
  sweepMs: 3_600_000,
};

/** Matches the names of all parts, chunks, owners and drafts. */
export const STORED_PART = /^p\/(~parts|parts\/\w+)\//;

export function smallGateway(world: World, parts: Partial<PartSettings> = {}): SimulatedGateway {
  return world.gateway({ parts: { ...SMALL_PARTS, ...parts } });
}

export function items(count: number, word = 'item'): string[] {
  return Array.from({ length: count }, (_, at) => `${word}${at}`);
}
