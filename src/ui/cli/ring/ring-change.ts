/** Computes and formats how many keys a change to the ring moves. */

import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { percent } from '../../../base/text/figures.js';
import type { Paint } from '../../../base/text/paint.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { formatTable } from '../../../base/text/table.js';
import { DEFAULT_REPLICAS } from '../../../contracts/shards/slots.js';
import {
  type Balance,
  balanceOf,
  type Move,
  movementBetween,
  RING_SIZE,
  type Ring,
} from '../../../protocols/ring/index.js';
import { distance } from '../../ring/circle.js';
import { movedByModulo, numberingOf } from '../../ring/modulo.js';
import { unusedName } from '../../ring/what-if.js';
import type { NamedNode } from './node-names.js';
import { withRingErrors } from './ring-errors.js';
import { formatBalance } from './show-text.js';

type Evenness = Pick<Balance, 'coefficientOfVariation' | 'maxOverMean'>;

export interface RingChange {
  /** The fraction of the ring that changes owner. */
  readonly moved: number;
  /** The minimum for the actual shares of the nodes. */
  readonly minimum: number;
  /** The minimum if all shares matched the weights exactly. */
  readonly fairMinimum: number;
  /** The fraction that would change owner under `hash mod N`, which ignores weights. */
  readonly movedByModulo: number;
  readonly moves: ReadonlyArray<Pick<Move, 'from' | 'to' | 'fraction'>>;
  readonly before: Evenness;
  readonly after: Evenness;
  /** With zones, which change no owner: the fraction of the replicas that move, if the preference list of each key has three nodes. */
  readonly replicasMoved?: number;
}

/** The ring with the added and without the removed nodes. Throws a usage error. */
export function changedRing(ring: Ring, added: readonly NamedNode[], removed: readonly string[]): Ring {
  const rest = withRingErrors(() => ring.remove(...removed));
  const names = new Set(rest.nodes.map(({ name }) => name));
  const present = added.find(({ name }) => names.has(name));
  if (present === undefined) return withRingErrors(() => rest.add(...added));
  const unused = unusedName([...ring.nodes, ...added].map(({ name }) => name));
  throw usageError(
    'DUPLICATE_NODE',
    `${quoted(present.name)} is already on the ring.`,
    `Give a new node a new name, such as --add ${unused}${present.weight === 1 ? '' : `:${present.weight}`}. To try another weight for a node, name it in both --remove and --add.`,
  );
}

/** Throws a usage error if the rings cannot be compared, or one of them is empty. */
export function changeBetween(before: Ring, after: Ring): RingChange {
  return withRingErrors(() => {
    const { moved, minimum, fairMinimum, moves } = movementBetween(before, after);
    return {
      moved,
      minimum,
      fairMinimum,
      movedByModulo: movedByModulo(numberingOf(before, after)),
      moves: moves.map(({ from, to, fraction }) => ({ from, to, fraction })),
      before: evenness(before),
      after: evenness(after),
      ...((before.zones ?? after.zones) && { replicasMoved: replicasMovedBetween(before, after) }),
    };
  });
}

/** Between two neighbouring tokens of either ring, both preference lists stay the same. */
function replicasMovedBetween(before: Ring, after: Ring): number {
  const tokens = Uint32Array.from(new Set([...before.table.tokens, ...after.table.tokens])).sort();
  return tokens.reduce((sum, token, at) => {
    const [former = [], present = []] = [before, after].map((ring) =>
      ring.preferenceListAt(token, DEFAULT_REPLICAS),
    );
    const places = distance(tokens.at(at - 1) ?? 0, token) || RING_SIZE;
    return (
      sum + (places / RING_SIZE) * (present.filter((node) => !former.includes(node)).length / present.length)
    );
  }, 0);
}

function evenness(ring: Ring): Evenness {
  const { coefficientOfVariation, maxOverMean } = balanceOf(ring);
  return { coefficientOfVariation, maxOverMean };
}

/** Further moves are only counted; `--json` lists all. */
const LISTED_MAX = 100;

export function formatChange(change: RingChange, paint: Paint): string {
  const { moved, minimum, fairMinimum, moves, before, after, replicasMoved } = change;
  const columns = [{ title: 'FROM' }, { title: 'TO' }, { title: 'OF ALL KEYS', alignRight: true }];
  const largest = [...moves].sort((one, other) => other.fraction - one.fraction).slice(0, LISTED_MAX);
  const rows = largest.map(({ from, to, fraction }) => [
    toPrintableText(from),
    toPrintableText(to),
    percent(fraction, 3),
  ]);
  const rest = moves.length > LISTED_MAX ? `and ${moves.length - LISTED_MAX} smaller moves\n` : '';
  return [
    `${paint('bold', percent(moved, 3))} of all keys move (minimum: ${percent(minimum, 3)}, or ${percent(fairMinimum, 3)} with fair shares)\n`,
    `${percent(change.movedByModulo, 3)} would move with hash mod N\n`,
    replicasMoved === undefined
      ? '\n'
      : `${percent(replicasMoved, 3)} of all replicas move, if each key has ${DEFAULT_REPLICAS}, spread over the zones\n\n`,
    moves.length === 0 ? '' : `${formatTable(columns, rows)}${rest}\n`,
    `before: ${formatBalance(before)}\n`,
    `after:  ${formatBalance(after)}\n`,
  ].join('');
}
