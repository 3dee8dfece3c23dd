/** The limit on the commands of a transaction. */
import { expect, it } from 'vitest';
import { startHost } from './harness.js';

it('a transaction may have 250,000 commands; the next one is refused at once, and nothing is done', async () => {
  const client = await (await startHost({ limits: { requestBytesMax: 64 * 1024 * 1024 } })).connect();
  client.raw(`MULTI\r\n${'INCR n\r\n'.repeat(250_001)}`);
  expect((await client.next(250_002)).slice(-2)).toEqual([
    'QUEUED',
    '-ERR a transaction may have at most 250000 commands; split it up',
  ]);
  expect(await client.ask('EXEC', 'GET n')).toEqual([expect.stringMatching(/^-EXECABORT/), null]);
});
