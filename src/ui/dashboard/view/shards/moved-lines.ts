/** What the last change of the voters has moved: the share of the keys, and each shard with one of its keys. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { formatCount } from '../../../../base/text/count.js';
import { toPrintable } from '../../../../base/text/printable.js';
import type { Line } from '../../../../base/text/span.js';
import type { ShardMove } from '../../../../contracts/shards/moves.js';
import { shardOfKey } from '../../../../contracts/shards/slots.js';
import { keysMovedText, replicasMovedText } from '../../../cli/clusters/moves-text.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { ClusterState } from '../../model/cluster-state.js';
import { memberChangeText } from '../../model/member-change.js';

/** At most `rows` lines, but always the two of the summary. Moves with a reason come first, because they are the surprising ones. */
export function movedLines(
  { placement }: ClusterState,
  exampleKeys: readonly BinaryString[],
  glyphs: Glyphs,
  rows: number,
): readonly Line[] {
  if (!placement?.change) return [];
  const { change, shards } = placement;
  const lines: Line[] = [
    [
      {
        text: `${memberChangeText(change) || 'The voters changed'}: ${replicasMovedText(change.moves)}`,
        bold: true,
      },
    ],
    [{ text: `  ${keysMovedText(change.moves, shards)}` }],
  ];
  const keyOf = ({ shard }: ShardMove): BinaryString | undefined =>
    exampleKeys.find((key) => shardOfKey(key, shards) === shard);
  const rank = (move: ShardMove): number =>
    move.reasons !== undefined ? 0 : keyOf(move) !== undefined ? 1 : 2;
  const moves = change.moves.toSorted((one, other) => rank(one) - rank(other));
  for (const [at, move] of moves.entries()) {
    const own = moveLines(move, keyOf(move), glyphs);
    const isLast = at === moves.length - 1;
    if (lines.length + own.length + (isLast ? 0 : 1) > rows) {
      const more = formatCount(moves.length - at, at === 0 ? 'shard' : 'more shard');
      return lines.length < rows ? [...lines, [{ text: `  ${glyphs.ellipsis} ${more}`, dim: true }]] : lines;
    }
    lines.push(...own);
  }
  return lines;
}

function moveLines(
  { from, reasons = [], shard, to }: ShardMove,
  key: BinaryString | undefined,
  { arrows }: Glyphs,
): readonly Line[] {
  const way =
    to.length === 0
      ? `left ${from.join()}`
      : `${from.length === 0 ? 'copied' : from.join()} ${arrows[0]} ${to.join()}`;
  const move: Line = [
    { text: `  shard ${String(shard).padEnd(2)} ` },
    { text: way, colour: 'yellow' },
    { text: key === undefined ? '' : `  e.g. ${toPrintable(key)}` },
  ];
  return [move, ...reasons.map((text): Line => [{ text: `    ${text}`, dim: true }])];
}
