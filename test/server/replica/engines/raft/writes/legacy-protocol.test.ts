/** Writes without ids: what the log of a later term shows about them, and what an upgrade does to those that are open. */
import { describe, expect, it } from 'vitest';
import { WRITE_IDS_VERSION } from '../../../../../../src/contracts/versions/write-ids.js';
import { EntryKind } from '../../../../../../src/protocols/consensus/types.js';
import { NOT_DONE } from '../../../../../../src/server/replica/engines/raft/writes/write-batch.js';
import { ELECTION_MS, entryOf, Route } from './route.js';

/** These writes are open at n2, the leader of term 1. */
function forwarding(...numbers: readonly number[]): Route {
  const route = new Route(WRITE_IDS_VERSION - 1);
  for (const number of numbers) route.write(number);
  return route;
}

describe('the search of the log', () => {
  /** The same command is sent at each of these commit indexes. Returns which may be in a log that starts with these entries. */
  function held(
    firstLogIndex: number,
    kinds: readonly EntryKind[],
    ...sentAfter: readonly number[]
  ): boolean[] {
    const route = forwarding();
    const isHeld = sentAfter.map(() => false);
    for (const [at, commitIndex] of sentAfter.entries()) {
      route.known = { ...route.known, commitIndex };
      route.write(1, undefined, () => (isHeld[at] = route.errors.at(-1) === '1: UNKNOWNOUTCOME'));
    }
    route.follow('n3', 2);
    const entries = kinds.map((kind, place) => entryOf(firstLogIndex + place, 1, kind));
    route.beginTerm(2, entries, firstLogIndex);
    return isHeld;
  }

  it('a write may be an entry after the commit index at which it was sent, but not an earlier one', () => {
    expect(held(1, [EntryKind.Command, EntryKind.Command], 1, 2)).toEqual([true, false]);
  });

  it('equal entries may be one write each', () => {
    expect(held(1, [EntryKind.Command, EntryKind.Command], 0, 1)).toEqual([true, true]);
  });

  it('only a command entry can be a write', () => {
    expect(held(1, [EntryKind.Configuration], 0)).toEqual([false]);
  });

  it('a write is not found in entries that a snapshot replaced, only in those after it', () => {
    expect(held(5, [EntryKind.Configuration], 3, 4)).toEqual([true, false]);
  });

  it('the log of a new replica decides the writes that were forwarded before it came', () => {
    const route = forwarding(1, 2);
    route.lead(2);
    route.beginTerm(2, [entryOf(5, 1)]);
    expect(route.errors).toEqual(['1: UNKNOWNOUTCOME']);
    expect(route.sent).toEqual(['1 to n2', '2 to n2', '2 to the replica']);
  });
});

it('without a log, a write that its former leader does not answer is never sent again', () => {
  const route = forwarding(1);
  route.known = { leader: 'n3', term: 2, commitIndex: 6 };
  route.write(2);
  route.router.update();
  expect([route.sent, route.errors]).toEqual([['1 to n2'], []]);
  route.tickAt(ELECTION_MS);
  expect([route.sent, route.errors]).toEqual([['1 to n2', '2 to n3'], ['1: UNKNOWNOUTCOME']]);
  // The next former leader has the same time to answer, unless its connection breaks.
  route.known = { leader: 'n4', term: 3, commitIndex: 8 };
  route.tickAt(2 * ELECTION_MS);
  expect(route.errors).toHaveLength(1);
  route.router.peerLost('n3');
  route.router.update();
  expect([route.errors.at(-1), route.reads]).toEqual(['2: UNKNOWNOUTCOME', []]);
});

it('a leader is sent no wish for ids, no reminder and no empty entry', () => {
  const route = forwarding();
  route.write(1, { generation: undefined, hasLeft: true });
  route.tickAt(0);
  route.tickAt(ELECTION_MS);
  route.miss(1);
  expect([route.sent, route.reminders]).toEqual([['1 to n2', '1 to n2'], []]);
  expect(route.forwards[0]?.order).toEqual({ incarnation: 0, firstOpen: 1 });
});

describe('when the cluster version rises', () => {
  /** Write 1 is open without an id, and write 2 with one. */
  function upgraded(): Route {
    const route = forwarding(1);
    route.version = WRITE_IDS_VERSION;
    route.write(2);
    return route;
  }

  it('new writes get ids without waiting, and an earlier one is repeated without', () => {
    const route = upgraded();
    route.miss(1);
    expect(route.sent).toEqual(['1 to n2', '2 to n2', '1 to n2']);
    expect(route.forwards.map(({ order }) => order?.wantsIds)).toEqual([undefined, true, undefined]);
  });

  it('each write is settled in the way in which it was sent', () => {
    const route = upgraded();
    route.write(3);
    route.follow('n3', 2);
    route.keepReceipt(2, 'two');
    route.beginTerm(2, [entryOf(5, 1), entryOf(6, 2), entryOf(7, 3)]);
    expect([route.errors, route.replies]).toEqual([['1: UNKNOWNOUTCOME'], ['2: two']]);
    expect(route.sent.slice(3)).toEqual(['3 to n3']);
  });

  it('a write that was not done gets an id with its next attempt', () => {
    const route = upgraded();
    route.follow('n3', 2);
    route.beginTerm(2);
    expect(route.forwards.map(({ order }) => order?.wantsIds)).toEqual([undefined, true, true, true]);
  });

  it('a node without a replica reads the receipts only once no write without an id is open', () => {
    const route = upgraded();
    route.known = { leader: 'n3', term: 2, commitIndex: 6 };
    route.router.update();
    expect(route.reads).toHaveLength(0);
    route.answer(1, { value: 'one' });
    route.router.update();
    route.answerRead();
    expect(route.sent.slice(2)).toEqual(['2 to n3']);
  });

  it('a broken connection still fails the open writes while one of them has no id', () => {
    const route = upgraded();
    route.router.peerLost('n2');
    expect(route.router.state).toBe('settling');
    route.router.peerBack('n2');
    expect([route.router.state, route.errors]).toEqual([
      'forwarding',
      ['1: UNKNOWNOUTCOME', '2: UNKNOWNOUTCOME'],
    ]);
  });

  it('a deposed leader does not send a write again behind one that did not wait for it', () => {
    const route = forwarding();
    route.lead(1);
    route.write(1);
    const proposed = route.held.pop();
    route.hasUndecidedWrites = true;
    route.lead(3);
    route.write(2);
    route.version = WRITE_IDS_VERSION;
    route.hasUndecidedWrites = false;
    proposed?.answerAll(NOT_DONE);
    route.beginTerm(3);
    expect([route.sent, route.errors]).toEqual([['1 to the replica', '2 to the replica'], ['1: TRYAGAIN']]);
  });
});
