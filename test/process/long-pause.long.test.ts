/** A node that was suspended reports for how long, and the tools name it. */
import { expect, test } from 'vitest';
import type { VerbatimReply } from '../../src/base/resp/reply.js';
import { Cluster } from './cluster.js';

const ANSWER_MS_MAX = 60_000;

test.each(['raft', 'paxos'])('under %s, a node reports how long it was suspended', async (engine) => {
  // An idle node would sleep through so short a pause.
  const flags = ['--engine', engine, '--no-adaptive-heartbeat'];
  const cluster = await Cluster.up({ timing: 'default', nodes: 1, flags });
  const client = await cluster.connect('n1');
  const { electionTimeoutMs, heartbeatMs } = cluster.configuration('n1');
  await cluster.signal('n1', 'SIGSTOP');
  const stoppedMs = performance.now();
  const pauseMs = (): number => performance.now() - stoppedMs;
  await expect.poll(pauseMs, { timeout: 10_000 }).toBeGreaterThan(electionTimeoutMs);
  const leastMs = pauseMs() - heartbeatMs;
  await cluster.signal('n1', 'SIGCONT');

  const { text } = (await client.call(['INFO', 'stats'], ANSWER_MS_MAX)) as VerbatimReply;
  const [, reportedMs] = /^eventloop_longest_pause_ms:(\d+)/m.exec(String(text)) ?? [];
  expect(Number(reportedMs)).toBeGreaterThan(leastMs);
  expect(await cluster.command('status')).toMatch(/^n1 did not respond for .* within the last minute\.$/m);
  // The pause is over, so it is no reason to fail.
  expect(await cluster.command('doctor')).toContain('slow node: n1 of "default" did not respond for');
});
