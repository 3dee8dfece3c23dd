/** Switching between two clusters that have real prompts. Nothing that is meant for one may act on the other. */
import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { UserError } from '../../../src/base/errors/user-error.js';
import type { OpenedCluster } from '../../../src/ui/dashboard/cluster-choice.js';
import { DISCARDED } from '../../../src/ui/dashboard/control/cluster-switch.js';
import { SECOND_LETTER_MS } from '../../../src/ui/dashboard/control/first-letters.js';
import { press } from '../../../src/ui/dashboard/control/focus.js';
import { DashboardSession } from '../../../src/ui/dashboard/dashboard-session.js';
import { openPanelSession } from '../../../src/ui/repl/panel-session.js';
import { pasteKey } from '../../../src/ui/terminal/key-input.js';
import { ClusterInProcess } from '../../cluster/api/in-process/cluster.js';
import { ClustersInProcess } from '../../cluster/api/in-process/clusters.js';
import { commandsInProcess } from '../cli/commands-in-process.js';
import { membership } from './cluster.js';
import { HandFedSource, NotedActions } from './hand-fed-source.js';
import { listed } from './listed-clusters.js';
import { Data } from './view/key-data.js';

afterEach(() => void vi.useRealTimers());

async function open() {
  const [table, ...backends] = await Promise.all([
    commandsInProcess(),
    ClusterInProcess.start('one', 'raft', 1),
    ClusterInProcess.start('two', 'raft', 1),
  ]);
  const clusters = ClustersInProcess.with(...backends);
  for (const { name } of backends) mkdirSync(dirname(clusters.files.historyOf(name)), { recursive: true });
  /** Each line that has run, after the name of its cluster. */
  const ran: string[] = [];
  const opened: ReturnType<typeof connect>[] = [];
  const connect = (cluster: string) => {
    const source = new HandFedSource({ ...membership(), cluster }, null, []);
    source.readKeys = new Data().read;
    const commandLine = openPanelSession({
      clusters,
      table,
      cluster,
      timeout: null,
      timeoutMs: 5000,
      canSwitch: true,
    });
    const run = commandLine.run.bind(commandLine);
    commandLine.run = (line, options) => {
      if (line !== '') ran.push(`${cluster}: ${line}`);
      return run(line, options);
    };
    return {
      source,
      actions: new NotedActions(),
      commandLine,
      release: vi.fn(),
      closed: vi.spyOn(commandLine, 'close'),
    };
  };
  const gate = { opens: Promise.resolve() };
  const openCluster = async (name: string): Promise<OpenedCluster> => {
    await gate.opens;
    if (clusters.find(name) === null)
      throw new UserError('UNKNOWN_CLUSTER', `There is no cluster "${name}".`);
    opened.push(connect(name));
    return opened.at(-1)!;
  };
  const leave = vi.fn();
  const session = new DashboardSession(await openCluster('one'), {
    clusters: { list: async () => [listed('one'), listed('two')], open: openCluster },
    terminal: { lend: (work) => work(), copy: () => {} },
    leave,
  });
  onTestFinished(() => session.close());
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
  const controller = () => session.current().controller;
  const keys = (...names: string[]): void => {
    for (const name of names) press(controller(), name);
  };
  const isIdle = () =>
    controller().current().switchingTo === null && !controller().commands!.current().isRunning;
  /** Lets the user pause until nothing runs. */
  const pause = async (): Promise<void> => {
    do {
      await nextTurn();
      if (controller().current().switchingTo !== null) vi.advanceTimersByTime(SECOND_LETTER_MS);
    } while (!isIdle());
  };
  return {
    ...{ controller, keys, leave, opened, pause, ran },
    shown: () => session.current().store.source.membership.cluster,
    said: () =>
      controller()
        .commands!.scrollback.lines.map(({ text }) => text)
        .join('\n'),
    enter: async (...lines: string[]): Promise<void> => {
      for (const line of lines) {
        keys(':', ...line, 'return');
        await pause();
      }
    },
    chooseTwo: async (): Promise<void> => {
      keys('@');
      await nextTurn();
      keys('down', 'return');
      await nextTurn();
    },
    /** The next switch takes until the returned function is called. */
    delay: (): (() => void) => {
      let end = (): void => {};
      gate.opens = new Promise((resolve) => {
        end = resolve;
      });
      return end;
    },
  };
}

it('a switch keeps the view, closes the former cluster, and sends keys and lines to the new one', async () => {
  const { chooseTwo, controller, enter, keys, leave, opened, ran, shown } = await open();
  keys('4', 'W');
  await chooseTwo();
  expect([shown(), controller().current()]).toMatchObject([
    'two',
    { view: 'timeline', writingThrough: null, remark: 'The continuous writes have stopped.' },
  ]);
  keys('K');
  await enter('SET a 1');
  const [one, two] = opened;
  expect([one!.actions.asked, two!.actions.asked, ran]).toEqual([
    ['steady writes n1', 'close'],
    ['kill n1'],
    ['two: SET a 1'],
  ]);
  expect([one!.source.isStopped, one!.closed.mock.calls, one!.release.mock.calls, leave.mock.calls]).toEqual([
    true,
    [[]],
    [[]],
    [],
  ]);
});

