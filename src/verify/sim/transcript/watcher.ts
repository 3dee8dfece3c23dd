/**
 * Observes a run as a dashboard observes a cluster: events of the nodes, their messages, their status whenever it has
 * changed, and faults. Client commands are left to the text transcript.
 */

import type { ObservedPaxos, ObservedRaft } from '../../../contracts/report/node-report.js';
import { figuresOf } from '../../../contracts/report/paxos-report.js';
import type { BallotFact } from '../../../contracts/trace/ballots/ballot-fact.js';
import type { ClusterEvent } from '../../../contracts/trace/events.js';
import type { SentMessage } from '../../../contracts/trace/peer-message.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import { partsOf, peerMessage } from '../../../server/replica/contract/peer-message.js';
import { PaxosReplica } from '../../../server/replica/engines/paxos/paxos-replica.js';
import type { Step } from '../driver/steps.js';
import type { Plan } from '../plan.js';
import type { SimulatedLink, Transmission } from '../world/network.js';
import type { ProcessChange, SimulatedNode } from '../world/simulated-node.js';
import { reportOf, type SimulatedReport } from './node-report.js';
import { stepSentence, violationText } from './step-sentence.js';

type Process = 'running' | 'paused' | 'stopped' | 'crashed';

/** Times are in milliseconds since the start of the run. */
export type Sighting =
  | { readonly type: 'event'; readonly event: ClusterEvent }
  | {
      readonly type: 'report';
      readonly node: NodeId;
      readonly timeMs: number;
      readonly process: Process;
      readonly pid: null;
      readonly report: SimulatedReport | null;
    }
  | ({ readonly type: 'message' } & SentMessage)
  | { readonly type: 'ballot'; readonly timeMs: number; readonly fact: BallotFact }
  | { readonly type: 'action'; readonly timeMs: number; readonly text: string; readonly failed: boolean };

export class Watcher {
  private sightings: Sighting[] = [];
  private readonly processes = new Map<NodeId, Process>();
  private readonly reported = new Map<NodeId, string>();
  /** The replicas whose ballots are followed. Each start of a node has a new one. */
  private readonly followed = new WeakSet<PaxosReplica>();
  private readonly facts: BallotFact[] = [];
  private sequence = 0;

  constructor(private readonly plan: Plan) {}

  /** Must be called for every step, in order. */
  step(step: Step): void {
    switch (step.type) {
      case 'event':
        this.sequence += 1;
        this.sightings.push({
          type: 'event',
          event: { ...step.event, node: step.node, time: step.timeMs, sequence: this.sequence },
        });
        break;
      case 'sent':
        this.watchMessage(step.timeMs, step.transmission);
        break;
      case 'process':
        this.processes.set(step.node, PROCESSES[step.change]);
        if (step.change === 'failed') this.addAction(step.timeMs, `${step.node} failed: ${step.why}`, true);
        break;
      case 'fault':
        this.addAction(step.timeMs, stepSentence(step, this.plan.nodes) ?? '', false);
        break;
      case 'violated':
        this.addAction(step.timeMs, violationText(step), true);
        break;
      default:
    }
  }

  /** Must be called when the node or its connections may have changed. */
  look(timeMs: number, node: SimulatedNode, linkTo: (peer: NodeId) => SimulatedLink): void {
    this.followBallots(node, linkTo);
    for (const fact of this.facts.splice(0))
      this.sightings.push({ type: 'ballot', timeMs, fact: { ...fact, timeMs } });
    const process = node.isDeployed ? (this.processes.get(node.id) ?? 'crashed') : 'stopped';
    const report = reportOf(node, this.plan.nodes, linkTo);
    const seen = fingerprint(process, report);
    if (this.reported.get(node.id) === seen) return;
    this.reported.set(node.id, seen);
    this.sightings.push({ type: 'report', node: node.id, timeMs, process, pid: null, report });
  }

  /** The number of sightings since the last `take`. */
  get count(): number {
    return this.sightings.length;
  }

  /** All sightings since the last call. */
  take(): readonly Sighting[] {
    const { sightings } = this;
    this.sightings = [];
    return sightings;
  }

  private followBallots({ replica }: SimulatedNode, linkTo: (peer: NodeId) => SimulatedLink): void {
    if (!(replica instanceof PaxosReplica) || this.followed.has(replica)) return;
    this.followed.add(replica);
    replica.engine.ballots.follow({
      // The node is looked at after each of its steps, which gives the facts their time.
      nowMs: () => 0,
      obstacleTo(peer) {
        const { condition, connected } = linkTo(peer);
        if (condition === 'cut') return 'cut off';
        return connected ? null : 'down';
      },
      onFact: (fact) => this.facts.push(fact),
    });
  }

  /** A replay cannot open a shard, so the messages of shards are left out. */
  private watchMessage(timeMs: number, { arrivesMs, from, message, to }: Transmission): void {
    const own = partsOf(message).find(([shard]) => shard === null)?.[1];
    const shown = own === undefined ? null : peerMessage(own);
    if (shown !== null) this.sightings.push({ type: 'message', from, to, timeMs, arrivesMs, message: shown });
  }

  private addAction(timeMs: number, text: string, failed: boolean): void {
    this.sightings.push({ type: 'action', timeMs, text, failed });
  }
}

const PROCESSES: Readonly<Record<ProcessChange, Process>> = {
  started: 'running',
  resumed: 'running',
  paused: 'paused',
  stopped: 'stopped',
  killed: 'crashed',
  failed: 'crashed',
  'lost power': 'crashed',
  damaged: 'crashed',
};

/** Equal for two reports that differ only in how much time has passed. */
function fingerprint(process: Process, report: SimulatedReport | null): string {
  if (report === null) return process;
  const connections = report.peers.map(({ connected, sending }) => `${connected}${sending}`);
  const own = report.engine === 'raft' ? raftFields(report) : paxosFields(report);
  return [process, ...own, ...connections].join();
}

function paxosFields(report: ObservedPaxos): readonly unknown[] {
  const { learned, prepared, registers, requests } = report;
  return [...Object.values(figuresOf(report)), learned, prepared, registers, requests];
}

function raftFields(report: ObservedRaft): readonly unknown[] {
  return [
    ...[report.role, report.term, report.votedFor, report.leader],
    ...[report.commitIndex, report.lastApplied, report.lastLogIndex, report.firstLogIndex],
    ...[report.snapshotIndex, report.votesGranted, report.votesRefused],
    report.sharding && JSON.stringify(report.sharding.held),
    ...report.followers.map(
      ({ state, matchIndex, recentlyActive }) => `${state}${matchIndex}${recentlyActive}`,
    ),
  ];
}
