/** Performs the actions of the dashboard on a running cluster. */

import { type Backend, controlOf } from '../../../cluster/api/backend.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import type { CatchingUp, NodeActionResult } from '../../../cluster/api/control.js';
import { beginFault } from '../../../cluster/api/faults/begin-fault.js';
import type { ClusterFault } from '../../../cluster/api/faults/fault-control.js';
import type { Keys } from '../../../cluster/api/keys.js';
import { keyInShard, type ShardId, shardIds, shardOfKey } from '../../../contracts/shards/slots.js';
import type { HistoryCommand } from '../../../verify/check/history.js';
import { type ClientPlan, Load } from '../../../verify/workload/clients/load.js';
import { RoamingClient, type Target } from '../../../verify/workload/clients/roaming-client.js';
import { type Answer, single } from '../../../verify/workload/operation-log.js';
import type { DashboardActions, NodeAction, WriteListener } from '../actions.js';
import { WriteNotices } from './write-notices.js';

/** Writes cycle through this many keys, so that they never fill the store. */
const KEYS = 100;
/** So much of the cluster's random id is in each key. No application chooses such a name, and every session uses the same keys. */
const ID_CHARACTERS = 6;
const STEADY_PAUSE_MS = 50;
/** In a second, over all shards. */
const STEADY_WRITES_MAX = 50;
/** A node rejects a write for lack of a quorum within the patience of the cluster. */
const MARGIN_MS = 2000;

export class LiveActions implements DashboardActions {
  readonly ownsProcesses: boolean;
  /** The clients of single writes in progress. */
  private readonly writers = new Set<RoamingClient>();
  private steady: Load | null = null;
  private writes = 0;
  private readonly closing = new AbortController();

  constructor(
    private readonly clusters: Clusters,
    private readonly cluster: string,
    private readonly timeoutMs: number,
  ) {
    this.ownsProcesses = clusters.find(cluster)?.control?.ownsProcesses ?? true;
  }

  async perform(action: NodeAction, node: string, shard?: ShardId): Promise<string> {
    const { timeoutMs } = this;
    // Opened for every action: the cluster may have been replaced, or have new ports.
    const backend = this.clusters.open(this.cluster);
    const control = controlOf(backend);
    switch (action) {
      case 'transfer': {
        const { leader, term } = await control.transfer(node, { timeoutMs }, shard);
        return `leadership${shard === undefined ? '' : ` of shard ${shard}`} transferred to ${leader} in term ${term}`;
      }
      case 'isolate':
        await beginFault(backend, ['isolate', node], timeoutMs);
        return `${node} isolated: its messages are dropped`;
      case 'heal':
        return healedText(await control.faults.heal({ ids: null, nodes: [node] }), `${node} has`);
      case 'remove':
        return outcomesText(await control.change('remove', node, { timeoutMs }, () => undefined));
      default:
        return outcomesText(await control.act(action, node, { timeoutMs }));
    }
  }

  async partition(group: readonly string[]): Promise<string> {
    const backend = this.clusters.open(this.cluster);
    await beginFault(backend, ['partition', group.join()], this.timeoutMs);
    return `${group.join()} cut off from all others; H heals`;
  }

  async healAll(): Promise<string> {
    const { faults } = controlOf(this.clusters.open(this.cluster));
    return healedText(await faults.heal({ ids: null, nodes: null }), 'there are');
  }

  async addNode(onProgress: (text: string) => void): Promise<string> {
    const control = controlOf(this.clusters.open(this.cluster));
    const patience = { timeoutMs: this.timeoutMs, signal: this.closing.signal };
    const results = await control.add({ count: 1, name: null, asLearners: false }, patience, ([node]) => {
      if (node !== undefined) onProgress(progressText(node));
    });
    return outcomesText(results);
  }

