/** Places keys one by one, with and without bounded loads, and counts the keys of each node. */

import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { factor, percent } from '../../../base/text/figures.js';
import { fractionOf } from '../../../base/text/numbers.js';
import type { Paint } from '../../../base/text/paint.js';
import { formatTable } from '../../../base/text/table.js';
import { BoundedLoads, type Ring } from '../../../protocols/ring/index.js';
import { type Spread, spread } from './loads.js';
import { withRingErrors } from './ring-errors.js';
import { keyBatches } from './sample-keys.js';
import { LISTED_MAX } from './show-text.js';

export interface Simulation {
  readonly keys: number;
  readonly excess: number;
  readonly nodes: ReadonlyArray<{
    readonly name: string;
    readonly weight: number;
    /** Keys without a limit. */
    readonly plain: number;
    /** Keys with the limit, and the limit itself. */
    readonly bounded: number;
    readonly capacity: number;
  }>;
  readonly plain: Spread;
  readonly bounded: Spread;
  /** The fraction of keys that the limit moved away from their owner. */
  readonly forwarded: number;
}

/** How far a node may exceed its fair share, such as `0.25`. Throws a usage error. */
export function parseExcess(text: string): number {
  const excess = fractionOf(text);
  if (excess > 0) return excess;
  throw usageError(
    'BAD_EXCESS',
    `${quoted(text)} is not a positive number.`,
    'Use a number above 0, such as --excess 0.25.',
  );
}

/** Throws a usage error if the ring has no nodes. */
export function simulate(ring: Ring, keys: number, excess: number): Simulation {
  const loads = withRingErrors(() => new BoundedLoads(ring, excess));
  const [plain, bounded] = [new Map<string, number>(), new Map<string, number>()];
  let forwarded = 0;
  for (const batch of keyBatches(keys)) {
    for (const key of batch) {
      const [owner, actual] = [ring.lookup(key), loads.assign(key)];
      plain.set(owner, (plain.get(owner) ?? 0) + 1);
      bounded.set(actual, (bounded.get(actual) ?? 0) + 1);
      if (owner !== actual) forwarded += 1;
    }
  }
  return {
    keys,
    excess,
    nodes: ring.nodes.map(({ name, weight }, rank) => ({
      name,
      weight,
      plain: plain.get(name) ?? 0,
      bounded: bounded.get(name) ?? 0,
      // ketama gives a node with a very low weight no tokens.
      capacity: ring.tokenCounts[rank] === 0 ? 0 : loads.capacityOf(name),
    })),
    plain: spread(ring.nodes, plain),
    bounded: spread(ring.nodes, bounded),
    forwarded: forwarded / keys,
  };
}

export function formatSimulation(simulation: Simulation, paint: Paint): string {
  const { nodes, keys, excess, plain, bounded, forwarded } = simulation;
  const columns = [
    { title: 'NODE' },
    { title: 'WEIGHT', alignRight: true },
    { title: 'PLAIN', alignRight: true },
    { title: 'BOUNDED', alignRight: true },
    { title: 'CAPACITY', alignRight: true },
  ];
  const rows = nodes.slice(0, LISTED_MAX).map((node) => [
    node.name,
    String(node.weight),
    // Highlights loads that exceed the limit.
    node.plain > node.capacity ? paint('yellow', String(node.plain)) : String(node.plain),
    node.bounded === node.capacity ? paint('bold', String(node.bounded)) : String(node.bounded),
    String(node.capacity),
  ]);
  const rest = nodes.length > LISTED_MAX ? `and ${nodes.length - LISTED_MAX} more nodes\n` : '';
  return [
    `${keys} keys, no node above ${factor(1 + excess)} times its fair share\n\n`,
    `${formatTable(columns, rows)}${rest}\n`,
    `plain:   ${formatSpread(plain)}\n`,
    `bounded: ${formatSpread(bounded)}; ${percent(forwarded)} of the keys are not on their owner\n`,
  ].join('');
}

function formatSpread({ coefficientOfVariation, maxOverMean }: Spread): string {
  return `standard deviation ${percent(coefficientOfVariation)}, fullest node ${factor(maxOverMean)} times its fair share`;
}
