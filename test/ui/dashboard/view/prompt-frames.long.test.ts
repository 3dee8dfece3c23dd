/** The prompt with conclave's real commands: its answers, and their effects in the views. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { DashboardSource } from '../../../../src/ui/dashboard/source.js';
import { openPanelSession } from '../../../../src/ui/repl/panel-session.js';
import { commandsInProcess } from '../../cli/commands-in-process.js';
import { openTestSession } from '../../repl/open-test-session.js';
import { HEALTHY, leaderReport, membership, NOON_MS, report, reported } from '../cluster.js';
import { Desk, type DeskOptions } from '../hand-fed-source.js';
import { shardedReports } from '../sharded-cluster.js';
import { Shown } from './shown.js';

const WRITTEN = { commitIndex: 18, lastApplied: 18, lastLogIndex: 18 };

async function open(options: DeskOptions = {}, reports = HEALTHY) {
  const [{ clusters }, table] = await Promise.all([openTestSession(), commandsInProcess()]);
  const commandLine = openPanelSession({
    clusters,
    table,
    cluster: 'default',
    timeout: null,
    timeoutMs: 30_000,
    isTemporary: true,
  });
  await commandLine.run('.timer off');
  const desk = new Desk({ ...options, commandLine, identity: 'first' });
  onTestFinished(() => {
    desk.controller.close();
    commandLine.close();
  });
  const findWrite = vi.fn<NonNullable<DashboardSource['findWrite']>>(async () => ({ index: 18, term: 3 }));
  Object.assign(desk.source, { findWrite, observesUsage: true });
  await desk.feed(...reports);
  const shown = await Shown.open(desk, { columns: 80, rows: 24 });
  const enter = async (line: string) => {
    await desk.controller.commands!.enter(line);
    await nextTurn();
  };
  const sees = (wanted: RegExp) => expect.poll(() => shown.text, { interval: 5 }).toMatch(wanted);
  return { desk, enter, findWrite, sees, shown };
}

it.for([3, 5])(
  '%d nodes, their logs, the marked write and the answer are in sight together',
  async (nodes) => {
    const { desk, enter, sees, shown } = await open({ nodes });
    await enter('put user:1001 kim');
    await desk.feed(
      reported('n1', leaderReport(WRITTEN)),
      reported('n2', report(WRITTEN)),
      reported('n3', null, 'paused'),
    );
    await sees(
      /^LOG {4}1 {8}10 {6}▼ your write \(18\) +C = entry of term 3\n.*n1 +A{8}C{10} +ends at 18\n.*ends at 18\n.*C· +lacks your write$/m,
    );
    expect(shown.text).toContain(': put user:1001 kim\nOK\n');
    await enter('ring lookup cart:7');
    expect(shown.text).toMatch(
      new RegExp(`n1 leads.*NODE.* n${nodes} .*LOG.* n${nodes} .*: ring lookup.*OWNER.*murmur3`, 's'),
    );
    desk.press('escape', '5');
    await sees(/◆ cart:7 belongs to/);
    desk.press('1');
    const replaced = report({ ...WRITTEN, termRuns: [{ term: 4, firstIndex: 18 }] });
    await desk.feed(reported('n2', replaced));
    await sees(/n2 .*lacks your write/);
    await desk.feed(
      { type: 'membership', timeMs: NOON_MS, membership: { ...membership(), identity: 'another' } },
      reported('n1', leaderReport(WRITTEN)),
    );
    await sees(/ends at 18\n.*no report/);
    expect(shown.text).not.toContain('your write');
  },
);

it('looks for the first write of a transaction after EXEC, and for a repeated write behind the previous one', async () => {
  const { desk, enter, findWrite } = await open();
  for (const line of ['get a', 'MULTI', 'GET a', 'INCR a', 'INCR b']) await enter(line);
  expect(findWrite).not.toHaveBeenCalled();
  for (const [line, fromIndex] of [
    ['EXEC', 18],
    ['INCR a', 19],
  ] as const) {
    await enter(line);
    await expect.poll(() => desk.controller.current().written).not.toBeNull();
    expect(findWrite).toHaveBeenLastCalledWith('n1', { command: ['INCR', 'a'], fromIndex });
  }
});

it('marks the shard of the key, and the entry only in the logs of that shard', async () => {
  const scene = { nodes: 3, shards: 16 };
  const { desk, enter, findWrite, sees, shown } = await open(scene, shardedReports(scene));
  findWrite.mockResolvedValue({ index: 11, term: 3 });
  await enter('put user:1001 kim');
  await sees(/▸ +◆ 5 .*◆ shard of user:1001/s);
  desk.press('escape', 'return');
  desk.source.opened!.feed(HEALTHY[0]!);
  await sees(/your write \(11\)/);
  desk.press('escape', '2', 'm');
  await sees(/metadata group +★/);
  expect(shown.text).not.toContain('your write');
});

it('a long answer shows from its first line, counts the rest, and gives its room back', async () => {
  const { enter, sees, shown } = await open();
  await enter('put a 1');
  await enter('help');
  expect(shown.text).toMatch(/app\n: help\nStart with:\n +put KEY.*help data.*\n… 6 more rows/s);
  await shown.type('\r');
  await sees(/help all.*\n: +Enter shows more of the cluster/);
  await shown.type('\r');
  await sees(/NODE.*LOG/s);
});
