/** Checks whether one node can serve, with a read that needs a majority. */

import { ErrorReply, MapReply } from '../../base/resp/reply.js';
import { PROBE_NAME } from '../../contracts/report/probe-name.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError } from '../api/client-error.js';
import { type ClusterIdentity, connectToNode } from '../client/connect-to-node.js';
import type { NodeConnection } from '../client/node-connection.js';
import { quorumRead } from '../client/quorum-read.js';

/** What the endpoint knows of its cluster. */
export interface ServedCluster extends ClusterIdentity {
  readonly nodes: readonly NodeAddress[];
  /** One character per byte. */
  readonly password: string | null;
  readonly electionTimeoutMs: number;
  /** How long a node may take to answer that it has no majority. */
  readonly requestTimeoutMs: number;
}

/** All times are those of `performance.now()`. */
export class NodeCheck {
  /** When the last successful check began. */
  servedMs = Number.NEGATIVE_INFINITY;
  /** When the first check after that began; null if none has. */
  doubtedMs: number | null = null;
  /** When the node was first sent a greeting that it has not answered; null if it has. */
  silentMs: number | null = null;
  /** Assumed until it says otherwise. Under Paxos, it holds for every node. */
  leads = true;
  private connection: NodeConnection | null = null;
  private isRunning = false;
  private isWanted = false;
  private isClosed = false;

  constructor(
    readonly address: NodeAddress,
    private readonly cluster: () => ServedCluster,
    private readonly served: () => void,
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
        this.connection?.close();
      });
    }
    this.isRunning = false;
    if (this.isClosed) this.close();
  }

  close(): void {
    this.isClosed = true;
    this.connection?.close();
  }

  private async check(): Promise<void> {
    const cluster = this.cluster();
    const { password, requestTimeoutMs: timeoutMs } = cluster;
    const beganMs = performance.now();
    this.doubtedMs ??= beganMs;
    this.silentMs ??= beganMs;
    if (!this.connection?.isOpen)
      this.connection = await connectToNode(this.address, { cluster, password, timeoutMs });
    // A status would also show the role, but a gateway asks every member of etcd for that.
    const hello = await this.connection.call(['HELLO', '3', 'SETNAME', PROBE_NAME], timeoutMs);
    this.silentMs = null;
    this.leads = hello instanceof MapReply && new Map(hello.entries).get('role') === 'master';
    if ((await this.connection.call(quorumRead(cluster.engine), timeoutMs)) instanceof ErrorReply) return;
    this.servedMs = beganMs;
    this.doubtedMs = null;
    this.served();
  }
}
