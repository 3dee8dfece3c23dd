/** Makes Paxos cores in which one role is replaced by a faulty one. */
import type { Reply } from '../../../../base/resp/reply.js';
import { Acceptor } from '../../../../protocols/paxos/acceptor.js';
import { PaxosCore } from '../../../../protocols/paxos/core.js';
import { Proposer } from '../../../../protocols/paxos/proposer.js';
import type { PlantedBug } from '../planted-bug.js';

interface Roles {
  readonly acceptor?: typeof Acceptor;
  readonly proposer?: typeof Proposer<Reply>;
}

export function coreWith({
  acceptor = Acceptor,
  proposer = Proposer,
}: Roles): NonNullable<PlantedBug['makePaxosCore']> {
  class Core extends PaxosCore<Reply> {
    protected override createAcceptor(): Acceptor {
      return new acceptor(this.state);
    }

    protected override createProposer(): Proposer<Reply> {
      return new proposer(this.state);
    }
  }
  return (options, recovered) => new Core(options, recovered);
}
