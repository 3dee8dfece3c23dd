/** The answers of COMMAND and COMMAND DOCS for every command. Clients rely on their exact content. */
import { expect, it } from 'vitest';
import { startHost } from './harness.js';

it('describes every command exactly as before', async () => {
  const one = await (await startHost()).connect();
  const described = (await one.call('COMMAND')) as unknown[];
  const documented = (await one.call('COMMAND DOCS')) as unknown[];
  const lines = described.map((command, at) => JSON.stringify([command, documented[2 * at + 1]]));
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('./commands.ndjson');
});

// Redis 7.0 has no conditions, so the comparison with it does not cover them.
it.each([
  ['SET k v IFEQ old', ['RW', 'update']],
  ['SET k v ifdne 0 GET', ['RW', 'access', 'update']],
  ['DELEX k', ['RM', 'delete']],
  ['DELEX k IFNE old', ['RW', 'delete']],
])('gives the key of %s the flags of a current Redis', async (call, flags) => {
  const one = await (await startHost()).connect();
  expect(await one.call(`COMMAND GETKEYSANDFLAGS ${call}`)).toEqual([['k', flags]]);
});
