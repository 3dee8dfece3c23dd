/** Which votes a node may forget with its disk. */
import { expect, it } from 'vitest';
import type { RaftCore } from '../../../../../src/protocols/raft/core.js';
import type { RaftMessage } from '../../../../../src/protocols/raft/messages.js';
import type { Knowledge } from '../../../../../src/verify/sim/checkers/raft/invariant.js';
import { oneVotePerTerm } from '../../../../../src/verify/sim/checkers/raft/one-vote-per-term.js';

/** n1 votes in term 3, answers as a recovering node in these terms, and votes for another node in term 3. */
function voteTwice(recoveringIn: readonly number[]): void {
  const checker = oneVotePerTerm.checker({} as Knowledge);
  const send = (fields: object, term: number, lost: string | null) =>
    checker.sent?.({ from: 'n1', term, ...fields } as RaftMessage, { lost, term } as RaftCore);
  const vote = { type: 'requestVoteResponse', granted: true, preVote: false };
  send({ ...vote, to: 'n2' }, 3, null);
  for (const term of recoveringIn) send({ type: 'appendEntriesResponse', to: 'n4' }, term, 'disk');
  send({ ...vote, to: 'n3' }, 3, null);
}

it('a recovery in an earlier term voids a vote', () => {
  expect(() => voteTwice([0, 2])).not.toThrow();
});

it.each([
  ['without a recovery', []],
  ['after a recovery in its own term', [0, 2, 3]],
])('a vote stands %s', (_, terms) => {
  expect(() => voteTwice(terms)).toThrow('n1 voted for both n2 and n3 in term 3');
});
