/** How a command is identified: steps that only look similar are left out. */
import { describe, expect, it } from 'vitest';
import { pairMessages } from '../../../../src/contracts/trace/command/arrows.js';
import { chooseMessages } from '../../../../src/contracts/trace/command/choose-messages.js';
import { chooseNotes } from '../../../../src/contracts/trace/command/choose-notes.js';
import { type AskedRequest, Scope } from '../../../../src/contracts/trace/command/scope.js';
import type { PlacedStep, Step } from '../../../../src/contracts/trace/steps.js';

const CLIENT = 'here:1';
const ASKED: AskedRequest = {
  node: 'n1',
  client: CLIENT,
  command: ['GET', 'k'],
  askedMs: 10,
  answeredMs: null,
  answer: null,
};

let sequence = 0;
function at(timeMs: number, node: string, step: Step): PlacedStep {
  sequence += 1;
  return { ...step, timeMs, node, sequence };
}
const received = (timeMs: number, node: string, origin: string, client = CLIENT, name = 'GET'): PlacedStep =>
  at(timeMs, node, { type: 'requestReceived', origin, client, command: [name, 'k'] });
const scopeOf = (...steps: PlacedStep[]): Scope => new Scope([ASKED], steps, false);

it('begins with the request that matches client, node, command name and time', () => {
  const scope = scopeOf(
    received(9, 'n1', 'n1/before'),
    received(11, 'n2', 'n2/elsewhere'),
    received(11, 'n1', 'n1/stranger', 'here:2'),
    received(11, 'n1', 'n1/greeting', CLIENT, 'HELLO'),
    received(12, 'n1', 'n1/it'),
    received(13, 'n1', 'n1/again'),
  );
  const origins = ['n1/before', 'n2/elsewhere', 'n1/stranger', 'n1/greeting', 'n1/it', 'n1/again'];
  expect(origins.filter((origin) => scope.hasOrigin(origin))).toEqual(['n1/it']);
});

it.each([
  [false, ['proposed 4', 'sentAgain null', 'proposed 5', 'committed 5']],
  [true, ['proposed 4', 'committed 4', 'survived null']],
])('says what became of a write whose leader was lost (done: %s)', (isDone, notes) => {
  const again = [
    at(16, 'n1', { type: 'proposed', origin: 'n1/1', index: 5, term: 3 }),
    at(17, 'n1', { type: 'committed', firstIndex: 5, lastIndex: 5 }),
  ];
  const steps = [
    received(11, 'n1', 'n1/1'),
    at(12, 'n1', { type: 'forwarded', origin: 'n1/1', requestId: 7 }),
    at(13, 'n2', { type: 'proposed', origin: 'n1>7', index: 4, term: 2 }),
    at(14, 'n1', { type: 'committed', firstIndex: 4, lastIndex: 4 }),
    at(15, 'n1', { type: 'writeSettled', origin: 'n1/1', formerLeader: 'n2', isDone }),
    ...(isDone ? [] : again),
  ];
  expect(chooseNotes(steps, scopeOf(...steps)).map(({ index, kind }) => `${kind} ${index}`)).toEqual(notes);
});

it('includes the write that was forwarded for it, and no other', () => {
  const scope = scopeOf(
    received(11, 'n1', 'n1/it'),
    at(12, 'n1', { type: 'forwarded', origin: 'n1/it', requestId: 7 }),
    at(12, 'n1', { type: 'forwarded', origin: 'n1/other', requestId: 8 }),
    at(12, 'n2', { type: 'forwarded', origin: 'n2/other', requestId: 9 }),
    at(13, 'n3', { type: 'proposed', origin: 'n1>7', index: 4, term: 2 }),
    at(13, 'n3', { type: 'proposed', origin: 'n1>8', index: 5, term: 2 }),
  );
  expect([7, 8].map((id) => scope.hasForward('n1', id))).toEqual([true, false]);
  expect([7, 9].map((id) => scope.hasForward('n2', id))).toEqual([false, false]);
  expect(scope.entries).toEqual([{ index: 4, term: 2, majoritiesOf: null }]);
});

