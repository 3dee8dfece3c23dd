/** Performs the actions of the dashboard on a running cluster. */
import { controlOf } from '../../../cluster/api/backend.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import type { CatchingUp, NodeActionResult } from '../../../cluster/api/control.js';
import { beginFault } from '../../../cluster/api/faults/begin-fault.js';
import type { ClusterFault } from '../../../cluster/api/faults/fault-control.js';
import type { DashboardActions, NodeAction } from '../actions.js';
import { NodeWriter } from './node-writer.js';
import { SteadyWriter } from './steady-writer.js';

/** Writes cycle through this many keys, so that they never fill the store. */
const KEYS = 100;

export class LiveActions implements DashboardActions {
  readonly ownsProcesses: boolean;
  /** By node, for single writes. */
  private readonly writers = new Map<string, NodeWriter>();
  private steady: { readonly writer: NodeWriter; readonly loop: SteadyWriter } | null = null;
  private writes = 0;
  private readonly closing = new AbortController();

  constructor(
    private readonly clusters: Clusters,
    private readonly cluster: string,
    private readonly timeoutMs: number,
  ) {
    this.ownsProcesses = clusters.find(cluster)?.control?.ownsProcesses ?? true;
  }

  async perform(action: NodeAction, node: string): Promise<string> {
    const { timeoutMs } = this;
    // Opened for every action: the cluster may have been replaced, or have new ports.
    const backend = this.clusters.open(this.cluster);
    const control = controlOf(backend);
    switch (action) {
      case 'transfer': {
        const { leader, term } = await control.transfer(node, { timeoutMs });
        return `leadership transferred to ${leader} in term ${term}`;
      }
      case 'isolate':
        await beginFault(backend, ['isolate', node], timeoutMs);
        return `${node} isolated: its messages to and from other nodes are dropped`;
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

  async write(node: string, isRunning: boolean): Promise<string> {
    const startedMs = performance.now();
    const writer = this.writers.get(node) ?? new NodeWriter(this.clusters, this.cluster, node);
    this.writers.set(node, writer);
    if (!isRunning) writer.reconnect();
    const { key, value } = this.nextWrite();
    const by = await writer.write(key, value);
    const tookMs = Math.round(performance.now() - startedMs);
    const why = by === node ? '' : ` (${node} is unreachable)`;
    return `wrote ${key}: acknowledged after ${tookMs} ms by ${by}${why}`;
  }

  setSteadyWrites(node: string | null, notify: (text: string, failed: boolean) => void): void {
    this.steady?.loop.stop();
    this.steady?.writer.close();
    this.steady = null;
    if (node === null) return;
    const writer = new NodeWriter(this.clusters, this.cluster, node);
    let through = node;
    const loop = new SteadyWriter(async () => {
      const { key, value } = this.nextWrite();
      const by = await writer.write(key, value, true);
      if (by !== through) notify(`writes now go through ${by}: ${through} is unreachable`, false);
      through = by;
    });
    this.steady = { writer, loop };
    loop.start(notify);
  }

  close(): void {
    this.closing.abort();
    this.setSteadyWrites(null, () => undefined);
    for (const writer of this.writers.values()) writer.close();
  }

  private nextWrite(): { readonly key: string; readonly value: string } {
    this.writes += 1;
    return { key: `dashboard:${this.writes % KEYS}`, value: String(this.writes) };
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
