/** Locks in the simulator. */
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { ViolationError } from '../../../../src/verify/sim/violation.js';
import { LockJudge } from '../../../../src/verify/sim/workload/lock-judge.js';

it.each(['raft', 'paxos'] as const)('under %s, clients get locks in turn', async (engine) => {
  const plan = drawPlan(1, { engine, workload: 'locks', nodeCount: 3, faults: [], durationMs: 2_000 });
  const { grants, violation } = await simulate({ ...plan, locks: { contenders: 3, locks: 1, ttlMs: 150 } });
  expect(violation).toBeNull();
  expect(grants).toBeGreaterThan(3);
});

describe('the judge of a lock with leases of 100 ms', () => {
  /** Each step takes 10 ms, and its call was sent at the time after `@`, or just before. */
  function judged(steps: string): string | null {
    let nowMs = 0;
    const judge = new LockJudge('a', 100, () => nowMs);
    try {
      for (const step of steps.split('; ')) {
        nowMs += 10;
        const [words = '', sent = nowMs - 1] = step.split(' @');
        const [owner = '', action, token, place] = words.split(' ');
        if (owner === 'later') nowMs += 100;
        if (action === 'begins') judge.begin(owner);
        if (action === 'waits') judge.queued(owner, Number(sent));
        if (action === 'gets') judge.granted(owner, Number(token), Number(sent));
        if (action === 'writes') judge.passedFence(owner, Number(token), Number(sent), Number(place));
        if (action === 'loses') judge.denied(owner, Number(token));
        if (action === 'releases') judge.releasing(owner);
      }
      return null;
    } catch (error) {
      return (error as ViolationError).invariant;
    }
  }

  it.each([
    ['x releases; y gets 6', null],
    ['later; y gets 6; x loses 5; x writes 5 1 @0; y writes 6 2', null],
    ['y waits; later; z begins; z gets 6; z releases; y gets 7', null],
    ['later; y gets 5', 'tokens grow'],
    ['later; y gets 4', 'tokens grow'],
    ['y gets 6', 'one holder at a time'],
    ['later; y gets 6; x gets 5', 'one holder at a time'],
    ['x loses 5', 'leases last'],
    ['later; y gets 6; x writes 5 1', 'former holders are fenced'],
    ['later; y gets 6; y writes 6 1; x writes 5 2 @0', 'former holders are fenced'],
    ['y waits; z begins; x releases; z gets 6; z releases; y gets 7', 'first come, first served'],
  ])('finds in "%s": %s', (steps, invariant) => {
    expect(judged(`x begins; y begins; x gets 5; ${steps}`)).toBe(invariant);
  });
});
