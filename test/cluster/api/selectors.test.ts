import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkSelector, resolveSelector, type SelectorContext } from '../../../src/cluster/api/selectors.js';

const members = ['n1', 'n2', 'n3', 'n4', 'n5'];

function scene(changes: Partial<SelectorContext> = {}): SelectorContext {
  const voters = changes.members ?? members;
  return {
    cluster: 'staging',
    members,
    voters,
    eligible: members,
    leader: 'n2',
    engine: 'raft',
    random: () => 0,
    ...changes,
  };
}

test.each([
  ['n3', ['n3']],
  ['n3,n1,n3', ['n1', 'n3']],
  ['leader', ['n2']],
  ['followers', ['n1', 'n3', 'n4', 'n5']],
  ['all', members],
  ['random', ['n1']],
  ['minority', ['n1', 'n2']],
  ['majority', ['n1', 'n2', 'n3']],
])('%s', (selector, expected) => {
  expect(resolveSelector(selector, scene())).toEqual(expected);
});

test.each(['leader', 'followers'])('under Paxos, "%s" is a usage error', (selector) => {
  expect(() => resolveSelector(selector, scene({ engine: 'paxos', leader: null }))).toThrow(
    expect.objectContaining({ code: 'NO_LEADER', kind: 'usage' }),
  );
});

test('words match only eligible nodes; names match any', () => {
  const eligible = ['n4', 'n5'];
  expect(resolveSelector('all', scene({ eligible }))).toEqual(eligible);
  expect(resolveSelector('majority', scene({ eligible }))).toEqual(eligible);
  expect(resolveSelector('n1', scene({ eligible }))).toEqual(['n1']);
});

test('an unknown node is a usage error that lists the known ones', () => {
  for (const selector of ['n9', 'n1,n9', 'Leader', '', 'n1,']) {
    expect(() => checkSelector(selector, members)).toThrow(
      expect.objectContaining({
        code: 'UNKNOWN_NODE',
        kind: 'usage',
        hint: expect.stringContaining('n1, n2, n3'),
      }),
    );
  }
});

test('fails if there is no leader or no eligible node', () => {
  for (const selector of ['leader', 'followers']) {
    expect(() => resolveSelector(selector, scene({ leader: null }))).toThrow(
      expect.objectContaining({
        code: 'NO_LEADER',
        kind: 'refused',
        hint: expect.stringContaining('--for leader -c staging'),
      }),
    );
  }
  expect(() => resolveSelector('random', scene({ eligible: [] }))).toThrow(
    expect.objectContaining({ code: 'NO_NODE_MATCHES' }),
  );
});

test('names and words cannot be combined', () => {
  expect(() => resolveSelector('n1,leader', scene())).toThrow(
    '"leader" cannot be combined with other nodes.',
  );
});

test('a minority and a majority consist of voters', () => {
  const voters = ['n1', 'n2', 'n3'];
  expect(resolveSelector('minority', scene({ voters, random: () => 0.99 }))).toEqual(['n3']);
  expect(resolveSelector('majority', scene({ voters, random: () => 0.99 }))).toEqual(['n2', 'n3']);
});

test('for every cluster size, a quorum is left without a minority, but not without a majority', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 9 }),
      fc.array(fc.double({ min: 0, max: 0.999 }), { minLength: 9, maxLength: 9 }),
      (size, chances) => {
        const all = Array.from({ length: size }, (_, position) => `n${position + 1}`);
        const draw = (word: string): number => {
          const rest = [...chances];
          return resolveSelector(word, scene({ members: all, eligible: all, random: () => rest.pop() ?? 0 }))
            .length;
        };
        const quorum = Math.floor(size / 2) + 1;
        expect(size - draw('majority')).toBeLessThan(quorum);
        if (size > 2) expect(size - draw('minority')).toBeGreaterThanOrEqual(quorum);
      },
    ),
  );
});
