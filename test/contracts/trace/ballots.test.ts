/** The table of ballots says only what its facts say, in whatever order they arrive. */
import { describe, expect, it } from 'vitest';
import type {
  AnswerFact,
  BallotAnswer,
  BallotFact,
  HeldFact,
  Phase,
  RequestFact,
} from '../../../src/contracts/trace/ballots/ballot-fact.js';
import { ballotRows } from '../../../src/contracts/trace/ballots/ballot-rows.js';
import {
  type BallotTable,
  type BallotTables,
  KEYS_MAX,
  ROUNDS_MAX,
  tablesAfter,
  withoutAcceptor,
} from '../../../src/contracts/trace/ballots/ballot-table.js';

const NODES = ['n1', 'n2', 'n3'];
const ABOUT = { key: '\0k', timeMs: 10 };
const ACCEPTED = { type: 'accepted', isNextPromised: false } as const;

function request(ballot: string, value: string | null, more: Partial<RequestFact> = {}): RequestFact {
  const phase = value === null ? 'prepare' : 'accept';
  const rest = { adopted: null, next: null, electorates: [NODES], obstacles: {}, isBackground: false };
  return { type: 'request', ...ABOUT, ballot, phase, value, ...rest, ...more };
}

function answer(node: string, ballot: string, phase: Phase | null, said: BallotAnswer): AnswerFact {
  return { type: 'answer', ...ABOUT, node, ballot, phase, answer: said };
}

function held(node: string, ballot: string, more: Partial<HeldFact> = {}): HeldFact {
  const holds = { promised: ballot, accepted: ballot, value: 'A', isChosen: false, isLastUsed: true };
  return { type: 'held', ...ABOUT, node, ...holds, ...more };
}

const tablesOf = (...facts: readonly BallotFact[]): BallotTables => facts.reduce(tablesAfter, []);
const tableOf = (...facts: readonly BallotFact[]): BallotTable => tablesOf(...facts)[0] as BallotTable;
const keysOf = (...facts: readonly BallotFact[]): string =>
  tablesOf(...facts)
    .map(({ key }) => key)
    .join();

function rowsOf(...facts: readonly BallotFact[]): readonly string[] {
  return ballotRows(tableOf(...facts), NODES).flatMap(
    ({ ballot, cells, reasons, request: asked, result }) => [
      [ballot, asked, ...cells.map(({ texts }) => texts[1]), result ?? '-'].join('|'),
      ...reasons,
    ],
  );
}

describe('a value is chosen', () => {
  const votes = (...nodes: readonly string[]) =>
    nodes.map((node) => answer(node, '1.n1', 'accept', ACCEPTED));

  it('by a majority, and not by one vote that is reported twice', () => {
    expect(rowsOf(request('1.n1', 'A'), ...votes('n1', 'n1'))).toEqual(['1.n1|accept "A"|accepted|?|?|-']);
    expect(rowsOf(request('1.n1', 'A'), ...votes('n1', 'n3'))).toEqual([
      '1.n1|accept "A"|accepted|?|accepted|chosen',
    ]);
  });

  it('only by majorities of the old and the new voters while they change', () => {
    const joint = request('1.n1', 'A', { electorates: [NODES, ['n3']] });
    expect(rowsOf(joint, ...votes('n1', 'n2'))[0]).toMatch(/\|-$/);
    expect(rowsOf(joint, ...votes('n1', 'n3'))[0]).toMatch(/chosen$/);
  });

  it('not by the votes for two values of one ballot, which a bug can cause', () => {
    const rows = rowsOf(request('1.n1', 'A'), ...votes('n1'), request('1.n1', 'B'), ...votes('n2'));
    expect(rows).toEqual(['1.n1|accept "A"|accepted|?|?|-', '1.n1|accept "B"|?|accepted|?|-']);
  });

  it('before the dashboard opened, only if an acceptor knows that', () => {
    expect(rowsOf(held('n1', '1.n1'))).toEqual(['1.n1|accept "A"|accepted|?|?|-']);
    expect(rowsOf(held('n1', '1.n1', { isChosen: true }))[0]).toMatch(/chosen$/);
  });
});

