/** The dashboard without a terminal. */
import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../src/ui/dashboard/model/observation.js';
import { observe } from '../../../src/ui/dashboard/model/observe.js';
import { PlainLines } from '../../../src/ui/dashboard/plain/plain-lines.js';
import { isTerminal } from '../../../src/ui/dashboard/plain/print-dashboard.js';
import { statusLine, toJson } from '../../../src/ui/dashboard/plain/status-line.js';
import { appearanceOf } from '../../../src/ui/dashboard/view/appearance.js';
import { bannerLines } from '../../../src/ui/dashboard/view/panels/banner-lines.js';
import { themeFor } from '../../../src/ui/dashboard/view/theme.js';
import {
  event,
  HEALTHY,
  LEADERLESS,
  leaderReport,
  NOON_MS,
  paxosStateAfter,
  report,
  reported,
  stateAfter,
} from './cluster.js';

it('describes the cluster in one line', () => {
  expect(statusLine(stateAfter(...HEALTHY))).toBe(
    'leader n1, term 3, quorum 3 of 3, commit 17; n1 leader, n2 follower, n3 follower',
  );
  const state = stateAfter(...HEALTHY, reported('n1', null, 'crashed'), reported('n2', null));
  expect(statusLine(state)).toBe(
    'no leader, term 3, no quorum 1 of 3, commit 17; n1 crashed, n2 does not answer, n3 follower',
  );
});

it('names the faults of each node', () => {
  const faults = ['isolated', 'disk is full'];
  const isolation = event({ type: 'faultsChanged', node: 'n3', term: null, faults });
  expect(statusLine(stateAfter(...HEALTHY, isolation))).toContain('n3 follower (isolated, disk is full)');
});

it('counts only voters towards the quorum', () => {
  const leader = leaderReport({ voters: ['n1', 'n2'], learners: ['n3'] });
  const without = (id: string) => stateAfter(...HEALTHY, reported('n1', leader), reported(id, null));
  expect(statusLine(without('n3'))).toContain('quorum 2 of 2');
  expect(statusLine(without('n2'))).toContain('no quorum 1 of 2');
});

it('shows chosen operations instead of a leader under Paxos', () => {
  const state = paxosStateAfter(...LEADERLESS, reported('n3', null, 'paused'));
  expect(statusLine(state)).toBe(
    'quorum 2 of 3, chosen 300, rounds/op 1.04, conflicts 12; n1 running, n2 running, n3 paused',
  );
  expect(toJson(state)).toMatchObject({
    engine: 'paxos',
    leader: null,
    term: null,
    commitIndex: null,
    quorum: true,
    paxos: { chosen: 300, conflicts: 12, promises: 660 },
    nodes: [{ role: null, paxos: { chosen: 100 } }, {}, { reachable: false }],
  });
});

it('describes the cluster as one JSON value', () => {
  expect(toJson(stateAfter(...HEALTHY, reported('n3', null, 'paused')))).toEqual({
    time: NOON_MS,
    cluster: 'default',
    engine: 'raft',
    leader: 'n1',
    term: 3,
    commitIndex: 17,
    quorum: true,
    nodes: [
      { id: 'n1', process: 'running', reachable: true, faults: [], role: 'leader', term: 3, commitIndex: 17 },
      {
        id: 'n2',
        process: 'running',
        reachable: true,
        faults: [],
        role: 'follower',
        term: 3,
        commitIndex: 17,
      },
      { id: 'n3', process: 'paused', reachable: false, faults: [], role: null, term: 3, commitIndex: 17 },
    ],
  });
});

it.each<[boolean, { stdin: boolean; stdout: boolean; env: NodeJS.ProcessEnv }]>([
  [true, { stdin: true, stdout: true, env: { TERM: 'xterm' } }],
  [false, { stdin: false, stdout: true, env: { TERM: 'xterm' } }],
  [false, { stdin: true, stdout: false, env: { TERM: 'xterm' } }],
  [false, { stdin: true, stdout: true, env: { TERM: 'dumb' } }],
  [false, { stdin: true, stdout: true, env: { TERM: 'xterm', INK_SCREEN_READER: 'true' } }],
])('can draw is %s for %j', (expected, { stdin, stdout, env }) => {
  const process = { stdin: { isTTY: stdin }, stdout: { isTTY: stdout }, env };
  expect(isTerminal(process as unknown as NodeJS.Process)).toBe(expected);
});

