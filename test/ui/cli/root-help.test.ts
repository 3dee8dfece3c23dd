import { expect, test } from 'vitest';
import { COMMAND_GROUPS, EXAMPLES } from '../../../src/ui/cli/command-groups.js';
import { formatRootHelp } from '../../../src/ui/cli/root-help.js';
import { configInProcess } from './commands-in-process.js';

const config = await configInProcess();
// The visible command of this topic belongs to a plugin, which is not loaded here.
const commands = config.commands.filter(({ id }) => !id.startsWith('autocomplete'));
const topics = config.topics.filter(({ name }) => name !== 'autocomplete');
const ids = commands.map(({ id }) => id);
const listed = [
  ...commands.map(({ id, summary = '' }) => ({ id, summary })),
  ...topics.flatMap(({ name, description = '' }) =>
    name.includes(':') ? [] : { id: name, summary: description },
  ),
];
const page = formatRootHelp('A cluster manager', listed, (_, text) => text);

test('every command is in exactly one group', () => {
  const grouped = COMMAND_GROUPS.flatMap(({ names }) => names).filter((name) => name !== 'autocomplete');
  expect(grouped.toSorted()).toEqual([...new Set(ids.map((id) => id.split(':')[0] ?? ''))].sort());
});

test('every example starts with an existing command', () => {
  for (const example of EXAMPLES) {
    const [program, first = '', second = ''] = example.split(' ');
    expect(program).toBe('conclave');
    expect(ids.some((id) => id === first || id === `${first}:${second}`)).toBe(true);
  }
});

test('the page names subcommands where they fit, and fits 60 lines of 80 columns', () => {
  expect(page).toContain(': get | list | path | reset | set\n');
  expect(page).not.toContain('demote');
  const lines = page.split('\n');
  expect(lines.length).toBeLessThanOrEqual(60);
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
});
