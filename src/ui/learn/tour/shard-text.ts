/** What the guided tour of a cluster with shards says at each step. */
import { keySlot } from '../../../base/resp/key-slot.js';
import { formatCount } from '../../../base/text/count.js';
import { movesBetween } from '../../../contracts/shards/placement.js';
import { type ClusterState, isDown } from '../../dashboard/model/cluster-state.js';
import { isMoving, isServing, type ShardRow, shardRows } from '../../dashboard/model/shards/shard-rows.js';
import type { ShardInstructions } from './instructions.js';
import { SHARD_STEPS, type ShardProgress, TOUR_KEY, toured } from './shard-progress.js';

/** What happened, and what to do next. */
export function shardTourText(
  progress: ShardProgress,
  state: ClusterState,
  instructions: ShardInstructions,
): readonly string[] {
  const [happened, ...next] = textOf(progress, state, instructions);
  return [`${SHARD_STEPS.indexOf(progress.step) + 1} of ${SHARD_STEPS.length}: ${happened}`, ...next];
}

function textOf(
  progress: ShardProgress,
  state: ClusterState,
  instructions: ShardInstructions,
): readonly [string, ...string[]] {
  const rows = shardRows(state);
  const shard = toured(rows);
  const node = progress.leader ?? '';
  if (progress.step === 'elect' || shard === undefined) {
    return [
      `${formatCount(state.shards ?? 0, 'shard')} on ${state.nodes.length} nodes. Each shard is a Raft group.`,
      'Wait: each one elects a leader of its own.',
    ];
  }
  const { id, leader, replicas } = shard;
  switch (progress.step) {
    case 'look up':
      return [
        `${TOUR_KEY} has slot ${keySlot(TOUR_KEY)}: shard ${id}, on ${replicas.toSorted().join(', ')}. ${node} leads it.`,
        'To look up other keys, press 5 and /. 1 returns here.',
        instructions.write(TOUR_KEY),
      ];
    case 'kill':
      return [`Shard ${id} has committed a write. Now take its leader away.`, instructions.kill(node)];
    case 'fail over':
      return [
        `${node} is down. Shards that still serve: ${rows.filter(isServing).length}/${rows.length}.`,
        waitText(shard, state, instructions),
      ];
    case 'start':
      return [
        `${leader ?? 'Another node'} took over shard ${id}.${meanwhileText(progress)}`,
        instructions.start(node),
      ];
    case 'add':
      return [`${node} is back, and catches up on its shards.`, instructions.add];
    case 'move':
      return [
        `The ring has a new node. Shards on the move: ${rows.filter(isMoving).length}.`,
        'Wait: each replica arrives as a learner. 5 shows the ring.',
      ];
    case 'done':
      return [
        movedText(progress, rows),
        'Enter opens a shard in all views; Esc returns.',
        'Or press q, then: conclave up --nodes 5 --shards 16',
      ];
  }
}

function waitText(
  { id, quorum, replicas }: ShardRow,
  { nodes }: ClusterState,
  instructions: ShardInstructions,
): string {
  const down = nodes.find((node) => isDown(node) && replicas.includes(node.id));
  return quorum || down === undefined
    ? `Wait: the other replicas of shard ${id} elect a new leader.`
    : `No majority. ${instructions.start(down.id)}`;
}

function meanwhileText({ meanwhile }: ShardProgress): string {
  return meanwhile === 0 ? '' : ` Meanwhile, other shards committed ${formatCount(meanwhile, 'write')}.`;
}

function movedText({ before }: ShardProgress, rows: readonly ShardRow[]): string {
  const [former = [], present = []] = [before, rows].map((some) => some.map(({ replicas }) => replicas));
  const moved = movesBetween(former, present).flatMap(({ to }) => to).length;
  return `${moved} of ${present.flat().length} replicas moved. No key changed its shard.`;
}
