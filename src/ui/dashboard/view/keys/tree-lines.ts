/** The rows of the tree on the screen: branches with their counts and memory, and keys with their details and shards. */

import type { BinaryString } from '../../../../base/resp/reply.js';
import { toBinary } from '../../../../base/text/binary-text.js';
import { formatCount } from '../../../../base/text/count.js';
import { sizeText } from '../../../../base/text/figures.js';
import type { Line, Span } from '../../../../base/text/span.js';
import { textWidth } from '../../../../base/text/text-width.js';
import { entryName } from '../../../../cluster/api/key-index.js';
import { shardOfKey } from '../../../../contracts/shards/slots.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { KeyBrowser } from '../../control/keys/key-browser.js';
import type { ClusterState } from '../../model/cluster-state.js';
import { type KeyDetails, sizeOf, ttlOf } from '../../model/keys/key-details.js';
import { fittedNames, lineOf } from '../../model/keys/key-name.js';
import type { TreeRow } from '../../model/keys/tree-rows.js';
import { shardRows } from '../../model/shards/shard-rows.js';
import { type Column, MARK_COLUMNS, tableLines } from './table.js';

const DETAILS: readonly Column[] = [
  { title: 'TYPE', width: 7 },
  { title: 'SIZE', width: 18 },
  { title: 'TTL', width: 9 },
];
/** In the order by size, it takes the place of the time to live. */
const MEMORY: Column = { title: 'MEMORY', width: 11 };
/** These columns give way, in this order, until the names have their room. */
const DISPENSABLE = ['NODES', 'TTL', 'TYPE', 'SHARD', 'SIZE'];
const KEY_COLUMNS_MIN = 16;
const WIDE_COLUMNS = 110;
/** Deeper rows are indented no further, so that their names keep some room. */
const DEPTH_MAX = 5;

export function treeLines(
  { details, tree }: KeyBrowser,
  state: ClusterState,
  { rows, width }: { readonly rows: number; readonly width: number },
  glyphs: Glyphs,
): readonly Line[] {
  const place = [
    { title: 'SHARD', width: 6 },
    { title: 'NODES', width: width < WIDE_COLUMNS ? 11 : 24 },
  ];
  const { isBySize } = tree;
  const own = isBySize ? DETAILS.with(-1, MEMORY) : DETAILS;
  const others = state.shards === null ? own : [...own, ...place];
  const kept = fittingColumns(others, width);
  const room = roomBeside(kept, width);
  const isKept = [true, ...others.map((column) => kept.includes(column))];
  const screen = tree.screen(rows);
  const leads = screen.rows.map(leadOf);
  const names = namesOf(screen.rows, room - 1 - Math.max(0, ...leads.map(({ length }) => length)), glyphs);
  const cells = screen.rows.map(({ entry }, at): readonly Span[] => {
    const text = `${leads[at]}${names[at]}`;
    const bytes = tree.scan.memory.sizes?.of(entry);
    const memory = bytes === undefined ? [] : [sizeText(bytes)];
    if (typeof entry === 'string') {
      const known = detailCells(details.known.get(entry));
      const shown = isBySize ? known.with(-1, { text: memory.join('') }) : known;
      return [{ text }, ...shown, ...placeCells(entry, state, glyphs)];
    }
    const figures = [formatCount(entry.count, 'key'), ...memory];
    const texts = isBySize ? figures : [figures.join(', ')];
    return [{ text, colour: 'cyan' }, { text: '' }, ...texts.map((figure) => ({ text: figure }))];
  });
  return tableLines(
    [{ title: '  KEY', width: room }, ...kept],
    cells.map((row) => row.filter((_, at) => isKept[at])),
    screen.selected,
    glyphs,
  );
}

function roomBeside(columns: readonly Column[], width: number): number {
  return columns.reduce((left, column) => left - column.width, width - MARK_COLUMNS);
}

function fittingColumns(columns: readonly Column[], width: number): readonly Column[] {
  let kept = columns;
  for (const title of DISPENSABLE) {
    if (roomBeside(kept, width) < KEY_COLUMNS_MIN) kept = kept.filter((column) => column.title !== title);
  }
  return kept;
}

/** Where a name is too long, it and its siblings lose the prefix of their branch, which does not tell them apart. */
function namesOf(rows: readonly TreeRow[], columns: number, { ellipsis }: Glyphs): readonly string[] {
  const tooLong = rows.filter(
    ({ depth, entry }) => depth > 0 && textWidth(lineOf(entryName(entry))) > columns,
  );
  const shortened = new Set(tooLong.map(({ parent }) => parent));
  const names = rows.map(({ entry, parent }) =>
    shortened.has(parent)
      ? toBinary(ellipsis) + entryName(entry).slice(parent.prefix.length - parent.separator.length)
      : entryName(entry),
  );
  return fittedNames(names, columns, ellipsis);
}

function leadOf({ depth, entry, isOpen }: TreeRow): string {
  const sign = isOpen ? '-' : '+';
  return `${'  '.repeat(Math.min(depth, DEPTH_MAX))}${typeof entry === 'string' ? ' ' : sign} `;
}

function detailCells(details: KeyDetails | undefined): readonly Span[] {
  if (details === undefined) return DETAILS.map(() => ({ text: '' }));
  const type: Span =
    details.type === 'none' ? { text: 'gone', colour: 'red' } : { text: details.type, colour: 'cyan' };
  return [type, { text: sizeOf(details) }, { text: ttlOf(details), dim: details.ttlMs === null }];
}

/** The shard and its replicas, the leader first. */
function placeCells(key: BinaryString, state: ClusterState, glyphs: Glyphs): readonly Span[] {
  if (state.shards === null) return [];
  const shard = shardOfKey(key, state.shards);
  const { leader = null, replicas = [] } = shardRows(state)[shard] ?? {};
  const text = [
    ...(leader === null ? [] : [`${glyphs.leader}${leader}`]),
    ...replicas.filter((id) => id !== leader),
  ].join(' ');
  return [{ text: String(shard) }, { text, colour: leader === null ? 'red' : undefined }];
}
