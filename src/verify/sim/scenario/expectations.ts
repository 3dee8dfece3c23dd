/** Checks the expectations of a scenario. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { toPrintable } from '../../../base/text/printable.js';
import { leaderIn, type NodeView, type Snapshot } from './frame.js';
import type { Expectation } from './language/scenario.js';
import { badLine } from './language/words.js';

/** What was found instead; null if the expectation holds. Throws a usage error if it names a node that does not exist. */
export function unexpected(expectation: Expectation, snapshot: Snapshot): string | null {
  const found = observed(expectation, snapshot) ?? 'none';
  return found === expectation.wanted ? null : toPrintable(found);
}

function observed({ key, node: id, subject }: Expectation, snapshot: Snapshot): BinaryString | null {
  const { chosen, nodes, requests } = snapshot;
  const node = id === null ? mostAdvanced(nodes) : nodes.find((each) => each.id === id);
  if (node === undefined)
    throw badLine(`There is no node ${id}.`, `Choices: ${nodes.map((each) => each.id).join(', ')}.`);
  const { raft } = node;
  const register = node.registers.find((each) => each.key === key);
  switch (subject) {
    case 'leader':
      return leaderIn(nodes);
    case 'role':
      return node.isUp ? (raft?.role ?? null) : 'down';
    case 'term':
      return String(raft?.term);
    case 'commit':
      return String(raft?.commitIndex);
    case 'log':
      return raft?.log.join(' ') || null;
    case 'voters':
      return node.voters.join(' ');
    case 'value':
      return (raft?.values ?? chosen).find(([each]) => each === key)?.[1] ?? null;
    case 'reply':
      return requests.at(-1)?.reply ?? 'no request';
    case 'promised':
      return register?.promised ?? null;
    case 'accepted':
      return register?.value ?? null;
  }
}

function mostAdvanced(nodes: readonly NodeView[]): NodeView | undefined {
  return nodes.toSorted((one, other) => (other.raft?.commitIndex ?? 0) - (one.raft?.commitIndex ?? 0))[0];
}
