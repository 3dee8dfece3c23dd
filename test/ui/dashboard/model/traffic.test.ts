import { describe, expect, it } from 'vitest';
import type { PeerMessage } from '../../../../src/contracts/trace/peer-message.js';
import { RULES } from '../../../../src/contracts/trace/rules.js';
import { timeoutLeft } from '../../../../src/ui/dashboard/model/election-timer.js';
import type { Observation } from '../../../../src/ui/dashboard/model/observation.js';
import { event, HEALTHY, leaderReport, NOON_MS, report, reported, stateAfter } from '../cluster.js';

const heartbeat: PeerMessage = { type: 'appendEntries', term: 3, firstIndex: 18, lastIndex: 17 };
const write: PeerMessage = { type: 'appendEntries', term: 3, firstIndex: 18, lastIndex: 18 };

function sent(message: PeerMessage, afterMs: number, from = 'n1', to = 'n2', travelMs = 500): Observation {
  const timeMs = NOON_MS + afterMs;
  return { type: 'message', from, to, timeMs, arrivesMs: timeMs + travelMs, message };
}

const confirmed = (matchIndex: number, afterMs: number): Observation =>
  sent({ type: 'appendEntriesResponse', term: 3, success: true, matchIndex }, afterMs, 'n2', 'n1');

describe('the messages on their way', () => {
  it('are kept for a moment after they arrive', () => {
    const early = stateAfter(...HEALTHY, sent(write, 0), sent(heartbeat, 3000));
    expect(early.traffic.messages).toHaveLength(2);
    const late = stateAfter(...HEALTHY, sent(write, 0), sent(heartbeat, 4000));
    expect(late.traffic.messages.map(({ message }) => message)).toEqual([heartbeat]);
  });

  it('are worth a step unless they repeat what was known', () => {
    const revisions = [write, heartbeat].map(
      (message) => stateAfter(...HEALTHY, sent(message, 10)).revision - stateAfter(...HEALTHY).revision,
    );
    expect(revisions).toEqual([1, 0]);
    const known = [...HEALTHY, confirmed(18, 10)];
    expect(stateAfter(...known, confirmed(18, 20)).revision).toBe(stateAfter(...known).revision);
    expect(stateAfter(...known, confirmed(19, 20)).revision).toBe(stateAfter(...known).revision + 1);
  });
});

describe('the rule at work', () => {
  it('is that of the last message or event', () => {
    expect(stateAfter(...HEALTHY).traffic.rule).toBeNull();
    const states = [
      stateAfter(...HEALTHY, sent(write, 10)),
      stateAfter(
        ...HEALTHY,
        sent(write, 10),
        event({ type: 'commitAdvanced', node: 'n1', term: 3, commitIndex: 18 }, 20),
      ),
    ];
    expect(states.map(({ traffic }) => traffic.rule)).toEqual([RULES.replication, RULES.commitment]);
  });

  it('is not replaced by heartbeats until nothing else has happened for a while', () => {
    const ruleAt = (ms: number) => stateAfter(...HEALTHY, sent(write, 0), sent(heartbeat, ms)).traffic.rule;
    expect([ruleAt(1000), ruleAt(7000)]).toEqual([RULES.replication, RULES.heartbeat]);
  });
});

describe('the election timer', () => {
  const SLOW = { heartbeatMs: 1000, electionTimeoutMs: 10_000, electionElapsedMs: 2000 };
  const slow = [reported('n1', leaderReport(SLOW)), reported('n2', report(SLOW))];
  const left = (observations: readonly Observation[], afterMs: number): number | null => {
    const state = stateAfter(...observations);
    const node = state.nodes.find(({ id }) => id === 'n2');
    return node === undefined ? null : timeoutLeft(state, node, NOON_MS + afterMs);
  };

  it('runs down between two reports', () => {
    expect([0, 1000, 8000, 9000].map((afterMs) => left(slow, afterMs))).toEqual([0.8, 0.7, 0, 0]);
  });

  it('starts again when a heartbeat arrives, not when it is sent', () => {
    const beaten = [...slow, sent(heartbeat, 1000)];
    expect(left(beaten, 1400)).toBeCloseTo(0.66);
    expect([1500, 2500].map((afterMs) => left(beaten, afterMs))).toEqual([1, 0.9]);
  });

  it('does not flicker in a fast cluster, and does not exist for a leader', () => {
    expect(left([reported('n2', report({ electionElapsedMs: 60, electionTimeoutMs: 400 }))], 0)).toBe(1);
    expect(left([reported('n2', leaderReport())], 0)).toBeNull();
  });
});
