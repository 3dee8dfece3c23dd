/** The continuous writes of the dashboard, and what they report. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SteadyWriter } from '../../../../src/ui/dashboard/live/steady-writer.js';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
});

afterEach(() => {
  vi.useRealTimers();
});

/** Starts writes whose duration and error the test controls. */
function start(ms = 1): {
  reports: string[];
  writer: SteadyWriter;
  outcome: { ms: number; error: string | null };
  count: () => number;
} {
  const outcome = { ms, error: null as string | null };
  const reports: string[] = [];
  let writes = 0;
  const writer = new SteadyWriter(async () => {
    writes += 1;
    const { ms, error } = outcome;
    await new Promise((resolve) => setTimeout(resolve, ms));
    if (error !== null) throw new Error(error);
  });
  writer.start((text, failed) => reports.push(`${failed ? 'bad' : 'good'}: ${text}`));
  return { reports, writer, outcome, count: () => writes };
}

it('writes continuously, and reports nothing while all writes succeed', async () => {
  const { reports, writer, count } = start();
  await vi.advanceTimersByTimeAsync(1000);
  expect(count()).toBeGreaterThan(15);
  writer.stop();
  const before = count();
  await vi.advanceTimersByTimeAsync(1000);
  expect([count(), reports]).toEqual([before, []]);
});

it('reports gaps, and only the first of several failures', async () => {
  const { reports, writer, outcome } = start();
  await vi.advanceTimersByTimeAsync(100);
  outcome.ms = 400;
  await vi.advanceTimersByTimeAsync(500);
  expect(reports).toEqual([
    expect.stringMatching(/^good: writes resumed after 4\d\d ms without an acknowledgement$/),
  ]);
  outcome.ms = 10;
  outcome.error = 'no quorum';
  await vi.advanceTimersByTimeAsync(1500);
  expect(reports.filter((text) => text.startsWith('bad'))).toEqual(['bad: write failed: no quorum']);
  outcome.error = null;
  await vi.advanceTimersByTimeAsync(200);
  expect(reports.at(-1)).toMatch(/^good: writes resumed after 1\d{3} ms/);
  writer.stop();
});

it('does not report gaps that are usual on a slow machine', async () => {
  const { reports, writer, outcome } = start(250);
  await vi.advanceTimersByTimeAsync(5000);
  expect(reports).toEqual([]);
  outcome.ms = 1500;
  await vi.advanceTimersByTimeAsync(2000);
  expect(reports).toEqual([expect.stringMatching(/^good: writes resumed after 1[56]\d\d ms/)]);
  writer.stop();
});
