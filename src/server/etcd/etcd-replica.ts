import type { Host } from '../replica/contract/host.js';
import { type NodeReplica, waitUntil } from '../replica/contract/node-replica.js';
import type { Transport } from './client/transport.js';
import { EtcdEngine } from './etcd-engine.js';
import type { EtcdSettings } from './settings.js';

const TICK_MS = 50;
const MEMBERS_MS = 1000;

export class EtcdReplica implements NodeReplica {
  /** etcd elects its leader itself. */
  readonly startFirstElection = null;
  readonly noteActivity = null;
  readonly engine: EtcdEngine;
  readonly formerMembers = [];
  private leader: string | null = null;
  private warnings: readonly string[] = [];
  private timers: readonly (() => void)[] = [];

  constructor(
    settings: EtcdSettings,
    private readonly host: Host,
    transport?: Transport,
  ) {
    this.engine = new EtcdEngine(settings, host, transport);
  }

  get term(): number {
    return this.engine.status().term;
  }

  start(): void {
    this.host.record({ type: 'nodeStarted', term: null, lastLogIndex: null });
    this.timers = [
      this.host.every(TICK_MS, () => this.engine.tick()),
      this.host.every(MEMBERS_MS, () => this.askMembers()),
    ];
    this.askMembers();
  }

  async untilEtcdAnswers(): Promise<void> {
    const { engine, host } = this;
    const stopAsking = host.every(TICK_MS, () => engine.probe(() => undefined));
    await waitUntil(() => engine.status().etcdMembers.some(({ reachable }) => reachable), Infinity, host);
    stopAsking();
  }

  /** Gateways send each other nothing. */
  receive(): void {}

  peerUp(peer: string): void {
    this.host.record({ type: 'peerUp', term: null, peer });
  }

  peerDown(peer: string): void {
    this.host.record({ type: 'peerDown', term: null, peer });
  }

  /** There is nothing on disk. */
  checkDisk(): void {}

  handOver(_isConnected: (peer: string) => boolean, timeoutMs: number): Promise<void> {
    return waitUntil(() => this.engine.isIdle, timeoutMs, this.host);
  }

  stop(): void {
    for (const cancel of this.timers) cancel();
    this.timers = [];
  }

  async close(): Promise<void> {
    await Promise.all([this.engine.registry?.leave(), this.engine.guarded.leave()]);
    this.engine.close();
  }

  private askMembers(): void {
    this.engine.client.certificates.run(this.host.wallMs());
    this.engine.probe(({ leader, term, warnings }) => {
      for (const warning of warnings) if (!this.warnings.includes(warning)) this.host.log.warn({}, warning);
      this.warnings = warnings;
      if (leader === this.leader) return;
      this.leader = leader;
      // The member beside this gateway may be behind, or not answer yet.
      this.host.record({ type: 'leaderChanged', term, leader });
    }, true);
  }
}
