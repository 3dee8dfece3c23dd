/** Scripts on real nodes, where time is real. */
import { expect, test } from 'vitest';
import { plain } from '../server/store/machine.js';
import { Cluster } from './cluster.js';

const ANSWER_MS_MAX = 60_000;
const STOPPED = expect.stringMatching(/^ERR the script ran for more than \d+ ms/);

test('scripts without end change nothing and cause no election', async () => {
  // They run for more than three election timeouts.
  const cluster = await Cluster.up({ nodes: 3, flags: ['--election-timeout', '600'] });
  const leader = await cluster.leader();
  const follower = await cluster.connect(cluster.ids.find((id) => id !== leader.id) ?? '');
  const call = async (...words: string[]): Promise<unknown> =>
    plain(await follower.call(words, ANSWER_MS_MAX));
  await cluster.converged();
  expect(await call('EVAL', "return redis.call('set', 'k', 'before')", '0')).toBe('OK');
  for (const endless of [
    'while true do pcall(function() while true do end end) end',
    "string.find(string.rep('a', 100), string.rep('a*', 50) .. 'b')",
    "while true do redis.call('get', 'k') end",
  ]) {
    expect(await call('EVAL', `redis.call('set', 'k', 'after'); ${endless}`, '0')).toEqual(STOPPED);
  }
  expect(await call('EVAL', "return redis.call('get', 'k')", '0')).toBe('before');
  expect((await cluster.leader()).term).toBe(leader.term);
  await cluster.converged();
});
