/** A follower of traces that does not keep up. */
import { expect, test } from 'vitest';
import { eventually } from '../../eventually.js';
import { startHost } from './harness.js';

test('disconnects a follower that reads nothing, and the node keeps working', async () => {
  const host = await startHost({ limits: { outputBytesMax: 200_000 } });
  const [follower, client] = [await host.connect(), await host.connect()];
  await follower.call('TRACE FOLLOW');
  follower.socket.pause();
  const value = 'x'.repeat(60);
  await eventually(async () => {
    await client.ask(...Array.from({ length: 500 }, (_, number) => `SET key:${number} ${value}`));
    expect(host.steps.isFollowed).toBe(false);
  });
  expect(host.warnings.join('\n')).toContain('closed a client that does not read its replies');
  expect(await client.call('PING')).toBe('PONG');
});