it('the database, a password, the settings and the history stay behind', async () => {
  const { controller, enter, keys, opened, said } = await open();
  await enter('SELECT 3', 'AUTH secret', '.at n1', '.confirm-flush off', '.cluster two');
  const { commandLine } = opened[1]!;
  expect([said(), commandLine.prompt().database, commandLine.settings]).toMatchObject([
    'cluster two',
    0,
    { at: null, 'confirm-flush': 'on' },
  ]);
  keys('up');
  expect(controller().commands!.current().line.text).toBe('');
  await enter('.cluster one');
  keys('up', 'up', 'up', 'up');
  expect(controller().commands!.current().line.text).toBe('SELECT 3');
});

it.for([
  ['.cluster two', 'two'],
  ['.cluster three', 'one'],
  ['.clustr two', 'one'],
  ['.cluster two words', 'one'],
] as const)('of a paste, the lines after "%s" run on no cluster', async ([line, name]) => {
  const { controller, keys, pause, ran, said, shown } = await open();
  keys(':', pasteKey(`SET a 1\n${line}\nDEL a\nDEL`));
  await expect.poll(said).toContain(DISCARDED);
  await pause();
  expect([shown(), ran, controller().commands!.current().line.text]).toEqual([
    name,
    ['one: SET a 1', `one: ${line}`],
    '',
  ]);
});

it('the name of the cluster that is shown changes nothing', async () => {
  const { keys, opened, ran } = await open();
  keys(':', pasteKey('.cluster one\nDEL a\n'));
  await expect.poll(() => ran).toEqual(['one: .cluster one', 'one: DEL a']);
  expect(opened).toHaveLength(1);
});

it('keys during a switch are dropped, and it waits until the user stops typing', async () => {
  const { chooseTwo, controller, delay, keys, opened, pause, ran, shown } = await open();
  const end = delay();
  await chooseTwo();
  keys('H');
  end();
  for (const key of [...'SET K 1', 'return']) {
    await nextTurn();
    keys(key);
  }
  await pause();
  expect([shown(), controller().current().remark, ran]).toEqual(['two', DISCARDED, []]);
  expect(opened.map(({ actions }) => actions.asked)).toEqual([['close'], []]);
});

it('Esc cancels a switch, and the cluster that opens too late is closed', async () => {
  const { chooseTwo, delay, keys, opened, shown } = await open();
  const end = delay();
  await chooseTwo();
  keys('escape');
  await nextTurn();
  end();
  await nextTurn();
  expect([shown(), opened.map(({ release }) => release.mock.calls.length)]).toEqual(['one', [0, 1]]);
});

it.for([
  ['a key that waits', ['K']],
  ['a question', ['D']],
  ['a choice of nodes', ['P']],
  ['a filter', ['/', 'n']],
  ['a filter of keys', ['8', '/', 'n']],
] as const)('%s does not outlast a switch that was queued', async ([, names]) => {
  const { controller, keys, opened, pause, shown } = await open();
  keys(':', ...'.cluster two', 'return', 'escape', ...names);
  await pause();
  keys('escape');
  vi.advanceTimersByTime(2 * SECOND_LETTER_MS);
  await nextTurn();
  expect([shown(), controller().keys!.filter, opened.map(({ actions }) => actions.asked)]).toEqual([
    'two',
    '',
    [['close'], []],
  ]);
  expect(controller().current()).toMatchObject({
    pending: null,
    question: null,
    group: null,
    typedLine: null,
    filter: '',
  });
});

it.for(['DEL a', 'SET a "1\n'])('the unfinished line %j stays behind', async (text) => {
  const { chooseTwo, enter, keys, ran } = await open();
  keys(':', pasteKey(text), 'escape');
  await chooseTwo();
  await enter('PING');
  expect(ran).toEqual(['two: PING']);
});

it.for([
  ['MULTI', 'MULTI or WATCH is open'],
  ['WATCH a', 'MULTI or WATCH is open'],
  ['BLPOP a 0', 'a command is running'],
] as const)('after "%s", the list refuses to switch', async ([line, reason]) => {
  const { chooseTwo, controller, keys, pause, shown } = await open();
  keys(':', ...line, 'return');
  if (!line.startsWith('BLPOP')) await pause();
  keys('escape');
  await chooseTwo();
  expect([shown(), controller().current().clusterList?.failure]).toEqual([
    'one',
    expect.stringContaining(reason),
  ]);
});

it('in a transaction, the prompt refuses to switch, and drops what follows', async () => {
  const { keys, ran, said, shown } = await open();
  keys(':', pasteKey('MULTI\n.cluster two\nDEL a\nEXEC\n'));
  await expect.poll(said).toMatch(/Cannot change "\.cluster" now[\s\S]*discarded/);
  expect([shown(), ran]).toEqual(['one', ['one: MULTI', 'one: .cluster two']]);
});

it('the list refuses to switch until the keys before it have acted', async () => {
  const { chooseTwo, controller, keys, opened, shown } = await open();
  opened[0]!.actions.catchingUp = new Promise(() => {});
  keys('a', 'y', 'K');
  await chooseTwo();
  expect([shown(), controller().current().clusterList?.failure]).toEqual([
    'one',
    expect.stringContaining('"add a node" has not finished'),
  ]);
});

it('a confirmation takes ".cluster two" as a no', async () => {
  const { controller, enter, keys, pause, said, shown } = await open();
  await enter('SET a 1');
  keys(...'FLUSHALL', 'return');
  await expect.poll(() => controller().commands!.current().isAsking).toBe(true);
  keys(...'.cluster two', 'return');
  await pause();
  expect([shown(), said()]).toEqual(['one', expect.stringContaining('Nothing was done.')]);
});
