/** The replicas that move, or that the last change of the voters has moved: its three numbers, and each shard with one of its keys. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { formatCount } from '../../../../base/text/count.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { beside, type Line, widthOf } from '../../../../base/text/span.js';
import { shardOfKey } from '../../../../contracts/shards/slots.js';
import { movesVerb } from '../../../cli/clusters/moves-text.js';
import { moveFiguresText } from '../../../ring/move-figures.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import { memberChangeText } from '../../model/member-change.js';
import type { ShardRing, ShownMove } from '../../model/shards/shard-ring.js';

const GAP = 2;

/** At most `rows` lines, but always those of the summary. Moves that do not fit below one another stand in columns, without their keys. */
export function movedLines(
  ring: ShardRing,
  exampleKeys: readonly BinaryString[],
  glyphs: Glyphs,
  { rows, width }: { readonly width: number; readonly rows: number },
): readonly Line[] {
  if (ring.change === null && ring.moves.length === 0) return [];
  const summary = summaryLines(ring);
  const detailed = ring.moves.flatMap((move): readonly Line[] => {
    const key = exampleKeys.find((one) => shardOfKey(one, ring.shards) === move.shard);
    const example = { text: key === undefined ? '' : `  e.g. ${toPrintable(key)}`, dim: true };
    return [[...moveLine(move, glyphs), example], ...reasonLines(move, '  ')];
  });
  const room = Math.max(0, rows - summary.length);
  if (detailed.length <= room) return [...summary, ...detailed];
  const reasons = ring.moves.flatMap((move) => reasonLines(move, `shard ${move.shard}: `));
  return [
    ...summary,
    ...[...columnLines(ring.moves.flatMap(byReplica), glyphs, width, room), ...reasons].slice(0, room),
  ];
}

/** One long move would widen all columns. */
function byReplica(move: ShownMove): readonly ShownMove[] {
  const { from, to } = move;
  return Array.from({ length: Math.max(from.length, to.length) }, (_, at) => ({
    ...move,
    from: from.slice(at, at + 1),
    to: to.slice(at, at + 1),
  }));
}

/** If not all fit, unfinished moves come first, and the last place counts the others. */
function columnLines(
  moves: readonly ShownMove[],
  glyphs: Glyphs,
  width: number,
  rows: number,
): readonly Line[] {
  const cellColumns = Math.max(...moves.map((move) => widthOf(moveLine(move, glyphs)))) + GAP;
  const perRow = Math.max(1, Math.floor((width + GAP) / cellColumns));
  const places = perRow * rows;
  const isDone = ({ progress }: ShownMove): number => Number(progress === 'done');
  const shown =
    moves.length <= places
      ? moves
      : moves.toSorted((one, other) => isDone(one) - isDone(other)).slice(0, Math.max(0, places - 1));
  const more = `${glyphs.ellipsis} ${formatCount(moves.length - shown.length, 'more replica')}`;
  const cells = [
    ...shown.map((move) => moveLine(move, glyphs)),
    ...(shown === moves ? [] : [[{ text: more, dim: true }]]),
  ];
  return Array.from({ length: Math.ceil(cells.length / perRow) }, (_, row) =>
    cells
      .slice(row * perRow, (row + 1) * perRow)
      .reduce((line, cell, at) => beside([line], [cell], at * cellColumns)[0] ?? []),
  );
}

function summaryLines({ change, moves }: ShardRing): readonly Line[] {
  const open = moves.filter(({ progress }) => progress !== 'done').length;
  const progress = `${formatCount(open, 'shard')} still to move`;
  if (change === null) return [[{ text: progress, bold: true }]];
  const title = memberChangeText(change) || 'The voters changed';
  return [
    [{ text: open === 0 ? `${title}:` : `${title}, ${progress}:`, bold: true }],
    ...moveFiguresText(change.figures, open === 0 ? movesVerb(moves) : 'to move').map(
      (text, at): Line => [{ text: `  ${text}`, bold: at === 0 }],
    ),
  ];
}

function moveLine({ from, progress, shard, to }: ShownMove, { arrows }: Glyphs): Line {
  const way =
    to.length === 0
      ? `leaves ${from.join()}`
      : `${from.length === 0 ? 'copy' : from.join()} ${arrows[0]} ${to.join()}`;
  return [
    { text: `shard ${String(shard).padEnd(2)} ` },
    { text: way, colour: 'yellow' },
    { text: ` ${progress}`, bold: progress !== 'done' },
  ];
}

function reasonLines({ reasons = [] }: ShownMove, prefix: string): readonly Line[] {
  return reasons.map((reason) => [{ text: prefix + reason, dim: true }]);
}
