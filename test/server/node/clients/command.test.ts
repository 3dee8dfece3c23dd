/** The answers of COMMAND and COMMAND DOCS for every command. Clients rely on their exact content. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { startHost } from './harness.js';

const expected = readFileSync(new URL('./commands.ndjson', import.meta.url), 'utf8');

it('describes every command exactly as before', async () => {
  const one = await (await startHost()).connect();
  const described = (await one.call('COMMAND')) as unknown[];
  const documented = (await one.call('COMMAND DOCS')) as unknown[];
  const lines = described.map((command, at) => JSON.stringify([command, documented[2 * at + 1]]));
  expect(lines).toEqual(expected.trimEnd().split('\n'));
});
