/** Data derived from the state: lanes, links, throughput and history. */
import { describe, expect, it } from 'vitest';
import {
  type DecisionHistory,
  decisionsBySecond,
  decisionsPerSecond,
  NO_DECISIONS,
  recordDecisions,
} from '../../../../src/ui/dashboard/model/decision-history.js';
import { History } from '../../../../src/ui/dashboard/model/history.js';
import { linkMatrix } from '../../../../src/ui/dashboard/model/links.js';
import { logLanes } from '../../../../src/ui/dashboard/model/log-lanes.js';
import type { Observation } from '../../../../src/ui/dashboard/model/observation.js';
import { observe } from '../../../../src/ui/dashboard/model/observe.js';
import { event, HEALTHY, leaderReport, NOON_MS, raftAt, report, reported, stateAfter } from '../cluster.js';

describe('lanes', () => {
  const kinds = (width: number, ...observations: readonly Observation[]): string[] =>
    logLanes(stateAfter(...HEALTHY, ...observations), width).lanes.map(({ cells }) =>
      cells.map(({ kind, term }) => `${kind.slice(0, 2)}${term ?? ''}`).join(' '),
    );

  it('show applied, committed, uncommitted and missing entries', () => {
    expect(
      kinds(
        4,
        reported('n1', leaderReport({ lastLogIndex: 20, commitIndex: 19, lastApplied: 18 })),
        reported('n3', report({ firstLogIndex: 18 })),
      ),
    ).toEqual(['ap3 ap3 co3 un3', 'ap3 ab ab ab', 'sn ab ab ab']);
  });

  it('start at the first entry while the log is short', () => {
    const { firstIndex, lanes } = logLanes(stateAfter(...HEALTHY), 100);
    expect([firstIndex, lanes[0]?.cells.length]).toEqual([1, 17]);
    expect(lanes[0]?.cells.map(({ term }) => term).slice(6, 10)).toEqual([1, 1, 3, 3]);
  });

  it('mark overwritten entries for a while', () => {
    const discarded = event({ type: 'entriesDiscarded', node: 'n2', term: 4, fromIndex: 16, count: 2 }, 10);
    expect(kinds(4, discarded)[1]).toBe('ap3 ap3 ov ov');
    const state = stateAfter(
      ...HEALTHY,
      discarded,
      reported('n2', report({ term: 4 }), 'running', NOON_MS + 100),
    );
    expect(logLanes(state, 2).lanes[1]?.cells.map(({ isReplaced }) => isReplaced)).toEqual([true, true]);
    const later = observe(state, reported('n1', leaderReport(), 'running', NOON_MS + 10_000));
    expect(logLanes(later, 2).lanes[1]?.cells.map(({ isReplaced }) => isReplaced)).toEqual([false, false]);
  });
});

describe('links', () => {
  const words = (...observations: readonly Observation[]): string[] =>
    linkMatrix(stateAfter(...HEALTHY, ...observations)).map((row) => row.map(({ state }) => state).join(' '));

  it('have a state for each direction', () => {
    expect(words(event({ type: 'peerDown', node: 'n2', term: 3, peer: 'n3' }))).toEqual([
      'self ok ok',
      'ok self lost',
      'ok ok self',
    ]);
  });

  it('are down to and from a crashed node, and silent to a paused one', () => {
    expect(words(reported('n2', null, 'crashed'), reported('n3', null, 'paused'))).toEqual([
      'self down silent',
      'down self down',
      'silent down self',
    ]);
  });

  it('are slow, lossy or cut in the direction that a simulation reports', () => {
    const peers = [
      { id: 'n1', connected: true, sending: 'slow' as const, receiving: 'ok' as const },
      { id: 'n3', connected: true, sending: 'lossy' as const, receiving: 'ok' as const },
    ];
    const cut = [
      { id: 'n1', connected: true, sending: 'ok' as const, receiving: 'ok' as const },
      { id: 'n2', connected: false, sending: 'cut' as const, receiving: 'ok' as const },
    ];
    const [, second, third] = words(
      reported('n2', report({ peers })),
      reported('n3', report({ peers: cut })),
    );
    expect([second, third]).toEqual(['slow self lossy', 'ok cut self']);
  });

  it('are cut if the receiver drops all messages', () => {
    const peers = report().peers.map((peer) => ({ ...peer, receiving: 'cut' as const }));
    expect(words(reported('n3', report({ peers })))).toEqual(['self ok cut', 'ok self cut', 'ok ok self']);
  });

  it('are unknown without a report from the sender', () => {
    expect(words(reported('n2', null))[1]).toBe('unknown self unknown');
  });

  it('are silent if the follower does not answer the leader', () => {
    const followers = leaderReport().followers.map((one) => ({ ...one, recentlyActive: one.id !== 'n3' }));
    expect(words(reported('n1', leaderReport({ followers })))[0]).toBe('self ok silent');
  });
});

describe('decisions', () => {
  const historyOf = (...steps: readonly (readonly [timeMs: number, index: number])[]): DecisionHistory =>
    steps.reduce<DecisionHistory>(
      (history, [timeMs, index]) => recordDecisions(history, timeMs, index),
      NO_DECISIONS,
    );

  it('are counted per second, starting with the first report', () => {
    const history = historyOf([1000, 500], [1500, 510], [2500, 530], [5100, 530], [6100, 531]);
    expect(decisionsBySecond(history, 10)).toEqual([20, 0, 0, 0]);
    expect(decisionsBySecond(history, 2)).toEqual([0, 0]);
  });

  it('fall to a rate of 0 when writes stop', () => {
    const busy = historyOf([1000, 100], [2000, 200], [3000, 300]);
    expect(decisionsPerSecond(busy, 3500)).toBeCloseTo(133, 0);
    expect(decisionsPerSecond(historyOf([1000, 100], [2000, 200], [9000, 200]), 9000)).toBe(0);
  });

  it('never decrease', () => {
    expect(historyOf([1000, 100], [900, 50]).counts).toEqual([100]);
  });
});

describe('the history', () => {
  it('keeps one state per change, and combines changes at the same moment', () => {
    const history = new History();
    let state = stateAfter(...HEALTHY);
    const commit = (commitIndex: number, afterMs: number): void => {
      state = observe(state, event({ type: 'commitAdvanced', node: 'n1', term: 3, commitIndex }, afterMs));
      history.add(state);
    };
    history.add(state);
    for (const [commitIndex, afterMs] of [
      [18, 100],
      [19, 110],
      [20, 140],
      [21, 300],
    ] as const)
      commit(commitIndex, afterMs);
    history.add(state);
    expect(history.snapshot().map((frame) => raftAt(frame, 0)?.commitIndex)).toEqual([17, 20, 21]);
  });

  it('is limited in time and in number of states', () => {
    const history = new History();
    let state = stateAfter(...HEALTHY);
    for (let step = 0; step < 8000; step += 1) {
      state = observe(
        state,
        event({ type: 'commitAdvanced', node: 'n1', term: 3, commitIndex: 18 + step }, step * 100),
      );
      history.add(state);
    }
    const frames = history.snapshot();
    expect(frames.length).toBeLessThanOrEqual(3300);
    expect(frames[0]!.nowMs).toBeGreaterThanOrEqual(state.nowMs - 5.5 * 60_000);
    expect(frames.at(-1)).toBe(state);
  });
});
