/** Monitors that do not read, until the buffers of their sockets are full. */
import { expect, it } from 'vitest';
import { until } from '../harness.js';
import { followed, monitored } from './monitoring.js';

it('disconnects a monitor that does not read', async () => {
  const { client, host, monitor } = await monitored({
    limits: { outputBytesMax: 1 << 20, halfRequestMs: 600_000 },
  });
  monitor.socket.pause();
  for (let sent = 0; sent < 1000 && host.warnings.length === 0; sent += 1)
    await client.call(['EXISTS', '\0'.repeat(8000)]);
  expect(host.warnings.join()).toContain('has too many unread replies');
});

it('a follower that does not read stays connected, and is told how many commands it has missed', async () => {
  const { accountedFor, client, follower, host, seen } = await followed();
  follower.socket.pause();
  await client.ask(...Array(3000).fill(['EXISTS', 'k'.repeat(8000)]));
  follower.socket.resume();
  // The node catches up whenever the socket's buffers take more, so the first report of missed commands need not be the last.
  await until(() => accountedFor() >= 3000);
  expect([accountedFor(), seen().at(-1).type, host.warnings]).toEqual([3000, 'missed', []]);
});
