/**
 * The clusters on this machine, kept in one home folder. This is all that the tools import of `cluster/local`. Modules that only some commands need are loaded on
 * demand.
 */

import { usageError } from '../../base/errors/user-error.js';
import type { Backend, NamedCluster } from '../api/backend.js';
import type {
  Advice,
  AttachRequest,
  AttachResult,
  Clusters,
  ClusterUse,
  Finding,
  ForegroundOptions,
  ListedCluster,
  MoveNotes,
  SlowSyncs,
  StartCluster,
  UpOptions,
  UpPlan,
  UpRequest,
  UpResult,
} from '../api/clusters.js';
import type { Patience } from '../api/control.js';
import type { ClusterAddress } from '../api/environment.js';
import type { Settings } from '../api/settings.js';
import { AttachedBackend } from './attached/attached-backend.js';
import { gatewayWantedBy, planGatewayStart, startKeptGateway } from './attached/kept-gateway.js';
import { LocalBackend } from './backend/local-backend.js';
import { resolveHome, temporaryHome } from './real-machine/real-machine.js';
import {
  type ClusterRecord,
  dependsOnUsers,
  listClusterNames,
  readClusterRecord,
  requireClusterRecord,
} from './registry/cluster-record.js';
import { Home, temporaryNameLock } from './registry/home.js';
import { takeNotices } from './registry/notices.js';
import { LocalSettings } from './settings/local-settings.js';
import type { StartContext } from './start/initial-data.js';

export class LocalClusters implements Clusters {
  readonly files: Clusters['files'];
  readonly settings: Settings;

  private readonly home: Home;

  constructor(home: Home, workingDirectory = '.') {
    const { folder, settingsFile } = home;
    this.files = { folder, settings: settingsFile, historyOf: (cluster) => home.historyFile(cluster) };
    this.settings = new LocalSettings(home, workingDirectory);
    this.home = new Home(
      folder,
      home.machine,
      (this.settings.project ?? this.settings.unusableProject) !== null,
    );
  }

  /** The clusters in the home folder that the environment sets. */
  static of(environment: NodeJS.ProcessEnv): LocalClusters {
    return new LocalClusters(resolveHome(environment));
  }

  /** The home folder lasts only while it has a temporary cluster, and no project applies. */
  static inTemporaryHome(): LocalClusters {
    return new LocalClusters(temporaryHome(), '/');
  }

  names(): readonly string[] {
    return listClusterNames(this.home);
  }

  named(name: string): NamedCluster {
    return this.home.named(name);
  }

  async list(): Promise<readonly ListedCluster[]> {
    const { listClusters } = await import('./state/list-clusters.js');
    return listClusters(this.home);
  }

  isTemporary(name: string): boolean {
    return this.home.machine.isThere(this.home.lockFile(temporaryNameLock(name)));
  }

  open(name: string): Backend {
    const { project } = this.settings;
    // The usual error would suggest a similar name, which is that of another checkout.
    if (name === project?.cluster && readClusterRecord(this.home, name) === null) {
      const message = `The project in ${project.folder} has no cluster yet.`;
      throw usageError('UNKNOWN_CLUSTER', message, 'Start it with: conclave up');
    }
    return this.backendOf(requireClusterRecord(this.home, name));
  }

  find(name: string): Backend | null {
    const record = readClusterRecord(this.home, name);
    return record === null ? null : this.backendOf(record);
  }

  async up(request: UpRequest, options: UpOptions): Promise<UpResult> {
    const attached = gatewayWantedBy(this.home, request);
    if (attached !== null) return startKeptGateway(this.home, attached);
    const { bringUp } = await import('./start/start-cluster.js');
    const { record, ...result } = await bringUp(this.startContext(), request, options);
    return { ...result, ephemeral: record.ephemeral };
  }

  async reserve(request: UpRequest, folder: string): Promise<ClusterAddress> {
    const { reserveAddress } = await import('./start/address.js');
    return reserveAddress(this.home, request, folder);
  }

  async plan(request: UpRequest): Promise<UpPlan> {
    const attached = gatewayWantedBy(this.home, request);
    if (attached !== null) return planGatewayStart(this.home, attached);
    const { previewStart } = await import('./start/start-cluster.js');
    return previewStart(this.home, request);
  }

  async join(name: string): Promise<ClusterUse> {
    const { joinCluster } = await import('./lifetime/use-cluster.js');
    return joinCluster(this.home, name);
  }

  async wake(...[name, options, wanted]: Parameters<Clusters['wake']>): Promise<ClusterUse | null> {
    const record = readClusterRecord(this.home, name);
    if (record === null || !dependsOnUsers(record)) return null;
    const { wakeCluster } = await import('./lifetime/use-cluster.js');
    return wakeCluster(this.home, name, options, wanted);
  }

  takeNotices(): readonly string[] {
    return takeNotices(this.home);
  }

  async attach(request: AttachRequest, patience: Patience): Promise<AttachResult> {
    const { attach } = await import('./attached/attach.js');
    return attach(this.home, request, patience);
  }

  async runGateway(request: AttachRequest, options: ForegroundOptions): Promise<void> {
    const { runGateway } = await import('./attached/foreground.js');
    await runGateway(this.home, request, options);
  }

  async outsideMoves(id: string): Promise<MoveNotes> {
    const { outsideMoves } = await import('./registry/outside-moves.js');
    return outsideMoves(this.home, id);
  }

  async detach(name: string, patience: Patience): Promise<void> {
    const { detach } = await import('./attached/attach.js');
    await detach(this.home, name, patience);
  }

  async findAdvice(): Promise<readonly Advice[]> {
    const { findEtcdAdvice } = await import('./state/etcd-advice.js');
    return findEtcdAdvice(this.home);
  }

  async findNewSlowSyncs(name: string): Promise<readonly SlowSyncs[]> {
    const { findNewSlowSyncs } = await import('./doctor/slow-syncs.js');
    return findNewSlowSyncs(this.home, name);
  }

  async findSlowSyncs(): Promise<readonly SlowSyncs[]> {
    const { findSlowSyncs } = await import('./doctor/slow-syncs.js');
    return findSlowSyncs(this.home);
  }

  async withTemporary<T>(purpose: string, work: (start: StartCluster) => Promise<T>): Promise<T> {
    const { withTemporaryCluster } = await import('./lifetime/temporary-cluster.js');
    return withTemporaryCluster(this.startContext(), purpose, work);
  }

  async examine(fix: boolean, onProgress: (text: string) => void): Promise<readonly Finding[]> {
    const { examine } = await import('./doctor/doctor.js');
    return examine(this.home, fix, onProgress);
  }

  private startContext(): Required<StartContext> {
    return { home: this.home, backendOf: this.backendOf.bind(this) };
  }

  private backendOf(record: ClusterRecord): Backend {
    return record.attached === undefined
      ? new LocalBackend(this.home, record)
      : new AttachedBackend(this.home, record);
  }
}
