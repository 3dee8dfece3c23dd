/** Clients that watch keys, change nodes and read slowly. Each must get every change once and in order, or COMPACTED. */

import { WATCH_PROGRESS_MS } from '../../../base/resp/changes.js';
import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { ChangesRequest } from '../../../cluster/api/changes.js';
import { WatchPosition } from '../../../cluster/api/watch-position.js';
import { shardOfKey } from '../../../contracts/shards/slots.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Engine } from '../../../server/replica/contract/engine.js';
import type { Host } from '../../../server/replica/contract/host.js';
import { parseWatchRequest } from '../../../server/replica/contract/watch-request.js';
import { type NodeWatchers, openWatchers } from '../../../server/replica/services/watch/open-watchers.js';
import type { WatchHandle } from '../../../server/replica/shared/watch/watcher.js';
import type { ChangeFeed } from '../../../server/store/changes/change.js';
import type { Plan } from '../plan.js';
import { ViolationError } from '../violation.js';
import type { RandomStreams } from '../world/random-streams.js';
import { replicaOf, type SimulatedReplica } from '../world/replicas.js';
import type { SimulatedNode } from '../world/simulated-node.js';
import type { ClientPorts } from './clients.js';
import { keyPrefixesOf } from './key-prefixes.js';
import { TrueChanges } from './true-changes.js';

const LATENCY_MS = 0.5;
const PAUSE_MS_MAX = 200;
const STAY_MS_MAX = 6 * WATCH_PROGRESS_MS;
/** After so many answers COMPACTED in a row, a client starts afresh. */
const REFUSALS_MAX = 3;

/** The keys that have one order of revisions: those of a shard, or all. */
interface Keys {
  readonly prefix: string;
  readonly shard: number | null;
  readonly truth: TrueChanges;
}

interface Watch {
  /** That of its client. */
  readonly random: RandomStreams;
  readonly truth: TrueChanges;
  readonly request: ChangesRequest;
  readonly position: WatchPosition;
  refusals: number;
}

export class WatchClients {
  /** The number of changes that all clients have got. */
  changeCount = 0;
  private readonly keys: readonly Keys[];
  private readonly followed = new WeakSet<ChangeFeed>();
  private readonly watchers = new Map<NodeId, NodeWatchers>();
  private isStopped = false;

  constructor(
    private readonly plan: Plan,
    count: number,
    private readonly ports: ClientPorts,
  ) {
    this.keys = keyPrefixesOf(plan).map((prefix) => {
      const shard = plan.sharding === undefined ? null : shardOfKey(prefix, plan.sharding.shards);
      return { prefix, shard, truth: new TrueChanges() };
    });
    for (let client = 0; client < count; client += 1)
      this.connectSoon(this.newWatch(ports.random.of(`w${client + 1}`)));
  }

  /** Call it when a process is ready for clients. */
  opened(node: NodeId, engine: Engine, host: Host): void {
    const history = engine.history && (this.ports.sabotage.wrapHistory?.(engine.history) ?? engine.history);
    const watchers = openWatchers({ history, shards: engine.shards }, host, '', this.plan.requestTimeoutMs);
    if (watchers !== null) this.watchers.set(node, watchers);
  }

  /** Call it after each step of a node, which may have a new replica. */
  stepped(replica: SimulatedReplica): void {
    for (const { shard, truth } of this.keys) {
      const feed = replicaOf(replica, shard)?.engine.changes;
      if (feed === undefined || this.followed.has(feed)) continue;
      this.followed.add(feed);
      feed.subscribe({ changed: (commit) => truth.add(commit), missed: () => undefined });
    }
  }

  stop(): void {
    this.isStopped = true;
  }

  private newWatch(random: RandomStreams): Watch {
    const { prefix, truth } = this.keys.length === 1 ? (this.keys[0] as Keys) : random.pick(this.keys);
    const key = truth.lastKey ?? prefix;
    const similar = key.slice(0, Math.max(prefix.length, key.length - 1));
    const scope = random.pick([{ prefix }, { prefix }, { prefix: similar }, { key }]);
    const request = { ...scope, ...random.pick([{}, { initial: true }, { from: 1 }]) };
    return { random, truth, request, position: new WatchPosition(request), refusals: 0 };
  }

  private connectSoon(watch: Watch): void {
    const { nodes, queue } = this.ports;
    const { random } = watch;
    queue.after(random.between(0, PAUSE_MS_MAX), () => {
      if (this.isStopped) return;
      const node = random.pick(nodes);
      if (node.frontEnd === null) this.connectSoon(watch);
      else this.connect(watch.refusals < REFUSALS_MAX ? watch : this.newWatch(random), node);
    });
  }

  private connect(watch: Watch, node: SimulatedNode): void {
    const { queue } = this.ports;
    const { random } = watch;
    const request = parseWatchRequest(0, watch.position.resume());
    if (request instanceof ErrorReply) throw new Error(request.message);
    let isOpen = true;
    let watcher: WatchHandle | null | undefined;
    const leave = (): void => {
      if (!isOpen) return;
      isOpen = false;
      node.plan(LATENCY_MS, () => watcher?.end(null));
      this.connectSoon(watch);
    };
    const push = (reply: Reply): void =>
      queue.after(LATENCY_MS, () => {
        if (isOpen && !this.receive(watch, node.id, reply)) leave();
      });
    const fullShare = random.pick([0, 0, 0.3, 0.95]);
    const output = { push, isFull: () => random.of('output').chance(fullShare) };
    node.plan(LATENCY_MS, () => {
      if (isOpen) watcher = this.watchers.get(node.id)?.add(request, output, push, 'ALL');
    });
    queue.after(random.between(0, STAY_MS_MAX), leave);
  }

  /** Returns false if the node has ended the watch. */
  private receive(watch: Watch, node: NodeId, reply: Reply): boolean {
    const { position, request, truth } = watch;
    const before = position.revision;
    const step = position.receive(reply);
    if (step instanceof ErrorReply) {
      if (step.code === 'COMPACTED') watch.refusals += 1;
      return false;
    }
    const { revision } = position;
    if (revision === null || (before === null && request.initial !== true)) return true;
    const problem =
      before === null
        ? truth.judgeKeys(request, revision, step.changes)
        : truth.judgeStep(request, before, revision, step.changes);
    if (problem !== null)
      this.ports.violated(new ViolationError('watchers get every change', `a watcher on ${node} ${problem}`));
    if (revision !== before) watch.refusals = 0;
    this.changeCount += step.changes.length;
    return true;
  }
}
