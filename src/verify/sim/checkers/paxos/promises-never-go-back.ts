/** An acceptor keeps its promises, even after a crash. */

import { registerText } from '../../../../contracts/trace/register-text.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { type Ballot, ballotText, compareBallots } from '../../../../protocols/paxos/ballot.js';
import { ViolationError } from '../../violation.js';
import type { Core, Knowledge, PaxosChecker, PaxosInvariant } from './invariant.js';

const NAME = 'promises are kept';

export const promisesNeverGoBack: PaxosInvariant = {
  name: NAME,
  source: 'Paxos Made Simple, sections 2.2 and 2.5',
  promise: 'an acceptor never lowers its promise, unless the register was removed everywhere',
  checker: (knowledge) => new BallotChecker(knowledge),
};

class BallotChecker implements PaxosChecker {
  /** The highest ballot that each node has promised or accepted, by register. */
  private readonly highestByNode = new Map<NodeId, Map<string, Ballot>>();
  /** Nodes that may have lost promises. They must have recovered them before they answer again. */
  private readonly damagedNodes = new Set<NodeId>();

  constructor(private readonly knowledge: Knowledge) {}

  sent(message: Parameters<NonNullable<PaxosChecker['sent']>>[0]): void {
    if (message.type !== 'promise' && message.type !== 'accepted') return;
    const { ballot, from, key } = message;
    const highest = this.highestByNode.get(from) ?? new Map<string, Ballot>();
    this.highestByNode.set(from, highest);
    const before = highest.get(key);
    if (before === undefined || compareBallots(before, ballot) < 0) highest.set(key, ballot);
  }

  damaged(node: NodeId): void {
    this.damagedNodes.add(node);
  }

  stepped(node: NodeId, core: Core): void {
    if (this.damagedNodes.has(node) && core.isRecovering) return;
    this.damagedNodes.delete(node);
    for (const [key, ballot] of this.highestByNode.get(node) ?? []) this.check(node, core, key, ballot);
  }

  private check(node: NodeId, core: Core, key: string, ballot: Ballot): void {
    const promised = core.durable.registers.ballots(key)?.promised ?? null;
    if (promised !== null && compareBallots(promised, ballot) >= 0) return;
    if (core.floor !== null && compareBallots(core.floor, ballot) >= 0) return;
    const collected = this.knowledge.collected(key);
    if (collected !== null && compareBallots(collected, ballot) >= 0) return;
    const now = promised === null ? 'no promise' : ballotText(promised);
    throw new ViolationError(
      NAME,
      `${node} promised ${ballotText(ballot)} for ${registerText(key)}, but now has ${now}`,
      `${node} promised ${ballotText(ballot)} for ${registerText(key)}, but has ${promised === null ? 'forgotten that' : `gone back to the lower ballot ${now}`}`,
    );
  }
}
