/**
 * The cluster of a scenario. Nothing happens by itself: each message stays in flight until it is delivered, and a node ticks only when it
 * is told to. A broken invariant is noted and the run continues, so that the viewer can see the harm.
 */

import type { BinaryString } from '../../../../base/resp/reply.js';
import type { OwnEngineName } from '../../../../contracts/report/engines.js';
import type { ReplicaEvent } from '../../../../contracts/trace/events.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { Host } from '../../../../server/replica/contract/host.js';
import { peerMessage } from '../../../../server/replica/contract/peer-message.js';
import type { ReplicaMessage } from '../../../../server/replica/contract/replica-message.js';
import { PaxosReplica } from '../../../../server/replica/engines/paxos/paxos-replica.js';
import type { EngineChecker } from '../../checkers/engine-checker.js';
import { PaxosInvariants } from '../../checkers/paxos/invariants.js';
import { RaftChecker } from '../../checkers/raft/invariants.js';
import { messageLabel } from '../../transcript/message-label.js';
import { ViolationError } from '../../violation.js';
import type { NodeClock } from '../../world/clock.js';
import { FrontEnd } from '../../world/front-end.js';
import { copyOf } from '../../world/network.js';
import type { Sabotage, SimulatedReplica } from '../../world/replicas.js';
import { ScriptedCluster } from '../../world/scripted-cluster.js';
import type { ProcessChange, SimulatedNode } from '../../world/simulated-node.js';
import type { MessageView, NodeView, Snapshot } from '../frame.js';
import type { InitialState } from '../language/initial-logs.js';
import { kindOf } from '../language/message-kinds.js';
import { NODE_NAMES } from '../language/words.js';
import { Decisions } from './decisions.js';
import { NodeViews } from './node-views.js';
import { Notes } from './notes.js';
import { causedPredicate, refusalPredicate } from './raft-reasons.js';
import { ScenarioBallots } from './scenario-ballots.js';
import { ScenarioClients } from './scenario-clients.js';
import { openReplica, REPEAT_MS } from './settings.js';
import { SingleDecree } from './single-decree.js';

export interface Flight extends Omit<MessageView, 'isHeld'> {
  readonly message: ReplicaMessage;
}

export class ScenarioCluster extends ScriptedCluster {
  readonly notes = new Notes();
  private readonly decree = new SingleDecree(this.notes);
  readonly clients = new ScenarioClients(this.notes, this.decree);
  readonly rules = { 'pre-vote': true, 'check-quorum': true };
  /** The clock of read leases. Only a timeout advances it. */
  machineMs = 0;
  /** The oldest first. */
  flights: Flight[] = [];
  /** Every message since the caller has last emptied this list, also those that were lost at once. */
  sent: Flight[] = [];
  /** The nodes that are in none of these groups form one more. */
  groups: readonly (readonly NodeId[])[] = [];
  private readonly checker: EngineChecker;
  private readonly decisions = new Decisions(this.notes, this.decree);
  private readonly ballots = new ScenarioBallots(this);
  private readonly ticks = new Map<NodeId, () => void>();
  private readonly frontEnds = new Map<NodeId, FrontEnd>();
  /** The nodes whose newest campaign is a PreVote. */
  private readonly views: NodeViews = new NodeViews(this, this.decisions);
  /** The message that a node is handling. */
  private arriving: RaftMessage | null = null;

  constructor(
    readonly engine: OwnEngineName,
    nodeCount: number,
    private readonly sabotage: Sabotage,
    /** The states of the nodes that have not started yet. */
    private initialStates: readonly InitialState[] = [],
    private readonly hasLeases = false,
  ) {
    super(NODE_NAMES, nodeCount, sabotage);
    this.checker =
      engine === 'raft' ? new RaftChecker(NODE_NAMES, this.founders.voters) : new PaxosInvariants();
    for (const node of this.nodes) node.faults.diskLatencyMsMax = 0;
    for (const node of this.nodes.slice(0, nodeCount)) node.deploy();
  }

  get deployed(): readonly SimulatedNode[] {
    return this.nodes.filter(({ isDeployed }) => isDeployed);
  }

  isUp(id: NodeId): boolean {
    return this.node(id).replica !== null;
  }

  isCut({ from, to }: Pick<Flight, 'from' | 'to'>): boolean {
    return this.groups.some((group) => group.includes(from) !== group.includes(to));
  }

  /** Lets the nodes finish all that they can do without a message or a tick, such as writing to their disks. */
  rest(): Promise<void> {
    return this.until(() => this.queue.isEmpty);
  }

  /** Rests until `work` is done or its node has failed. A snapshot advances through promises even while no event is planned. */
  async finish(id: NodeId, work: Promise<void>): Promise<void> {
    let isDone = false;
    const end = (): void => {
      isDone = true;
    };
    work.then(end, end);
    while (!isDone && this.isUp(id)) await this.rest();
    if (isDone) await work;
    await this.rest();
  }

  /** Does nothing if the node is down. */
  inNode(id: NodeId, action: () => void): Promise<void> {
    this.node(id).plan(0, action);
    return this.rest();
  }

