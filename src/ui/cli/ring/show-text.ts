/** The output of `ring show`: a drawing, the share of each node, and the balance. */

import { factor, percent } from '../../../base/text/figures.js';
import type { Paint } from '../../../base/text/paint.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { formatTable } from '../../../base/text/table.js';
import type { ShardStatus } from '../../../cluster/api/status.js';
import { type Balance, balanceOf, type Ring } from '../../../protocols/ring/index.js';
import type { Glyphs } from '../../terminal/glyphs.js';
import { NodeStyles } from './node-styles.js';
import { withRingErrors } from './ring-errors.js';
import { drawRing } from './ring-picture.js';

export interface ShownRing {
  readonly hash: string;
  readonly virtualNodes: number;
  readonly tokens: number;
  readonly nodes: ReadonlyArray<{
    readonly name: string;
    readonly weight: number;
    readonly tokens: number;
    readonly share: number;
    readonly load: number;
  }>;
  readonly coefficientOfVariation: number;
  readonly maxOverMean: number;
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
  };
}

/** Further nodes are only counted; `--json` lists all. */
const LISTED_MAX = 100;
const BAR_COLUMNS_MAX = 30;

/** `shards`: those that the ring places, if it is the ring of a cluster with shards. */
export function formatRing(
  ring: Ring,
  shown: ShownRing,
  glyphs: Glyphs,
  paint: Paint,
  shards?: readonly ShardStatus[],
): string {
  const styles = new NodeStyles(ring.nodes.length, glyphs, paint);
  const caption = [
    paint('bold', `${shown.nodes.length} ${shown.nodes.length === 1 ? 'node' : 'nodes'}`),
    `${shown.tokens} tokens`,
    shown.hash,
  ];
  if (shards !== undefined) {
    return `${drawRing(ring, styles, caption)}\n${formatHolders(shown, shards, styles)}\n${formatSlots(shards)}`;
  }
  const hidden = shown.nodes.length - LISTED_MAX;
  const rest = hidden > 0 ? `and ${hidden} more nodes\n` : '';
  return `${drawRing(ring, styles, caption)}\n${formatShares(shown, styles)}${rest}\n${formatBalance(shown)}\n`;
}

/** Loads are bounded, so a node's share of the ring says little about its data. Its replicas do. */
function formatHolders({ nodes }: ShownRing, shards: readonly ShardStatus[], styles: NodeStyles): string {
  const columns = [
    { title: '' },
    { title: 'NODE' },
    { title: 'WEIGHT', alignRight: true },
    { title: 'REPLICAS', alignRight: true },
    { title: 'SHARDS' },
  ];
  const rows = nodes.map(({ name, weight }, rank) => {
    const held = shards.filter(({ replicas }) => replicas.includes(name)).map(({ id }) => id);
    return [styles.mark(rank), name, String(weight), String(held.length), held.join(' ')];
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

function formatShares(shown: ShownRing, styles: NodeStyles): string {
  const columns = [
    { title: '' },
    { title: 'NODE' },
    { title: 'WEIGHT', alignRight: true },
    { title: 'TOKENS', alignRight: true },
    { title: 'SHARE', alignRight: true },
    { title: 'OF FAIR', alignRight: true },
    { title: '' },
  ];
  const largest = shown.nodes.reduce((most, node) => Math.max(most, node.share), 0);
  const rows = shown.nodes
    .slice(0, LISTED_MAX)
    .map((node, rank) => [
      styles.mark(rank),
      toPrintableText(node.name),
      String(node.weight),
      String(node.tokens),
      percent(node.share, 2),
      factor(node.load),
      styles.bar(rank, Math.round((node.share / largest) * BAR_COLUMNS_MAX)),
    ]);
  return formatTable(columns, rows);
}

/** One sentence, without a line break. */
export function formatBalance(balance: Pick<Balance, 'coefficientOfVariation' | 'maxOverMean'>): string {
  const { coefficientOfVariation, maxOverMean } = balance;
  return `standard deviation ${percent(coefficientOfVariation)} of the fair share, fullest node ${factor(maxOverMean)} times its fair share`;
}
