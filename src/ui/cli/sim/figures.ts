/** Formats durations, in virtual and in real time, and counts. */
import { seconds } from '../../../base/text/figures.js';
import type { Plan } from '../../../verify/sim/plan.js';

/** For example `3.4 seconds`, `1.9 minutes` or `11.2 hours`. */
export function spanText(timeMs: number): string {
  const [amount, unit] = spanParts(timeMs);
  return `${amount} ${unit}`;
}

/** For example `11.2 simulated hours`. */
export function simulatedText(timeMs: number): string {
  const [amount, unit] = spanParts(timeMs);
  return `${amount} simulated ${unit}`;
}

/** For example `1 run` or `2000 runs`. */
export function countText(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}

/** For example `5 nodes`, `5 nodes and 2 spare ones`, or `3 nodes and a proxy`. */
export function nodesText({
  nodes,
  founders,
  proxy,
  sharding,
}: Pick<Plan, 'nodes' | 'founders' | 'proxy' | 'sharding'>): string {
  const spares = nodes.length - founders - Number(proxy !== undefined);
  const others = [
    ...(spares === 0 ? [] : [countText(spares, 'spare one')]),
    ...(proxy === undefined ? [] : ['a proxy']),
  ];
  const shards = sharding === undefined ? '' : ` with ${countText(sharding.shards, 'shard')}`;
  return `${[countText(founders, 'node'), ...others].join(' and ')}${shards}`;
}

function spanParts(timeMs: number): readonly [string, string] {
  if (timeMs < 100_000) return [seconds(timeMs, 1, ''), 'seconds'];
  return timeMs < 5_400_000
    ? [(timeMs / 60_000).toFixed(1), 'minutes']
    : [(timeMs / 3_600_000).toFixed(1), 'hours'];
}
