/** What the terminal shows of a violation. */
import { expect, it } from 'vitest';
import { formatFindings } from '../../../../src/ui/cli/torture/finding-text.js';
import type { RunOperation, TortureRun } from '../../../../src/verify/torture/run.js';
import { sampleRun, violatedRun } from '../../../verify/torture/timeline/sample-run.js';

it('shows the wrong answer, the write that it misses, and the fault', () => {
  const run = violatedRun();
  const text = formatFindings(run);
  const [title = ''] = text.trim().split('\n');
  const [, wrong = '', right = ''] = /^GET \S+ returned (\S+) instead of (.+):$/.exec(title) ?? [];
  expect(text).toMatch(/SET \S+ \S+ +OK +<- missing in the answer below\n/);
  expect(text).toMatch(new RegExp(`GET \\S+ +${wrong} +<- expected ${right}\n`));
  expect(text).toMatch(/Faults at that time:\n {2}[\d.]+ to [\d.]+ s {2}isolate /);
});

it('lists a few wrong values, and counts the others', () => {
  const findings = Array.from({ length: 7 }, (_, place) => ({
    ...{ type: 'wrong final value', key: `k${place}`, message: 'it has v1, which was never written' },
  })) as TortureRun['findings'];
  const text = formatFindings({ ...sampleRun({ durationMs: 1000 }), verdict: 'Illegal', findings });
  expect(text).toContain('\n  k4: it has v1, which was never written\n  and 2 more\n');
});

it('shows nothing of a successful run', () => {
  const operations: readonly RunOperation[] = [];
  expect(formatFindings({ ...sampleRun({ durationMs: 1000 }), operations })).toBe('');
});
