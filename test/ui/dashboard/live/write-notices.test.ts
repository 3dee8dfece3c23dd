/** What the continuous writes of the dashboard report. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { WriteNotices } from '../../../../src/ui/dashboard/live/write-notices.js';

let reports: string[];
let notices: WriteNotices;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['performance'] });
  reports = [];
  notices = new WriteNotices({ node: 'n1' }, (text, failed) =>
    reports.push(`${failed ? 'bad' : 'good'}: ${text}`),
  );
});

afterEach(() => {
  vi.useRealTimers();
});

function acknowledgeAfter(...gapsMs: readonly number[]): void {
  for (const gapMs of gapsMs) {
    vi.advanceTimersByTime(gapMs);
    notices.acknowledged('n1');
  }
}

it('reports gaps, and only the first of several failures', () => {
  acknowledgeAfter(50, 50, 450);
  for (const reason of ['no quorum', 'still none']) notices.failed(new Error(reason));
  acknowledgeAfter(1500);
  notices.failed(new Error('again'));
  expect(reports).toEqual([
    'good: writes resumed after 450 ms without an acknowledgement',
    'bad: write failed: no quorum',
    'good: writes resumed after 1500 ms without an acknowledgement',
    'bad: write failed: again',
  ]);
});

it('does not report gaps that are usual on a slow machine', () => {
  acknowledgeAfter(300, 300, 300, 1550);
  expect(reports).toEqual(['good: writes resumed after 1550 ms without an acknowledgement']);
});
