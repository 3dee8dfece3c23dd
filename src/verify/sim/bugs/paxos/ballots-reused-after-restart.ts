/** Does not reserve counters on disk: after a restart, a proposer continues from the registers it finds. */

import type { Reply } from '../../../../base/resp/reply.js';
import { Acceptor } from '../../../../protocols/paxos/acceptor.js';
import { PaxosCore } from '../../../../protocols/paxos/core.js';
import type { Accept, Prepare } from '../../../../protocols/paxos/messages.js';
import type { PaxosOptions } from '../../../../protocols/paxos/options.js';
import type { DurableState } from '../../../../protocols/paxos/records.js';
import type { PlantedBug } from '../planted-bug.js';

/** The highest counter that this node has accepted. */
function guessedCounter({ registers }: DurableState): number {
  let counter = 0;
  for (const [, { accepted }] of registers) counter = Math.max(counter, accepted?.ballot.counter ?? 0);
  return counter;
}

/** Keeps its promises to other proposers after a restart, but trusts its own to use only new ballots. */
class TrustsItsProposer extends Acceptor {
  protected override mayAnswer(message: Prepare | Accept): boolean {
    const { durable, id } = this.state;
    const { floor } = durable;
    if (message.from === id) durable.floor = null;
    const mayAnswer = super.mayAnswer(message);
    durable.floor = floor;
    return mayAnswer;
  }
}

class Core extends PaxosCore<Reply> {
  constructor(options: PaxosOptions, recovered: DurableState) {
    const { reservedCounter } = recovered;
    recovered.reservedCounter = guessedCounter(recovered);
    super({ ...options, countersReserved: 1_000_000 }, recovered);
    if (reservedCounter > 0) recovered.floor = { counter: reservedCounter + 1, nodeId: options.id };
  }

  protected override createAcceptor(): Acceptor {
    return new TrustsItsProposer(this.state);
  }
}

export const ballotsReusedAfterRestart: PlantedBug = {
  name: 'ballots-reused-after-restart',
  title: 'after a restart, a proposer continues from the highest ballot that its own acceptor has accepted',
  story:
    'A proposer sends an accept and crashes before the message is on its own disk. After the restart it ' +
    'finds a lower ballot than it has used, and uses the same ballot for another value. Acceptors hold ' +
    'two values for one ballot, and no proposer can determine which one was chosen.',
  source: 'phxpaxos #145 (proposal ids must be unique across restarts)',
  exposedBy: ['power-loss', 'slow-disk'],
  // Any other proposer would raise the ballot before the restarted one uses it again.
  isLikelyIn: ({ burstMax, paxos, workload }) =>
    !paxos.preparesAhead && burstMax === undefined && workload.sessions === 1 && workload.keys === 1,
  makePaxosCore: (options, recovered) => new Core(options, recovered),
};
