import { expect, it, onTestFinished } from 'vitest';
import { sentenceOf } from '../../../src/ui/dashboard/model/timeline/timeline.js';
import { openPanelSession } from '../../../src/ui/repl/panel-session.js';
import { clusterChangeOf } from '../../../src/ui/repl/session/cluster-change.js';
import { commandsInProcess } from '../cli/commands-in-process.js';
import { openTestSession } from '../repl/open-test-session.js';
import { HEALTHY } from './cluster.js';
import { Desk } from './hand-fed-source.js';

it('the timeline names a command of the prompt that changes this cluster, and its failure', async () => {
  const [{ clusters }, table] = await Promise.all([openTestSession(), commandsInProcess()]);
  const options = { cluster: 'default', timeout: null, timeoutMs: 30_000, isTemporary: true };
  const commandLine = openPanelSession({ clusters, table, ...options });
  const desk = new Desk({ commandLine });
  onTestFinished(() => {
    desk.controller.close();
    commandLine.close();
  });
  await desk.feed(...HEALTHY);
  for (const line of ['put a 1', 'kill n1 -c other', 'kill n9']) await desk.controller.commands!.enter(line);
  await expect
    .poll(() => desk.store.current().timeline.entries.map(sentenceOf))
    .toEqual(['node kill n9', 'node kill n9 did not succeed']);
});

it.each([
  ['fault heal', [], 'shop: fault heal'],
  ['leader transfer', ['n2', '--timeout', '5s'], 'shop: leader transfer n2'],
  ['node stop', ['--cluster=test', 'n2'], 'test: node stop n2'],
  ['node stop', ['n2', '-ctest'], 'test: node stop n2'],
  ['doctor', ['--fix'], 'shop: doctor --fix'],
  ['doctor', [], null],
  ['fault list', [], null],
  ['leader show', [], null],
  ['rewind', ['5m', '--dry-run'], null],
])('%s %j is the change %j', (name, argv, wanted) => {
  const change = clusterChangeOf(name, argv, 'shop');
  expect(change && `${change.cluster}: ${change.text}`).toBe(wanted);
});
