/**
 * A cluster within the test process, for fast tests of whole commands, sessions and measurements. Clients and
 * client ports are real, but all nodes share one store instead of replicating. The first node that is up
 * leads, as long as a majority is up.
 */

import { join } from 'node:path';
import { UserError } from '../../../../src/base/errors/user-error.js';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { processHost } from '../../../../src/base/system/process-host.js';
import type { Backend } from '../../../../src/cluster/api/backend.js';
import { ClientError } from '../../../../src/cluster/api/client-error.js';
import type { Condition } from '../../../../src/cluster/api/condition.js';
import type {
  AddRequest,
  Control,
  MemberAction,
  NodeAction,
  NodeActionResult,
  OnCatchingUp,
  Patience,
} from '../../../../src/cluster/api/control.js';
import type { Keys, KeysOptions } from '../../../../src/cluster/api/keys.js';
import type { FollowedEvents, Observer, RecentEvents } from '../../../../src/cluster/api/observer.js';
import type { Operation, OperationState } from '../../../../src/cluster/api/operation.js';
import { resolveSelector } from '../../../../src/cluster/api/selectors.js';
import type { ClusterStatus } from '../../../../src/cluster/api/status.js';
import { ClusterCounters } from '../../../../src/cluster/client/cluster-counters.js';
import { ClusterKeys } from '../../../../src/cluster/client/cluster-keys.js';
import { ClusterEvents, recentEvents } from '../../../../src/cluster/client/follow-events.js';
import { ENGINES, type EngineName, type EngineTraits } from '../../../../src/contracts/report/engines.js';
import { Store } from '../../../../src/server/store/store.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { NodeInProcess } from './node.js';

export class ClusterInProcess implements Backend {
  readonly traits: EngineTraits;
  readonly patienceMs = 3000;
  readonly answerTimeoutMs = 1000;
  readonly password = null;
  readonly sharding = null;
  readonly mode = {};
  readonly removalCommand = 'conclave down --wipe';
  readonly stopsWhenIdle = false;
  readonly endpointPort = null;
  term = 1;
  /** A new node never has all the data. */
  isCatchingUp = false;
  operations: readonly Operation[] = [];
  readonly moveJournalFile = join(temporaryFolder(), 'journal');
  /** How often a node was to be added. */
  nodesAdded = 0;
  private currentLeader: string | null;

  private constructor(
    readonly name: string,
    readonly engine: EngineName,
    readonly nodes: NodeInProcess[],
    private readonly store: Store,
  ) {
    this.traits = ENGINES[engine];
    this.currentLeader = this.elect();
    this.recordElection();
  }

  past(): never {
    throw new Error('nodes in this process have no files');
  }

  /** Call it within a test; it is stopped when the test ends. */
  static async start(name = 'default', engine: EngineName = 'raft', count = 3): Promise<ClusterInProcess> {
    const store = new Store();
    const ids = Array.from({ length: count }, (_, place) => `n${place + 1}`);
    return new ClusterInProcess(
      name,
      engine,
      await Promise.all(ids.map((id) => NodeInProcess.start(id, store))),
      store,
    );
  }

  get clusterId(): string {
    return `in-process ${this.name}`;
  }

  async markOperation(operation: Operation, state: OperationState): Promise<void> {
    this.operations = state === 'ended' ? [] : [operation];
  }

  get connectionKey(): string {
    return this.nodes.map(({ clientPort }) => clientPort).join();
  }

  node(id: string): NodeInProcess {
    const found = this.nodes.find((node) => node.id === id);
    if (found === undefined) throw new Error(`there is no node ${id}`);
    return found;
  }

  async describe(): Promise<ClusterStatus> {
    const { engine, currentLeader, name, term } = this;
    const nodes = this.nodes.map((node) => node.status(currentLeader, term));
    const commitIndex = this.nodes[0]?.engine.store.lastApplied ?? null;
    const leadership = { leader: currentLeader, term, commitIndex, quorum: this.hasQuorum };
    return { cluster: name, engine, ...leadership, electionTimeoutMs: 300, nodes, shards: [] };
  }

  async waitFor({ text }: Condition): Promise<ClusterStatus> {
    if (this.hasQuorum) return this.describe();
    throw new UserError('TIMEOUT', `Timed out waiting for "${text}".`);
  }

  async leader(): Promise<{ readonly leader: string; readonly term: number }> {
    if (this.currentLeader === null) throw new UserError('NO_LEADER', 'The cluster has no leader right now.');
    return { leader: this.currentLeader, term: this.term };
  }

  async resolve(selectors: readonly string[]): Promise<readonly string[]> {
    const members = this.nodes.map(({ id }) => id);
    const scene = {
      cluster: this.name,
      members,
      voters: members,
      eligible: members,
      leader: this.currentLeader,
      engine: this.engine,
      random: () => 0,
    };
    return selectors.flatMap((selector) => resolveSelector(selector, scene));
  }

