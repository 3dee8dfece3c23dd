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
