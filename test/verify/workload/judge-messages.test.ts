/** What counts as a wrong delivery of a message. */
import { expect, it } from 'vitest';
import type { Operation } from '../../../src/verify/check/history.js';
import { scriptCall } from '../../../src/verify/check/model/scripts.js';
import { judgeMessages } from '../../../src/verify/workload/judge-messages.js';
import { known, unknown } from '../check/histories.js';

function announced(name: string, invoked: number, count: number | null): Operation {
  const command = { kind: 'single', words: scriptCall('announce', 'n', 'news', name) } as const;
  return { client: name, command, invoked, completed: count === null ? null : invoked + 1, response: count };
}

const HISTORY = [
  known('PUBLISH news a', 0, 1, 0, 'one'),
  unknown('PUBLISH news late', 2, 'one'),
  known('PUBLISH news b', 4, 5, 0, 'one'),
  known('PUBLISH news c', 4, 5, 0, 'other'),
  announced('x', 6, null),
  announced('y', 8, 1),
  announced('z', 10, null),
];

const judge = (...received: readonly string[][]): string | null =>
  judgeMessages(
    HISTORY,
    received.map((messages) => ({ node: 'n1', messages })),
  );

it.each([
  ['lost messages, if the beginning of the subscription is not known', ['b']],
  ['any order between publishers', ['c', 'a', 'b']],
  ['a late message whose outcome was unknown', ['a', 'b', 'late']],
  ['the messages of committed scripts', ['y 1', 'x 2', 'z 3']],
])('accepts %s', (_, messages) => expect(judge(messages, messages)).toBeNull());

it.each([
  [['a', 'b', 'a'], 'a twice'],
  [['b', 'a'], 'a after b, which one published later'],
  [['a', 'd'], 'd, which was refused or never sent'],
  [['x 1'], '"x 1" from a script that was not committed'],
  [['y 2'], '"y 2" from a script that was not committed'],
  [['x 2', 'z 2'], '"z 2" from a script that was not committed'],
])('rejects %j', (messages, problem) => {
  expect(judge([], messages)).toBe(`a subscriber of n1 received ${problem}`);
});

it.each([
  [{ since: -1, messages: ['b'] }, 'b without a, which was acknowledged before'],
  [
    { since: 3, messages: ['b', 'y 1'], isOpen: true },
    'no message c, which was acknowledged, and stayed connected',
  ],
  [{ since: 3, messages: ['b', 'y 1'] }, null],
  [{ since: 3, messages: ['b', 'a', 'c', 'y 1'], isOpen: true }, null],
])('judges the gaps of %j', (subscription, problem) => {
  expect(judgeMessages(HISTORY, [{ node: 'n1', ...subscription }])).toBe(
    problem && `a subscriber of n1 received ${problem}`,
  );
});
