/**
 * Faults that destroy acknowledged data of a node. Consensus survives this only while other nodes still have
 * the data, so only one node at a time is damaged, and only if the others are a majority.
 */
import { isQuorum } from '../../../protocols/consensus/quorum.js';
import type { Loss } from '../../../server/wal/loss.js';
import type { SimulatedNode } from '../simulated-node.js';
import { drawTarget, type FaultKind } from './fault.js';

export function damaging({
  name,
  summary,
  of,
}: {
  readonly name: string;
  readonly summary: string;
  readonly of: Loss['of'];
}): FaultKind {
  return {
    name,
    summary,
    draw: (random, nodes) => ({ target: drawTarget(random, nodes), amount: 0 }),
    begin({ struck, all, random }) {
      const [node] = struck;
      if (node === undefined || !mayBeDamaged(node, all)) return () => {};
      node.kill();
      node.damage(of, random.next);
      return () => node.start();
    },
  };

  function mayBeDamaged(node: SimulatedNode, all: readonly SimulatedNode[]): boolean {
    const others = all.filter((other) => other.isDeployed && other !== node);
    const areOthersIntact = !others.some(({ isDamaged }) => isDamaged);
    const areOthersEnough = [node, ...others].every(({ configuration }) =>
      isQuorum(configuration, (id) => id !== node.id),
    );
    return node.isDeployed && areOthersIntact && areOthersEnough && node.recoversFrom.includes(of);
  }
}
