/** The guided tour of a Raft cluster: what happens in the cluster completes its steps. */
import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../../../src/ui/dashboard/model/observation.js';
import { lineFor } from '../../../../../src/ui/learn/demo/instructions.js';
import { RAFT_STORY, type RaftProgress } from '../../../../../src/ui/learn/demo/stories/raft.js';
import { leaderReport, report, reported } from '../../../dashboard/cluster.js';
import { Desk } from '../../../dashboard/hand-fed-source.js';
import { Visit } from '../visit.js';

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

const PUT = 'put user:1001 kim';

async function beforeKill(key?: string): Promise<Visit> {
  const visit = new Visit(RAFT_STORY);
  expect(await visit.see(...LED)).toBe(PUT);
  visit.ran('write', key);
  expect(await visit.see()).toBe('kill leader');
  return visit;
}

describe('the tour', () => {
  it('suggests a put, a kill, a get and a start, and nothing at its end', async () => {
    const visit = await beforeKill();
    expect(await visit.see(...KILLED)).toBeNull();
    expect(visit.text).toContain('4 of 8: n1 is down');
    expect(await visit.see(...FAILED_OVER)).toBe('get user:1001');
    expect(visit.ran('read')).toBe('start n1');
    expect(await visit.see(...STARTED)).toBeNull();
    expect(await visit.see(...KILLED)).toBe('start n1');
    expect(visit.text).toContain('7 of 8: n1 has not caught up yet');
    expect(await visit.see(...CAUGHT_UP)).toBeNull();
    expect(visit.text).toMatch(/^8 of 8: Only a leader with a majority.*type quit/s);
    expect(visit.tour.keepsEnter).toBe(false);
  });

  it("suggests the viewer's own key, and counts only a get that follows the kill", async () => {
    const visit = await beforeKill('my key');
    visit.ran('read');
    expect(await visit.see(...KILLED, ...FAILED_OVER)).toBe('get "my key"');
    expect(visit.ran('read')).toBe('start n1');
    expect(lineFor('get', '-\xff')).toBe('get -- "-\\xff"');
  });

  it('asks for a put before the get if the leader was killed first', async () => {
    const visit = new Visit(RAFT_STORY);
    await visit.see(...LED);
    expect(await visit.see(...KILLED, ...FAILED_OVER)).toBe(PUT);
  });

  it('does not wait for a node to catch up while it is cut off', async () => {
    const visit = new Visit({ ...RAFT_STORY, start: { step: 'catch up', leader: 'n1' } as RaftProgress });
    const isolated = reported('n1', report({ faults: ['isolated'] }));
    expect(await visit.see(isolated, reported('n3', report()), ...FAILED_OVER)).toBe('fault heal');
    expect(visit.text).not.toContain('Wait');
  });

  it('follows a transfer of leadership', async () => {
    const visit = await beforeKill();
    await visit.see(reported('n1', report()), leads('n2'));
    await visit.see(reported('n2', null, 'crashed'));
    expect(visit.text).toMatch(/^4 of 8: n2 is down/);
  });

  it('recommends no fault of the network under etcd', () => {
    const visit = new Visit({ ...RAFT_STORY, start: { step: 'done' } }, new Desk({ engine: 'etcd' }));
    expect(visit.text).toContain('Try "pause leader"');
  });

  it('ignores an Enter that comes too early', async () => {
    const visit = new Visit(RAFT_STORY);
    expect(await visit.see(...LEADERLESS)).toBeNull();
    visit.press('return');
    expect(visit.desk.controller.current().overlay).toBeNull();
  });

  it('names commands if it is read-only, and waits for no get', async () => {
    const visit = new Visit(RAFT_STORY, new Desk({ canAct: false }), 'demo');
    expect(await visit.see(...LED, ...WRITTEN)).toBeNull();
    expect(visit.text).toContain('In another shell: conclave kill leader -c demo');
    await visit.see(...KILLED, ...FAILED_OVER);
    expect(visit.text).toMatch(/^5 of 7: .*conclave start n1 -c demo$/s);
  });
});

describe('no second kill is offered', () => {
  it('before the first is seen, even if the election is seen first', async () => {
    const visit = await beforeKill();
    expect(visit.ran(null)).toBeNull();
    expect(await visit.see(reported('n1', null, 'running'), ...FAILED_OVER)).toBeNull();
    expect(await visit.see(...KILLED)).toBe('get user:1001');
  });

  it('to an Enter that follows K', async () => {
    const visit = await beforeKill();
    visit.press('K', 'return');
    expect(visit.desk.actions.asked).toEqual(['kill n1']);
    expect(visit.desk.controller.commands?.current().isOpen).toBe(false);
    await expect.poll(() => visit.tour.suggestion()).toBeNull();
  });

  it('while a follower is down', async () => {
    const visit = await beforeKill();
    expect(await visit.see(reported('n3', null, 'crashed'))).toBe('start n3');
  });
});

describe('there is a way on', () => {
  it('after a get or a put has failed, while a typo changes nothing', async () => {
    const visit = await beforeKill('hash');
    await visit.see(...KILLED, ...FAILED_OVER);
    expect(await visit.failed('gte hash')).toBe('get hash');
    expect(await visit.failed('get hash')).toBe(PUT);
    expect(await visit.failed(PUT)).toBe('start n1');
  });

  it('without a quorum', async () => {
    const visit = await beforeKill();
    expect(await visit.see(...KILLED, reported('n2', null, 'crashed'))).toBe('start n1');
  });

  it('after the action of a key has failed', async () => {
    const visit = new Visit(RAFT_STORY);
    await visit.see(...LED, reported('n3', null, 'paused'));
    visit.desk.store.logAction('It did not work.', true);
    expect(await visit.see()).toBe('resume n3');
    expect(visit.text).toContain('That failed: It did not work.');
    visit.ran(null);
    expect(visit.text).not.toContain('That failed');
  });

  it('after 20 s without a leader', async () => {
    const visit = new Visit(RAFT_STORY);
    visit.nowMs += 19_000;
    expect(
      await visit.see(...LEADERLESS, reported('n1', report({ leader: null, faults: ['isolated'] }))),
    ).toBeNull();
    visit.nowMs += 2000;
    expect(await visit.see()).toBe('fault heal');
    expect(visit.text).toContain('Still no leader after 20 s.');
  });
});