describe('the facts of different nodes', () => {
  it('give the same table in either order', () => {
    const promise = answer('n2', '1.n1', 'prepare', { type: 'promise', carried: null });
    const facts = [
      request('1.n1', null),
      promise,
      request('1.n1', 'A'),
      answer('n2', '1.n1', 'accept', ACCEPTED),
    ];
    expect(tableOf(...facts).acceptors.n2).toMatchObject({ promised: '1.n1', accepted: '1.n1', value: 'A' });
    expect(tableOf(...facts.toReversed())).toEqual(tableOf(...facts));
  });

  it('leave a refusal out while it could belong to either phase', () => {
    const refusal = answer('n2', '1.n1', null, { type: 'refusal', promised: '2.n3' });
    expect(rowsOf(request('1.n1', null), refusal)).toEqual([
      '1.n1|prepare|?|REFUSED|?|-',
      'n2 refused: it had promised 2.n3, a higher ballot than 1.n1',
    ]);
    expect(rowsOf(request('1.n1', null), request('1.n1', 'A'), refusal).join()).not.toContain('REFUSED');
  });

  it('say that a proposer can skip a prepare only once a majority has promised it', () => {
    const accept = request('1.n1', 'A', { next: '2.n1' });
    const vote = (node: string) => answer(node, '1.n1', 'accept', { ...ACCEPTED, isNextPromised: true });
    expect(rowsOf(accept, vote('n1'))[1]).toBe('n1 also promised 2.n1, the next ballot of n1');
    expect(rowsOf(accept, vote('n1'), vote('n2'))[1]).toMatch(/so n1 can skip its next prepare$/);
  });

  it('do not outlast a restart of their acceptor, and an older look does not replace a newer one', () => {
    const tables = tablesOf(held('n1', '5.n1'), held('n1', '1.n1', { timeMs: 9 }));
    expect(withoutAcceptor(tables, 'n1', 9)[0]?.acceptors.n1?.accepted).toBe('5.n1');
    expect(withoutAcceptor(tables, 'n1', 11)[0]?.acceptors).toEqual({});
  });
});

describe('the key that is shown', () => {
  it('is that of the latest request of a client', () => {
    const [a, b] = [request('1.n1', null, { key: 'a' }), request('2.n1', null, { key: 'b' })];
    expect(keysOf(a, b)).toBe('b,a');
    expect(keysOf(a, b, a)).toBe('b,a');
    expect(keysOf(a, { ...b, isBackground: true })).toBe('a,b');
  });

  it('is at first the one with the highest ballot that an acceptor has seen last', () => {
    const [old, recent] = [held('n1', '9.n1', { key: 'a' }), held('n2', '10.n2', { key: 'b' })];
    expect([keysOf(old, recent), keysOf(recent, old)]).toEqual(['b,a', 'b,a']);
  });

  it('changes once for each sample, however many nodes send one', () => {
    const sample = (key: string, timeMs: number) => request('1.n1', null, { key, timeMs, isSample: true });
    expect(keysOf(sample('a', 2000), sample('b', 2005))).toBe('a,b');
    expect(keysOf(sample('a', 2000), sample('b', 4000))).toBe('b,a');
  });
});

it('keeps a bounded number of keys and ballots', () => {
  const many = Array.from({ length: 100 }, (_, at) => request(`${at}.n1`, null));
  expect(tableOf(...many).rounds).toHaveLength(ROUNDS_MAX);
  expect(tablesOf(...many.map((fact) => ({ ...fact, key: fact.ballot })))).toHaveLength(KEYS_MAX);
  const answers = many.map(({ ballot }) => ({ ...answer('n1', ballot, 'accept', ACCEPTED), key: ballot }));
  expect(tablesOf(...answers)).toHaveLength(KEYS_MAX);
});
