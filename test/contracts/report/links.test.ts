import { describe, expect, it } from 'vitest';
import type { LinkCondition } from '../../../src/contracts/faults/faulty-link.js';
import { countVotes, shortfallOf } from '../../../src/contracts/report/leadership.js';
import { cuttersOf, isCutOff, type LinkedNode, linkCondition } from '../../../src/contracts/report/links.js';
import type { Electorates } from '../../../src/contracts/report/membership.js';
import { report } from '../../ui/dashboard/cluster.js';

const VOTERS = [['n1', 'n2', 'n3']] as const;

/** `n1 < n2`: n1 loses messages from n2. `n1 > n2`: n1 loses messages to n2. */
type Cut = readonly [at: string, direction: '<' | '>', peer: string];

function nodes(count: number, ...cuts: readonly Cut[]): readonly LinkedNode[] {
  const ids = Array.from({ length: count }, (_, at) => `n${at + 1}`);
  const condition = (...[at, direction, peer]: Cut): LinkCondition =>
    cuts.some((cut) => cut.join() === [at, direction, peer].join()) ? 'cut' : 'ok';
  return ids.map((id) => ({
    id,
    peers: ids
      .filter((peer) => peer !== id)
      .map((peer) => ({
        ...{ id: peer, connected: true },
        ...{ sending: condition(id, '>', peer), receiving: condition(id, '<', peer) },
      })),
  }));
}

const cutOff = (all: readonly LinkedNode[]): readonly string[] =>
  all.filter((node) => isCutOff(node, all, [all.map(({ id }) => id)])).map(({ id }) => id);

describe('links with faults', () => {
  it('have the worse condition of their two ends, in each direction', () => {
    const [one, two] = nodes(2, ['n2', '<', 'n1']) as [LinkedNode, LinkedNode];
    expect([linkCondition(one, two), linkCondition(two, one)]).toEqual(['cut', 'ok']);
  });

  it('isolate a node that cannot reach a majority, whichever node cut them', () => {
    expect(cutOff(nodes(3, ['n1', '>', 'n2']))).toEqual([]);
    const all = nodes(3, ['n1', '<', 'n3'], ['n2', '>', 'n3']);
    expect([cutOff(all), cuttersOf(['n3'], all)]).toEqual([['n3'], ['n1', 'n2']]);
    expect(cutOff(nodes(1))).toEqual([]);
  });

  it('leave a quorum while one node can exchange messages with a running majority', () => {
    const ring = nodes(3, ['n1', '>', 'n2'], ['n2', '>', 'n3']);
    expect(reachMajority(ring, VOTERS)).toBe(true);
    expect(reachMajority(nodes(3, ['n1', '>', 'n2'], ['n2', '>', 'n3'], ['n3', '>', 'n1']), VOTERS)).toBe(
      false,
    );
    expect(reachMajority(ring.slice(0, 2), VOTERS)).toBe(false);
  });

  it('leave a quorum during a change only if one node reaches both majorities', () => {
    const joint = [['n1', 'n4', 'n5'], ...VOTERS] as const;
    const all = nodes(5);
    const only = (...ids: string[]): readonly LinkedNode[] => all.filter(({ id }) => ids.includes(id));
    expect(reachMajority(only('n1', 'n2', 'n4'), joint)).toBe(true);
    expect(reachMajority(only('n1', 'n2', 'n3'), joint)).toBe(false);
    expect(reachMajority(only('n1', 'n4', 'n5'), joint)).toBe(false);
  });
});

function reachMajority(answering: readonly LinkedNode[], electorates: Electorates): boolean {
  const seen = answering.map((node) => ({ id: node.id, process: 'running', report: report(node) }));
  return shortfallOf(countVotes(seen, electorates)) === 0;
}
