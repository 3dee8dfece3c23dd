import { expect, test } from 'vitest';
import { painter } from '../../../../src/base/text/paint.js';
import { formatPrompt } from '../../../../src/ui/repl/prompt/prompt.js';
import type { PromptFacts } from '../../../../src/ui/repl/session/session.js';

const FACTS: PromptFacts = {
  cluster: 'default',
  exists: true,
  engine: 'raft',
  quorum: true,
  leader: 'n1',
  term: 3,
  database: 0,
  inTransaction: false,
};
const LEADERLESS = { leader: null, quorum: false };

test.each<[string, Partial<PromptFacts>]>([
  ['default [n1 term 3]> ', {}],
  ['default [no leader, term 3]> ', LEADERLESS],
  ['default [no answer]> ', { ...LEADERLESS, term: null }],
  ['test [connecting]> ', { ...LEADERLESS, cluster: 'test', exists: false, isPending: true }],
  ['test [not created]> ', { ...LEADERLESS, cluster: 'test', exists: false, engine: null }],
  ['default [paxos]> ', { engine: 'paxos', leader: null, term: null }],
  ['default [paxos, no quorum]> ', { ...LEADERLESS, engine: 'paxos', term: null }],
  ['default [n1 term 3] db 2(MULTI)> ', { database: 2, inTransaction: true }],
])('%s', (text, facts) => {
  expect(formatPrompt({ ...FACTS, ...facts }, painter(false))).toBe(text);
});
