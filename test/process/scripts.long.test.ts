/** Scripts on real nodes, where time is real. */
import { expect, test } from 'vitest';
import type { Reply } from '../../src/base/resp/reply.js';
import { plain } from '../server/store/machine.js';
import { Cluster } from './cluster.js';

const ANSWER_MS_MAX = 60_000;
const STOPPED = expect.stringMatching(/^ERR the script ran for more than \d+ ms/);

test('a script without end changes nothing, causes no election, and stops the cluster once', async () => {
  // It runs for more than three election timeouts.
  const cluster = await Cluster.up({ nodes: 3, flags: ['--election-timeout', '600'] });
  const leader = await cluster.leader();
  const follower = await cluster.connect(cluster.ids.find((id) => id !== leader.id) ?? '');
  const call = async (...words: string[]): Promise<unknown> =>
    plain(await follower.call(words, ANSWER_MS_MAX));
  await cluster.converged();
  expect(await call('EVAL', "return redis.call('set', 'k', 'before')", '0')).toBe('OK');
  // Each kind of work takes a good part of the time. `deadline.long.test.ts` lets each of them exceed its limit.
  const endless = `if ARGV[1] == 'quick' then return redis.call('get', 'k') end
    redis.call('set', 'k', 'after')
    for i = 1, 3e5 do redis.call('get', 'k') end
    pcall(function() for i = 1, 1e8 do end end)
    string.find(string.rep('a', 100), string.rep('a*', 50) .. 'b')`;
  const calls = ['slow', 'slow', 'slow', 'quick'].map((word) => ['EVAL', endless, '0', word]);
  const replies = await follower.callAll(calls, ANSWER_MS_MAX);
  const cutShort = expect.stringContaining('the limit right after another call');
  expect((replies as Reply[]).map(plain)).toEqual([STOPPED, cutShort, cutShort, 'before']);
  expect((await cluster.leader()).term).toBe(leader.term);
  await cluster.converged();
});
