/** Controls the nodes of a cluster on this machine. */

import { UserError } from '../../../base/errors/user-error.js';
import { IncidentFile } from '../../../contracts/journal/incident-file.js';
import type { RecordingChoice } from '../../../contracts/recording/recording.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import { type Backend, resolveOne } from '../../api/backend.js';
import { clusterChanged, resizeCommands } from '../../api/clusters.js';
import type {
  ActionPatience,
  AddRequest,
  Control,
  DownResult,
  MemberAction,
  NodeAction,
  NodeActionResult,
  NodeLoss,
  OnCatchingUp,
  OnRebuilding,
  OnTransferring,
  Patience,
  RollingListener,
  Survivor,
} from '../../api/control.js';
import type { FaultControl } from '../../api/faults/fault-control.js';
import type { KeysOptions } from '../../api/keys.js';
import type { Recorder } from '../../api/recorder.js';
import { normalSelector, oneName } from '../../api/selectors.js';
import { requireTransferred } from '../../api/sharding.js';
import type { ClusterStatus, Leadership, ShardTransfer } from '../../api/status.js';
import type { OnUpgradeStep, UpgradeResult } from '../../api/upgrade.js';
import { requireClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import type { LockWait } from '../registry/operation-lock.js';

export class LocalControl implements Control {
  readonly ownsProcesses = true;
  readonly faults: FaultControl;

  constructor(
    private readonly home: Home,
    private readonly backend: Backend,
  ) {
    const faults = async (): Promise<FaultControl> => {
      const { LocalFaults } = await import('./faults/local-faults.js');
      return new LocalFaults(home, requireClusterRecord(home, backend.name));
    };
    this.faults = {
      begin: async (plan) => (await faults()).begin(plan),
      list: async () => (await faults()).list(),
      journal: async (fault) => (await faults()).journal(fault),
      heal: async (choice) => (await faults()).heal(choice),
    };
  }

  async record(choice: RecordingChoice, { timeoutMs }: Patience): Promise<Recorder> {
    const { beginRecording } = await import('./faults/local-recorder.js');
    return beginRecording(this.home, requireClusterRecord(this.home, this.backend.name), choice, timeoutMs);
  }

  async act(
    action: NodeAction,
    selector: string,
    patience: ActionPatience,
  ): Promise<readonly NodeActionResult[]> {
    const { actOnNodes } = await import('../nodes/node-actions.js');
    return actOnNodes(this.home, this.backend.name, action, this.normal(selector), patience);
  }

  async restartRolling(
    selector: string,
    patience: Patience,
    listener: RollingListener,
  ): Promise<readonly NodeActionResult[]> {
    const { rollSelected } = await import('../nodes/rolling-restart.js');
    return rollSelected(this.home, this.backend.name, this.normal(selector), patience, listener);
  }

  async add(
    request: AddRequest,
    patience: Patience,
    onProgress: OnCatchingUp,
  ): Promise<readonly NodeActionResult[]> {
    this.requireOwnMembers();
    const { addNodes } = await import('../members/add-nodes.js');
    return addNodes(this.home, this.backend.name, request, { ...patience, onProgress });
  }

  async change(
    action: MemberAction,
    selector: string,
    patience: Patience,
    onProgress: OnCatchingUp,
  ): Promise<readonly NodeActionResult[]> {
    this.requireOwnMembers();
    const { changeNodes } = await import('../members/change-nodes.js');
    const options = { ...patience, onProgress };
    return changeNodes(this.home, this.backend.name, action, selector, options);
  }

  async replace(
    node: string,
    name: string | null,
    patience: Patience,
    onProgress: OnCatchingUp,
  ): Promise<readonly NodeActionResult[]> {
    this.requireOwnMembers();
    const { replaceNode } = await import('../members/replace-node.js');
    return replaceNode(this.home, this.backend.name, this.actual(node), name, { ...patience, onProgress });
  }

  async examineSurvivor(node: string | null, patience: Patience): Promise<Survivor> {
    const { examineSurvivor } = await import('../start/recover.js');
    return examineSurvivor(this.home, this.backend.name, node, patience);
  }

  async recover(...[survivor, patience, wanted]: Parameters<Control['recover']>): Promise<ClusterStatus> {
    const { recover } = await import('../start/recover.js');
    return recover(this.home, this.backend.name, survivor, this.confirmed(patience), wanted);
  }

  async stepDown(patience: Patience, shard?: ShardId): Promise<Leadership> {
    const { bestSuccessor } = await import('../state/best-successor.js');
    const record = requireClusterRecord(this.home, this.backend.name);
    return this.transfer(await bestSuccessor(this.home, record, shard), patience, shard);
  }

  async transfer(selector: string, patience: Patience, shard?: ShardId): Promise<Leadership> {
    const { backend, home } = this;
    const { signal, timeoutMs } = patience;
    const { leaderFrom, randomSuccessor } = await import('../state/best-successor.js');
    const record = requireClusterRecord(home, backend.name);
    const candidates = (await this.candidates(selector, patience)) ?? [
      await randomSuccessor(home, record, shard),
    ];
    const target = await leaderFrom(home, record, candidates, shard);
    if (shard === undefined) {
      // Only the leader can transfer leadership.
      const leader = await resolveOne(backend, 'leader', timeoutMs);
      const options = { nodes: [leader], consistency: 'linearizable', timeoutMs } as const;
      if (leader !== target)
        await this.disturbing(() =>
          this.send(options, [backend.engine.toUpperCase(), 'TRANSFER', target], signal),
        );
    } else {
      const { transferShards } = await import('../state/transfer-shards.js');
      const request = { ...patience, candidates: [target], shard };
      requireTransferred(await this.disturbing(() => transferShards(home, record, request)), backend);
    }
    const { waitFor, leadershipOf } = await import('../state/wait-for.js');
    const status = await waitFor(home, record, leadershipOf(target, shard), timeoutMs, signal);
    const { term } = (shard === undefined ? undefined : status.shards[shard]) ?? status;
    return { leader: target, term };
  }

  async transferShards(
    selector: string,
    patience: Patience,
    onProgress?: OnTransferring,
  ): Promise<readonly ShardTransfer[]> {
    const { transferShards } = await import('../state/transfer-shards.js');
    const record = requireClusterRecord(this.home, this.backend.name);
    const request = { ...patience, candidates: await this.candidates(selector, patience), onProgress };
    return this.disturbing(() => transferShards(this.home, record, request));
  }

  async checkRebuild(node: string): Promise<void> {
    const { checkRebuild } = await import('../members/rebuild-node.js');
    await checkRebuild(this.home, this.backend.name, this.actual(node));
  }

  async rebuild(node: string, patience: Patience, onProgress: OnRebuilding): Promise<NodeActionResult> {
    const { rebuildNode } = await import('../members/rebuild-node.js');
    return rebuildNode(this.home, this.backend.name, this.actual(node), {
      ...this.confirmed(patience),
      onProgress,
    });
  }

  async damageTail(node: string, patience: Patience): Promise<void> {
    const { damageTail } = await import('../members/rebuild-node.js');
    await damageTail(this.home, this.backend.name, this.actual(node), this.confirmed(patience));
  }

  async losses(selector: string): Promise<readonly NodeLoss[]> {
    const { readNodeLoss } = await import('../registry/intact-data.js');
    const record = requireClusterRecord(this.home, this.backend.name);
    const names = this.normal(selector);
    const named = names.split(',');
    return record.members.flatMap(({ id }) => {
      const loss = names === 'all' || named.includes(id) ? readNodeLoss(this.home, record, id) : null;
      return loss === null ? [] : [{ id, reason: loss.reason }];
    });
  }

  async acceptLoss(loss: NodeLoss, patience: Patience): Promise<void> {
    const { acceptNodeLoss } = await import('../nodes/node-loss.js');
    await acceptNodeLoss(this.home, this.backend.name, loss, this.confirmed(patience));
  }

  async upgrade(patience: Patience, onStep: OnUpgradeStep): Promise<UpgradeResult> {
    const { upgradeCluster } = await import('../upgrade/upgrade.js');
    return upgradeCluster(this.home, this.backend.name, patience, onStep);
  }

  async takeDown(wipe: boolean | 'keep files', patience: Patience): Promise<DownResult> {
    const { takeDown } = await import('../lifetime/down.js');
    return takeDown(this.home, this.backend.name, wipe, wipe ? this.confirmed(patience) : patience);
  }

  /** The nodes that may lead. Null for `random`, which must not draw the leader, or a node without a replica. */
  private async candidates(selector: string, { timeoutMs }: Patience): Promise<readonly string[] | null> {
    return this.normal(selector) === 'random' ? null : this.backend.resolve([selector], timeoutMs);
  }

  private disturbing<Result>(work: () => Promise<Result>): Promise<Result> {
    return new IncidentFile(this.home.clusterFolder(this.backend.name), Date.now).during(work);
  }

  /** A confirmation holds for the cluster that was opened, not for a later one of the same name. */
  private confirmed(patience: Patience): LockWait {
    const { backend, home } = this;
    const recheck = (): void => {
      if (requireClusterRecord(home, backend.name).clusterId !== backend.clusterId)
        throw clusterChanged(backend.name);
    };
    return { ...patience, recheck };
  }

  /** A cluster with etcd keeps the members that it was created with. */
  private requireOwnMembers(): void {
    const { engine, name, traits } = this.backend;
    if (traits.hasOwnData) return;
    throw new UserError(
      'NOT_SUPPORTED',
      `The nodes of "${name}" cannot change, because its data is in ${engine}. Nothing was done.`,
      `To change its size, copy the data to another cluster: ${resizeCommands(this.backend)}`,
    );
  }

  private normal(selector: string): string {
    return normalSelector(
      selector,
      this.backend.nodes.map(({ id }) => id),
      this.backend.proxy,
      this.backend.zones,
    );
  }

  private actual(node: string): string {
    return oneName(
      node,
      this.backend.nodes.map(({ id }) => id),
      this.backend.proxy,
      this.backend.zones,
    );
  }

  /** Throws the node's error reply, or the reason why it cannot be reached. */
  private async send(options: KeysOptions, command: readonly string[], signal?: AbortSignal): Promise<void> {
    const keys = await this.backend.keys(options);
    const startedMs = performance.now();
    const abort = (): void => keys.close();
    signal?.addEventListener('abort', abort, { once: true });
    try {
      await keys.send(command);
    } catch (error) {
      signal?.throwIfAborted();
      throw await this.backend.explain(error, options.nodes, performance.now() - startedMs);
    } finally {
      signal?.removeEventListener('abort', abort);
      keys.close();
    }
  }
}
