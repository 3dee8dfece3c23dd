import { expect, test } from 'vitest';
import { COMMAND_NAMES, describedCommand, redisSyntax } from '../../../../src/base/resp/catalog/catalog.js';
import { scriptTraits } from '../../../../src/base/resp/catalog/scripts.js';
import { commandCatalog } from '../../../../src/server/redis/catalog/command-catalog.js';

test('the catalog contains exactly the commands that nodes support', () => {
  const offered = commandCatalog.all().map(({ name }) => name);
  expect(COMMAND_NAMES).toEqual([...offered].sort());
  expect(new Set(offered).size).toBe(offered.length);
});

test('names are not case-sensitive, and inherited properties are not commands', () => {
  expect(redisSyntax('getdel')).toBe('key');
  expect(redisSyntax('constructor')).toBeUndefined();
});

test.each(COMMAND_NAMES)('%s is described in the terms of Redis', (name) => {
  const command = describedCommand(name);
  expect(command?.name).toBe(name.toUpperCase());
  expect(command?.since).toMatch(/^\d+\.\d+\.\d+$/);
  expect(command?.summary).toMatch(/^[A-Z].*[^.]$/);
  // Both flags follow from the kind.
  expect(command?.kind === 'node' ? [] : command?.flags).not.toContain('write');
  expect(command?.kind === 'node' ? [] : command?.flags).not.toContain('readonly');
});

test.each(COMMAND_NAMES)('%s has subcommands in upper case, including those that change nothing', (name) => {
  const command = describedCommand(name);
  const subcommands = Object.keys(command?.subcommands ?? {});
  expect(subcommands).toEqual(subcommands.map((subcommand) => subcommand.toUpperCase()));
  const harmless = command?.kind === 'node' ? (command.changesNothing ?? []) : [];
  if (harmless !== true) expect(subcommands).toEqual(expect.arrayContaining([...harmless]));
});

test('the traits of scripts agree with the names that Redis gives its commands', () => {
  const running = COMMAND_NAMES.filter((name) => scriptTraits(name) !== undefined);
  expect(running).toEqual(COMMAND_NAMES.filter((name) => name.startsWith('EVAL')));
  for (const name of running)
    expect(scriptTraits(name)).toEqual({
      source: name.includes('SHA') ? 'sha' : 'text',
      isReadOnly: name.endsWith('_RO'),
      textForm: name.replace('SHA', ''),
      readOnlyForm: name.replace(/(_RO)?$/, '_RO'),
    });
});
