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

test.each(['--time', '--duration', '-t'])('an error names %s as it was typed', (typed) => {
  expect(flagSource(manifest.commands.compare!.flags.time!, [typed, 'x'])).toBe(typed);
});

const KEY_FLAGS = { match: 'GLOB', prefix: 'TEXT', db: 'DATABASE' };
const ONE_KEY = 'It works on the keys that it names, so it needs only their database.';

/** The flags that a command cannot have, with the reason. */
const EXEMPT: Readonly<Record<string, readonly [flags: string, reason: string]>> = {
  ...Object.fromEntries(['edit', 'exec', 'get', 'incr', 'put'].map((id) => [id, ['match prefix', ONE_KEY]])),
  attach: ['match db', 'Its prefix is the place of all data in etcd, and selects nothing.'],
  backup: ['match prefix db', 'A backup stands for a whole cluster. A part of the keys is an export.'],
  'fault:command': [
    'match prefix db',
    'It selects commands, which its argument MATCH names; --key narrows them.',
  ],
  locks: ['match prefix db', 'Locks are not keys, and are in no database.'],
  move: [
    'match db',
    'Its journal and its guard against a reversal compare prefixes. A URL names a database.',
  ],
};

test('what selects keys takes --match, --prefix and --db, unless there is a reason', () => {
  const names = Object.keys(KEY_FLAGS);
  const lacking = commands
    .filter(({ flags, id }) => id in EXEMPT || names.some((name) => name in flags) || takesKeyGlob(flags))
    .map(({ flags, id }) => [id, names.filter((name) => !(name in flags)).join(' ')])
    .filter(([, missing]) => missing !== '');
  expect(Object.fromEntries(lacking)).toEqual(
    Object.fromEntries(Object.entries(EXEMPT).map(([id, [flags]]) => [id, flags])),
  );
});

function takesKeyGlob({ key }: (typeof commands)[number]['flags']): boolean {
  return key?.type === 'option' && key.helpValue === 'GLOB';
}

test.each(Object.entries(KEY_FLAGS))('--%s takes a %s everywhere', (name, helpValue) => {
  for (const { flags, id } of commands)
    if (name in flags) expect(flags[name], id).toMatchObject({ helpValue });
});

test('--since takes a time of day everywhere, and its help says what a plain number means', () => {
  const descriptions = commands.flatMap(({ flags }) => flags.since?.description ?? []);
  expect(descriptions.length).toBeGreaterThan(2);
  for (const text of descriptions) expect(text).toMatch(/(revision|seconds ago) \(\d+\).*time of day/);
});
