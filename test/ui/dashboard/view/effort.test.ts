/** The dashboard does no more work than what it shows needs. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { RaftReport } from '../../../../src/ui/dashboard/model/observation.js';
import { HEALTHY, leaderReport, NOON_MS, report, reported } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';
import { Shown } from './shown.js';

const SLOW = { heartbeatMs: 1000, electionTimeoutMs: 8000 };

it.for<[string, boolean, string, number, Partial<RaftReport>, Partial<RaftReport>]>([
  ['heartbeats', false, '1', 1000, {}, { electionElapsedMs: 40, uptimeMs: 62_000, rssBytes: 70_000_000 }],
  ['half a minute', true, '1', 30_000, {}, {}],
  ['a timer that runs out', true, '1', 1000, {}, { electionElapsedMs: 300 }],
  ['a new learner', true, '1', 1000, {}, { learners: ['n4'] }],
  ['heartbeats in view 6', true, '6', 1000, {}, {}],
  ['heartbeats of a slow cluster', true, '1', 1000, SLOW, { electionElapsedMs: 900 }],
])('after %s, a frame is drawn: %s', async ([, isDrawn, view, afterMs, settings, changes]) => {
  const desk = new Desk();
  await desk.feed(...HEALTHY, reported('n2', report(settings)));
  const shown = await Shown.open(desk);
  await shown.type(view);
  const before = shown.frameCount;
  await desk.feed(
    reported('n1', leaderReport(), 'running', NOON_MS + afterMs),
    reported('n2', report({ ...settings, ...changes }), 'running', NOON_MS + afterMs),
  );
  await nextTurn();
  expect(shown.frameCount > before).toBe(isDrawn);
});

it.for([':', '/'])(
  'a paste after %s changes the line once, and keys in it keep their meaning',
  async (key) => {
    const desk = new Desk();
    const { controller } = desk;
    const shown = await Shown.open(desk);
    let changes = 0;
    for (const part of [controller, controller.commands]) part?.subscribe(() => (changes += 1));
    const text = '{"text:":"日本 q"}'.repeat(200);
    await shown.type(`${key}${text}👍🏽\u007f`);
    await shown.type('end');
    await expect.poll(() => shown.text).toContain('日本 q"}end');
    expect((controller.current().typedLine ?? controller.commands?.current().line)?.text).toBe(`${text}end`);
    expect(changes).toBeLessThan(10);
  },
);