  async write(node: string, shard?: ShardId, onSent?: WriteListener): Promise<string> {
    const backend = this.clusters.open(this.cluster);
    const writer = new RoamingClient(backend, { node, answerMsMax: backend.patienceMs + MARGIN_MS });
    const { command, key } = this.nextWrite(backend, shard);
    this.writers.add(writer);
    try {
      const by = await writer.connect();
      const startedMs = performance.now();
      if (command.kind === 'single') onSent?.(command.words, key);
      const { error } = await writer.send(command);
      if (error !== undefined) throw error;
      const tookMs = Math.round(performance.now() - startedMs);
      const why = by === node ? '' : ` (${node} is unreachable)`;
      const place = backend.sharding === null ? '' : ` to shard ${shardOfKey(key, backend.sharding.shards)}`;
      return `wrote ${key}${place}: acknowledged after ${tookMs} ms by ${by}${why}`;
    } finally {
      this.writers.delete(writer);
      writer.close();
    }
  }

  async withKeys<T>(database: number, work: (keys: Keys) => Promise<T>): Promise<T> {
    const { timeoutMs } = this;
    const backend = this.clusters.open(this.cluster);
    const keys = await backend.keys({ nodes: null, consistency: 'linearizable', timeoutMs, database });
    const close = (): void => keys.close();
    this.closing.signal.addEventListener('abort', close);
    try {
      return await work(keys);
    } finally {
      this.closing.signal.removeEventListener('abort', close);
      close();
    }
  }

  setSteadyWrites(
    node: string | null,
    notify: (text: string, failed: boolean) => void,
    shard?: ShardId,
  ): void {
    this.steady?.close();
    this.steady = null;
    if (node === null) return;
    // Opened whenever it is needed: the cluster may have been replaced.
    const open = (): Backend => this.clusters.open(this.cluster);
    const target: Target = {
      get nodes() {
        return open().nodes;
      },
      keys: (options) => open().keys(options),
    };
    const first = this.clusters.find(this.cluster);
    const count = first?.sharding?.shards ?? 1;
    // Each shard has a writer of its own, so that one without a leader does not hold up the others.
    const shards = shard === undefined ? shardIds(count) : [shard];
    const report = (text: string, failed: boolean): void => {
      if (this.steady === load) notify(text, failed);
    };
    const route = { node };
    const writers = shards.map((id): ClientPlan => {
      const notices = new WriteNotices(route, report, count === 1 ? null : id);
      const ended = ({ error }: Answer, by: string): void =>
        error === undefined ? notices.acknowledged(by) : notices.failed(error);
      return {
        name: 'dashboard',
        node,
        get answerMsMax() {
          return open().patienceMs + MARGIN_MS;
        },
        next: () => [{ command: this.nextWrite(first ?? open(), id).command, ended }],
        pauseMs: () => Math.max(STEADY_PAUSE_MS, (shards.length * 1000) / STEADY_WRITES_MAX),
        unreachable: (error) => notices.failed(error),
      };
    });
    const load = new Load(target, writers, null);
    this.steady = load;
    load.start().catch((error: Error) => notify(`write failed: ${error.message}`, true));
  }

  close(): void {
    this.closing.abort();
    this.setSteadyWrites(null, () => undefined);
    for (const writer of this.writers) writer.close();
  }

  /** `shard`: undefined for any. A cluster that has just taken the name may have fewer shards. */
  private nextWrite(
    { clusterId, sharding }: Backend,
    shard: ShardId | undefined,
  ): { readonly key: string; readonly command: HistoryCommand } {
    this.writes += 1;
    const from = this.writes % KEYS;
    const shards = sharding?.shards ?? 1;
    const prefix = `dash-${clusterId.slice(0, ID_CHARACTERS)}:`;
    const key = shard === undefined ? `${prefix}${from}` : keyInShard(shard % shards, shards, prefix, from);
    return { key, command: single('SET', key, String(this.writes)) };
  }
}

function outcomesText(results: readonly NodeActionResult[]): string {
  return results.map(({ id, outcome }) => `${id} ${outcome}`).join(', ');
}

/** As in `healed: partition n1,n2; delay 100ms`. */
function healedText(healed: readonly ClusterFault[], subject: string): string {
  if (healed.length === 0) return `${subject} no injected faults`;
  return `healed: ${healed.map(({ text }) => text).join('; ')}`;
}

/** As in `add n4, 45 %`. */
function progressText({ all, done, id }: CatchingUp): string {
  const share = all === 0 ? 1 : Math.min(1, done / all);
  return `add ${id}, ${Math.floor(100 * share)} %`;
}
