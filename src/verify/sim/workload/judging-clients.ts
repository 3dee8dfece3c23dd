/** The clients of a run that check their own replies, and so are no part of the history. The plan says which of them take part. */

import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Engine } from '../../../server/replica/contract/engine.js';
import type { Host } from '../../../server/replica/contract/host.js';
import type { Plan } from '../plan.js';
import type { FrontEnd } from '../world/front-end.js';
import type { SimulatedReplica } from '../world/replicas.js';
import { CacheClients } from './cache-clients.js';
import type { ClientPorts } from './clients.js';
import { ExpiryClients } from './expiry-clients.js';
import { InquiringClients } from './inquiring-clients.js';
import { LockClients } from './lock-clients.js';
import { PipeliningClients } from './pipelining-clients.js';
import { WatchClients } from './watch-clients.js';

export class JudgingClients {
  readonly locks: LockClients | null;
  private readonly watchers: WatchClients | null;
  private readonly caches: CacheClients | null;
  private readonly pipelining: PipeliningClients;
  private readonly expiry: ExpiryClients;
  private readonly inquiring: InquiringClients;

  /** `ports` gets the name of a random stream. */
  constructor(plan: Plan, ports: (name: string) => ClientPorts) {
    const { caches, locks, watchers } = plan;
    this.locks = locks === undefined ? null : new LockClients(plan, locks, ports('lock clients'));
    this.watchers = watchers === undefined ? null : new WatchClients(plan, watchers, ports('watchers'));
    this.caches = caches === undefined ? null : new CacheClients(plan, caches, ports('caches'));
    this.pipelining = new PipeliningClients(plan, ports('pipelining clients'));
    this.expiry = new ExpiryClients(plan, ports('expiry clients'));
    this.inquiring = new InquiringClients(plan, ports('inquiring clients'));
  }

  /** See `RunResult`. */
  get counts(): { readonly grants: number; readonly watched: number; readonly cached: number } {
    return {
      grants: this.locks?.grantCount ?? 0,
      watched: this.watchers?.changeCount ?? 0,
      cached: this.caches?.hitCount ?? 0,
    };
  }

  /** Call it when a process is ready for clients. */
  opened(node: NodeId, engine: Engine, frontEnd: FrontEnd, host: Host): void {
    this.watchers?.opened(node, engine, host);
    this.caches?.opened(node, engine, host);
    this.pipelining.opened(node, frontEnd, host);
  }

  /** Call it after each step of a node. */
  stepped(replica: SimulatedReplica): void {
    this.watchers?.stepped(replica);
  }

  /** Call it before all nodes lose power without having synced. */
  losePower(): void {
    this.locks?.lostPower();
    this.stopThoseThatRemember();
  }

  recoveryBegins(): void {
    this.locks?.abandon();
    this.stopThoseThatRemember();
  }

  stop(): void {
    this.locks?.stop();
    this.pipelining.stop();
    this.stopThoseThatRemember();
  }

  /** They judge each reply by earlier ones, which an outage may have undone. */
  private stopThoseThatRemember(): void {
    this.watchers?.stop();
    this.caches?.stop();
    this.expiry.stop();
    this.inquiring.stop();
  }
}
