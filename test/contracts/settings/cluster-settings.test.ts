/** What is made from the table of settings. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { optionNameOf } from '../../../src/cluster/library/start-cluster.js';
import { CHANGES, settingsFor } from '../../../src/contracts/settings/cluster-settings.js';
import { clusterWords } from '../../../src/verify/chaos/trial.js';
import { markdownTable } from '../../markdown-table.js';
import { configInProcess } from '../../ui/cli/commands-in-process.js';

const pathOf = (path: string) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));

test.each([
  ['up', 'up'],
  ['dev', 'dev'],
  ['restore', 'restore'],
  ['run', 'run'],
  ['explore', 'run'],
] as const)('%s has the flags of the table', async (id, setter) => {
  const { flags } = (await configInProcess()).commands.find((command) => command.id === id)!;
  expect(Object.keys(flags)).toEqual(expect.arrayContaining(settingsFor(setter).map(([name]) => name)));
});

test('the public type of the options has every setting', () => {
  const source = readFileSync(pathOf('src/cluster/library/test-cluster.ts'), 'utf8');
  const declared = /interface ClusterOptions \{.*?\n\}/s.exec(source)![0];
  const options = settingsFor('library').map(([name, setting]) => optionNameOf(name, setting));
  expect(options.filter((option) => !declared.includes(`readonly ${option}?:`))).toEqual([]);
});

test('the line that repeats a run has every setting that was given', () => {
  const cluster = { nodes: 1, 'election-timeout': 900, data: ['a b', 'c'], password: 'secret', wait: true };
  expect(clusterWords({ cluster, faults: [] }).join(' ')).toBe(
    "--nodes 1 --election-timeout 900 --data 'a b' --data c",
  );
});

test('the manual lists every setting', async () => {
  const rows = settingsFor().map(([name, setting]) => {
    const { changes, notFor = {} } = setting;
    const others = (['up', 'dev', 'restore', 'file', 'run'] as const).filter((setter) => notFor[setter]);
    return [
      `\`${name}\``,
      notFor.library ? '' : `\`${optionNameOf(name, setting)}\``,
      others.map((setter) => (setter === 'file' ? 'the file' : `\`${setter}\``)).join(', '),
      CHANGES[changes],
    ];
  });
  const text = markdownTable(['flag and key', 'option', 'not for', 'a change applies'], rows);
  const page = readFileSync(pathOf('docs/reference/settings.md'), 'utf8');
  const place = /^\| flag and key .*\n(?:\|.*\n)*/m;
  expect(page).toMatch(place);
  await expect(page.replace(place, text)).toMatchFileSnapshot(pathOf('docs/reference/settings.md'));
});
