/** The output of `ring show`: a drawing, the share of each node, and the balance. */

import { toBinary } from '../../../base/text/binary-text.js';
import { factor, percent } from '../../../base/text/figures.js';
import type { Paint } from '../../../base/text/paint.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { BLANK, beside, type Line, printedLines } from '../../../base/text/span.js';
import { formatFittingTable, formatTable } from '../../../base/text/table.js';
import { wrapWords } from '../../../base/text/text-width.js';
import type { ClusterStatus, ShardStatus } from '../../../cluster/api/status.js';
import { ringKeyOf } from '../../../contracts/shards/placement.js';
import { shardOfKey } from '../../../contracts/shards/slots.js';
import type { ShardWalk } from '../../../contracts/shards/walks.js';
import {
  type Balance,
  balanceOf,
  type Location,
  type Ring,
  type RingOptions,
} from '../../../protocols/ring/index.js';
import { type CircleSize, circleColumns } from '../../ring/circle.js';
import {
  circleLines,
  colourOfNode,
  EXAMPLE_KEY,
  isCrowded,
  magnifiedLines,
  type RingDrawing,
} from '../../ring/ring-drawing.js';
import { type ShardDrawing, shardCircleLines, skipText, walkLines } from '../../ring/shard-drawing.js';
import { zonedWayLines } from '../../ring/zoned-ring.js';
import type { Glyphs } from '../../terminal/glyphs.js';
import { withRingErrors } from './ring-errors.js';
import { shardWalks } from './shard-lookup.js';

export interface ShownRing extends Omit<Balance, 'nodes'>, Pick<RingOptions, 'zones'> {
  readonly hash: string;
  readonly virtualNodes: number;
  readonly tokens: number;
  readonly nodes: readonly Pick<Balance['nodes'][number], 'name' | 'weight' | 'tokens' | 'share' | 'load'>[];
}

/** Throws a usage error if the ring has no nodes. */
export function showRing(ring: Ring): ShownRing {
  const { nodes, coefficientOfVariation, maxOverMean } = withRingErrors(() => balanceOf(ring));
  return {
    hash: ring.hash,
    virtualNodes: ring.virtualNodes,
    tokens: ring.table.length,
    nodes: nodes.map(({ name, weight, tokens, share, load }) => ({ name, weight, tokens, share, load })),
    coefficientOfVariation,
    maxOverMean,
    ...(ring.zones && { zones: { ...ring.zones } }),
  };
}

/** Further nodes are only counted; `--json` lists all. */
export const LISTED_MAX = 100;
const BAR_COLUMNS_MAX = 30;

const COLUMNS = 79;
const SIZE: CircleSize = { radius: 5 };

/** Where the way of a key starts and ends. With shards, it is the way of the key's shard, which is what the ring places. */
export interface MarkedKey extends Omit<Location, 'owner'> {
  readonly key: string;
  /** The node that has the ring token. */
  readonly node: string;
  readonly shard?: number;
}

export function markKey(ring: Ring, key: string, shards?: readonly ShardStatus[]): MarkedKey {
  const shard = shards && shardOfKey(toBinary(key), shards.length);
  const { hash, owner, token } = ring.locate(shard === undefined ? key : ringKeyOf(shard));
  return { key, hash, token, node: owner, ...(shard === undefined ? {} : { shard }) };
}

/** What the ring of a cluster with shards places, and by which rules. */
type Sharded = Pick<ClusterStatus, 'holders' | 'placementAlgorithm' | 'shards'>;

export function formatRing(
  ring: Ring,
  shown: ShownRing,
  glyphs: Glyphs,
  paint: Paint,
  {
    key = EXAMPLE_KEY,
    sharded,
    columns = Number.POSITIVE_INFINITY,
  }: { columns?: number; key?: string | undefined; sharded?: Sharded | null } = {},
): string {
  const shards = sharded?.shards;
  const marked = markKey(ring, key, shards);
  const names = shown.nodes.map(({ name }) => name);
  const width = Math.min(columns, COLUMNS);
  const { circle, way } = sharded
    ? shardPicture({ walks: shardWalks(ring, sharded), shard: marked.shard ?? 0, names, glyphs }, width)
    : keyPicture(
        { ring, before: null, names, mark: { label: toPrintableText(key), hash: marked.hash }, glyphs },
        width,
      );
  const textAt = circleColumns(SIZE.radius) + 2;
  const isWide = columns >= COLUMNS;
  const text = explanationLines(shown, marked, shards, isWide ? COLUMNS - textAt : columns);
  // If no node answers, the weights are not known, and neither are the reasons.
  const isKnown = !sharded || sharded.holders !== undefined;
  const lines = [...(isWide ? beside(circle, text, textAt) : [...circle, ...text]), ...(isKnown ? way : [])];
  const picture = printedLines(lines, paint).join('\n');
  const coloured: Coloured = (name, text) => paint(colourOfNode(names, name) ?? 'bold', text);
  if (shards !== undefined)
    return `${picture}\n\n${formatHolders(shown, shards, coloured)}\n${formatSlots(shards)}`;
  const hidden = shown.nodes.length - LISTED_MAX;
  const rest = hidden > 0 ? `and ${hidden} more nodes\n` : '';
  const balance = formatBalance(shown).replace(', ', ',\n');
  return `${picture}\n\n${formatShares(shown, glyphs, coloured, columns)}${rest}${balance}\n`;
}

