/** The guided tour of a Raft cluster: what happens in the cluster completes its steps. */
import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../../../src/ui/dashboard/model/observation.js';
import { commandsFor, keysFor } from '../../../../../src/ui/learn/demo/instructions.js';
import { RAFT_STORY, type RaftProgress } from '../../../../../src/ui/learn/demo/stories/raft.js';
import { captionOf, momentBetween, progressAfter, Tour } from '../../../../../src/ui/learn/demo/tour.js';
import { leaderReport, NOON_MS, report, reported, stateAfter } from '../../../dashboard/cluster.js';
import { Desk } from '../../../dashboard/hand-fed-source.js';
import { Shown } from '../../../dashboard/view/shown.js';

const KEYS = keysFor('Up/Down');

/** Term 3 has begun with entry 17. */
const BEGUN = { termRuns: [{ term: 3, firstIndex: 17 }] };
const TOOK_OVER = { term: 4, termRuns: [{ term: 4, firstIndex: 19 }], leader: 'n2' };

function leads(node: string, changes: Parameters<typeof report>[0] = BEGUN): Observation {
  return reported(node, leaderReport(changes));
}

const LEADERLESS: readonly Observation[] = ['n1', 'n2', 'n3'].map((id) =>
  reported(id, report({ leader: null })),
);
const LED = [leads('n1'), reported('n2', report()), reported('n3', report())];
const WRITTEN = [leads('n1', { ...BEGUN, lastLogIndex: 18, commitIndex: 18 })];
const KILLED = [reported('n1', null, 'crashed')];
const FAILED_OVER = [leads('n2', { ...TOOK_OVER, lastLogIndex: 19, commitIndex: 19, followers: [] })];
const WRITTEN_ON = [leads('n2', { ...TOOK_OVER, lastLogIndex: 20, commitIndex: 20, followers: [] })];
const STARTED = [reported('n1', null, 'running')];
const CAUGHT_UP = [
  reported('n1', report({ ...TOOK_OVER, lastLogIndex: 20, commitIndex: 20 })),
  leads('n2', {
    ...TOOK_OVER,
    lastLogIndex: 20,
    commitIndex: 20,
    followers: ['n1', 'n3'].map((id) => ({
      id,
      state: 'replicate' as const,
      matchIndex: 20,
      nextIndex: 21,
      inflightMessages: 0,
      recentlyActive: true,
    })),
  }),
];

const STORY = [
  ['elect', LEADERLESS],
  ['write', LED],
  ['kill', WRITTEN],
  ['fail over', KILLED],
  ['write again', FAILED_OVER],
  ['start', WRITTEN_ON],
  ['catch up', STARTED],
  ['done', CAUGHT_UP],
] as const;

/** The progress after all observations up to this step. */
function progressAt(step: string): RaftProgress {
  let progress = RAFT_STORY.start;
  const seen: Observation[] = [];
  for (const [name, observations] of STORY) {
    seen.push(...observations);
    progress = progressAfter(RAFT_STORY, progress, stateAfter(...seen));
    expect(progress.step).toBe(name);
    if (name === step) return progress;
  }
  return progress;
}

describe('the steps of the tour', () => {
  it('complete in order as things happen', () => {
    expect(progressAt('done')).toEqual({ step: 'done', leader: 'n1' });
  });

  it('do not complete when the same state is seen again', () => {
    const led = stateAfter(...LED);
    expect(progressAfter(RAFT_STORY, progressAfter(RAFT_STORY, RAFT_STORY.start, led), led).step).toBe(
      'write',
    );
    const failedOver = stateAfter(...LED, ...WRITTEN, ...KILLED, ...FAILED_OVER);
    // The no-op entry of the new leader does not count as a write.
    expect(progressAfter(RAFT_STORY, progressAt('write again'), failedOver).step).toBe('write again');
  });

  it('are skipped if the leader is killed before the first write', () => {
    const progress = progressAfter(RAFT_STORY, progressAt('write'), stateAfter(...LED, ...KILLED));
    expect(progress.step).toBe('fail over');
    const state = stateAfter(...LED, ...KILLED, ...FAILED_OVER, ...STARTED);
    expect(progressAfter(RAFT_STORY, progress, state).step).toBe('catch up');
  });

  it('follow a transfer of leadership, and ask to kill the current leader', () => {
    const state = stateAfter(...LED, reported('n1', report()), leads('n2'));
    expect(progressAfter(RAFT_STORY, progressAt('kill'), state)).toEqual({ step: 'kill', leader: 'n2' });
  });

  it('do not take an election for a transfer, even if it is seen before the end of the old leader', () => {
    for (const lost of [LED, [reported('n1', null, 'running')]]) {
      const state = stateAfter(...LED, ...WRITTEN, ...lost, ...FAILED_OVER);
      expect(progressAfter(RAFT_STORY, progressAt('kill'), state)).toEqual({ step: 'kill', leader: 'n1' });
    }
  });

  it('wait while there is no quorum, and say how to restore it', () => {
    const state = stateAfter(...LED, ...KILLED, reported('n2', null, 'crashed'));
    const progress = progressAfter(RAFT_STORY, progressAt('kill'), state);
    expect(progress.step).toBe('fail over');
    expect(captionOf(RAFT_STORY, progress, state, KEYS)[1]).toMatch(/^No quorum\. Select n1 /);
  });
});

