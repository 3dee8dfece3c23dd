/**
 * Runs in which one node fails at a time, so that a majority always lives. No request may fail at the other nodes. So the runs get the
 * timeouts of real nodes, but keep their small snapshots, and their members may change meanwhile.
 */
import { Random } from '../../../base/random/random.js';
import { CALM_MS } from '../../../contracts/faults/single-fault.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import { type DrawnFault, numberedNodes, type Plan, type PlannedFault } from '../plan.js';
import { REMOVED } from './draw-member-changes.js';
import { REAL_TIMES } from './slowness.js';

const KINDS: readonly string[] = [
  'crash',
  'crash',
  'pause',
  'partition',
  'one-way-partition',
  'one-way-partition',
  'lost-connection',
  'transfer',
];
/** Shorter than an election, about as long, and long enough for one. */
const BRIEF_MS: readonly number[] = [50, 400, 1_000];
const LONG_MS = 4_000;
const LEADER_CHANCE = 0.8;
const LONG_CHANCE = 0.15;
const REPLACING_RUNS = 0.5;

/** A node that is away for no longer than this must give its own clients their replies too. */
export const BRIEF_MS_MAX: number = Math.max(...BRIEF_MS);

export function withSingleFailures(plan: Plan): Plan {
  const random = new Random(plan.seed, 'single failures');
  const founders = Math.max(3, plan.founders);
  const isReplacing = random.chance(REPLACING_RUNS);
  const nodes = numberedNodes(founders + Number(isReplacing));
  const faults: PlannedFault[] = [];
  for (let atMs = CALM_MS; atMs < plan.durationMs;) {
    const name = random.pick(KINDS);
    const untilMs = Math.min(
      plan.durationMs,
      atMs + (random.chance(LONG_CHANCE) ? LONG_MS : random.pick(BRIEF_MS)),
    );
    faults.push({ name, atMs, untilMs, ...drawFault(random, name, nodes) });
    atMs = untilMs + random.between(CALM_MS, 2 * CALM_MS);
  }
  if (isReplacing) faults.push(replacement(random, nodes, plan.durationMs));
  return {
    ...plan,
    ...REAL_TIMES,
    // With smaller pieces, a snapshot takes longer than a request may.
    snapshotChunkBytesMax: 100_000,
    nodes,
    founders,
    faults: faults.sort((one, other) => one.atMs - other.atMs),
    keepsMajority: true,
  };
}

/** A follower that hears nothing still forwards writes, so it is their answers that are lost. */
function drawFault(random: Random, name: string, nodes: readonly NodeId[]): DrawnFault {
  if (name === 'transfer') return { target: 'leader', amount: random.integer(0, nodes.length - 1) };
  if (name === 'one-way-partition') return { target: [random.pick(nodes)], amount: 1 };
  return { target: random.chance(LEADER_CHANCE) ? 'leader' : [random.pick(nodes)], amount: 0 };
}

/** The last node takes the place of the first. With shards, replicas move for that. */
function replacement(random: Random, nodes: readonly NodeId[], durationMs: number): PlannedFault {
  const atMs = random.between(0, durationMs / 2);
  return { name: 'members', atMs, untilMs: durationMs, target: nodes.slice(1), amount: REMOVED };
}
