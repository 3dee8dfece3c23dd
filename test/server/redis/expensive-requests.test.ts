/** Requests that would keep a node busy for seconds are refused at once, or leave time for other clients. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { ScriptCluster, words } from '../replica/script-cluster.js';
import { startHost } from './harness.js';

const LONG = `*${'a'.repeat(30_000)}b`;
const SLOW = `*${'a?'.repeat(200)}b*`;

it.each([
  'KEYS #',
  'SCAN 0 COUNT 5 match #',
  'HSCAN h 0 MATCH #',
  'SSCAN s 0 MATCH #',
  'ZSCAN z 0 MATCH #',
  'PSUBSCRIBE #',
  'PUBSUB CHANNELS #',
  'PUBSUB SHARDCHANNELS #',
  'CONFIG GET #',
  'COMMAND LIST FILTERBY PATTERN #',
])('%s refuses an expensive pattern', async (command) => {
  const client = await (await startHost()).connect();
  for (const pattern of [LONG, SLOW, 'a'.repeat(200_000)])
    expect(await client.call(command.replace('#', pattern))).toMatch(/^-ERR .*pattern .*at most \d+ bytes/);
});

it('the patterns of CONFIG GET share one limit', async () => {
  const client = await (await startHost()).connect();
  expect(await client.call(`CONFIG GET${' x*'.repeat(5000)}`)).toMatch(/^-ERR the patterns of one command/);
});

it('transactions and scripts refuse an expensive pattern, too', async () => {
  const client = await (await startHost()).connect();
  expect((await client.ask('MULTI', `KEYS ${LONG}`, 'EXEC'))[2]).toMatch(/^-EXECABORT/);
  const cluster = await new ScriptCluster('raft').restart();
  const [reply] = await cluster.send('n1', words('EVAL', "return redis.call('keys', ARGV[1])", '0', LONG));
  expect(reply).toMatch(/a pattern may have at most/);
});

it('a key that is named like the option is no pattern', async () => {
  const client = await (await startHost()).connect();
  expect(await client.call(`HSCAN MATCH 0 MATCH ${LONG} MATCH *`)).toEqual(['0', []]);
});

it('a transaction with slow commands of the node lets other work run between them', async () => {
  let nowMs = performance.now();
  let calls = 0;
  let callsBeforeOtherWork = 0;
  // Only INFO asks for this figure.
  const longestPauseMs = (): number => {
    nowMs += 20;
    calls += 1;
    if (calls === 1) {
      setImmediate(() => {
        callsBeforeOtherWork = calls;
      });
    }
    return 0;
  };
  const client = await (await startHost({ information: { longestPauseMs } })).connect();
  await client.ask('MULTI', ...Array(50).fill('INFO stats'));
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  expect(await client.call('EXEC')).toHaveLength(50);
  expect(callsBeforeOtherWork).toBe(1);
});
