import { expect, test } from 'vitest';
import { idOfShortName } from '../../../src/ui/cli/command-entry.js';
import { COMMAND_GROUPS, EXAMPLES } from '../../../src/ui/cli/command-groups.js';
import ConclaveHelp from '../../../src/ui/cli/help.js';
import { formatRootHelp } from '../../../src/ui/cli/root-help.js';
import { configInProcess } from './commands-in-process.js';

const config = await configInProcess();
const { commands, topics } = config;
const ids = commands.map(({ id }) => id);
const listed = [
  ...commands.map(({ id, summary = '' }) => ({ id, summary })),
  ...topics.flatMap(({ name, description = '' }) =>
    name.includes(':') ? [] : { id: name, summary: description },
  ),
];
const pageAt = (columns: number): string =>
  formatRootHelp('A cluster manager', listed, (_, text) => text, columns);

test('every command is in exactly one group', () => {
  const grouped = COMMAND_GROUPS.flatMap(({ names }) => names);
  expect(grouped.toSorted()).toEqual([...new Set(ids.map((id) => id.split(':')[0] ?? ''))].sort());
});

test('every example starts with an existing command', () => {
  for (const example of EXAMPLES) {
    const [program, first = '', second = ''] = example.split(' ');
    expect(program).toBe('conclave');
    expect(ids.some((id) => [first, idOfShortName(first), `${first}:${second}`].includes(id))).toBe(true);
  }
});

test.each([50, 80, 200])(
  'at %i columns, each command has its own whole summary, apart from its name',
  (columns) => {
    const page = pageAt(columns);
    expect(page.split('\n').filter((line) => line.length > columns)).toEqual([]);
    const rows = page.replace(/\n {4,}/g, ' ').split('\n');
    const summaries = new Map(rows.map((row) => row.trim().split(/ {2,}/) as [string, string]));
    for (const id of ids) {
      const [name = '', subcommand] = id.split(':');
      const summary = listed.find((one) => one.id === name)?.summary ?? '';
      expect(summaries.get(name)?.slice(0, summary.length), id).toBe(summary);
      if (subcommand !== undefined)
        expect(
          summaries
            .get(name)
            ?.split(/:|, /)
            .map((word) => word.trim()),
          id,
        ).toContain(subcommand);
    }
  },
);

test('all summaries begin in one column, and a wide terminal wraps none', () => {
  const starts = [...pageAt(80).matchAll(/^ {2}(?!conclave)\S* +/gm)].map(([start]) => start.length);
  expect(new Set(starts).size).toBe(1);
  expect(pageAt(300).match(/^ {4,}(?!Subcommands:)\S.*/gm)).toBeNull();
});

test('the page of each command fits 80 columns, except for examples, which stay whole to be copied', () => {
  const help = new ConclaveHelp(config, { maxWidth: 80, stripAnsi: true });
  expect(
    commands.flatMap((command) => help.formatCommand(command).match(/^(?! {2}\$ ).{81,}/gm) ?? []),
  ).toEqual([]);
});
