/** A node within the test process: a real client port over an engine whose answers the test controls. */
import type { NodeAddress } from '../../../../src/cluster/api/backend.js';
import type { NodeStatus } from '../../../../src/cluster/api/status.js';
import type { ReplicaEvent } from '../../../../src/contracts/trace/events.js';
import type { Store } from '../../../../src/server/store/store.js';
import { type Host, startHost } from '../../../server/redis/harness.js';
import { LocalEngine } from '../../../server/redis/local-engine.js';

/** Without a delay, clients that send continuously would keep this process busy. */
const ANSWER_MS = 2;

export class NodeInProcess implements NodeAddress {
  readonly host = '127.0.0.1';
  readonly engine: LocalEngine;
  clientPort = 0;
  private server: Host | null = null;

  private constructor(
    readonly id: string,
    store: Store,
  ) {
    this.engine = new LocalEngine(ANSWER_MS, store);
  }

  static async start(id: string, store: Store): Promise<NodeInProcess> {
    const node = new NodeInProcess(id, store);
    await node.start();
    return node;
  }

  get isUp(): boolean {
    return this.server !== null;
  }

  /** Starts it on the same port as before. */
  async start(): Promise<void> {
    if (this.isUp) return;
    const address = this.clientPort === 0 ? {} : { port: this.clientPort };
    this.server = await startHost({ id: this.id, engine: this.engine, ...address });
    this.clientPort = this.server.port;
  }

  /** Closes its connections and accepts no new ones. */
  async stop(): Promise<void> {
    const { server } = this;
    this.server = null;
    await server?.server.close();
  }

  /** Keeps its connections, but answers no commands on keys until `resume`. */
  pause(): void {
    this.engine.answers = 'manually';
  }

  resume(): void {
    this.engine.answers = ANSWER_MS;
    this.engine.release();
  }

  record(event: ReplicaEvent): void {
    this.server?.events.record(event);
  }

  status(leader: string | null, term: number): NodeStatus {
    const { lastApplied } = this.engine.store;
    const position = {
      term,
      leader,
      commitIndex: lastApplied,
      lastApplied,
      lastLogIndex: lastApplied,
      lag: 0,
    };
    const unknown = { role: null, term: null, leader: null, commitIndex: null, lastApplied: null };
    return {
      id: this.id,
      process: this.isUp ? 'running' : 'crashed',
      reachable: this.isUp,
      ...(this.isUp
        ? { ...position, role: this.id === leader ? 'leader' : 'follower', uptimeMs: 1000, rssBytes: 1 }
        : { ...unknown, lastLogIndex: null, lag: null, uptimeMs: null, rssBytes: null }),
      longestPauseMs: this.isUp ? 0 : null,
      pid: this.isUp ? process.pid : null,
      host: this.host,
      port: this.clientPort,
      peerPort: this.clientPort + 100,
      faults: [],
    };
  }
}
