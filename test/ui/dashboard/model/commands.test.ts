/** What the view of the application keeps of the commands. */
import { expect, test } from 'vitest';
import { CommandGroups, keyPattern } from '../../../../src/ui/dashboard/model/commands/command-groups.js';
import { RecentCommands, rowText } from '../../../../src/ui/dashboard/model/commands/command-rows.js';
import { seen } from '../seen-command.js';

test.each([
  ['bull:mail:1234', 'bull:mail:*'],
  ['bull:mail:17:lock', 'bull:mail:*:lock'],
  ['bull:mail:wait', 'bull:mail:wait'],
  ['celery-task-meta-0b9c6a52-7d1e-4f3a-beef-abcdefabcdef', 'celery-task-meta-*'],
  ['api:v2:d41d8cd98f00b204e9800998ecf8427e', 'api:v2:*'],
  [':1:django.contrib.sessions.cachex8k2m1q9z7w3e5r6t4y0u8i2o1p3a5s7', ':*:django.contrib.sessions.*'],
  ['stat:processed:2026-12-30', 'stat:processed:*'],
  ['order1234', 'order*'],
  ['feed:decade', 'feed:decade'],
])('the pattern of %s is %s', (key, pattern) => {
  expect(keyPattern(key)).toBe(pattern);
});

test('groups tell scripts apart, and do not count the time spent blocked', () => {
  const groups = new CommandGroups();
  for (const script of ['EVALSHA aaaaaaaa11', 'EVALSHA bbbbbbbb11', 'EVAL one', 'EVAL two', 'eval two'])
    groups.add(seen(script, { keys: ['k'] }));
  expect(groups.all.map(({ count }) => count)).toEqual([1, 1, 1, 2]);
  groups.add(seen('BLPOP jobs:1 0', { waitedMs: 5003, blockedMs: 5000 }));
  groups.add(seen('blpop jobs:2 0', { isError: true }));
  expect(groups.all.at(-1)).toMatchObject({
    pattern: 'jobs:*',
    count: 2,
    errors: 1,
    totalMs: 4,
    longestMs: 3,
    slowest: { key: 'jobs:1' },
    newest: { key: 'jobs:2' },
  });
});

test('the number of groups is bounded, and every command is counted', () => {
  const groups = new CommandGroups();
  const word = (at: number): string =>
    String(at).replaceAll(/\d/g, (digit) => 'ghijklmnop'.charAt(Number(digit)));
  for (let at = 0; at < 1000; at += 1) groups.add(seen(`GET user:${word(at)}`));
  expect(groups.all.at(-1)).toMatchObject({ pattern: 'user:*', count: 600 });
  for (let at = 0; at < 1000; at += 1) groups.add(seen(`${word(at)} k`));
  expect([groups.all.length, groups.isCoarse]).toEqual([601, true]);
  expect(groups.all.reduce((sum, { count }) => sum + count, 0)).toBe(2000);
});

test('the list is bounded, but keeps a rare command that passes the filter', () => {
  const commands = new RecentCommands();
  commands.add(seen('GET rare'), 'rare');
  const calls = Array.from({ length: 9 }, () => ({ database: 0, words: ['GET', 'k'] }));
  for (let at = 0; at < 1000; at += 1) commands.add(seen('EXEC', { calls }), 'rare');
  expect(commands.rows('').length).toBeLessThan(2100);
  expect(commands.rows('rare').map(rowText)).toEqual(['GET rare']);
});
