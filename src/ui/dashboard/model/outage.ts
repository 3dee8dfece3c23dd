/** Follows which shards have lost their majority, and do not serve again yet. A cluster without shards counts as one. */
import { listed } from '../../../base/text/count.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { type ShardId, shardIds } from '../../../contracts/shards/slots.js';
import {
  type ClusterState,
  faultsOf,
  hidesLeader,
  isPresent,
  leaderOf,
  votesMissing,
} from './cluster-state.js';
import { isServing, shardRows } from './shards/shard-rows.js';
import { noted } from './timeline/notes.js';
import { addAccount } from './timeline/timeline.js';

/** Updates `stopped` after a report, and tells the timeline. An election alone is no outage. */
export function withOutages(state: ClusterState): ClusterState {
  const { nodes, nowMs, shard, shards } = state;
  if (nodes.some(({ obstacle, process }) => obstacle || process === 'unknown')) return state;
  // Nodes that run but all keep silent may be busy with a script, or refuse clients.
  if (!nodes.some(isPresent) && nodes.some(({ process }) => process === 'running')) return state;
  const before = state.stopped ?? [];
  const isLed = !ENGINES[state.engine].hasLeader || leaderOf(state) !== null || hidesLeader(state);
  const stopped = (
    shards === null
      ? [{ id: shard?.id ?? 0, quorum: votesMissing(state) === 0, isLed }]
      : shardRows(state).map((row) => ({ ...row, isLed: isServing(row) }))
  ).flatMap((group) => (!group.quorum || (!group.isLed && before.includes(group.id)) ? group.id : []));
  const isIntact = nodes.every((node) => node.process === 'running' && faultsOf(node).length === 0);
  // The nodes of a new cluster are still connecting.
  if (state.stopped === null && stopped.length > 0 && isIntact) return state;
  if (state.stopped?.join() === stopped.join()) return state;
  const verb = state.stopped === null ? 'had stopped' : 'stopped';
  const news = [
    [stopped.filter((id) => !before.includes(id)), 'trouble', `${verb} serving: no majority`],
    [before.filter((id) => !stopped.includes(id)), 'good', 'resumed serving'],
  ] as const;
  const accounts = news.flatMap(([ids, tone, text]) => {
    const subject = (shards ?? shard) === null ? 'the cluster' : shardsText(ids);
    return ids.length === 0 ? [] : noted('outage', null, nowMs, tone, `${subject} ${text}`);
  });
  return { ...state, stopped, timeline: accounts.reduce(addAccount, state.timeline) };
}

/** As in `shard 3` or `shards 3 and 7`. */
export function shardsText(ids: readonly ShardId[]): string {
  return `${ids.length === 1 ? 'shard' : 'shards'} ${listed(ids.map(String))}`;
}

/** What a view that lists keys or locks has to know. */
export interface Outage {
  /** The shards to read one by one, since a read of all would fail; null if all serve, or none does. */
  readonly serving: readonly ShardId[] | null;
  /** Says what is missing from the list; null unless `serving` is given. */
  readonly note: string | null;
  /** Why nothing can be read; null if something can. It says more than the error of whichever node was asked. */
  readonly failure: string | null;
}

export function outageOf(stopped: ClusterState['stopped'], shards: number | null): Outage {
  const none = { serving: null, note: null, failure: null };
  if (stopped === null || stopped.length === 0) return none;
  const serving = shardIds(shards ?? 1).filter((id) => !stopped.includes(id));
  if (serving.length === 0)
    return { ...none, failure: `${shards === null ? 'the cluster' : 'every shard'} has lost its majority` };
  const note = `Not listed: ${shardsText(stopped)}, which lost ${stopped.length === 1 ? 'its' : 'their'} majority.`;
  return { ...none, serving, note };
}