  tick(id: NodeId): Promise<void> {
    return this.inNode(id, () => this.ticks.get(id)?.());
  }

  request(id: NodeId, text: string, words: readonly BinaryString[]): Promise<void> {
    const answer = this.clients.begin(text, id, words);
    return this.inNode(id, () => this.frontEnds.get(id)?.run({ kind: 'single', words }, answer));
  }

  /** `isBrief` leaves out the note on a refused append, which is routine while a leader repairs logs. */
  async deliver(flight: Flight, isBrief = false): Promise<void> {
    this.drop(flight);
    const node = this.node(flight.to);
    const message = flight.message.type === 'raft' ? flight.message.message : null;
    const sentBefore = this.sent.length;
    this.arriving = message;
    this.ballots.arriving(flight);
    node.receive(flight.from, copyOf(flight.message));
    await this.rest();
    if (message?.type === 'installSnapshot' && node.raft !== null)
      await this.finish(node.id, node.raft.keeper.installed());
    this.arriving = null;
    if (isBrief && message?.type === 'appendEntries') return;
    const answers = this.sent.slice(sentBefore).map(({ kind }) => kind);
    const refusal = message && node.raft && refusalPredicate(message, answers, node.raft.core);
    if (refusal !== null) this.notes.did(node.id, refusal);
  }

  drop(flight: Flight): void {
    this.flights = this.flights.filter((each) => each !== flight);
  }

  snapshot(): Snapshot {
    const messages = this.flights.map(({ message: _, ...flight }) => ({
      ...flight,
      isHeld: this.isCut(flight),
    }));
    const nodes = this.nodeViews();
    const ids = nodes.filter(({ membership }) => membership !== 'removed').map(({ id }) => id);
    return {
      nodes,
      cutOff: ids.filter((from) => ids.filter((to) => !this.isCut({ from, to })).length <= ids.length / 2),
      ballots: this.ballots.tablesWith(nodes),
      messages,
      requests: this.clients.views,
      chosen: this.decisions.chosen,
      conflicts: this.decree.conflicts,
    };
  }

  nodeViews(): readonly NodeView[] {
    return this.views.current();
  }

  protected async open(id: NodeId, host: Host, clock: NodeClock): Promise<SimulatedReplica> {
    const { engine, founders, rules } = this;
    const { makeCore, makePaxosCore } = this.sabotage;
    const keepTick = (tick: () => void): void => void this.ticks.set(id, tick);
    const initial = this.initialStates.find(({ node }) => node === id);
    this.initialStates = this.initialStates.filter((each) => each !== initial);
    const choices = {
      initial,
      engine,
      founders,
      id,
      rules,
      keepTick,
      machineMs: this.hasLeases ? () => this.machineMs : undefined,
      makePaxosCore,
      makeCore: makeCore?.(clock),
    };
    const replica = await openReplica(choices, host);
    if (replica instanceof PaxosReplica) this.ballots.follow(id, replica);
    this.frontEnds.set(id, new FrontEnd(replica.engine, host, { requestTimeoutMs: REPEAT_MS }));
    return replica;
  }

  protected transmit(from: NodeId, to: NodeId, original: ReplicaMessage): boolean {
    const { replica } = this.node(from);
    if (replica === null || !this.isUp(to)) return false;
    const message = copyOf(this.sabotage.alterMessage?.(original) ?? original);
    this.check(() => this.checker.sent(message, replica));
    const shown = peerMessage(message);
    const flight = { from, to, message, shown, kind: kindOf(shown), label: messageLabel(message) };
    this.sent.push(flight);
    if (!this.isCut(flight)) this.flights.push(flight);
    return true;
  }

  protected override recorded(node: NodeId, event: ReplicaEvent): void {
    const { raft } = this.node(node);
    const predicate = this.arriving && raft && causedPredicate(event, this.arriving, raft.core);
    if (predicate === null) this.notes.event(node, event);
    else this.notes.did(node, predicate);
  }

  protected override stepped({ id, raft, replica }: SimulatedNode): void {
    if (replica === null) return;
    if (raft !== null) this.decisions.lookAtLog(raft.core);
    if (replica instanceof PaxosReplica)
      for (const key of this.clients.keys) this.decisions.lookAtRegister(replica.core, key);
    this.check(() => this.checker.stepped(id, replica));
  }

  protected override changed({ id }: SimulatedNode, change: ProcessChange): void {
    const peers = this.deployed.filter((peer) => peer.id !== id);
    if (change === 'started') {
      for (const peer of peers) peer.regainConnection(id);
      return;
    }
    this.checker.forget(id);
    this.clients.disconnect(id);
    this.flights = this.flights.filter(({ from, to }) => from !== id && to !== id);
    for (const peer of peers) peer.loseConnection(id);
  }

  /** A node that notices a broken rule itself ends its process, as a real one does. */
  protected override violated(node: NodeId, error: ViolationError): void {
    this.notes.violation(error, `${node} failed`);
    this.node(node).kill();
  }

  private check(invariants: () => void): void {
    try {
      invariants();
    } catch (error) {
      if (!(error instanceof ViolationError)) throw error;
      this.notes.violation(error);
    }
  }
}
