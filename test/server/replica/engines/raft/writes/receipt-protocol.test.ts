/** How a router of the current cluster version learns the outcome of writes that their leader does not answer. */
import { describe, expect, it } from 'vitest';
import { ErrorReply } from '../../../../../../src/base/resp/reply.js';
import { NOT_DONE } from '../../../../../../src/server/replica/engines/raft/writes/write-batch.js';
import { ELECTION_MS, entryOf, Route } from './route.js';

/** These writes are open at n2, the leader of term 1. */
function forwarding(...numbers: readonly number[]): Route {
  const route = new Route();
  for (const number of numbers) route.write(number);
  return route;
}

describe('while the leader stays', () => {
  it('a write asks for an id, and names the oldest open one', () => {
    const route = forwarding(1, 2);
    route.answer(1, { value: 'one' });
    route.write(3);
    expect(route.forwards.map(({ order }) => order)).toEqual(
      [1, 1, 2].map((firstOpen) => ({ incarnation: 0, firstOpen, wantsIds: true })),
    );
  });

  it('the leader is reminded after an election timeout, and then at intervals that grow up to a bound', () => {
    const route = forwarding(1, 2);
    const times: number[] = [];
    // The writes of this test must not time out, so the clock is set back after they have begun.
    for (let step = 0; step <= 12; step += 1) {
      route.tickAt((step - 12) * ELECTION_MS);
      if (route.reminders.length > times.length) times.push(step);
    }
    expect(times).toEqual([1, 3, 7, 11]);
    expect(route.reminders[0]).toMatchObject({ requestId: 3, term: 1, order: { firstOpen: 1 } });
  });

  it('a broken connection delays and fails no write, and brings the reminder forward', () => {
    const route = forwarding(1);
    route.router.peerLost('n3');
    route.router.update();
    expect(route.reminders).toEqual([]);
    route.router.peerLost('n2');
    route.router.peerBack('n2');
    route.write(2);
    route.router.update();
    expect([route.router.state, route.sent, route.errors]).toEqual([
      'forwarding',
      ['1 to n2', '2 to n2'],
      [],
    ]);
    expect(route.reminders).toHaveLength(1);
  });

  it('a lost write whose client has left is repeated as an empty entry, unless it may only be slow', () => {
    const route = forwarding();
    route.write(1, { generation: undefined, hasLeft: true });
    route.miss(1);
    route.nowMs = ELECTION_MS;
    route.miss(1);
    route.answer(1, { value: null });
    expect([route.sent, route.errors]).toEqual([
      ['1 to n2', '1 to n2', 'nothing to n2'],
      ['1: UNKNOWNOUTCOME'],
    ]);
  });
});

describe('settling from the own replica', () => {
  it('gives a write the reply in its receipt, and sends the rest of its batch again', () => {
    const route = forwarding();
    route.collectsWrites = true;
    for (const number of [1, 2, 3]) route.write(number);
    route.router.flush();
    route.follow('n3', 2);
    route.keepReceipt(1, 'one');
    route.keepReceipt(2, 'two');
    route.beginTerm(2);
    expect([route.replies, route.sent.slice(3)]).toEqual([['1: one', '2: two'], ['3 to n3']]);
  });

  it('does not mistake an equal command in the log for the write', () => {
    const route = forwarding(1);
    route.follow('n3', 2);
    route.beginTerm(2, [entryOf(5, 1)]);
    expect([route.sent, route.errors]).toEqual([['1 to n2', '1 to n3'], []]);
  });

  it('never sends a write again whose receipt may have expired', () => {
    const route = forwarding(1);
    route.keepReceipt(1, 'one');
    route.receipts.ofNodes.forgetSenders(() => true);
    route.follow('n3', 2);
    route.beginTerm(2);
    expect([route.sent, route.errors]).toEqual([['1 to n2'], ['1: UNKNOWNOUTCOME']]);
  });

  it('reminds no leader and asks no other node', () => {
    const route = forwarding(1);
    route.follow('n3', 2);
    route.tickAt(0);
    route.tickAt(ELECTION_MS);
    expect([route.router.state, route.reminders, route.reads]).toEqual(['settling', [], []]);
  });
});

describe('settling without a replica', () => {
  it('reads the receipts once a later term is known, one read at a time, and again after an error', () => {
    const route = forwarding(1, 2);
    route.router.update();
    expect(route.reads).toHaveLength(0);
    route.known = { leader: 'n3', term: 2, commitIndex: 6 };
    route.write(3);
    route.tickAt(0);
    route.tickAt(ELECTION_MS);
    expect(route.reads).toHaveLength(1);
    route.answerRead(new ErrorReply('CLUSTERDOWN no leader'));
    route.router.update();
    expect(route.router.state).toBe('settling');
    route.keepReceipt(1, 'one');
    route.answerRead();
    expect([route.replies, route.sent.slice(2)]).toEqual([['1: one'], ['2 to n3', '3 to n3']]);
  });

  it('does not settle the writes of a later term with receipts that were read for an earlier one', () => {
    const route = forwarding(1);
    route.known = { leader: 'n3', term: 2, commitIndex: 6 };
    route.router.update();
    route.answer(1, { value: 'one' });
    route.write(2);
    route.answerRead();
    expect(route.sent).toEqual(['1 to n2', '2 to n3']);
  });
});

describe('a deposed leader', () => {
  /** It has proposed write 1, which is undecided, and n2 leads now. */
  function deposed() {
    const route = forwarding();
    route.lead(1);
    route.write(1);
    const proposed = route.held.pop();
    route.hasUndecidedWrites = true;
    route.follow('n2', 2);
    const overwrite = (): void => {
      route.hasUndecidedWrites = false;
      proposed?.answerAll(NOT_DONE);
      route.beginTerm(2);
    };
    return { route, overwrite };
  }

  it('settles its own writes, and sends the overwritten ones ahead of later ones', () => {
    const { route, overwrite } = deposed();
    route.write(2);
    expect([route.router.state, route.sent]).toEqual(['settling', ['1 to the replica']]);
    overwrite();
    expect([route.router.state, route.sent.slice(1)]).toEqual(['forwarding', ['1 to n2', '2 to n2']]);
  });

  it('that has left the group does not wait, and so does not send them again behind later ones', () => {
    const { route, overwrite } = deposed();
    route.isServing = false;
    route.write(2);
    overwrite();
    expect([route.sent.slice(1), route.errors]).toEqual([['2 to n2'], ['1: TRYAGAIN']]);
  });
});
