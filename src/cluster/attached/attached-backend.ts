/**
 * An etcd cluster that others operate. Its nodes are the members of etcd; commands go through a gateway on this machine, which
 * starts when it is needed.
 */
import type { Condition } from '../api/condition.js';
import type { Control, Patience } from '../api/control.js';
import type { Keys, KeysOptions } from '../api/keys.js';
import type { ClusterStatus } from '../api/status.js';
import type { Watch } from '../api/watch.js';
import { LocalBackend } from '../local/local-backend.js';
import type { ClusterRecord } from '../local/registry/cluster-record.js';
import type { Home } from '../local/registry/home.js';
import { attachedControl } from './attached-control.js';
import { AttachedWatch } from './attached-watch.js';
import { ensureGateway } from './gateway.js';

export class AttachedBackend extends LocalBackend {
  override readonly control: Control;
  override readonly watch: Watch;

  constructor(
    private readonly place: Home,
    record: ClusterRecord,
  ) {
    super(place, record);
    this.control = attachedControl(place, this);
    this.watch = new AttachedWatch(place, record);
  }

  override async describe(timeoutMs?: number): Promise<ClusterStatus> {
    await this.startGateway();
    return super.describe(timeoutMs);
  }

  override async waitFor(condition: Condition, patience: Patience): Promise<ClusterStatus> {
    await this.startGateway();
    return super.waitFor(condition, patience);
  }

  override async leader(timeoutMs: number): Promise<{ readonly leader: string; readonly term: number }> {
    await this.startGateway();
    return super.leader(timeoutMs);
  }

  /** The names are those of the members of etcd. */
  override async resolve(selectors: readonly string[], timeoutMs: number): Promise<readonly string[]> {
    const { resolveAmong } = await import('../local/nodes/resolve-selectors.js');
    return resolveAmong(await this.describe(timeoutMs), selectors);
  }

  /** The gateway chooses the member itself. */
  override async keys(options: KeysOptions): Promise<Keys> {
    await this.startGateway();
    return super.keys({ ...options, nodes: null });
  }

  private startGateway(): Promise<void> {
    return ensureGateway(this.place, this.name);
  }
}