  async keys({ nodes, ...given }: KeysOptions): Promise<Keys> {
    const members = (): readonly NodeInProcess[] =>
      this.nodes.filter(({ id }) => nodes === null || nodes.includes(id));
    return new ClusterKeys({ ...given, host: processHost, members, password: null }, this.traits);
  }

  async explain(error: unknown): Promise<unknown> {
    if (!(error instanceof ClientError) || error.code === 'UNKNOWN_OUTCOME' || this.hasQuorum) return error;
    return new UserError('NO_QUORUM', 'The cluster has no quorum. Nothing was done.', 'Start some nodes.');
  }

  readonly observer = {
    steps: () => Promise.reject(new Error('These nodes exchange no messages.')),
    observe: () => Promise.reject(new Error('These nodes exchange no messages.')),
    followIncidents: async () => () => undefined,
    followUnsupported: () => () => undefined,
    longScripts: () => [],
    counters: () => ClusterCounters.open({ host: processHost, members: this.nodes, password: null }),
    recentEvents: (options: RecentEvents) =>
      recentEvents({ ...options, host: processHost, ...this.membersOf(options.nodes) }),
    followEvents: async (options: FollowedEvents) =>
      new ClusterEvents({ ...options, host: processHost, ...this.membersOf(options.nodes) }),
  } satisfies Partial<Observer> as unknown as Observer;

  readonly control = {
    ownsProcesses: true,
    act: (action: NodeAction, selector: string) => this.act(action, selector),
    add: (_: AddRequest, patience: Patience, onProgress: OnCatchingUp) => this.add(patience, onProgress),
    change: (_: MemberAction, selector: string) => this.remove(selector),
  } satisfies Partial<Control> as unknown as Control;

  private async act(action: NodeAction, selector: string): Promise<readonly NodeActionResult[]> {
    const ids = await this.resolve([selector]);
    if (action === 'pause' || action === 'resume') {
      for (const id of ids) this.node(id)[action]();
      return ids.map((id) => ({ id, outcome: `${action}d`, pid: process.pid }));
    }
    for (const id of ids) await (action === 'start' ? this.node(id).start() : this.node(id).stop());
    this.updateLeadership();
    const outcome = action === 'start' ? 'started' : 'killed';
    return ids.map((id) => ({ id, outcome, pid: action === 'start' ? process.pid : null }));
  }

  /** Adds one node. Pending until it is interrupted if `isCatchingUp`. */
  private async add({ signal }: Patience, onProgress: OnCatchingUp): Promise<readonly NodeActionResult[]> {
    const id = `n${Math.max(...this.nodes.map((node) => Number(node.id.slice(1)))) + 1}`;
    this.nodesAdded += 1;
    onProgress([{ id, done: 45, all: 100, unit: 'entries' }]);
    if (this.isCatchingUp) await new Promise((_, reject) => abortedBy(signal, reject));
    this.nodes.push(await NodeInProcess.start(id, this.store));
    return [{ id, outcome: 'added', pid: process.pid }];
  }

  private async remove(selector: string): Promise<readonly NodeActionResult[]> {
    const ids = await this.resolve([selector]);
    for (const id of ids) {
      await this.node(id).stop();
      this.nodes.splice(this.nodes.indexOf(this.node(id)), 1);
    }
    this.updateLeadership();
    return ids.map((id) => ({ id, outcome: 'removed', pid: null }));
  }

  private get hasQuorum(): boolean {
    return 2 * this.nodes.filter(({ isUp }) => isUp).length > this.nodes.length;
  }

  private elect(): string | null {
    if (!this.traits.hasLeader || !this.hasQuorum) return null;
    return this.nodes.find(({ isUp }) => isUp)?.id ?? null;
  }

  private recordElection(): void {
    if (this.currentLeader === null) return;
    this.node(this.currentLeader).record({ type: 'electionStarted', term: this.term, preVote: false });
  }

  /** Called after nodes have started or stopped. */
  private updateLeadership(): void {
    const isStillLeading =
      this.hasQuorum && this.nodes.some(({ id, isUp }) => isUp && id === this.currentLeader);
    if (!isStillLeading) {
      this.currentLeader = this.elect();
      this.term += 1;
      this.recordElection();
    }
    const refusal = this.hasQuorum ? null : new ErrorReply('CLUSTERDOWN no majority. Nothing was done');
    for (const { engine } of this.nodes) engine.refusal = refusal;
  }

  private membersOf(ids: readonly string[] | null): {
    readonly members: readonly NodeInProcess[];
    readonly password: null;
  } {
    return { members: this.nodes.filter(({ id }) => ids?.includes(id) ?? true), password: null };
  }
}

function abortedBy(signal: AbortSignal | undefined, reject: (reason: unknown) => void): void {
  signal?.addEventListener('abort', () => reject(signal.reason), { once: true });
}
