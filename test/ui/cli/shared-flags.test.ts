/** A flag is spelled the same way in every command that has it. */
import { readFileSync } from 'node:fs';
import type { Manifest } from '@oclif/core/interfaces';
import { expect, test } from 'vitest';
import { flagSource } from '../../../src/ui/cli/flags/flag-source.js';

const manifest: Manifest = JSON.parse(
  readFileSync(new URL('../../../oclif.manifest.json', import.meta.url), 'utf8'),
);
const commands = Object.values(manifest.commands);

test.each([
  ['limit', 'count'],
  ['time', 'duration'],
  ['nodes', 'n'],
])('--%s is the name everywhere, and "%s" is accepted too', (name, other) => {
  const deviating = commands.filter(
    ({ flags: { [name]: flag, [other]: rival } }) =>
      rival || (flag && flag.char !== other && !flag.aliases?.includes(other)),
  );
  expect(deviating.map(({ id }) => id)).toEqual([]);
});

test.each(['--time', '--duration', '-t', '-d'])('an error names %s as it was typed', (typed) => {
  expect(flagSource(manifest.commands.compare!.flags.time!, [typed, 'x'])).toBe(typed);
});
