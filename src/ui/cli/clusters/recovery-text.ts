/** What `conclave recover` says before and after. */

import { durationText } from '../../../base/text/duration.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { clusterOption, resizeCommands } from '../../../cluster/api/clusters.js';
import type { LostShards, Survivor } from '../../../cluster/api/control.js';
import { isProxyName } from '../../../contracts/members/proxy-name.js';

/** What may be lost, as whole sentences without a final line break. */
export function lossText(survivor: Survivor, nowMs: number): string {
  const { id, others, last, lastWriteMs, better, merged, shards } = survivor;
  if (shards !== undefined) return shardLossText(survivor, shards);
  const age =
    lastWriteMs === null
      ? ''
      : `, written at ${new Date(lastWriteMs).toISOString()} (${durationText(Math.max(0, nowMs - lastWriteMs))} ago)`;
  const lost = others.filter((other) => !merged.includes(other));
  const taken = merged.length === 0 ? '' : `, and takes newer ones from ${merged.join(', ')}`;
  const extent =
    last === null
      ? `${id} has its newest copy of each key${taken}; later writes that only ${lost.join(', ')} had are lost.`
      : `The data of ${id} ends with entry ${last.index} of term ${last.term}${age}. Later writes are lost.`;
  const advice = better === null ? '' : ` ${better} has newer data: --from ${better} loses less.`;
  return `${extent}${advice} ${others.join(', ')} can never come back.`;
}

function shardLossText({ id, merged, others }: Survivor, { empty, withoutMajority }: LostShards): string {
  const named = (shards: readonly number[]): string =>
    `shard${shards.length === 1 ? '' : 's'} ${shards.join(', ')}`;
  const isAllKept = empty.length + withoutMajority.length === 0;
  return [
    merged.length === 0
      ? `${id} keeps its copy of each shard.`
      : `${id} takes the newest copy of each shard from its own data and that of ${merged.join(', ')}.`,
    ...(empty.length === 0 ? [] : [`No copy is left of ${named(empty)}: all keys there are lost.`]),
    ...(withoutMajority.length === 0 ? [] : [`The last writes to ${named(withoutMajority)} may be lost.`]),
    `${isAllKept ? 'Every' : 'Any other'} shard keeps all its writes.`,
    ...(others.length === 0 ? [] : [`${others.join(', ')} can never come back.`]),
  ].join(' ');
}

export function nextStepText(
  backend: Pick<Backend, 'engine' | 'name' | 'traits'>,
  { id, others }: Survivor,
): string {
  const { engine, name, traits } = backend;
  const next = traits.hasOwnData
    ? `To add nodes: conclave node add ${others.length}${clusterOption(backend)}`
    : `To copy its data to a cluster with more nodes: ${resizeCommands({ engine, name })}`;
  const renaming = isProxyName(id)
    ? `Some messages still call ${id} the proxy, so replace it then: conclave node replace ${id}${clusterOption(backend)}\n`
    : '';
  return `"${name}" continues with ${id} alone.\n\n${next}\n${renaming}`;
}
