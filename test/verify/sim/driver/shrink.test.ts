/** Shrinks made-up violations with known causes. */
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { shrink } from '../../../../src/verify/sim/driver/shrink.js';
import type { Plan, PlannedFault } from '../../../../src/verify/sim/plan.js';
import { fault, planWith, shrinkOrFail } from './shrinking.js';

/** Twenty faults, one every 200 ms, each 150 ms long. `named` replaces the kind at some positions. */
function schedule(named: Readonly<Record<number, string>>): readonly PlannedFault[] {
  return Array.from({ length: 20 }, (_, place) =>
    fault(named[place] ?? 'pause', 1000 + 200 * place, 1150 + 200 * place),
  );
}

function has(plan: Plan, name: string): boolean {
  return plan.faults.some((each) => each.name === name);
}

describe('shrinking', () => {
  it('drops the faults that never struck, even when no run is left', async () => {
    const plan = planWith([fault('pause', 500, 600), { ...fault('pause', 900, 950), target: 'new leader' }]);
    const { idleFaults } = await simulate({ ...plan, durationMs: 901 });
    const violation = { invariant: 'made up', message: '', timeMs: 10_000 };
    const shrunk = await shrinkOrFail(plan, async () => violation, {
      runsMax: 1,
      idleFaults: () => idleFaults,
    });
    expect(shrunk.plan.faults).toEqual([plan.faults[0]]);
  });

  it('returns null if nothing is violated', async () => {
    expect(await shrink(planWith(schedule({})), async () => null, { runsMax: 10 })).toBeNull();
  });

  it.each([
    [{ 7: 'crash' }],
    [{ 0: 'crash' }],
    [{ 19: 'crash' }],
    [{ 3: 'crash', 12: 'power-loss' }],
    [{ 0: 'crash', 9: 'power-loss', 10: 'loss', 19: 'reorder' }],
  ])('keeps only the faults that are needed: %j', async (named) => {
    const needed: readonly string[] = Object.values(named);
    const shrunk = await shrinkOrFail(planWith(schedule(named)), async (plan) =>
      needed.every((name) => has(plan, name)) && plan.durationMs >= 6_000
        ? { invariant: 'made up', message: '', timeMs: 6_000 }
        : null,
    );
    expect(shrunk.plan.faults.map((each) => each.name)).toEqual(needed);
    expect(shrunk).toMatchObject({
      isSmallest: true,
      plan: { durationMs: 6_001, workload: { sessions: 1 } },
    });
    for (const each of shrunk.plan.faults) expect(each.untilMs - each.atMs).toBe(1);
    expect(shrunk.runs).toBeLessThan(200);
  });

  it('keeps the fault length, clients and run length that are needed', async () => {
    const plan = planWith([fault('pause', 100, 900), fault('crash', 1000, 2000)]);
    const { plan: smallest } = await shrinkOrFail(plan, async ({ faults, workload, durationMs }) => {
      const crash = faults.find((each) => each.name === 'crash');
      const isLong = crash !== undefined && crash.untilMs - crash.atMs >= 200;
      return isLong && workload.sessions >= 3 && durationMs > 2000
        ? { invariant: 'made up', message: '', timeMs: 9_000 }
        : null;
    });
    expect(smallest.faults).toEqual([fault('crash', 1000, 1250)]);
    expect(smallest.workload.sessions).toBe(3);
    expect(smallest.durationMs).toBeGreaterThan(2000);
    expect(smallest.durationMs).toBeLessThanOrEqual(4000);
  });

  it('does not accept a violation of another invariant', async () => {
    const plan = planWith(schedule({ 4: 'crash' }));
    const shrunk = await shrinkOrFail(plan, async (each) => ({
      invariant: has(each, 'crash') ? 'election safety' : 'liveness',
      message: '',
      timeMs: 5_000,
    }));
    expect(shrunk.violation.invariant).toBe('election safety');
    expect(shrunk.plan.faults.map((each) => each.name)).toEqual(['crash']);
  });

  it('stops at its limit and returns the smallest plan so far', async () => {
    let runs = 0;
    const shrunk = await shrinkOrFail(
      planWith(schedule({ 5: 'crash', 15: 'loss' })),
      async (plan) => {
        runs += 1;
        return has(plan, 'crash') && has(plan, 'loss')
          ? { invariant: 'made up', message: '', timeMs: 9_000 }
          : null;
      },
      { runsMax: 9 },
    );
    expect(shrunk).toMatchObject({ runs: 9, isSmallest: false });
    expect(runs).toBe(9);
    expect(shrunk.plan.faults.length).toBeLessThan(20);
    expect(has(shrunk.plan, 'crash') && has(shrunk.plan, 'loss')).toBe(true);
  });

  it('cuts off faults at the end of a shortened run', async () => {
    const plan = planWith([fault('crash', 1000, 9000), fault('pause', 8000, 9000)]);
    await shrinkOrFail(plan, async (each) => {
      for (const { atMs, untilMs } of each.faults) {
        expect(atMs).toBeLessThan(each.durationMs);
        expect(untilMs).toBeLessThanOrEqual(each.durationMs);
      }
      return has(each, 'crash') ? { invariant: 'made up', message: '', timeMs: 3_000 } : null;
    });
  });
});
