/** A campaign's result depends on its seeds alone, not on which run finishes first. */
import { describe, expect, it } from 'vitest';
import {
  formatVerdict,
  formatViolation,
  progressText,
  reportOf,
} from '../../../../src/ui/cli/sim/campaign-text.js';
import type { PlanRequest } from '../../../../src/ui/cli/sim/plan-flags.js';
import {
  type CampaignProgress,
  type CampaignResult,
  type RunPlan,
  runCampaign,
} from '../../../../src/verify/sim/campaigns/campaign.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import type { RunOutcome } from '../../../../src/verify/sim/campaigns/worker-protocol.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';

const plain = (_: string, text: string): string => text;
const planOf = (seed: number): ReturnType<typeof drawPlan> => drawPlan(seed, { durationMs: 1_000 });
const noChoices: PlanRequest = { choices: {}, bug: null };

/** Takes a different time for each seed. Seeds in `bad` cause a violation. */
function runner(bad: readonly number[], delayMs: (seed: number) => number, ran: number[] = []): RunPlan {
  return async ({ seed }): Promise<RunOutcome> => {
    ran.push(seed);
    await new Promise((resolve) => setTimeout(resolve, delayMs(seed)));
    const violation = bad.includes(seed)
      ? { invariant: 'election safety', message: `seed ${seed}`, timeMs: 10 }
      : null;
    return {
      violation,
      digest: `digest of ${seed}`,
      simulatedMs: 1000 + seed,
      steps: 10,
      committed: 3,
      operations: 2,
      delivered: 0,
      grants: 0,
      watched: 0,
      cached: 0,
      idleFaults: [],
      linearizability: seed % 5 === 0 ? 'Unknown' : 'Ok',
    };
  };
}

async function campaign(
  jobs: number,
  bad: readonly number[],
  delayMs: (seed: number) => number,
  ran: number[] = [],
): Promise<CampaignResult> {
  const runners = Array.from({ length: jobs }, () => runner(bad, delayMs, ran));
  return runCampaign({ seed: 100, runs: 20, planOf }, runners, () => {});
}

describe('a campaign', () => {
  it('has the same result for any number of jobs and any order of completion', async () => {
    const once = await campaign(1, [], () => 0);
    expect(once).toMatchObject({
      seed: 100,
      runs: 20,
      steps: 200,
      operations: 40,
      unchecked: 4,
      found: null,
    });
    for (const delayMs of [(seed: number) => seed % 3, (seed: number) => (200 - seed) % 7]) {
      expect(await campaign(4, [], delayMs)).toEqual(once);
    }
    const others = await runCampaign({ seed: 101, runs: 20, planOf }, [runner([], () => 0)], () => {});
    expect(others.digest).not.toBe(once.digest);
  });

  it('stops at the first violation and ignores later runs', async () => {
    const bad = [109, 110, 112];
    const once = await campaign(1, bad, () => 0);
    expect(once).toMatchObject({ runs: 10, found: { plan: { seed: 109 } } });
    // The violations of 110 and 112 are found before that of 109.
    const ran: number[] = [];
    const several = await campaign(4, bad, (seed) => (seed === 109 ? 40 : 1), ran);
    expect(several).toEqual(once);
    expect(ran).toContain(112);
    expect(ran).not.toContain(119);
    // Run 112 was in progress when 109 was found, and finishes later.
    expect(await campaign(4, bad, (seed) => (seed === 112 ? 40 : 1))).toEqual(once);
  });

  it('reports its progress', async () => {
    const reports: CampaignProgress[] = [];
    await runCampaign({ seed: 1, runs: 3, planOf }, [runner([3], () => 0)], (now) => reports.push(now));
    expect(reports).toEqual([
      { runs: 1, simulatedMs: 1001, hasViolation: false },
      { runs: 2, simulatedMs: 2003, hasViolation: false },
      { runs: 3, simulatedMs: 3006, hasViolation: true },
    ]);
    expect(progressText({ runs: 2, simulatedMs: 7_200_000, hasViolation: false }, 9, 60_000)).toBe(
      '2 of 9 runs, no violation, 2.0 simulated hours per minute …',
    );
  });

  it('of a single run has the digest of that run', async () => {
    const run: RunPlan = async (plan) => {
      const { plan: _, ...outcome } = await simulate(plan);
      return outcome;
    };
    const result = await runCampaign({ seed: 7, runs: 1, planOf }, [run], () => {});
    expect(result.digest).toBe((await simulate(planOf(7))).digest);
    const two = { seed: 7, runs: 2, planOf };
    const first = await runCampaign(two, [run], () => {});
    expect(await runCampaign(two, [run, run], () => {})).toEqual(first);
  });

  it('fails if its runner fails', async () => {
    const failing: RunPlan = async () => {
      throw new Error('broken');
    };
    await expect(runCampaign({ seed: 1, runs: 5, planOf }, [failing], () => {})).rejects.toThrow('broken');
  });
});

describe('the verdict', () => {
  it('shows the simulated time, the speed, and that there was no violation', async () => {
    const result = { ...(await campaign(1, [], () => 0)), runs: 2000, simulatedMs: 40_320_000, unchecked: 1 };
    expect(formatVerdict({ ...result, digest: 'abc' }, 115_200, plain)).toBe(
      [
        '2000 runs, 11.2 simulated hours in 1.9 minutes (350x real time), no violation',
        'seeds 100 to 2099, digest abc',
        '1 history too hard to check for linearizability; all other checks were made',
        '',
      ].join('\n'),
    );
    expect(reportOf(result, noChoices, 115_200)).toMatchObject({ runs: 2000, violations: [] });
  });

  it('shows the violation, the last events, and how to replay it', async () => {
    const result = await campaign(1, [100], () => 0);
    const request: PlanRequest = {
      choices: { durationMs: 30_500, nodeCount: 3, faults: ['crash', 'loss'] },
      bug: 'vote-not-persisted',
    };
    if (result.found === null) throw new Error('expected a violation');
    const text = formatViolation(result.found, request, ['n1 was killed'], plain);
    const flags = '--time 30500ms --nodes 3 --faults crash,loss --bug vote-not-persisted';
    expect(text).toContain('Violated: election safety\n  seed 100\n');
    expect(text).toMatch(/seed 100, \d nodes?, after 0\.010 s of virtual time/);
    expect(text).toContain('\n  n1 was killed\n');
    expect(text).toContain(`conclave sim replay 100 ${flags}\n`);
    expect(text).toContain(`conclave sim shrink 100 ${flags}\n`);
    expect(reportOf(result, request, 1).violations).toEqual([
      {
        seed: 100,
        nodes: result.found.plan.nodes.length,
        invariant: 'election safety',
        message: 'seed 100',
        timeMs: 10,
        replay: `conclave sim replay 100 ${flags}`,
        shrink: `conclave sim shrink 100 ${flags}`,
      },
    ]);
  });
});
