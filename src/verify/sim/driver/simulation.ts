/**
 * Simulates one run: a cluster of real replicas, clients and faults on virtual time, in one thread. The same
 * plan gives the same run, step by step, on every machine.
 */

import { SELF, type Witness } from '../../../base/progress/timeouts.js';
import { newConfiguration } from '../../../protocols/consensus/configuration.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Engine } from '../../../server/replica/contract/engine.js';
import type { Host } from '../../../server/replica/contract/host.js';
import type { ReplicaMessage } from '../../../server/replica/contract/replica-message.js';
import type { Interpreter } from '../../../server/store/commands/scripts/interpreter.js';
import type { CheckResult } from '../../check/verdict.js';
import type { Subscription } from '../../workload/judge-messages.js';
import { publishes } from '../../workload/workload.js';
import type { EngineChecker } from '../checkers/engine-checker.js';
import type { EndingRun } from '../checkers/final/ending-run.js';
import { runFinalChecks } from '../checkers/final/final-checks.js';
import { LeaderReturns } from '../checkers/leader-returns.js';
import { NoRequestFails } from '../checkers/no-request-fails.js';
import { Outages } from '../checkers/outages.js';
import type { ShardCounts } from '../checkers/shard-counts.js';
import { Connections } from '../connections/connections.js';
import { withPastFiles } from '../connections/operations/kept-past.js';
import { Nemesis } from '../faults/nemesis.js';
import { Operator } from '../faults/operator.js';
import { hasRecoveredShards } from '../faults/survival.js';
import { distanceMsOf, foundersOf, hasOutages, type Plan, type PlannedFault, zonesOf } from '../plan.js';
import type { Violation, ViolationError } from '../violation.js';
import { type ClientObserver, type ClientPorts, Clients } from '../workload/clients.js';
import { JudgingClients } from '../workload/judging-clients.js';
import { keyPrefixesOf } from '../workload/key-prefixes.js';
import { EventQueue } from '../world/event-queue.js';
import { FrontEnd } from '../world/front-end.js';
import { Network, type NetworkObserver, type SimulatedLink } from '../world/network.js';
import { RandomStreams } from '../world/random-streams.js';
import type { Sabotage } from '../world/replicas.js';
import { type NodePorts, SimulatedNode } from '../world/simulated-node.js';
import { digestStep, TraceDigest } from './digest.js';
import type { SimulatedEngine } from './engines/engine.js';
import { paxosEngine } from './engines/paxos.js';
import { raftEngine } from './engines/raft.js';
import { shardedEngine } from './engines/sharded.js';
import type { Step } from './steps.js';

export interface RunOptions {
  readonly sabotage?: Sabotage;
  /** Called for every step. */
  readonly onStep?: (step: Step) => void;
  /** Called whenever a node or its connections may have changed. */
  readonly onLook?: (timeMs: number, node: SimulatedNode, linkTo: (peer: NodeId) => SimulatedLink) => void;
}

/** What a pure module cannot do by itself. None of it may affect a run. */
export interface Runtime {
  /** `random` is for `math.random`. */
  interpreterOf(random: () => number): Interpreter;
  /** Resolves once every chain of promises has run as far as it can. */
  settle(): Promise<void>;
  allowManyListeners(signal: AbortSignal): void;
}

export interface RunResult {
  readonly plan: Plan;
  readonly violation: Violation | null;
  /** Digest of all steps. */
  readonly digest: string;
  /** Virtual time. */
  readonly simulatedMs: number;
  readonly steps: number;
  readonly committed: number;
  readonly operations: number;
  /** The number of messages that subscribers received. */
  readonly delivered: number;
  /** The number of times that a client got a lock. */
  readonly grants: number;
  /** The number of changes that watchers received. */
  readonly watched: number;
  /** The number of reads that the caches of clients answered. */
  readonly cached: number;
  /** The places in the plan of the drawn faults that struck no node of the cluster. */
  readonly idleFaults: readonly number[];
  /** Only with shards. */
  readonly shardCounts?: ShardCounts;
  /** `Unknown`: the history was too hard to check within the bounds. Null: the run ended with a violation. */
  readonly linearizability: CheckResult['verdict'] | null;
}

/**
 * An answer of the disk continues a chain of promises. At one link for each event, the chain would end at a time that depends on
 * unrelated events. Plans with shared streams were saved from such runs, unless they have shards.
 */
const LINKS_AFTER_DISK = 32;

const ENGINES = { raft: raftEngine, paxos: paxosEngine };

