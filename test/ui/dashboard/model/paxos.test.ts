/** A Paxos cluster in the model: totals across restarts, throughput, ballot conflicts, and no leader. */

import { describe, expect, it } from 'vitest';
import {
  figuresOfNode,
  highestCommit,
  leaderOf,
  newestTerm,
  paxosFigures,
  paxosReport as reportOf,
} from '../../../../src/ui/dashboard/model/cluster-state.js';
import { decisionsPerSecond } from '../../../../src/ui/dashboard/model/decision-history.js';
import { observe } from '../../../../src/ui/dashboard/model/observe.js';
import { proposalsBySecond } from '../../../../src/ui/dashboard/model/proposal-history.js';
import { sentenceOf } from '../../../../src/ui/dashboard/model/timeline/timeline.js';
import { headerLines } from '../../../../src/ui/dashboard/view/panels/header-lines.js';
import { ASCII } from '../../../../src/ui/terminal/glyphs.js';
import { event, LEADERLESS, NOON_MS, paxosReport, paxosStateAfter, reported } from '../cluster.js';

function chosenAt(node: string, chosen: number, afterMs: number, changes = {}) {
  return reported(node, paxosReport({ chosen, ...changes }), 'running', NOON_MS + afterMs);
}

function conflict(node: string, key: string, winner: string | null, afterMs = 0) {
  return event(
    {
      type: 'ballotConflict',
      node,
      key: `\0${key}`,
      counter: 7,
      phase: 'accept',
      winner: winner === null ? null : { counter: 8, nodeId: winner },
    },
    afterMs,
  );
}

it('has totals of all nodes, but no leader, term or commit index', () => {
  const state = paxosStateAfter(...LEADERLESS);
  expect([leaderOf(state), newestTerm(state), highestCommit(state)]).toEqual([null, null, 0]);
  expect(paxosFigures(state)).toMatchObject({ chosen: 300, rounds: 312, conflicts: 12, ballotCounter: 9 });
});

describe('the number of chosen operations', () => {
  it('is counted per second, starting with the first report', () => {
    const state = paxosStateAfter(
      ...LEADERLESS,
      chosenAt('n1', 110, 1000),
      chosenAt('n1', 130, 2000, { conflicts: 6 }),
      chosenAt('n2', 105, 2500),
    );
    const seconds = proposalsBySecond(state.nodes[0]!.proposals, NOON_MS + 4000, 10);
    expect(seconds.map(({ chosen }) => chosen)).toEqual([0, 10, 20, 0, 0]);
    expect(seconds.map(({ conflicts }) => conflicts)).toEqual([0, 0, 2, 0, 0]);
    expect(decisionsPerSecond(state.decisions, NOON_MS + 2500)).toBeCloseTo(35 / 1.5, 0);
  });

  it('continues across a restart, which resets the counters', () => {
    const seen = paxosStateAfter(...LEADERLESS, chosenAt('n1', 7, 5000, { uptimeMs: 2000, conflicts: 0 }));
    expect(proposalsBySecond(seen.nodes[0]!.proposals, NOON_MS + 5000, 1)).toEqual([
      { chosen: 7, conflicts: 0 },
    ]);
    const restarted = paxosStateAfter(
      ...LEADERLESS,
      event({ type: 'nodeStarted', node: 'n1', term: null, lastLogIndex: 9 }, 4000),
      chosenAt('n1', 3, 5000, { uptimeMs: 1000, conflicts: 0 }),
    );
    expect(reportOf(restarted.nodes[0]!)?.chosen).toBe(3);
    expect(paxosFigures(restarted)).toMatchObject({ chosen: 303, conflicts: 12 });
    expect(restarted.nodes[0]?.proposals.chosen).toBe(3);
  });

  it('is not counted twice if a report is older than the previous event', () => {
    const sample = (chosen: number, afterMs: number) =>
      event({ type: 'operationsChosen', node: 'n1', chosen, rounds: chosen + 4, conflicts: 4 }, afterMs);
    const state = paxosStateAfter(
      ...LEADERLESS,
      sample(120, 500),
      chosenAt('n1', 115, 400),
      sample(121, 600),
    );
    expect(state.nodes[0]?.proposals.chosen).toBe(21);
    expect(reportOf(state.nodes[0]!)).toMatchObject({ chosen: 121, rounds: 125 });
  });
});

