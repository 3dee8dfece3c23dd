/** The marks of CLUSTER NODES for slots that migrate. */

import { slotsOf } from '../../../contracts/shards/slots.js';
import type { Viewer } from '../context/server-context.js';
import { nodeHash } from './node-hash.js';

/** `[slot->-target]` at the source and `[slot-<-source]` at the target. As in Redis, a node has them only in its own line. */
export function migrationMarks(client: Viewer): readonly string[] {
  const { engine, migrations } = client.server;
  if (engine.shards === null || client.endpoint?.host !== undefined) return [];
  const { all } = engine.shards;
  return all.flatMap(({ id, leader }) => {
    const migration = migrations.of(id);
    const other = migration?.isImporting ? leader : (migration?.exportsTo?.id ?? null);
    if (other === null) return [];
    const suffix = `-${migration?.isImporting ? '<' : '>'}-${nodeHash(client, other)}]`;
    const [first, last] = slotsOf(id, all.length);
    return Array.from({ length: last - first + 1 }, (_, at) => `[${first + at}${suffix}`);
  });
}
