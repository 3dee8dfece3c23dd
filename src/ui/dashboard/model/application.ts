/** What applications do with a cluster, summed up from the usage that each node reports. */
import type { KeyCount } from '../../../contracts/report/usage-report.js';
import type { ObservedUsage } from './observation.js';

const SECONDS_KEPT = 30;
/** A node of which nothing is observed for so long has left the cluster, or hangs. */
const FORGOTTEN_MS = 5000;

interface Load {
  readonly clients: number;
  readonly readsPerSecond: number;
  readonly writesPerSecond: number;
}

export interface Application {
  /** In the order of their ports. A replay has none. */
  readonly nodes: readonly (ObservedUsage & Load)[];
  /** The reads and writes in each of the last seconds, up to `second` of the clock. */
  readonly requests: readonly number[];
  readonly second: number;
}

export const NO_APPLICATION: Application = { nodes: [], requests: Array(SECONDS_KEPT).fill(0), second: 0 };

const NO_LOAD: Load = { clients: 0, readsPerSecond: 0, writesPerSecond: 0 };

export function applicationAfter(application: Application, seen: ObservedUsage): Application {
  const before = application.nodes.find(({ host, port }) => host === seen.host && port === seen.port);
  const others = application.nodes.filter(
    (node) => node !== before && seen.timeMs - node.timeMs < FORGOTTEN_MS,
  );
  const nodes = [...others, { ...seen, ...loadBetween(before?.usage, seen.usage) }].sort(
    (one, other) => one.port - other.port,
  );
  const { readsPerSecond, writesPerSecond } = totalLoad(nodes);
  const second = Math.floor(seen.timeMs / 1000);
  const earlier =
    second === application.second ? application.requests.slice(0, -1) : application.requests.slice(1);
  return { nodes, requests: [...earlier, readsPerSecond + writesPerSecond], second };
}

/** Rates follow the node's own clock, so a late answer does not distort them. After a restart, it counts from 0. */
function loadBetween(before: ObservedUsage['usage'] | undefined, now: ObservedUsage['usage']): Load {
  if (typeof now !== 'object') return NO_LOAD;
  const { clients, uptimeMs } = now;
  if (typeof before !== 'object' || uptimeMs <= before.uptimeMs) return { ...NO_LOAD, clients };
  const rate = (count: number): number => (1000 * Math.max(0, count)) / (uptimeMs - before.uptimeMs);
  return {
    clients,
    readsPerSecond: rate(now.reads - before.reads),
    writesPerSecond: rate(now.writes - before.writes),
  };
}

export function totalLoad(nodes: readonly Load[]): Load {
  const sum = (name: keyof Load): number => nodes.reduce((total, node) => total + node[name], 0);
  return {
    clients: sum('clients'),
    readsPerSecond: sum('readsPerSecond'),
    writesPerSecond: sum('writesPerSecond'),
  };
}

/** Null unless a replica of every shard has reported its keys. */
export function totalKeys({ nodes }: Application, shards: number): number | null {
  const counts = nodes.flatMap(({ usage }) => (typeof usage === 'object' ? usage.keyCounts : []));
  let total = 0;
  for (let id = 0; id < shards; id += 1) {
    const keys = bestCount(counts.filter(({ shard }) => shard === id));
    if (keys === undefined) return null;
    total += keys;
  }
  return total;
}

/** The replica that has applied most is right. Paxos has no such order, so the median outvotes an acceptor that has missed writes. */
function bestCount(counts: readonly KeyCount[]): number | undefined {
  const newestIndex = Math.max(...counts.map(({ index }) => index));
  const newest = counts
    .filter(({ index }) => index === newestIndex)
    .sort((one, other) => one.keys - other.keys);
  return newest[Math.floor(newest.length / 2)]?.keys;
}
