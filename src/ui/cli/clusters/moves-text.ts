/** Which replicas of shards move, as `ring diff` predicts it and changes of the members report it. */
import { formatTable } from '../../../base/text/table.js';
import type { ShardMove } from '../../../contracts/shards/placement.js';

/** Empty if nothing moves. */
export function movesTable(moves: readonly ShardMove[]): string {
  if (moves.length === 0) return '';
  const columns = [{ title: 'SHARD', alignRight: true }, { title: 'FROM' }, { title: 'TO' }];
  return formatTable(
    columns,
    moves.map(({ from, shard, to }) => [String(shard), from.join() || '-', to.join() || '-']),
  );
}
