/**
 * Checks liveness once all faults are over and every node runs: a write must succeed within a bound, and all
 * state machines must become equal.
 */

import { ErrorReply } from '../../../../base/resp/reply.js';
import { type ShardId, shardOfKey } from '../../../../contracts/shards/slots.js';
import { isQuorum, isVoter } from '../../../../protocols/consensus/quorum.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { ViolationError } from '../../violation.js';
import type { Clients } from '../../workload/clients.js';
import type { EventQueue } from '../../world/event-queue.js';
import { newestLogOf, replicaOf } from '../../world/replicas.js';
import type { SimulatedNode } from '../../world/simulated-node.js';
import type { RecoveryRules } from './ending-run.js';

const LOOK_AGAIN_MS = 50;
const DIFFERENT_STATES = 'the nodes did not reach the same state';
/** Messages that were held back may arrive seconds late. */
const LATE_MESSAGES_MS = 6_000;

export class Liveness {
  private over = false;
  /** The keys that no write has reached yet. */
  private readonly unwritten: Set<string>;
  private problem = DIFFERENT_STATES;
  /** How long the cluster has. */
  private readonly allowedMs: number;
  private readonly deadlineMs: number;

  constructor(
    private readonly nodes: readonly SimulatedNode[],
    private readonly queue: EventQueue,
    private readonly clients: Clients,
    private readonly engine: RecoveryRules,
    recoveryMs: number,
    private readonly violated: (error: ViolationError) => void,
    /** One for the keys of each shard. */
    prefixes: readonly string[],
  ) {
    this.allowedMs = LATE_MESSAGES_MS + recoveryMs;
    this.deadlineMs = queue.nowMs + this.allowedMs;
    this.unwritten = new Set(prefixes.map((prefix) => `${prefix}calm`));
    for (const key of this.unwritten) this.tryWrite(key, 0);
    this.lookAgain();
  }

  /** The cluster has recovered, or the time is up. */
  get isOver(): boolean {
    return this.over;
  }

  private tryWrite(key: string, place: number): void {
    const members = this.engine.membersAmong(this.nodes);
    const node = members[place % members.length];
    if (node === undefined || this.over) return;
    let isAnswered = false;
    this.clients.send(node, { kind: 'single', words: ['SET', key, 'yes'] }, (reply) => {
      isAnswered = true;
      if (reply instanceof ErrorReply) this.tryWrite(key, place + 1);
      else this.unwritten.delete(key);
    });
    this.queue.after(this.allowedMs / 4, () => {
      if (!isAnswered && this.unwritten.has(key)) this.tryWrite(key, place + 1);
    });
  }

  private lookAgain(): void {
    this.queue.after(LOOK_AGAIN_MS, () => {
      if (this.over) return;
      // A disk operation that was in progress when the last fault ended may still fail and end its node.
      for (const node of this.nodes) node.start();
      const members = this.engine.membersAmong(this.nodes);
      for (const shard of this.nodes[0]?.groups ?? []) {
        const voters = votersOfNewestLog(this.nodes, shard);
        acceptHarmlessLosses([...new Set([...(shard === null ? members : []), ...voters])], shard);
      }
      if (this.unwritten.size === 0 && this.clients.isIdle && this.hasRecovered()) this.over = true;
      else if (this.queue.nowMs < this.deadlineMs) this.lookAgain();
      else this.tooLate();
    });
  }

  private hasRecovered(): boolean {
    try {
      const members = this.engine.membersAmong(this.nodes);
      const problem = this.engine.hasRecovered(members)
        ? (this.engine.unfinishedWork?.(members) ?? null)
        : DIFFERENT_STATES;
      this.problem = problem ?? DIFFERENT_STATES;
      return problem === null;
    } catch (error) {
      if (!(error instanceof ViolationError)) throw error;
      this.end(error);
      return false;
    }
  }

  private tooLate(): void {
    const [key] = this.unwritten;
    const shards = this.nodes[0]?.sharding?.shards;
    const where = key === undefined || shards === undefined ? '' : ` in shard ${shardOfKey(key, shards)}`;
    const what = key === undefined ? this.problem : `no write succeeded${where}`;
    this.end(
      new ViolationError(
        'liveness',
        `${what} within ${Math.round(this.allowedMs)} ms after all faults were over`,
      ),
    );
  }

  private end(error: ViolationError): void {
    this.over = true;
    this.violated(error);
  }
}

/** After all nodes have restarted, none knows which changes of the members are committed until there is a leader. */
function votersOfNewestLog(nodes: readonly SimulatedNode[], shard: ShardId | null): readonly SimulatedNode[] {
  const newest = newestLogOf(nodes.flatMap(({ replica }) => replicaOf(replica, shard)?.core ?? []));
  return newest === undefined ? [] : nodes.filter(({ id }) => isVoter(newest.configuration, id));
}

/**
 * While one node is recovering lost data, the others need every remaining vote. If a power loss tore the logs
 * of some of them, an operator has to confirm that nothing was lost, as with `--accept-loss`.
 */
function acceptHarmlessLosses(nodes: readonly SimulatedNode[], shard: ShardId | null): void {
  const replicas = nodes.map(({ replica }) => replicaOf(replica, shard));
  // A voter without a replica has lost its disk, and gets a new one only from a leader.
  const lost = nodes.map(({ raft }, place) =>
    raft === null ? null : replicas[place] ? replicas[place].core.lost : 'disk',
  );
  const hasVote = (id: NodeId): boolean => lost[nodes.findIndex((node) => node.id === id)] === null;
  const hasQuorum = replicas.every((each) => each === null || isQuorum(each.engine.configuration, hasVote));
  if (hasQuorum || !lost.some((each) => each === 'tail' || each === 'disk')) return;
  nodes.forEach((node, place) => {
    if (lost[place] === 'torn' && !node.storage.isDamaged) node.acceptLoss([shard]);
  });
}
