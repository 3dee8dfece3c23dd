/** Checks whether one node can serve, with a read that needs a majority, or by the slots that it reaches. */

import type { ClientHost } from '../../base/host/client-host.js';
import { KEEPALIVE_SECONDS } from '../../base/host/keepalive.js';
import { ErrorReply, MapReply } from '../../base/resp/reply.js';
import { DRAIN_TIMES, isDraining } from '../../contracts/draining/draining.js';
import { KEEPALIVE_FIELD, PAUSED_FIELD } from '../../contracts/report/probe-name.js';
import type { Sharding } from '../../contracts/shards/slots.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError, unanswered } from '../api/client-error.js';
import { type ClusterIdentity, connectToNode } from '../client/connect-to-node.js';
import type { NodeConnection } from '../client/node-connection.js';
import { quorumRead } from '../client/quorum-read.js';

/** What the endpoint knows of its cluster. */
export interface ServedCluster extends ClusterIdentity {
  readonly nodes: readonly NodeAddress[];
  /** The one of `nodes` that gets all clients while it works. */
  readonly proxy?: string | undefined;
  /** One character per byte. */
  readonly password: string | null;
  readonly sharding?: Sharding | undefined;
  readonly electionTimeoutMs: number;
  readonly adaptiveHeartbeat?: boolean | undefined;
  /** How long a node may take to answer that it has no majority. */
  readonly requestTimeoutMs: number;
  /** When the node last made progress with long work, in milliseconds since the epoch. */
  progressedAtMs(id: string): number;
  /** Whether a command is stopping or starting nodes. */
  isRestarting(): boolean;
  /** Whether an injected fault keeps the node's port closed. */
  refusesClients?(id: string): boolean;
  /** Whether an injected fault cuts links of the node. */
  isPartitioned?(id: string): boolean;
  /** See `generations.ts`. Null if the generation cannot be stored. */
  beginGeneration(id: string): number | null;
}

/** All times are on the monotonic clock. */
export class NodeCheck {
  /** When the last successful check began. */
  private servedMs = Number.NEGATIVE_INFINITY;
  /** When the first check after that began; null if none has. */
  doubtedMs: number | null = null;
  /** When the node was first sent a greeting that it has not answered; null if it has. */
  silentMs: number | null = null;
  /** Assumed until it says otherwise. Under Paxos, it holds for every node. */
  leads = true;
  /** CLIENT PAUSE held its clients at its last check. */
  isPaused = false;
  /** Its `tcp-keepalive` at its last check. */
  keepaliveSeconds: number = KEEPALIVE_SECONDS;
  /** With shards: how many slots the node could serve at its last check. */
  slots = 0;
  /** Its connection has failed since it last answered, so it is not worth waiting for. */
  isUnreachable = false;
  /** It finishes the commands of its clients and closes their connections itself, and takes no new ones. */
  isDraining = false;
  private connection: NodeConnection | null = null;
  /** No check has ended yet. */
  isFirst = true;
  private isRunning = false;
  private isWanted = false;
  private isClosed = false;

  constructor(
    private readonly host: ClientHost,
    readonly address: NodeAddress,
    private readonly cluster: () => ServedCluster,
    private readonly served: () => void,
    private readonly mostSlots: () => number,
  ) {}

  /** Begins a check now, or after the one in progress. */
  async request(): Promise<void> {
    this.isWanted = true;
    if (this.isRunning) return;
    this.isRunning = true;
    while (this.isWanted && !this.isClosed) {
      this.isWanted = false;
      await this.check().catch((error: unknown) => {
        if (!(error instanceof ClientError)) throw error;
        this.slots = 0;
        this.isUnreachable = true;
        this.isDraining = false;
        this.connection?.close();
      });
      this.isFirst = false;
    }
    this.isRunning = false;
    if (this.isClosed) this.close();
  }

  /** Whether it has passed a check that began at this time or later, and has not closed its connection since. */
  hasServedSince(sinceMs: number): boolean {
    return this.servedMs >= sinceMs && this.connection?.isOpen === true;
  }

  /** The node has ended a connection, and may be leaving. So its last check no longer counts for a new client. */
  expire(): void {
    this.servedMs = Number.NEGATIVE_INFINITY;
  }

  /** Has the node end the connections that have come through the endpoint. */
  async drain(): Promise<void> {
    await this.connection?.call(['DRAIN', 'ENDPOINT'], DRAIN_TIMES.totalMs).catch(unanswered);
  }

  close(): void {
    this.isClosed = true;
    this.connection?.close();
  }

  private async check(): Promise<void> {
    const cluster = this.cluster();
    const { password, requestTimeoutMs: timeoutMs } = cluster;
    const beganMs = this.host.nowMs();
    this.doubtedMs ??= beganMs;
    this.silentMs ??= beganMs;
    if (!this.connection?.isOpen)
      this.connection = await connectToNode(this.address, {
        cluster,
        host: this.host,
        password,
        timeoutMs,
      });
    // A status would also show the role, but a gateway asks every member of etcd for that.
    const hello = await this.connection.call(['HELLO', '3'], timeoutMs);
    this.silentMs = null;
    this.isUnreachable = false;
    const fields = new Map(hello instanceof MapReply ? hello.entries : []);
    this.leads = fields.get('role') === 'master';
    this.isPaused = fields.has(PAUSED_FIELD);
    this.keepaliveSeconds = Number(fields.get(KEEPALIVE_FIELD) ?? KEEPALIVE_SECONDS);
    if (!(await this.canServe(this.connection, cluster))) return;
    this.servedMs = beganMs;
    this.doubtedMs = null;
    this.served();
  }

  /**
   * With shards, no single read can tell: a shard that is down is down for every node. The nodes also disagree for a moment
   * after each failure, so a node only fails if another one serves at least twice as many slots.
   */
  private async canServe(connection: NodeConnection, cluster: ServedCluster): Promise<boolean> {
    const { engine, requestTimeoutMs, sharding } = cluster;
    const question = sharding === undefined ? quorumRead(engine) : ['CLUSTER', 'INFO'];
    const state = await connection.call(question, requestTimeoutMs);
    this.isDraining = isDraining(state);
    if (sharding === undefined) return !(state instanceof ErrorReply);
    this.slots = Number(/cluster_slots_ok:(\d+)/.exec(typeof state === 'string' ? state : '')?.[1] ?? 0);
    return 2 * this.slots > this.mostSlots();
  }
}
