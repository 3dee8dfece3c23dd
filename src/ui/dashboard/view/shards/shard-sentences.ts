/** What the line under the header says about shards. */
import { type ClusterState, votesMissing } from '../../model/cluster-state.js';
import { shardsText } from '../../model/outage.js';
import { isServing, type ShardCondition, shardRows } from '../../model/shards/shard-rows.js';

const LISTED_MAX = 5;

export const GROUP_NOTE = 'The metadata group places the shards and has no keys. 1 shows the shards.';
export const REPLAY_NOTE = 'A replay cannot open a shard; --text prints the steps of all shards.';

/** Which shards do not serve, and what else does not work; null if everything does. */
export function shardTrouble(state: ClusterState): string | null {
  const rows = shardRows(state);
  const sentence = (words: string, ...among: ShardCondition[]): readonly string[] => {
    const ids = rows.filter((row) => among.includes(row.condition)).map(({ id }) => id);
    if (ids.length === 0) return [];
    return [`${words} ${ids.length > LISTED_MAX ? `${ids.length} shards` : shardsText(ids)}.`];
  };
  const failing = [
    ...sentence('No majority for', 'no majority'),
    ...sentence('No leader for', 'no leader', 'cut off'),
  ];
  const hasMajority = votesMissing(state) === 0;
  if (failing.length === 0 && hasMajority) return null;
  return [
    ...failing,
    ...(rows.some(isServing) ? [failing.length === 0 ? 'All shards serve.' : 'The others serve.'] : []),
    ...(hasMajority
      ? []
      : ['Without a majority of all nodes, no node can join or leave, and PUBLISH fails.']),
  ].join(' ');
}
