/** Values that an acceptor has accepted are on its disk. */

import { registerText } from '../../../../contracts/trace/register-text.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { type Ballot, ballotText, compareBallots } from '../../../../protocols/paxos/ballot.js';
import { ViolationError } from '../../violation.js';
import type { Core, Knowledge, PaxosChecker, PaxosInvariant } from './invariant.js';

const NAME = 'accepted values are durable';

export const acknowledgedIsDurable: PaxosInvariant = {
  name: NAME,
  source: 'Paxos Made Simple, section 2.5: "stable storage, preserved during failures"',
  promise: 'accepted values survive a crash, including those that a proposer counted for itself',
  checker: (knowledge) => new Acceptances(knowledge),
};

class Acceptances implements PaxosChecker {
  private readonly byNode = new Map<NodeId, Map<string, Ballot>>();

  constructor(private readonly knowledge: Knowledge) {}

  sent(message: Parameters<NonNullable<PaxosChecker['sent']>>[0], core: Core): void {
    if (message.type === 'accepted') this.note(message.from, message.key, message.ballot);
    else if (message.type === 'chosen') {
      for (const { key, ballot } of message.registers) this.noteOwn(message.from, core, key, ballot);
    }
  }

  started(node: NodeId, core: Core): void {
    for (const [key, ballot] of this.byNode.get(node) ?? []) this.check(node, core, key, ballot);
  }

  damaged(node: NodeId): void {
    this.byNode.delete(node);
  }

  /** If the proposer is needed for the majority, it has counted its own acceptor. */
  private noteOwn(node: NodeId, core: Core, key: string, ballot: Ballot): void {
    const others = core.nodes.filter(
      (other) => other !== node && this.knowledge.hasAccepted(other, key, ballot),
    );
    const isNeeded = core.nodes.includes(node) && !core.isQuorum(others);
    const accepted = core.register(key)?.accepted?.ballot ?? null;
    if (isNeeded && accepted !== null && compareBallots(accepted, ballot) >= 0) this.note(node, key, ballot);
  }

  private note(node: NodeId, key: string, ballot: Ballot): void {
    const noted = this.byNode.get(node) ?? new Map<string, Ballot>();
    this.byNode.set(node, noted);
    const before = noted.get(key);
    if (before === undefined || compareBallots(before, ballot) < 0) noted.set(key, ballot);
  }

  private check(node: NodeId, core: Core, key: string, ballot: Ballot): void {
    const accepted = core.register(key)?.accepted?.ballot ?? null;
    if (accepted !== null && compareBallots(accepted, ballot) >= 0) return;
    const collected = this.knowledge.collected(key);
    if (collected !== null && compareBallots(collected, ballot) >= 0) return;
    throw new ViolationError(
      NAME,
      `${node} restarted without ${registerText(key)} with ballot ${ballotText(ballot)}, which it had accepted`,
    );
  }
}