it('a read asks the leader once and is confirmed by the next round to begin there', () => {
  const question = (name: string): Step => ({
    type: 'messageSent',
    to: 'n3',
    left: true,
    message: { type: 'readIndex', question: name },
  });
  const scope = scopeOf(
    received(11, 'n1', 'n1/it'),
    at(12, 'n1', { type: 'readAsked', origins: ['n1/other'], context: 1, afterRound: 0 }),
    at(12, 'n2', question('of n2')),
    at(12, 'n1', { type: 'readAsked', origins: ['n1/other', 'n1/it'], context: 2, afterRound: 0 }),
    at(13, 'n1', question('its own')),
    at(14, 'n1', question('a later one')),
    at(15, 'n3', { type: 'readQueued', question: 'of n2', afterRound: 3 }),
    at(15, 'n3', { type: 'readQueued', question: 'its own', afterRound: 4 }),
    at(16, 'n3', { type: 'readQueued', question: 'a later one', afterRound: 5 }),
  );
  expect([1, 2].map((context) => scope.hasContext('n1', context))).toEqual([false, true]);
  expect(['of n2', 'its own', 'a later one'].map((name) => scope.hasQuestion(name))).toEqual([
    ...[false, true, false],
  ]);
  expect(scope.rounds.filter(({ leader }) => leader === 'n3')).toEqual([{ leader: 'n3', round: 5 }]);
});

it('a node is busy from the request to the reply', () => {
  const scope = scopeOf(
    received(11, 'n1', 'n1/it'),
    at(20, 'n1', { type: 'replySent', origin: 'n1/other', reply: 'OK' }),
    at(30, 'n1', { type: 'replySent', origin: 'n1/it', reply: 'OK' }),
  );
  expect([10, 11, 25, 30, 31].map((timeMs) => scope.isBusy('n1', timeMs))).toEqual([
    ...[false, true, true, true, false],
  ]);
  expect(scope.isBusy('n2', 25)).toBe(false);
});

it('includes only ballots of its own register, even on a single node that sends no messages', () => {
  const durable = (key: string): PlacedStep =>
    at(12, 'n1', { type: 'registersDurable', records: [{ type: 'promised', key, ballot: `1.${key}` }] });
  const steps = [
    received(11, 'n1', 'n1/it'),
    at(11, 'n1', { type: 'requestStarted', origin: 'n1/it', key: 'k', request: 1 }),
    ...[durable('other'), durable('k')],
  ];
  const has = (scope: Scope): readonly boolean[] =>
    ['k', 'other'].map((key) => scope.hasRegister({ key, ballot: `1.${key}` }));
  expect(has(new Scope([ASKED], steps, true))).toEqual([true, false]);
  // In a larger cluster, a synced record may belong to any command.
  expect(has(new Scope([ASKED], steps, false))).toEqual([false, false]);
});

describe('messages that serve several commands', () => {
  const append = (from: string, term: number, commitIndex: number, readRound: number): PlacedStep =>
    at(20, from, {
      type: 'messageSent',
      to: 'n2',
      left: true,
      message: { type: 'appendEntries', term, firstIndex: 9, lastIndex: 8, commitIndex, readRound },
    });

  it("announce the commit only in the entry's term or later", () => {
    const scope = scopeOf(
      received(11, 'n1', 'n1/it'),
      at(12, 'n1', { type: 'proposed', origin: 'n1/it', index: 5, term: 3 }),
    );
    const reasons = (step: PlacedStep) =>
      chooseMessages(pairMessages([step]), scope).map(({ about }) => about);
    expect(reasons(append('n1', 2, 5, 0))).toEqual([]);
    expect(reasons(append('n1', 3, 4, 0))).toEqual([]);
    expect(reasons(append('n1', 3, 5, 0))).toEqual([{ type: 'commit', index: 5 }]);
  });

  it('belong to a round only if they come from the leader that began it', () => {
    const scope = scopeOf(
      received(11, 'n1', 'n1/it'),
      at(12, 'n1', { type: 'readAsked', origins: ['n1/it'], context: 1, afterRound: 6 }),
    );
    const reasons = (step: PlacedStep) =>
      chooseMessages(pairMessages([step]), scope).map(({ about }) => about);
    expect(reasons(append('n3', 3, 8, 7))).toEqual([]);
    expect(reasons(append('n1', 3, 8, 6))).toEqual([]);
    expect(reasons(append('n1', 3, 8, 7))).toEqual([{ type: 'round', round: 7 }]);
  });
});
