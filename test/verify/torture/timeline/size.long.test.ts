/** The page of a very long run. */
import { expect, it } from 'vitest';
import { timelineHtml } from '../../../../src/verify/torture/timeline/timeline-html.js';
import { busyRun } from './sample-run.js';

it('a million operations fit into 5 MB', () => {
  const html = timelineHtml(busyRun(1_000_000, 100));
  expect(Buffer.byteLength(html)).toBeLessThan(5_000_000);
  expect(html).toMatch(/[\d,]+ of 1,000,000 operations are drawn one by one/);
});
