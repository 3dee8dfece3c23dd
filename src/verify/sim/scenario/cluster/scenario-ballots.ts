/**
 * The tables of ballots of a scenario. They follow the key of the latest message that a node has sent or handled. Unlike those of a real
 * cluster, they know what has become of every message.
 */
import { toPrintable } from '../../../../base/text/printable.js';
import type { Phase } from '../../../../contracts/trace/ballots/ballot-fact.js';
import {
  type BallotTable,
  type BallotTables,
  type Course,
  type Fate,
  type Round,
  tablesAfter,
  withKeyShown,
} from '../../../../contracts/trace/ballots/ballot-table.js';
import { proposerOf } from '../../../../contracts/trace/ballots/ballot-text.js';
import { shortText } from '../../../../contracts/trace/steps.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { ballotText } from '../../../../protocols/paxos/ballot.js';
import type { ReplicaMessage } from '../../../../server/replica/contract/replica-message.js';
import type { PaxosReplica } from '../../../../server/replica/engines/paxos/paxos-replica.js';
import { registerOf } from '../../../../server/replica/engines/paxos/register-table.js';
import type { NodeView } from '../frame.js';

interface Flight {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: ReplicaMessage;
}

interface Network {
  readonly flights: readonly Flight[];
  isUp(id: NodeId): boolean;
  isCut(link: Pick<Flight, 'from' | 'to'>): boolean;
}

const GRANTS = { prepare: 'promise', accept: 'accepted' } as const;

export class ScenarioBallots {
  private tables: BallotTables = [];
  private readonly replicas = new Map<NodeId, PaxosReplica>();
  /** The whole key of each ballot, of which a table may have only the ends. */
  private readonly keys = new Map<string, string>();
  /** By the name of a message, whether its ballot was still in progress when it first arrived. */
  private readonly arrivals = new Map<string, boolean>();

  constructor(private readonly network: Network) {}

  follow(from: NodeId, replica: PaxosReplica): void {
    this.replicas.set(from, replica);
    replica.engine.ballots.follow({
      nowMs: () => 0,
      obstacleTo: (to) => {
        if (!this.network.isUp(to)) return 'down';
        return this.network.isCut({ from, to }) ? 'cut off' : null;
      },
      wants: (key, ballot) => {
        this.keys.set(ballotText(ballot), key);
        return true;
      },
      onFact: (fact) => {
        this.tables = withKeyShown(tablesAfter(this.tables, fact), fact.key);
      },
    });
  }

  /** Call it before the node handles the message. */
  arriving({ message }: Flight): void {
    if (message.type !== 'paxos' || !('ballot' in message.message)) return;
    const { from, to, type } = message.message;
    const ballot = ballotText(message.message.ballot);
    const name = nameOf(ballot, type, from, to);
    if (!this.arrivals.has(name)) this.arrivals.set(name, this.openPhase(ballot) !== null);
  }

  tablesWith(nodes: readonly NodeView[]): BallotTables {
    const flying = new Map(
      this.network.flights.flatMap((flight): [string, Fate][] => {
        const { from, message, to } = flight;
        if (message.type !== 'paxos' || !('ballot' in message.message)) return [];
        const name = nameOf(ballotText(message.message.ballot), message.message.type, from, to);
        return [[name, this.network.isCut(flight) ? 'cut off' : 'in flight']];
      }),
    );
    return this.tables.map((table) => ({
      ...table,
      ...heldIn(table, nodes),
      rounds: table.rounds.map((round) => ({ ...round, course: this.courseOf(round, flying) })),
    }));
  }

  /** Null if its proposer is not working on the ballot any more. */
  private openPhase(ballot: string): Phase | null {
    const proposer = proposerOf(ballot);
    const round = this.replicas.get(proposer)?.core.round(this.keys.get(ballot) ?? '') ?? null;
    return this.network.isUp(proposer) && round !== null && ballotText(round.ballot) === ballot
      ? round.phase
      : null;
  }

  private courseOf({ answers, ballot, phase, request }: Round, flying: ReadonlyMap<string, Fate>): Course {
    const proposer = proposerOf(ballot);
    const fates: Record<string, Fate> = {};
    const counted: NodeId[] = [];
    for (const node of new Set(request?.electorates.flat())) {
      const asking = nameOf(ballot, phase, proposer, node);
      const granting = nameOf(ballot, GRANTS[phase], node, proposer);
      if (answers[node] === undefined) {
        const isIgnored = node === proposer || this.arrivals.has(asking);
        const fate = flying.get(asking) ?? (isIgnored ? 'ignored' : (request?.obstacles[node] ?? 'lost'));
        fates[node] = fate;
      } else if (answers[node].type === 'refusal') continue;
      else if (node === proposer || this.arrivals.get(granting)) counted.push(node);
      else if (!this.arrivals.has(granting)) fates[node] = flying.get(granting) ?? 'lost';
    }
    return { fates, counted, isOpen: this.openPhase(ballot) === phase };
  }
}

function nameOf(ballot: string, type: string, from: NodeId, to: NodeId): string {
  return `${ballot} ${type} ${from} ${to}`;
}

/** What the acceptors really hold, since a bug may make one forget. A bug may also make one call a value chosen, so only votes count. */
function heldIn(table: BallotTable, nodes: readonly NodeView[]): Pick<BallotTable, 'acceptors' | 'floors'> {
  const registers = nodes
    .flatMap((node) => node.registers)
    .filter(({ key }) => registerOf(0, key) === table.key);
  const acceptors = registers.map(({ accepted, node, promised, value }) => [
    node,
    {
      promised,
      accepted,
      value: value === null ? null : toPrintable(shortText(value)),
      timeMs: 0,
      chosen: null,
    },
  ]);
  const floors = registers.flatMap(({ promised, promisedForKey }) =>
    promised === null || promised === promisedForKey ? [] : [promised],
  );
  return { acceptors: Object.fromEntries(acceptors), floors: [...new Set([...table.floors, ...floors])] };
}