export class Simulation {
  private readonly queue = new EventQueue();
  private readonly digest = new TraceDigest();
  private readonly network: Network;
  private readonly nodes: readonly SimulatedNode[];
  private readonly byId: ReadonlyMap<NodeId, SimulatedNode>;
  private readonly engine: SimulatedEngine;
  private readonly checker: EngineChecker;
  private readonly clients: Clients;
  private readonly judging: JudgingClients;
  private readonly connections: Connections | null;
  private readonly nemesis: Nemesis;
  private readonly leaderReturns: LeaderReturns | null;
  private readonly noRequestFails: NoRequestFails;
  private readonly outages: Outages;
  private readonly subscriptions: Subscription[] = [];
  private violation: Violation | null = null;
  private steps = 0;
  private linksDue = 0;

  constructor(
    private readonly plan: Plan,
    private readonly options: RunOptions,
    private readonly runtime: Runtime,
  ) {
    const streams = (name: string): RandomStreams => new RandomStreams(plan, name);
    this.engine = plan.sharding === undefined ? ENGINES[plan.engine] : shardedEngine(plan.sharding);
    this.checker = this.engine.checker(plan, hasOutages(plan) ? () => this.nowMs : undefined);
    const observer: NetworkObserver = {
      sent: (transmission) => {
        this.step({ type: 'sent', timeMs: this.nowMs, transmission });
        this.observeMessage(transmission.from, transmission.message);
      },
      dropped: (transmission, why) => this.step({ type: 'dropped', timeMs: this.nowMs, transmission, why }),
      arrived: (transmission) => {
        this.step({ type: 'arrived', timeMs: this.nowMs, transmission });
        // A transport delivers its messages itself.
        if (plan.connections?.peers === undefined)
          this.byId.get(transmission.to)?.receive(transmission.from, transmission.message);
      },
    };
    const distanceMs = (from: NodeId, to: NodeId): number => distanceMsOf(plan, from, to);
    this.network = new Network(this.queue, streams('network'), plan.latency, observer, distanceMs);
    this.nodes = plan.nodes.map((id) => this.createNode(id, streams(`node ${id}`)));
    this.byId = new Map(this.nodes.map((node) => [node.id, node]));
    this.outages = new Outages(plan, this.checker, this.nodes, this.queue);
    this.clients = this.createClients(streams('clients'));
    const ports = (name: string): ClientPorts => this.clientPorts(streams(name));
    this.judging = new JudgingClients(plan, ports);
    this.connections = plan.connections
      ? new Connections(
          plan,
          plan.connections,
          ports('connections'),
          this.network,
          runtime.allowManyListeners,
        )
      : null;
    this.nemesis = this.createNemesis(streams('faults'));
    this.noRequestFails = new NoRequestFails(plan, this.queue, (error) => this.violated(error));
    this.leaderReturns =
      plan.idleHeartbeatMs === undefined
        ? null
        : new LeaderReturns(plan, this.nodes, this.queue, (error) => this.violated(error));
  }

  async run(): Promise<RunResult> {
    for (const node of this.nodes.slice(0, this.plan.founders)) node.deploy();
    await this.runUntil(() => this.queue.nextMs >= this.plan.durationMs);
    this.calmDown();
    await this.awaitLeader();
    const verdict = await runFinalChecks(this.endingRun);
    const { plan, violation, steps } = this;
    return {
      plan,
      violation,
      digest: this.digest.toString(),
      simulatedMs: this.nowMs,
      steps,
      committed: this.checker.committedCount,
      operations: this.clients.history.length,
      delivered: this.subscriptions.reduce((count, { messages }) => count + messages.length, 0),
      ...this.judging.counts,
      idleFaults: plan.faults.flatMap((fault, at) =>
        fault.words !== undefined || this.nemesis.struck.has(fault) ? [] : at,
      ),
      ...(this.checker.shardCounts && { shardCounts: this.checker.shardCounts }),
      linearizability: verdict,
    };
  }

  private get nowMs(): number {
    return this.queue.nowMs;
  }

  private async runUntil(isOver: () => boolean): Promise<void> {
    while (this.violation === null && !this.queue.isEmpty && !isOver()) {
      this.queue.runNext();
      // Each turn resolves one link of a chain of promises. Longer chains continue with the next events,
      // always in the same order.
      await this.nemesis.planning;
      if (this.connections !== null) await this.runtime.settle();
      for (; this.linksDue > 0; this.linksDue -= 1) await null;
    }
  }

