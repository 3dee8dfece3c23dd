/** The limit on the commands of a transaction. */
import { expect, it } from 'vitest';
import { startHost } from './harness.js';

it('a transaction may have 131,072 commands; the next one is refused at once, and nothing is done', async () => {
  const client = await (await startHost({ limits: { requestBytesMax: 64 * 1024 * 1024 } })).connect();
  client.raw(`MULTI\r\n${'INCR n\r\n'.repeat(131_073)}`);
  expect((await client.next(131_074)).slice(-2)).toEqual([
    'QUEUED',
    '-ERR a transaction may have at most 131072 commands; split it up',
  ]);
  expect(await client.ask('EXEC', 'GET n')).toEqual([expect.stringMatching(/^-EXECABORT/), null]);
});

it('a node announces long work while a large transaction is still being queued', async () => {
  let announcements = 0;
  const expectLongWork = (): void => {
    announcements += 1;
  };
  const client = await (await startHost({ expectLongWork })).connect();
  await client.ask('MULTI', 'INCR n');
  expect(announcements).toBe(0);
  await client.ask(...Array(30_000).fill('INCR n'));
  await client.call('INCR n');
  expect(announcements).toBeGreaterThan(0);
});
