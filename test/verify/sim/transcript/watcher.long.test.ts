/**
 * A run as a dashboard observes it: its final state matches the result of the run, and nothing is missing.
 */
import { beforeAll, describe, expect, it } from 'vitest';
import type { OwnEngineName } from '../../../../src/contracts/report/engines.js';
import { ballotRows } from '../../../../src/contracts/trace/ballots/ballot-rows.js';
import {
  type ClusterState,
  emptyState,
  highestCommit,
  isPresent,
  leaderOf,
  paxosFigures,
} from '../../../../src/ui/dashboard/model/cluster-state.js';
import { linkMatrix } from '../../../../src/ui/dashboard/model/links.js';
import { observe } from '../../../../src/ui/dashboard/model/observe.js';
import { sentenceOf } from '../../../../src/ui/dashboard/model/timeline/timeline.js';
import { sabotageOf } from '../../../../src/verify/sim/bugs/bugs.js';
import { seedOf } from '../../../../src/verify/sim/bugs/seeds.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { RunResult } from '../../../../src/verify/sim/driver/simulation.js';
import { type Sighting, Watcher } from '../../../../src/verify/sim/transcript/watcher.js';

async function watched(
  seed: number,
  bug: string | null = null,
  engine: OwnEngineName = 'raft',
): Promise<{ result: RunResult; state: ClusterState; sightings: readonly Sighting[] }> {
  const plan = drawPlan(seed, { engine, workload: 'strings' });
  const watcher = new Watcher(plan);
  const result = await simulate(plan, {
    sabotage: sabotageOf(bug),
    onStep: (step) => watcher.step(step),
    onLook: (timeMs, node, linkTo) => watcher.look(timeMs, node, linkTo),
  });
  const sightings = watcher.take();
  const nodes = plan.nodes.map((id) => ({ id, port: null }));
  const state = sightings.reduce(observe, emptyState({ cluster: 'seed', engine, nodes }));
  return { result, state, sightings };
}

describe('a watched run', () => {
  let usual: Awaited<ReturnType<typeof watched>>;
  beforeAll(async () => {
    usual = await watched(42);
  });

  it('ends healthy, with every committed entry', () => {
    const { result, state } = usual;
    expect(state.nodes.every(isPresent)).toBe(true);
    expect(leaderOf(state)).not.toBeNull();
    expect(highestCommit(state)).toBe(result.committed);
  });

  it('of Paxos ends healthy and without a leader, and counts the chosen values', async () => {
    const { result, state } = await watched(3, null, 'paxos');
    expect(state.nodes.every(isPresent)).toBe(true);
    expect(leaderOf(state)).toBeNull();
    expect(paxosFigures(state)).toMatchObject({ chosen: expect.any(Number), rounds: expect.any(Number) });
    // Since the first report of each node, restarts included.
    const chosen = state.nodes.reduce((total, { proposals }) => total + proposals.chosen, 0);
    expect(chosen).toBeGreaterThanOrEqual(paxosFigures(state)?.chosen ?? Number.POSITIVE_INFINITY);
    expect(state.decisions.counts.at(-1)).toBe(chosen);
    const ids = state.nodes.map(({ id }) => id);
    expect(state.ballots.flatMap((table) => ballotRows(table, ids)).map(({ result }) => result)).toContain(
      'chosen',
    );
    expect(result.digest).toBe(
      (await simulate(drawPlan(3, { engine: 'paxos', workload: 'strings' }))).digest,
    );
  });

  it('is identical to an unwatched run', async () => {
    const { result } = usual;
    expect(result.digest).toBe((await simulate(drawPlan(42, { workload: 'strings' }))).digest);
  });

  it('reports faults, and its times never decrease', () => {
    const { result, sightings } = usual;
    const begun = sightings.filter((one) => one.type === 'action' && one.text.startsWith('fault begins'));
    expect(begun.length).toBeGreaterThan(0);
    expect(begun.length).toBeLessThanOrEqual(result.plan.faults.length);
    const times = sightings.map((one) => (one.type === 'event' ? one.event.time : one.timeMs));
    expect(times).toEqual([...times].sort((left, right) => left - right));
  });

  it('shows links as its faults change them, and all links intact at the end', () => {
    const { sightings, state } = usual;
    const conditions = sightings.flatMap((one) =>
      one.type === 'report' ? (one.report?.peers ?? []).map(({ sending }) => sending) : [],
    );
    expect(new Set(conditions).size).toBeGreaterThan(1);
    expect(linkMatrix(state).flatMap((row) => row.map((link) => link.state))).not.toContain('cut');
  });

  it('shows a violation last', async () => {
    const { result, state } = await watched(
      seedOf('no-step-down-on-higher-term'),
      'no-step-down-on-higher-term',
    );
    const { violation } = result;
    expect(violation).not.toBeNull();
    const last = state.timeline.entries.at(-1);
    expect(last === undefined ? null : sentenceOf(last)).toBe(
      `VIOLATED: ${violation?.invariant}: ${violation?.message}`,
    );
  });
});
