/** What a user may not expect of an action on nodes. */
import type { Backend } from '../../../cluster/api/backend.js';
import { clusterOption } from '../../../cluster/api/clusters.js';
import type { NodeAction, NodeActionResult } from '../../../cluster/api/control.js';
import { shardSelectorOf } from '../../../contracts/report/node-names.js';
import { chooseShard } from '../../../contracts/shards/shard-choice.js';

/** A group with fewer voters loses its majority with any one of them, so --rolling refuses it. */
const ROLLING_VOTERS_MIN = 3;

/** With shards, says which group `leader` or `followers` was about. Otherwise empty. */
export function groupNote(
  backend: Backend,
  action: NodeAction,
  selector: string,
  nodes: readonly NodeActionResult[],
): string {
  const ofShard = shardSelectorOf(selector);
  const word = ofShard?.word ?? selector.trim().toLowerCase();
  if (backend.sharding === null || (word !== 'leader' && word !== 'followers')) return '';
  const subject = `${nodes.map(({ id }) => id).join(', ')} ${word === 'leader' ? 'led' : 'followed in'}`;
  if (ofShard !== null) return `${subject} shard ${chooseShard(ofShard.shard, backend.sharding.shards)}.\n`;
  return `${subject} the metadata group, which has no keys. For the shard of a key:\n  conclave node ${action} ${word}:key=KEY${clusterOption(backend)}\n`;
}

/** Empty unless all nodes were restarted together, and could have been one by one. */
export function rollingNote(backend: Backend, selector: string, nodes: readonly NodeActionResult[]): string {
  const voters = Math.min(nodes.length, backend.sharding?.replicas ?? nodes.length);
  const wereRunning = nodes.every(({ outcome }) => outcome === 'restarted');
  if (selector.trim().toLowerCase() !== 'all' || voters < ROLLING_VOTERS_MIN || !wereRunning) return '';
  return `All nodes were down at once. To keep serving during a restart:\n  conclave node restart all --rolling${clusterOption(backend)}\n`;
}
