/** Which replicas of shards move, as `ring diff` predicts it and changes of the members report it. */

import { formatCount } from '../../../base/text/count.js';
import { formatTable } from '../../../base/text/table.js';
import { replicasMoved, type ShardMove } from '../../../contracts/shards/moves.js';

/** Empty if nothing moves. */
export function movesTable(moves: readonly ShardMove[]): string {
  if (moves.length === 0) return '';
  const why = moves.some(({ reasons }) => reasons !== undefined) ? [{ title: 'WHY' }] : [];
  const columns = [{ title: 'SHARD', alignRight: true }, { title: 'FROM' }, { title: 'TO' }, ...why];
  const rows = moves.map(({ from, reasons = [], shard, to }) =>
    [String(shard), from.join() || '-', to.join() || '-', reasons.join('; ')].slice(0, columns.length),
  );
  return formatTable(columns, rows);
}

/** Such as `8 replicas moved`. */
export function replicasMovedText(moves: readonly ShardMove[]): string {
  return `${formatCount(replicasMoved(moves), 'replica')} ${movesVerb(moves)}`;
}

/** With no more nodes than replicas, a change only adds or drops some. */
export function movesVerb(moves: readonly ShardMove[]): 'added' | 'dropped' | 'moved' {
  const lacks = (side: 'from' | 'to'): boolean =>
    moves.length > 0 && moves.every((move) => move[side].length === 0);
  return lacks('from') ? 'added' : lacks('to') ? 'dropped' : 'moved';
}