describe('lines in a pipe', () => {
  const leads = event(
    { type: 'roleChanged', node: 'n1', term: 4, from: 'candidate', to: 'leader', reason: '' },
    5,
  );
  const follows = (node: string, afterMs: number): Observation =>
    event({ type: 'leaderChanged', node, term: 4, leader: 'n1' }, afterMs);
  const lost = (afterMs: number): Observation =>
    event({ type: 'peerDown', node: 'n2', term: 4, peer: 'n3' }, afterMs);
  const found = event({ type: 'peerUp', node: 'n2', term: 4, peer: 'n3' }, 20);
  const texts = (lines: PlainLines, untilMs: number): string[] =>
    lines.take(NOON_MS + untilMs).map(({ text }) => text);

  it('are in order of time, even if events arrive out of order', () => {
    const lines = new PlainLines();
    const state = stateAfter(...HEALTHY, follows('n2', 6), found, lost(30), leads);
    lines.add(state);
    expect(texts(lines, 10)).toEqual(['n1 leads in term 4; n2 follows']);
    expect(texts(lines, 100)).toEqual([
      'n2 connected to n3',
      'n2 lost its connection to n3',
      'leader n1, term 4, quorum 3 of 3, commit 17; n1 leader, n2 follower, n3 follower',
    ]);
    expect(texts(lines, 100)).toEqual([]);
  });

  it('report late additions to a printed sentence separately, and repeat an event that happens again', () => {
    const lines = new PlainLines();
    const early = stateAfter(...HEALTHY, leads);
    lines.add(early);
    expect(texts(lines, 10)).toContain('n1 leads in term 4');
    const later = [follows('n2', 40), lost(60)].reduce(observe, early);
    lines.add(later);
    expect(texts(lines, 1000)).toEqual(
      expect.arrayContaining(['n2 follows n1 in term 4', 'n2 lost its connection to n3']),
    );
    lines.add(observe(later, lost(20_000)));
    expect(texts(lines, 30_000)).toEqual(['n2 lost its connection to n3']);
  });
});

it('names a long script in the status line, the banner and once in the timeline, until it ends', () => {
  const during = (runningMs: number): Observation => ({
    type: 'longScripts',
    timeMs: NOON_MS + runningMs,
    scripts: [{ node: 'n1', sha: 'ab'.repeat(20), title: 'Drains', runningMs }],
  });
  const busy = stateAfter(...HEALTHY, during(600), during(2000));
  const bannerOf = (state: typeof busy) => bannerLines(state, [], themeFor({}), 80)[0]?.[0]?.text;
  expect(statusLine(busy)).toMatch(/^leader n1, .*; n1 is busy with script abababab \(Drains\)$/);
  expect(bannerOf(busy)).toBe(
    ' SCRIPT KILL ends this: n1 has been busy for 2 s with script abababab (Drains). ',
  );
  expect(busy.timeline.entries.filter(({ tone }) => tone === 'trouble')).toHaveLength(1);
  const free = observe(busy, { type: 'longScripts', timeMs: NOON_MS + 3000, scripts: [] });
  const frames = [busy, observe(busy, during(3000)), free].map(appearanceOf);
  expect(new Set(frames).size).toBe(3);
  expect([statusLine(free), bannerOf(free)]).toEqual([
    statusLine(stateAfter(...HEALTHY)),
    bannerOf(stateAfter(...HEALTHY)),
  ]);
});

it('holds back effects until the processes have been looked at, but not for ever', () => {
  const lines = new PlainLines();
  const printed = (afterMs: number): readonly string[] =>
    lines
      .take(lines.settledMs(NOON_MS + afterMs))
      .flatMap(({ text, value }) => (value.type === 'event' ? text : []));
  const lost = stateAfter(...HEALTHY, event({ type: 'peerDown', node: 'n2', term: 3, peer: 'n1' }, 100));
  lines.add(lost);
  expect(printed(800)).toEqual([]);
  const looks = ['n2', 'n3'].map((id) => reported(id, report(), 'running', NOON_MS + 900));
  const crashed = { ...reported('n1', null, 'crashed', NOON_MS + 900), pid: null };
  const seen = [...looks, crashed].reduce(observe, lost);
  lines.add(seen);
  expect(printed(950)).toEqual(['n1 crashed: its process is gone', 'n2 lost its connection to n1']);
  lines.add(observe(seen, event({ type: 'nodeStopping', node: 'n2', term: 3 }, 1000)));
  expect(printed(5000)).toEqual(['n2 is stopping']);
});

it('does not print a follower above its leader', () => {
  const lines = new PlainLines();
  const follows = event({ type: 'leaderChanged', node: 'n1', term: 4, leader: 'n2' }, 100);
  const leads = event(
    { type: 'roleChanged', node: 'n2', term: 4, from: 'candidate', to: 'leader', reason: 'won' },
    104,
  );
  lines.add(stateAfter(follows, leads));
  expect(lines.take(NOON_MS + 102).map(({ text }) => text)).toEqual(['n2 leads in term 4; n1 follows']);
});