  private createNode(id: NodeId, random: RandomStreams): SimulatedNode {
    const { plan } = this;
    const { sharding } = plan;
    const ports: NodePorts = {
      sharding,
      hasRecoveredShards: (node: SimulatedNode) =>
        sharding === undefined || hasRecoveredShards(node, this.nodes, sharding),
      queue: this.queue,
      random,
      interpreter: this.runtime.interpreterOf(random.of('Lua').next),
      witness: this.witnessOf(id),
      sleeps: plan.sleeps,
      recoversFrom: this.engine.recoversFrom,
      openFrontEnd: (engine: Engine, host: Host) => this.openFrontEnd(id, engine, host),
      openServer: (...given) => this.connections?.openServer(...given),
      send: (from: NodeId, to: NodeId, message: ReplicaMessage) => this.send(from, to, message),
      record: (id: NodeId, event: Extract<Step, { type: 'event' }>['event']) => {
        this.step({ type: 'event', timeMs: this.nowMs, node: id, event });
        this.checker.recorded?.(event);
        const node = this.byId.get(id);
        if (node !== undefined) this.nemesis.recorded(node, event);
      },
      diskAnswered: () => {
        if (sharding !== undefined || !plan.sharesStreams) this.linksDue = LINKS_AFTER_DISK;
      },
      stepped: (node: SimulatedNode) => this.observe(node),
      changed: (node: SimulatedNode, change: Extract<Step, { type: 'process' }>['change'], why: string) => {
        this.step({ type: 'process', timeMs: this.nowMs, node: node.id, change, why });
        if (change === 'damaged') this.checker.damaged(node.id);
        this.notifyPeers(node, change);
        this.lookAtAll();
      },
      violated: (error: ViolationError) => this.violated(error),
    };
    const { sabotage = {} } = this.options;
    const founders = newConfiguration(foundersOf(plan));
    const open = withPastFiles(plan, id, () => this.nodes, this.engine.openReplica(plan, id, sabotage));
    return new SimulatedNode(id, founders, open, ports, sabotage);
  }

  /** As on a real node, a peer behind a cut link is not seen. */
  private witnessOf(id: NodeId): Witness {
    const { network, plan } = this;
    const names = [SELF, ...plan.nodes.filter((other) => other !== id)];
    const isCut = (peer: NodeId): boolean =>
      [network.conditionOf(id, peer), network.conditionOf(peer, id)].includes('cut');
    const isStarved = (name: string): boolean =>
      this.byId.get(name || id)?.isStarved === true && (name === SELF || !isCut(name));
    return { names: () => names, look: (name) => (isStarved(name) ? 'starvation' : null) };
  }

  private openFrontEnd(node: NodeId, engine: Engine, host: Host): FrontEnd {
    const wrap = this.options.sabotage?.wrapRaftLocks;
    const locks = engine.kind === 'raft' ? wrap?.(engine.locks, engine) : undefined;
    const frontEnd = new FrontEnd(engine, host, this.plan, locks, (answer) =>
      this.noRequestFails.watch(node, answer),
    );
    this.judging.opened(node, engine, frontEnd, host);
    if (!publishes(this.plan.workload) || this.nowMs >= this.outages.firstMs) return frontEnd;
    frontEnd.subscribe(() => {
      const messages: string[] = [];
      this.subscriptions.push({ node, messages, since: this.nowMs });
      return messages;
    });
    return frontEnd;
  }

  private createClients(random: RandomStreams): Clients {
    const { plan, nodes, queue } = this;
    return new Clients(
      plan.workload,
      2 * plan.requestTimeoutMs,
      nodes,
      queue,
      random,
      this.clientObserver,
      keyPrefixesOf(plan),
      plan.quietTimes,
    );
  }

  private clientPorts(random: RandomStreams): ClientPorts {
    const { clientObserver: observer, clients, nodes, queue } = this;
    const { sabotage = {} } = this.options;
    return { nodes, queue, random, clients, observer, sabotage, violated: (error) => this.violated(error) };
  }

  private get clientObserver(): ClientObserver {
    return {
      invoked: (client, node, command) =>
        this.step({ type: 'invoked', timeMs: this.nowMs, client, node, command }),
      completed: (client, command, reply) =>
        this.step({ type: 'completed', timeMs: this.nowMs, client, command, reply }),
    };
  }

  private createNemesis(random: RandomStreams): Nemesis {
    const { plan, nodes, network, queue } = this;
    const operator = new Operator({
      nodes,
      queue,
      random: new RandomStreams(plan, 'operator'),
      durationMs: plan.durationMs,
      observer: this.clientObserver,
      zonesOf: (members) => zonesOf(plan, members),
      proxy: plan.proxy,
    });
    if (plan.proxy !== undefined) operator.addProxy();
    return new Nemesis(plan.faults, {
      engine: plan.engine,
      proxy: plan.proxy,
      sharesPower: plan.syncsInBackground === true,
      nodes,
      network,
      operator,
      queue,
      random,
      durationMs: plan.durationMs,
      notify: (phase, fault, struck) => this.faultChanged(phase, fault, struck),
      recoveryBegins: (intact) => {
        this.outages.recoveryBegins(intact);
        this.judging.recoveryBegins();
      },
    });
  }

