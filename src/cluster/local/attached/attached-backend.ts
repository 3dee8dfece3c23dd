/**
 * An etcd cluster that others operate. Its nodes are the members of etcd; commands go through a gateway on this machine, which
 * starts when it is needed.
 */
import type { UserError } from '../../../base/errors/user-error.js';
import { isForEveryNode } from '../../../contracts/faults/node-fault.js';
import type { Backend } from '../../api/backend.js';
import { notStartedHere } from '../../api/clusters.js';
import type { Condition } from '../../api/condition.js';
import type { Control, Patience, WaitPatience } from '../../api/control.js';
import type { FaultControl } from '../../api/faults/fault-control.js';
import type { Keys, KeysOptions } from '../../api/keys.js';
import type { Observer } from '../../api/observer.js';
import type { ClusterStatus, Leadership } from '../../api/status.js';
import { LocalBackend } from '../backend/local-backend.js';
import { gatewayDownError } from '../registry/cluster-kind.js';
import { type ClusterRecord, requireClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { AttachedObserver } from './attached-observer.js';
import { ensureGateway, isGatewayDown } from './gateway.js';

export class AttachedBackend extends LocalBackend {
  readonly isAttached = true;
  override readonly control: Control;
  override readonly observer: Observer;

  constructor(
    private readonly place: Home,
    record: ClusterRecord,
  ) {
    super(place, record);
    this.control = attachedControl(place, this);
    this.observer = new AttachedObserver(place, record);
  }

  override async describe(timeoutMs?: number, isPolling?: boolean): Promise<ClusterStatus> {
    await this.startGateway();
    return super.describe(timeoutMs, isPolling);
  }

  override async waitFor(condition: Condition, patience: WaitPatience): Promise<ClusterStatus> {
    await this.startGateway();
    return super.waitFor(condition, patience);
  }

  override async leader(timeoutMs: number): Promise<{ readonly leader: string; readonly term: number }> {
    await this.startGateway();
    return super.leader(timeoutMs);
  }

  /** The names are those of the members of etcd. */
  override async resolve(selectors: readonly string[], timeoutMs: number): Promise<readonly string[]> {
    const { resolveAmong } = await import('../nodes/resolve-selectors.js');
    return resolveAmong(await this.describe(timeoutMs), selectors);
  }

  /** The gateway chooses the member itself. */
  override async keys(options: KeysOptions): Promise<Keys> {
    await this.startGateway();
    return super.keys({ ...options, nodes: null });
  }

  async findDeadGateway(): Promise<UserError | null> {
    const record = requireClusterRecord(this.place, this.name);
    return (await isGatewayDown(this.place, record)) ? gatewayDownError(record) : null;
  }

  private startGateway(): Promise<void> {
    return ensureGateway(this.place, this.name);
  }
}

function attachedControl(home: Home, backend: Backend): Control {
  const refuse = async (): Promise<never> => {
    throw notStartedHere(backend);
  };
  const transferTo = (candidates: readonly string[], patience: Patience): Promise<Leadership> =>
    transfer(home, backend, candidates, patience);
  const faults = async (): Promise<FaultControl> => {
    const { LocalFaults } = await import('../backend/faults/local-faults.js');
    return new LocalFaults(home, requireClusterRecord(home, backend.name));
  };
  return {
    ownsProcesses: false,
    act: refuse,
    restartRolling: refuse,
    record: refuse,
    faults: {
      // The gateway carries out the faults of commands by itself, without touching etcd.
      begin: async (plan) =>
        [...plan.parts.values()].flat().every(isForEveryNode) ? (await faults()).begin(plan) : refuse(),
      list: async () => (await faults()).list(),
      journal: async (fault) => (await faults()).journal(fault),
      heal: async (choice) => (await faults()).heal(choice),
    },
    add: refuse,
    change: refuse,
    replace: refuse,
    examineSurvivor: refuse,
    recover: refuse,
    checkRebuild: refuse,
    rebuild: refuse,
    damageTail: refuse,
    losses: async () => [],
    acceptLoss: refuse,
    takeDown: refuse,
    async upgrade(patience, onStep) {
      const { upgradeCluster } = await import('../upgrade/upgrade.js');
      return upgradeCluster(home, backend.name, patience, onStep);
    },
    async transfer(selector, patience) {
      return transferTo(await backend.resolve([selector], patience.timeoutMs), patience);
    },
    transferShards: refuse,
    async stepDown(patience) {
      const { bestSuccessor } = await import('../state/best-successor.js');
      return transferTo([await bestSuccessor(home, requireClusterRecord(home, backend.name))], patience);
    },
  };
}

async function transfer(
  home: Home,
  backend: Backend,
  candidates: readonly string[],
  { signal, timeoutMs }: Patience,
): Promise<Leadership> {
  const [{ leadershipOf, waitFor }, { leaderFrom }] = await Promise.all([
    import('../state/wait-for.js'),
    import('../state/best-successor.js'),
  ]);
  const record = requireClusterRecord(home, backend.name);
  const target = await leaderFrom(home, record, candidates);
  const keys = await backend.keys({ nodes: null, consistency: 'linearizable', timeoutMs });
  try {
    await keys.send(['ETCD', 'TRANSFER', target]);
  } finally {
    keys.close();
  }
  const { term } = await waitFor(home, record, leadershipOf(target), timeoutMs, signal);
  return { leader: target, term };
}
