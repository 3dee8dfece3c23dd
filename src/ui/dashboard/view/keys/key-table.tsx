/** The keys on the screen, with their details and, with shards, where each lives. */
import type { ReactElement } from 'react';
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Span } from '../../../../base/text/span.js';
import { shardOfKey } from '../../../../contracts/shards/slots.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { KeyBrowser } from '../../control/keys/key-browser.js';
import type { ClusterState } from '../../model/cluster-state.js';
import { type KeyDetails, sizeOf, ttlOf } from '../../model/keys/key-details.js';
import { fittedNames } from '../../model/keys/key-name.js';
import { shardRows } from '../../model/shards/shard-rows.js';
import { useTheme } from '../theme.js';
import { type Column, MARK_COLUMNS, Table } from './table.js';

const DETAILS: readonly Column[] = [
  { title: 'TYPE', width: 7 },
  { title: 'SIZE', width: 18 },
  { title: 'TTL', width: 9 },
];
/** On a wide screen, the details stay near the names. */
const KEY_COLUMNS_MAX = 90;
const WIDE_COLUMNS = 110;

interface KeyTableProps {
  readonly browser: KeyBrowser;
  readonly state: ClusterState;
  readonly width: number;
  readonly rows: number;
}

export function KeyTable({ browser: { details, list }, rows, state, width }: KeyTableProps): ReactElement {
  const { glyphs } = useTheme();
  const place = [
    { title: 'SHARD', width: 6 },
    { title: 'NODES', width: width < WIDE_COLUMNS ? 11 : 24 },
  ];
  const others = state.shards === null ? DETAILS : [...DETAILS, ...place];
  const room = others.reduce((left, column) => left - column.width, width - MARK_COLUMNS);
  const screen = list.screen(rows);
  const keyColumns = Math.min(KEY_COLUMNS_MAX, room);
  const names = fittedNames(
    screen.rows.map(([key = '']) => key),
    keyColumns - 1,
    glyphs.ellipsis,
  );
  return (
    <Table
      columns={[{ title: 'KEY', width: keyColumns }, ...others]}
      rows={screen.rows.map(([key = ''], at) => [
        { text: names[at] ?? '' },
        ...detailCells(details.known.get(key)),
        ...placeCells(key, state, glyphs),
      ])}
      selected={list.selected - screen.top}
    />
  );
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