  private faultChanged(phase: 'begins' | 'ends', fault: PlannedFault, struck: readonly NodeId[]): void {
    this.step({ type: 'fault', timeMs: this.nowMs, phase, fault, struck });
    if (phase === 'begins') this.clients.hurry();
    if (phase === 'begins') this.noRequestFails.faultBegan(fault, struck);
    if (fault.refusal !== undefined) return;
    this.leaderReturns?.faultChanged(phase, fault);
    this.connections?.faultChanged(phase, fault, struck);
    this.outages.faultChanged(phase, fault);
    if (phase === 'ends' || fault.name !== 'power-loss' || !this.plan.syncsInBackground) return;
    this.outages.powerFails();
    this.network.losePower();
    this.judging.losePower();
    this.connections?.losePower();
  }

  private send(from: NodeId, to: NodeId, message: ReplicaMessage): boolean {
    if ((this.byId.get(to)?.replica ?? null) === null) return false;
    this.network.send(from, to, this.options.sabotage?.alterMessage?.(message) ?? message);
    return true;
  }

  /** Connected peers detect when a process stops and when it is back. */
  private notifyPeers(node: SimulatedNode, change: string): void {
    const isUp = change === 'started';
    if (!isUp && !['stopped', 'killed', 'lost power', 'failed'].includes(change)) return;
    if (!isUp) this.checker.forget(node.id);
    const { connections, proofMsMax } = this.plan;
    if (connections?.peers !== undefined) return;
    for (const peer of this.nodes) {
      if (peer === node) continue;
      if (isUp) peer.regainConnection(node.id);
      else peer.loseConnection(node.id);
      if (!isUp && proofMsMax !== undefined && node.ledTerms.size > 0) peer.proveEnd(node, proofMsMax);
    }
  }

  private lookAtAll(): void {
    for (const node of this.nodes) this.lookAt(node);
  }

  private lookAt(node: SimulatedNode): void {
    if (this.options.onLook === undefined) return;
    const linkTo = (peer: NodeId): SimulatedLink => {
      const condition = this.network.conditionOf(node.id, peer);
      const isUp = (this.byId.get(peer)?.replica ?? null) !== null;
      return { connected: condition !== 'cut' && isUp, condition };
    };
    this.options.onLook(this.nowMs, node, linkTo);
  }

  private observe(node: SimulatedNode): void {
    // Comes before the invariants, which may end the run, so that the final state is visible.
    this.lookAt(node);
    if (node.replica === null) return;
    this.checker.stepped(node.id, node.replica);
    this.options.sabotage?.afterStep?.(node.replica, node.groups);
    this.judging.stepped(node.replica);
  }

  private observeMessage(from: NodeId, message: ReplicaMessage): void {
    const replica = this.byId.get(from)?.replica ?? null;
    if (replica !== null) this.checker.sent(message, replica);
  }

  /** From now on, the cluster has to recover on its own. */
  private calmDown(): void {
    this.clients.stop();
    this.judging.stop();
    this.connections?.stop();
    for (const node of this.nodes) {
      node.resume();
      node.start();
    }
  }

  /** The final checks send requests, which would wake an idle cluster. */
  private async awaitLeader(): Promise<void> {
    const { leaderReturns, plan } = this;
    if (leaderReturns !== null)
      await this.runUntil(() => this.nowMs > plan.durationMs && !leaderReturns.isWaiting);
  }

  private get endingRun(): EndingRun {
    const { clientObserver, clients, engine, nodes, plan, queue, subscriptions } = this;
    return {
      clientObserver,
      clients,
      connections: this.connections,
      engine,
      lockClients: this.judging.locks,
      network: this.network,
      nodes,
      outages: this.outages,
      plan,
      queue,
      subscriptions,
      hasViolation: () => this.violation !== null,
      runUntil: (isOver) => this.runUntil(isOver),
      violated: (error) => this.violated(error),
    };
  }

  private violated(error: ViolationError): void {
    if (this.violation !== null) return;
    this.violation = { invariant: error.invariant, message: error.message, timeMs: this.nowMs };
    this.step({ type: 'violated', timeMs: this.nowMs, violation: this.violation });
  }

  private step(step: Step): void {
    this.steps += 1;
    digestStep(this.digest, step);
    this.options.onStep?.(step);
  }
}