describe('a decisive moment', () => {
  const moment = (before: string, after: string): readonly string[] | null =>
    momentBetween(RAFT_STORY, progressAt(before), progressAt(after), stateAfter(...LED));

  it('is the election of a leader', () => {
    expect(moment('elect', 'write')?.[0]).toBe('n1 won the election. The screen is frozen here.');
    expect(moment('fail over', 'write again')).not.toBeNull();
    expect([moment('write', 'kill'), moment('elect', 'elect'), moment('kill', 'fail over')]).toEqual([
      null,
      null,
      null,
    ]);
  });

  it('is an election that is seen together with the end of the old leader', () => {
    const before = progressAt('kill');
    const state = stateAfter(...LED, ...WRITTEN, ...KILLED, ...FAILED_OVER);
    const after = progressAfter(RAFT_STORY, before, state);
    expect(after.step).toBe('write again');
    expect(momentBetween(RAFT_STORY, before, after, state)?.[0]).toContain('n2 won the election.');
  });

  it('freezes the screen until Space or an action, and the tour continues behind it', async () => {
    const desk = new Desk();
    const tour = new Tour(desk.store, RAFT_STORY, KEYS);
    const shown = await Shown.open(desk, { caption: tour, columns: 80 });
    const stop = tour.subscribe(() => {
      const note = tour.takeMoment?.() ?? null;
      if (note !== null) desk.controller.freezeAt(note);
    });
    await desk.feed(...LED);
    await expect.poll(() => shown.text).toContain('n1 won the election.');
    expect(shown.text).toContain('FROZEN');
    await desk.feed(...WRITTEN);
    expect(shown.text).toContain('n1 won the election.');
    desk.press(' ');
    await expect.poll(() => shown.text).toContain('3 of 8: Committed');
    desk.controller.freezeAt(['again']);
    await expect.poll(() => shown.text).toContain('again');
    desk.press('w');
    await expect.poll(() => shown.text).not.toContain('FROZEN');
    stop();
  });
});

describe('a step that fails', () => {
  it('shows the error of its action and what to do, until the next action', async () => {
    const desk = new Desk();
    const shown = await Shown.open(desk, { caption: new Tour(desk.store, RAFT_STORY, KEYS), columns: 80 });
    await desk.feed(...LED, reported('n3', null, 'paused'));
    desk.actions.failure = new Error('It did not work.');
    desk.press('K');
    await expect
      .poll(() => shown.text)
      .toContain('That failed: It did not work.\nn3 is paused. Select n3, then press p');
    desk.press('w');
    await expect.poll(() => shown.text).not.toContain('That failed');
  });

  it('says what has not come for 20 s, and why', async () => {
    const desk = new Desk();
    const tour = new Tour(desk.store, RAFT_STORY, KEYS);
    const stop = tour.subscribe(() => undefined);
    const isolatedAt = (ms: number): Observation =>
      reported('n1', report({ leader: null, faults: ['isolated'] }), 'running', NOON_MS + ms);
    await desk.feed(...LEADERLESS);
    await desk.feed(isolatedAt(19_000));
    expect(tour.current()).toHaveLength(2);
    await desk.feed(isolatedAt(21_000));
    expect(tour.current().slice(2)).toEqual([
      'Still no leader after 20 s.',
      'A fault is in force. Press H to heal it.',
    ]);
    stop();
  });

  it('does not claim that a node is back that went down again', () => {
    const [text] = captionOf(RAFT_STORY, progressAt('catch up'), stateAfter(...LED, ...KILLED), KEYS);
    expect(text).toBe('7 of 8: n1 went down again before it had caught up.');
  });
});

describe('the text of the tour', () => {
  it('fits 60 columns at every step', () => {
    for (const [step] of STORY) {
      for (const instructions of [KEYS, commandsFor('demo')]) {
        for (const line of captionOf(RAFT_STORY, progressAt(step), stateAfter(...LED), instructions)) {
          expect(line.length).toBeLessThanOrEqual(60);
        }
      }
    }
  });

  it('names keys, or commands if the dashboard is read-only', () => {
    const state = stateAfter(...LED);
    expect(captionOf(RAFT_STORY, progressAt('kill'), state, KEYS)[1]).toContain('press K');
    expect(captionOf(RAFT_STORY, progressAt('kill'), state, commandsFor('demo'))[1]).toBe(
      'In another shell: conclave node kill n1 -c demo',
    );
    expect(captionOf(RAFT_STORY, progressAt('done'), state, KEYS)[1]).toContain('press P, then Enter');
  });

  it('appears at the top of the dashboard, and follows the cluster', async () => {
    const desk = new Desk();
    const tour = new Tour(desk.store, RAFT_STORY, KEYS);
    const shown = await Shown.open(desk, { caption: tour, columns: 80 });
    expect(shown.text).toContain('1 of 8: Three nodes, and no leader yet.');
    await desk.feed(...LED);
    await expect.poll(() => shown.text).toContain('2 of 8: n1 is the leader');
    expect(shown.text).toContain('Press w to write a key.');
    await desk.feed(...KILLED);
    await expect.poll(() => shown.text).toContain('4 of 8: n1 is down');
    expect(shown.lines).toHaveLength(23);
  });
});
