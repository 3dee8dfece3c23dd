/**
 * A cluster whose nodes are processes on this machine. Modules that only some commands need are loaded on
 * demand, since every command pays for the imports of this file.
 */

import { type LinkTarget, linkTlsOf } from '../../../base/host/link.js';
import { processHost } from '../../../base/system/process-host.js';
import { witnessCluster } from '../../../contracts/liveness/cluster-witness.js';
import { killScripts } from '../../../contracts/liveness/script-files.js';
import type { PastBeginning } from '../../../contracts/past/past.js';
import { ENGINES, type EngineName, type EngineTraits, hasPast } from '../../../contracts/report/engines.js';
import type { ShardId, Sharding } from '../../../contracts/shards/slots.js';
import type { ZoneMembers } from '../../../contracts/zones/zones.js';
import type { Backend, NodeAddress } from '../../api/backend.js';
import { ClientError, withClusterOption } from '../../api/client-error.js';
import { clusterOption } from '../../api/clusters.js';
import type { Condition } from '../../api/condition.js';
import type { Control, Patience, WaitPatience } from '../../api/control.js';
import type { Keys, KeysOptions } from '../../api/keys.js';
import type { Observer } from '../../api/observer.js';
import type { Operation, OperationEnd, OperationState } from '../../api/operation.js';
import type { Past, PastOptions } from '../../api/past.js';
import { type ClusterStatus, type Mode, modeOf } from '../../api/status.js';
import { answerTimeoutMs, travelMsMax } from '../../api/timeouts.js';
import type { TlsAddress } from '../../api/tls.js';
import type { Entrances } from '../../client/application-node.js';
import { refuseOldProcesses } from '../processes/old-processes.js';
import { tlsAddressOf, trustFileOf } from '../registry/certificates.js';
import { removalCommand } from '../registry/cluster-kind.js';
import {
  type ClusterRecord,
  connectionKeyOf,
  idsOf,
  proxyOf,
  readClusterRecord,
  settledMembersOf,
  zonesOf,
} from '../registry/cluster-record.js';
import { hostOf, readEndpoint } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { nodeLimits } from '../registry/node-limits.js';
import { LOOPBACK } from '../registry/node-ports.js';
import { clientPassword } from '../registry/password.js';
import { presentRecord } from '../registry/present-record.js';
import { LocalControl } from './local-control.js';
import { LocalObserver } from './observers/local-observer.js';

export class LocalBackend implements Backend {
  readonly name: string;
  readonly needsOption: boolean | undefined;
  readonly engine: EngineName;
  readonly traits: EngineTraits;
  readonly sharding: Sharding | null;
  readonly observer: Observer;
  readonly control: Control;

  private isCompatible = false;

  constructor(
    private readonly home: Home,
    private readonly opened: ClusterRecord,
  ) {
    witnessCluster(home.clusterFolder(opened.name));
    this.name = opened.name;
    this.needsOption = opened.needsOption;
    this.engine = opened.engine;
    this.traits = ENGINES[opened.engine];
    this.sharding = opened.sharding ?? null;
    this.observer = new LocalObserver(home, opened);
    this.control = new LocalControl(home, this);
  }

  get nodes(): readonly NodeAddress[] {
    return settledMembersOf(this.record);
  }

  get zoneDelay(): string | undefined {
    return this.record.zoneDelay;
  }

  get zones(): ZoneMembers {
    return zonesOf(this.record);
  }

  get proxy(): string | undefined {
    return proxyOf(this.record);
  }

  get mode(): Mode {
    return modeOf(this.record);
  }

  get endpointHost(): string | undefined {
    const settings = readEndpoint(this.home, this.name);
    return settings === null ? undefined : hostOf(settings);
  }

  get endpointPort(): number | null {
    return readEndpoint(this.home, this.name)?.port ?? null;
  }

  get tls(): TlsAddress | undefined {
    const { record } = this;
    return record.tls ? tlsAddressOf(this.home, record, this.endpointHost ?? LOOPBACK) : undefined;
  }

  get linkTls(): LinkTarget['tls'] {
    return linkTlsOf(this.record);
  }

  trustFile(trusted = process.env.NODE_EXTRA_CA_CERTS): string {
    return trustFileOf(this.home, this.name, trusted);
  }

  get clusterId(): string {
    return this.record.clusterId;
  }

  get connectionKey(): string {
    return connectionKeyOf(this.opened);
  }

  get password(): string | null {
    return clientPassword(this.record);
  }

  /**
   * Reads the record again: the cluster may have been recreated or moved to other ports since it was opened.
   */
  async describe(timeoutMs?: number, isPolling?: boolean): Promise<ClusterStatus> {
    await this.refuseOldProcesses();
    const { clusterStatus } = await import('../state/status.js');
    const { endpointStatus, withEndpoint } = await import('../state/endpoint-status.js');
    const record = readClusterRecord(this.home, this.name) ?? this.record;
    const { LocalFaults } = await import('./faults/local-faults.js');
    const [ofNodes, endpoint] = await Promise.all([
      clusterStatus(this.home, record, timeoutMs, isPolling),
      endpointStatus(this.home, record, timeoutMs),
    ]);
    const status = withEndpoint(record, ofNodes, endpoint);
    if (ofNodes.nodes.every(({ faults }) => faults.length === 0)) return status;
    const commandFaults = (await new LocalFaults(this.home, record).list()).filter(
      ({ strikes }) => strikes !== undefined,
    );
    return commandFaults.length === 0 ? status : { ...status, commandFaults };
  }

