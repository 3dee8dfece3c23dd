/** The list of clusters at 80x24. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { UserError } from '../../../../src/base/errors/user-error.js';
import { Desk } from '../hand-fed-source.js';
import { listed, switchingAmong } from '../listed-clusters.js';
import { Shown } from './shown.js';

const MANY = Array.from({ length: 40 }, (_, at) =>
  listed(`${'a-long-name-of-a-project-'.repeat(2)}${at}`, {
    folder: `/home/kim/${'deep/'.repeat(9)}tree-${at}`,
  }),
);

async function open(clusters = MANY) {
  const switching = switchingAmong(clusters);
  const desk = new Desk({ switching });
  onTestFinished(() => desk.controller.close());
  const screen = await Shown.open(desk, { columns: 80, rows: 24 });
  await screen.type('@');
  return { desk, screen, opened: vi.spyOn(switching.clusters, 'open') };
}

it('scrolls to the last of many clusters, and shows the ends of long names and folders', async () => {
  const { screen } = await open();
  await screen.type('\u001b[F');
  expect(screen.text).toMatch(
    /40 of 40 clusters[\s\S]*\n▸ ….*project-39 +running +3\/3 +raft +….*\/tree-39\n/,
  );
});

it('letters find a cluster by its folder, and act on no node', async () => {
  const { desk, screen, opened } = await open();
  for (const key of ['K', '\u007f', 'TREE-27', '\r']) await screen.type(key);
  expect([opened.mock.calls, desk.actions.asked]).toEqual([[[MANY[27]!.name]], []]);
});

it('says why a switch has failed, and stays open', async () => {
  const { screen, opened } = await open();
  opened.mockRejectedValue(new UserError('UNREACHABLE', '"a" is stopped.', 'Run: conclave up -c a'));
  await screen.type('\r');
  expect(screen.text).toMatch(/^default raft[\s\S]*\n"a" is stopped\.\nRun: conclave up -c a\n+Enter switch/);
});

it('the escape sequences in the name of a folder stay text', async () => {
  const { screen } = await open([listed('a', { folder: '/x\u001b[2J\ny' })]);
  expect(screen.text).toContain('/x');
  expect(screen.raw).not.toContain('\u001b[2J');
});

it('a dashboard without other clusters does not offer the list', async () => {
  const screen = await Shown.open(new Desk(), { rows: 70 });
  for (const key of '@?') await screen.type(key);
  expect(screen.text).toContain('this help');
  expect(screen.text).not.toMatch(/clusters|Switch to/);
});
