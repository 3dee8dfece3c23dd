/** The tables of ballots of a scenario. They follow the key of the latest message that a node has sent or handled. */
import { toPrintable } from '../../../../base/text/printable.js';
import {
  type BallotTables,
  tablesAfter,
  withKeyShown,
} from '../../../../contracts/trace/ballots/ballot-table.js';
import { shortText } from '../../../../contracts/trace/steps.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { PaxosReplica } from '../../../../server/replica/engines/paxos/paxos-replica.js';
import { registerOf } from '../../../../server/replica/engines/paxos/register-table.js';
import type { NodeView } from '../frame.js';

interface Network {
  isUp(id: NodeId): boolean;
  isCut(link: { readonly from: NodeId; readonly to: NodeId }): boolean;
}

export class ScenarioBallots {
  private tables: BallotTables = [];

  constructor(private readonly network: Network) {}

  follow(from: NodeId, { engine }: PaxosReplica): void {
    engine.ballots.follow({
      nowMs: () => 0,
      obstacleTo: (to) => {
        if (!this.network.isUp(to)) return 'down';
        return this.network.isCut({ from, to }) ? 'cut off' : null;
      },
      onFact: (fact) => {
        this.tables = withKeyShown(tablesAfter(this.tables, fact), fact.key);
      },
    });
  }

  /** With what the acceptors really hold, since a bug may make one forget. A bug may also make one call a value chosen, so only votes count. */
  tablesWith(nodes: readonly NodeView[]): BallotTables {
    const registers = nodes.flatMap((node) => node.registers);
    return this.tables.map((table) => {
      const acceptors = registers
        .filter(({ key }) => registerOf(0, key) === table.key)
        .map(({ accepted, node, promised, value }) => [
          node,
          {
            promised,
            accepted,
            value: value === null ? null : toPrintable(shortText(value)),
            timeMs: 0,
            chosen: null,
          },
        ]);
      return { ...table, acceptors: Object.fromEntries(acceptors) };
    });
  }
}