  async waitFor(condition: Condition, { isStrict, timeoutMs, signal }: WaitPatience): Promise<ClusterStatus> {
    await this.refuseOldProcesses();
    const { requirementOf, waitFor } = await import('../state/wait-for.js');
    const requirement = requirementOf(condition, this.engine);
    return waitFor(this.home, this.record, requirement, timeoutMs, signal, isStrict);
  }

  async leader(
    timeoutMs: number,
    shard?: ShardId,
  ): Promise<{ readonly leader: string; readonly term: number }> {
    const [{ confirmedLeader }, { leaderlessError }] = await Promise.all([
      import('../state/confirm.js'),
      import('../../api/selectors.js'),
    ]);
    if (!this.traits.hasLeader) throw leaderlessError();
    await this.refuseOldProcesses();
    return confirmedLeader(this.home, this.record, timeoutMs, shard);
  }

  async resolve(selectors: readonly string[], timeoutMs: number, atOnce = false): Promise<readonly string[]> {
    const { record } = this;
    const names = idsOf(record);
    const isPlain = selectors.every((selector) => names.includes(selector));
    if (isPlain) return names.filter((name) => selectors.includes(name));
    await this.refuseOldProcesses();
    const { resolveSelectors } = await import('../nodes/resolve-selectors.js');
    return resolveSelectors(this.home, record, selectors, timeoutMs, atOnce);
  }

  get patienceMs(): number {
    return nodeLimits(this.record.electionTimeoutMs).requestTimeoutMs;
  }

  get answerTimeoutMs(): number {
    return answerTimeoutMs(this.record);
  }

  async keys({ nodes, ...given }: KeysOptions): Promise<Keys> {
    await this.refuseOldProcesses();
    const { ClusterKeys } = await import('../../client/cluster-keys.js');
    const members = (): readonly NodeAddress[] =>
      nodes === null ? this.nodes : this.record.members.filter(({ id }) => nodes.includes(id));
    const cluster = (): ClusterRecord => this.record;
    const { password, patienceMs } = this;
    const { sharding } = this.record;
    const entrances = async (timeoutMs: number): Promise<Entrances> =>
      (await import('../state/entrances.js')).entrancesOf(this.home, this.record, timeoutMs);
    const options = {
      ...given,
      host: processHost,
      isRemote: this.opened.attached !== undefined,
      members,
      ...(nodes === null && { entrances }),
      killScripts: (): Promise<boolean> => killScripts(this.home.clusterFolder(this.name)),
      password,
      cluster,
      sharding,
      patienceMs,
      messageDelayMs: travelMsMax(this.record),
    };
    return new ClusterKeys(options, this.traits);
  }

  async past(options: PastOptions): Promise<Past> {
    await this.refuseOldProcesses();
    const { openPast } = await import('./past/local-past.js');
    return openPast(this.home, () => this.record, this, options);
  }

  get removalCommand(): string {
    return removalCommand(this.opened);
  }

  get stopsWhenIdle(): boolean {
    return this.opened.attached?.isGatewayKept === false;
  }

  get syncsInBackground(): boolean {
    return this.record.sync === false;
  }

  get skipsSync(): boolean {
    return this.record.skipsSync === true;
  }

  get dataFiles(): readonly string[] | undefined {
    return this.record.data;
  }

  get operations(): readonly Operation[] {
    return this.record.operations ?? [];
  }

  async markOperation(
    operation: Operation,
    state: OperationState,
    patience: Patience & OperationEnd,
  ): Promise<void> {
    const { markOperation } = await import('../registry/operations.js');
    const isRestored = operation.kind === 'restore' && state === 'ended' && hasPast(this);
    const pastBeginning = isRestored ? await this.beginningAfterRestore(patience) : undefined;
    await markOperation(this.home, this.opened, operation, state, { ...patience, pastBeginning });
  }

  /** The node that has acknowledged the last keys may not lead any more, so the highest commit index counts. */
  private async beginningAfterRestore({ timeoutMs }: Patience): Promise<PastBeginning> {
    const { nodes } = await this.describe(timeoutMs);
    return { revision: Math.max(0, ...nodes.map(({ commitIndex }) => commitIndex ?? 0)), after: 'restore' };
  }

  get moveJournalFile(): string {
    return this.home.moveJournalFile(this.name);
  }

  async explain(error: unknown, nodes: readonly string[] | null, waitedMs: number | null): Promise<unknown> {
    // Other errors have nothing to do with the state of the nodes.
    if (!(error instanceof ClientError)) return error;
    const { explainRefusal } = await import('./explain-refusal.js');
    const cause = await explainRefusal(error, this.home, this.record, nodes, waitedMs);
    return cause instanceof ClientError ? withClusterOption(cause, clusterOption(this)) : cause;
  }

  /** A process never becomes older, so one check that passes is enough. */
  private async refuseOldProcesses(): Promise<void> {
    if (!this.isCompatible) await refuseOldProcesses(this.home, this.record);
    this.isCompatible = true;
  }

  private get record(): ClusterRecord {
    return presentRecord(this.home, this.opened);
  }
}