interface Picture {
  readonly circle: readonly Line[];
  /** What stands below the circle. */
  readonly way: readonly Line[];
}

function keyPicture(drawing: RingDrawing, width: number): Picture {
  return {
    circle: circleLines(drawing, SIZE),
    way: drawing.ring.zones
      ? zonedWayLines(drawing, width)
      : isCrowded(drawing.ring)
        ? magnifiedLines(drawing, width)
        : [],
  };
}

function shardPicture(drawing: ShardDrawing, width: number): Picture {
  const reasons = wrapWords(skipText(drawing.walks[drawing.shard] as ShardWalk), width);
  return {
    circle: shardCircleLines(drawing, SIZE),
    way: [...walkLines(drawing, () => null, width), ...reasons.map((text) => [{ text }])],
  };
}

/** Gives a text the colour that a node has in the picture. */
type Coloured = (name: string, text: string) => string;

function explanationLines(
  { hash, nodes, tokens }: ShownRing,
  { key, node, shard }: MarkedKey,
  shards: readonly ShardStatus[] | undefined,
  width: number,
): readonly Line[] {
  const [subject, owner] = [toPrintableText(key), toPrintableText(node)];
  const replicas = shards
    ?.find(({ id }) => id === shard)
    ?.replicas.toSorted()
    .join(', ');
  const way =
    replicas === undefined
      ? `A key goes clockwise from its hash to the next ring token. So ${subject} belongs to ${owner}.`
      : `This ring places shards, not keys. ${subject} is in shard ${shard}. The shard goes clockwise from its hash to the next nodes. Its replicas are now on ${replicas}.`;
  const paragraph = (text: string): readonly Line[] => wrapWords(text, width).map((row) => [{ text: row }]);
  const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
  return [
    BLANK,
    [
      { text: plural(nodes.length, 'node'), bold: true },
      { text: `, ${plural(tokens, 'ring token')}, ${hash}` },
    ],
    BLANK,
    ...paragraph(way),
    BLANK,
    [{ text: 'Mark another key with --key KEY.', dim: true }],
    [{ text: 'A guided tour: conclave demo --ring', dim: true }],
  ];
}

/** Loads are bounded, so a node's share of the ring says little about its data. Its replicas do. */
function formatHolders(
  { nodes, zones }: ShownRing,
  shards: readonly ShardStatus[],
  coloured: Coloured,
): string {
  const columns = [
    { title: 'NODE' },
    ...(zones ? [{ title: 'ZONE' }] : []),
    { title: 'WEIGHT', alignRight: true },
    { title: 'REPLICAS', alignRight: true },
    { title: 'SHARDS' },
  ];
  const rows = nodes.map(({ name, weight }) => {
    const held = shards.filter(({ replicas }) => replicas.includes(name)).map(({ id }) => id);
    return [
      coloured(name, name),
      ...(zones ? [zones[name] ?? '-'] : []),
      String(weight),
      String(held.length),
      held.join(' '),
    ];
  });
  return formatTable(columns, rows);
}

function formatSlots(shards: readonly ShardStatus[]): string {
  const columns = [
    { title: 'SHARD', alignRight: true },
    { title: 'SLOTS' },
    { title: 'REPLICAS' },
    { title: 'LEADER' },
  ];
  const rows = shards.map(({ id, leader, quorum, replicas, slots }) => [
    String(id),
    slots.join('-'),
    replicas.toSorted().join(', '),
    (quorum ? leader : null) ?? 'none',
  ]);
  return formatTable(columns, rows);
}

function formatShares(shown: ShownRing, glyphs: Glyphs, coloured: Coloured, width: number): string {
  const columns = [
    { title: 'NODE' },
    ...(shown.zones ? [{ title: 'ZONE' }] : []),
    { title: 'WEIGHT', alignRight: true },
    { title: 'TOKENS', alignRight: true },
    { title: 'SHARE', alignRight: true },
    { title: 'OF FAIR', alignRight: true },
    { title: '' },
  ];
  const largest = shown.nodes.reduce((most, node) => Math.max(most, node.share), 0);
  const rows = shown.nodes
    .slice(0, LISTED_MAX)
    .map((node) => [
      coloured(node.name, toPrintableText(node.name)),
      ...(shown.zones ? [shown.zones[node.name] ?? '-'] : []),
      String(node.weight),
      String(node.tokens),
      percent(node.share, 2),
      factor(node.load),
      coloured(node.name, glyphs.block.repeat(Math.round((node.share / largest) * BAR_COLUMNS_MAX))),
    ]);
  // The column without a title has the bars.
  return formatFittingTable(columns, rows, width, ['']);
}

/** One sentence, without a line break. */
export function formatBalance(balance: Pick<Balance, 'coefficientOfVariation' | 'maxOverMean'>): string {
  const { coefficientOfVariation, maxOverMean } = balance;
  return `standard deviation ${percent(coefficientOfVariation)} of the fair share, fullest node ${factor(maxOverMean)} times its fair share`;
}
