/** Writes without ids: what the log of a later term shows about them. */
import { describe, expect, it } from 'vitest';
import { EntryKind } from '../../../../src/protocols/consensus/types.js';
import { ELECTION_MS, entryOf, Route } from '../../../server/replica/engines/raft/writes/route.js';

/** These writes are open at n2, the leader of term 1. */
function forwarding(...numbers: readonly number[]): Route {
  const route = new Route(false);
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

it('a leader is sent no wish for ids, no reminder and no empty entry', () => {
  const route = forwarding();
  route.write(1, { generation: undefined, hasLeft: true });
  route.tickAt(0);
  route.tickAt(ELECTION_MS);
  route.miss(1);
  expect([route.sent, route.reminders]).toEqual([['1 to n2', '1 to n2'], []]);
  expect(route.forwards[0]?.order).toEqual({ incarnation: 0, firstOpen: 1 });
});

it('a broken connection holds later writes back, and fails the open ones once it is up again', () => {
  const route = forwarding(1, 2);
  route.router.peerLost('n2');
  expect(route.router.state).toBe('settling');
  route.router.peerBack('n2');
  expect([route.router.state, route.errors]).toEqual([
    'forwarding',
    ['1: UNKNOWNOUTCOME', '2: UNKNOWNOUTCOME'],
  ]);
});
