/** No write overtakes an earlier one, or is done twice, while the way to its group changes. Real moves rarely hit these moments. */
import { describe, expect, it } from 'vitest';
import type { RouterState } from '../../../../../../src/server/replica/engines/raft/writes/write-router.js';
import { entryOf, REQUEST_MS, Route } from './route.js';

describe.each([false, true])('with ids: %s', (hasIds) => {
  /** Write 1 is in the committed log, in the way that this protocol can see. */
  function commitFirstWrite(route: Route): void {
    route.keepReceipt(1, 'one');
    route.beginTerm(2, [entryOf(5, 1)]);
  }

  const views = {
    leaderless: (route: Route, term: number) => route.follow(null, term),
    forwarding: (route: Route, term: number) => route.follow('n3', term),
    direct: (route: Route, term: number) => route.lead(term),
  };
  const ends: readonly [keyof typeof views, readonly string[]][] = [
    ['leaderless', []],
    ['forwarding', ['1 to n3', '2 to n3']],
    ['direct', ['1 to the replica', '2 to the replica']],
  ];

  describe.each(ends)('a router becomes %s', (state, sent) => {
    it.each(['leaderless', 'forwarding', 'direct'] as const)(
      'at once from %s if no write is open',
      (from) => {
        const route = new Route(hasIds);
        views[from](route, 1);
        expect(route.router.state).toBe(from);
        views[state](route, 2);
        route.write(1);
        route.write(2);
        expect([route.router.state, route.sent]).toEqual([state, sent]);
      },
    );

    it('after settling, and sends what was not done ahead of what has waited', () => {
      const route = new Route(hasIds);
      const states: RouterState[] = [];
      route.write(1);
      states.push(route.router.state);
      views[state](route, 2);
      route.write(2);
      route.router.update();
      states.push(route.router.state);
      expect([route.sent, route.router.mustWait]).toEqual([['1 to n2'], true]);
      route.beginTerm(2);
      expect([...states, route.router.state]).toEqual(['forwarding', 'settling', state]);
      expect([route.sent.slice(1), route.errors]).toEqual([sent, []]);
    });

    it('with writes that have waited for a leader', () => {
      const route = new Route(hasIds);
      route.follow(null, 1);
      route.write(1);
      views[state](route, 2);
      route.write(2);
      expect(route.sent).toEqual([]);
      route.router.retryWaiting();
      expect(route.sent).toEqual(sent);
    });
  });

  it('a routing update that names this node does not make a router without a replica direct', () => {
    const route = new Route(hasIds);
    route.known = { leader: 'n1', term: 1, commitIndex: 4 };
    route.write(1);
    expect([route.router.state, route.sent]).toEqual(['leaderless', []]);
    route.tickAt(REQUEST_MS);
    expect(route.errors).toEqual(['1: CLUSTERDOWN']);
  });

  it('settling ends when the open writes time out, and they are never sent again', () => {
    const route = new Route(hasIds);
    route.write(1);
    route.follow('n3', 2);
    route.tickAt(REQUEST_MS - 1);
    route.write(2);
    route.tickAt(REQUEST_MS);
    route.beginTerm(2);
    expect([route.sent, route.errors]).toEqual([['1 to n2', '2 to n3'], ['1: UNKNOWNOUTCOME']]);
  });

  it('the first entry of their own term does not settle writes', () => {
    const route = new Route(hasIds);
    route.write(1);
    route.beginTerm(1);
    expect([route.sent, route.router.isIdle]).toEqual([['1 to n2'], false]);
  });

  it('a new replica gets no write until the forwarded ones are answered', () => {
    const route = new Route(hasIds);
    route.write(1);
    route.lead(2);
    route.write(2);
    expect(route.sent).toEqual(['1 to n2']);
    route.answer(1, { value: 'one' });
    expect(route.sent).toEqual(['1 to n2', '2 to the replica']);
  });

  it('nothing is forwarded until a leaving replica has given its writes back', () => {
    const route = new Route(hasIds);
    route.lead(1);
    route.write(1);
    route.isServing = false;
    route.known = { leader: 'n2', term: 2, commitIndex: 12 };
    route.write(2);
    route.router.update();
    expect(route.sent).toEqual(['1 to the replica']);
    for (const batch of route.held.splice(0)) batch.waiters.giveBack?.(batch);
    route.router.update();
    expect(route.sent).toEqual(['1 to the replica', '1 to n2', '2 to n2']);
  });

  it('a write that a leader gives back is not handed to it again at once', () => {
    const route = new Route(hasIds);
    route.lead(1);
    route.write(1);
    for (const batch of route.held.splice(0)) batch.waiters.giveBack?.(batch);
    expect([route.sent, route.router.mustWait]).toEqual([['1 to the replica'], true]);
  });

  it('a refused write is sent again before any later one', () => {
    const route = new Route(hasIds);
    route.write(1);
    route.answer(1, null);
    route.write(2);
    route.router.update();
    expect(route.sent).toEqual(['1 to n2', '1 to n2', '2 to n2']);
  });

  it('a write that the link rejects leaves no gap in the numbers', () => {
    const route = new Route(hasIds);
    route.isLinked = false;
    route.write(1);
    route.isLinked = true;
    route.write(2);
    route.router.update();
    expect(route.sent).toEqual(['1 to n2', '2 to n2']);
    expect(route.forwards.map(({ requestId }) => requestId)).toEqual([1, 2]);
  });

  it('no write goes to the leader of a term that a new replica has already left behind', () => {
    const route = new Route(hasIds);
    route.core = { leader: 'n3', term: 2, commitIndex: 6, role: 'learner' };
    route.isServing = false;
    route.write(1);
    route.known = route.core;
    route.router.update();
    expect(route.sent).toEqual(['1 to n3']);
  });

  it.each(['answered', 'in the log'])(
    'a write is not sent to the next leader if a later one is %s',
    (fate) => {
      const route = new Route(hasIds);
      route.write(1);
      route.write(2);
      if (fate === 'answered') route.answer(2, { value: 'two' });
      route.lead(2);
      route.keepReceipt(2, 'two');
      route.beginTerm(2, [entryOf(5, 2)]);
      expect(route.errors).toContain('1: TRYAGAIN');
      expect(route.sent).toEqual(['1 to n2', '2 to n2']);
    },
  );

  it('the refusal of a write that was sent twice decides nothing, since the other copy may be in the log', () => {
    const route = new Route(hasIds);
    route.write(1);
    route.miss(1);
    route.answer(1, null);
    route.lead(2);
    commitFirstWrite(route);
    route.router.update();
    expect(route.sent).toEqual(['1 to n2', '1 to n2']);
    expect([...route.replies, ...route.errors]).toEqual([hasIds ? '1: one' : '1: UNKNOWNOUTCOME']);
  });

  it('a write that an answer causes stays behind those that are sent again', () => {
    const route = new Route(hasIds);
    route.write(1, undefined, () => route.write(3));
    route.write(2);
    route.follow('n3', 2);
    commitFirstWrite(route);
    expect(route.sent.slice(2)).toEqual(['2 to n3', '3 to n3']);
  });

  it('a write whose client has left is not sent to the next leader', () => {
    const route = new Route(hasIds);
    route.write(1, { generation: undefined, hasLeft: true });
    route.follow('n3', 2);
    route.beginTerm(2);
    expect([route.sent, route.errors]).toEqual([['1 to n2'], ['1: TRYAGAIN']]);
  });

  it('a router that stops rejects waiting and later writes, and still answers the forwarded ones', () => {
    const route = new Route(hasIds);
    route.write(1);
    route.follow('n3', 2);
    route.write(2);
    route.router.stop();
    route.write(3);
    route.answer(1, { value: 'one' });
    expect([route.replies, route.errors]).toEqual([['1: one'], ['2: TRYAGAIN', '3: TRYAGAIN']]);
  });
});
