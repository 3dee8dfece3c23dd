import { expect, onTestFinished, test } from 'vitest';
import type { CommandTable } from '../../../src/ui/cli/command-table.js';
import { openPanelSession } from '../../../src/ui/repl/panel-session.js';
import { commandsInProcess } from '../cli/commands-in-process.js';
import { Desk } from '../dashboard/hand-fed-source.js';
import { openTestSession } from './open-test-session.js';

test('the prompt of the dashboard works only on the cluster that is shown', async () => {
  const [{ clusters }, table] = await Promise.all([openTestSession(), commandsInProcess()]);
  const session = openPanelSession({ clusters, table, cluster: 'default', timeout: null, timeoutMs: 5000 });
  onTestFinished(() => session.close());
  for (const line of ['.cluster two', 'put a 1 -c two', 'put -ctwo a 1', 'put a 1 --cluster=two'])
    expect((await session.run(line)).output).toContain('works only on "default"');
  expect((await session.run('restore x.gz -c two')).output).toContain('run the command in a shell');
  expect((await session.run('down --all')).output).toContain('does not show');
  for (const line of ['put a 1 -c default', 'put a -- -ctwo'])
    expect((await session.run(line)).ok).toBe(true);
});

test.for([
  ['logs', 'line 50'],
  ['events --text', 'line 50'],
  ['status', ': status'],
] as const)('the long answer of "%s" opens at "%s"', async ([line, row]) => {
  const [{ clusters }, commands] = await Promise.all([openTestSession(), commandsInProcess()]);
  const table: CommandTable = {
    ...commands,
    run: async (_name, _argv, { write }) => {
      for (let count = 1; count <= 50; count += 1) write(`line ${count}\n`);
    },
  };
  const commandLine = openPanelSession({
    clusters,
    table,
    cluster: 'default',
    timeout: null,
    timeoutMs: 5000,
  });
  onTestFinished(() => commandLine.close());
  const panel = new Desk({ commandLine }).controller.commands!;
  await panel.enter(line);
  expect(panel.scrollback.page(80, 8).rows.map(({ text }) => text)).toContain(row);
});
