/** The simulator's check of expiry after wrong clocks. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { LogClock } from '../../../../../src/server/replica/engines/raft/log-clock.js';
import { simulate } from '../../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../../src/verify/sim/driver/draw-plan.js';

const CHOICES = { nodeCount: 3, faults: ['clock-jump', 'clock-drift'], durationMs: 5000 };

it.each(['raft', 'paxos'] as const)('%s passes all of the check', async (engine) => {
  const replies: unknown[] = [];
  const { violation } = await simulate(drawPlan(1, { ...CHOICES, engine }), {
    onStep: (step) => step.type === 'completed' && step.client === 'time' && replies.push(step.reply),
  });
  expect(violation).toBeNull();
  expect(replies).toHaveLength(8);
});

it('finds a leader that never sets the time of its log back', async () => {
  const stamp = vi.spyOn(LogClock.prototype, 'stamp').mockImplementation(LogClock.prototype.nowMs);
  onTestFinished(() => stamp.mockRestore());
  expect((await simulate(drawPlan(1, CHOICES))).violation?.invariant).toBe('time is right again');
});
