/** What the duel tells is read from the messages of the proposer. */
import { expect, test } from 'vitest';
import { proposalIn } from '../../../../../src/contracts/trace/proposal.js';
import type { PlacedStep, Step } from '../../../../../src/contracts/trace/steps.js';
import { eventsOf, lessonOf, type Move } from '../../../../../src/ui/learn/demo/stories/duel.js';

const key = '\0duel';
const MOVE: Move = { proposer: 'n1', cutOff: null, command: ['APPEND', 'duel', 'C'] };

function accept(ballot: string, value: string): Step {
  const message = { type: 'accept', key, ballot, value, next: null } as const;
  return { type: 'messageSent', to: 'n2', left: true, message };
}

function promise(from: string, value: string, ballot: string): Step {
  const message = { type: 'promise', key, ballot: '12.n1', accepted: { ballot, value } } as const;
  return { type: 'messageReceived', from, message };
}

const CHOSEN: Step = { type: 'chosen', registers: [{ key, ballot: '12.n1' }] };

function told(...steps: readonly Step[]): string | null {
  const placed = steps.map((step, sequence): PlacedStep => ({ ...step, node: 'n1', timeMs: 0, sequence }));
  const proposal = proposalIn(placed, 'n1', key);
  if (proposal === null) return null;
  const played = { ...MOVE, ...proposal };
  return [...eventsOf(played), lessonOf(played) ?? []].flat().join('\n');
}

test('a refusal is told, and the promise with the highest ballot before the accept is the adopted one', () => {
  const refusal = { type: 'rejected', key, ballot: '9.n1', promised: '11.n3' } as const;
  const text = told(
    accept('9.n1', 'AC'),
    { type: 'messageReceived', from: 'n2', message: refusal },
    promise('n3', 'AB', '10.n3'),
    promise('n2', 'A', '8.n1'),
    accept('12.n1', 'ABC'),
    promise('n4', 'late', '11.n3'),
    CHOSEN,
  );
  expect(text?.split('\n')).toEqual([
    'n2 refused ballot 9.n1 with "AC": it had promised the higher 11.n3.',
    'n1 prepared 12.n1, and the promise of n3 carried "AB", accepted with 10.n3.',
    'n1 adopted "AB" and appended C: "ABC" was chosen.',
    expect.stringMatching(/^Why not "AC"\?/),
  ]);
});

test('nothing is told that did not happen', () => {
  expect(told(accept('12.n1', 'ABC'))).toBeNull();
  // The proposer's own acceptor had a newer value than the promise.
  expect(told(promise('n2', 'A', '8.n1'), accept('12.n1', 'ABC'), CHOSEN)).toBe(
    '"ABC" was chosen with ballot 12.n1.',
  );
});