describe('a restart', () => {
  const again = (chosen: number, afterMs: number, pid: number, changes = {}) => ({
    ...chosenAt('n1', chosen, afterMs, { conflicts: 0, ballotCounter: 100_001, ...changes }),
    pid,
  });

  it('never lowers the totals, whether the pid or the uptime reveals it', () => {
    const crash = reported('n1', null, 'crashed', NOON_MS + 100);
    const older = paxosStateAfter(...LEADERLESS, crash, again(2, 90_000, 99, { uptimeMs: 80_000 }));
    expect(paxosFigures(older)).toMatchObject({ chosen: 302, conflicts: 12 });
    const twice = [again(2, 5000, 99, { uptimeMs: 900 }), again(5, 6000, 99), again(1, 9000, 98)];
    const state = paxosStateAfter(...LEADERLESS, crash, ...twice);
    expect(paxosFigures(state)?.chosen).toBe(300 + 5 + 1);
    expect(figuresOfNode(state.nodes[0]!)?.chosen).toBe(106);
  });

  it.each([1, 123_456])('leaves the long ballot in a header of 80 columns, after %d operations', (chosen) => {
    const state = paxosStateAfter(...LEADERLESS, again(chosen, 4100, 99));
    const [line = []] = headerLines(state, { hasColours: false, glyphs: ASCII }, 80, {
      showsApplication: false,
    });
    expect(line.map(({ text }) => text).join('')).toMatch(/conflicts \d+ +ballot 100001$/);
  });

  it('is explained once in the timeline', () => {
    const started = event({ type: 'nodeStarted', node: 'n1', term: null, lastLogIndex: 9 }, 4000);
    const state = paxosStateAfter(...LEADERLESS, started, again(0, 4100, 99), again(1, 4200, 99));
    expect(state.timeline.entries.map(sentenceOf)).toEqual([
      'n1 ended, and has a new process',
      'n1 started',
      'n1 moves its counter from 9 to 100001, so no ballot repeats',
    ]);
  });

  it('is explained below the start, even if the first report arrives earlier', () => {
    const started = event({ type: 'nodeStarted', node: 'n1', term: null, lastLogIndex: 9 }, 4002);
    const state = paxosStateAfter(...LEADERLESS, again(0, 4000, 99), started, again(0, 4100, 99));
    expect(state.timeline.entries.map(sentenceOf)[1]).toBe('n1 started');
    expect(state.timeline.entries).toHaveLength(3);
  });

  it('is detected by the event alone in a simulation, which has no processes', () => {
    const simulated = (chosen: number, afterMs: number) => ({
      ...chosenAt('n1', chosen, afterMs, { uptimeMs: null }),
      pid: null,
    });
    const started = event({ type: 'nodeStarted', node: 'n1', term: null, lastLogIndex: 9 }, 50);
    const before = paxosStateAfter(simulated(100, 0));
    expect(paxosFigures([started].reduce(observe, before))?.chosen).toBe(100);
    expect(paxosFigures([started, simulated(3, 60)].reduce(observe, before))?.chosen).toBe(103);
  });
});

describe('ballot conflicts', () => {
  it('between the same two nodes are one sentence', () => {
    const keys = ['a', 'b', 'a', 'c', 'd', 'e', 'f'];
    const { timeline } = paxosStateAfter(
      ...LEADERLESS,
      ...keys.map((key, place) => conflict('n1', key, 'n2', place * 100)),
      conflict('n2', 'a', 'n1', 50),
      conflict('n3', 'a', null, 60),
    );
    expect(timeline.entries.map(sentenceOf)).toEqual([
      'n1 lost rounds to higher ballots from n2 (keys a, b, c and 3 more)',
      'n2 lost rounds to higher ballots from n1 (key a)',
      'n3 lost rounds: its ballots were rejected (key a)',
    ]);
  });
});
