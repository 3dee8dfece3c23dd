/** Computes how even the measured loads are. */
import { spreadOf } from '../../../protocols/ring/balance.js';
import type { NamedNode } from './node-names.js';

export interface Spread {
  readonly coefficientOfVariation: number;
  readonly maxOverMean: number;
}

/** `loads`: the number of keys of each node; missing nodes have 0. */
export function spread(nodes: readonly NamedNode[], loads: ReadonlyMap<string, number>): Spread {
  const totalWeight = nodes.reduce((weight, node) => weight + node.weight, 0);
  const total = [...loads.values()].reduce((keys, load) => keys + load, 0);
  return spreadOf(
    nodes.map(({ name, weight }) => {
      const fair = (total * weight) / totalWeight;
      return { weight, load: (loads.get(name) ?? 0) / fair };
    }),
  );
}
