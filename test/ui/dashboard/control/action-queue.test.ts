/** Keys and lines that follow each other faster than the cluster carries them out. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, expect, it, vi } from 'vitest';
import { HOLD_MS_MAX } from '../../../../src/ui/dashboard/control/action-queue.js';
import { HEALTHY, membership, NOON_MS, reported } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';
import { Shown } from '../view/shown.js';

afterEach(() => void vi.useRealTimers());

/** The first action on a node runs until `finish`. Lines of the prompt are noted among the actions. */
async function open() {
  const desk = new Desk();
  await desk.feed(...HEALTHY);
  const { actions, commandLine } = desk;
  let end = (_: Error | null): void => {};
  vi.spyOn(actions, 'perform').mockImplementationOnce((action, node) => {
    actions.asked.push(`${action} ${node}`);
    return new Promise((resolve, reject) => {
      end = (error) => (error === null ? resolve('done') : reject(error));
    });
  });
  const run = vi.spyOn(commandLine, 'run').mockImplementation(async (line) => {
    actions.asked.push(line);
    return { leaves: false };
  });
  const finish = async (error: Error | null = null): Promise<void> => {
    end(error);
    await nextTurn();
  };
  return { asked: actions.asked, desk, finish, run };
}

it.for([
  [[...'xh'], ['isolate n1', 'heal n1']],
  [[...'xH'], ['isolate n1', 'heal all']],
  [[...'ppp'], ['pause n1', 'resume n1', 'pause n1']],
  [[...'ss'], ['stop n1', 'start n1']],
  [[...'Ks'], ['kill n1', 'start n1']],
  [[...'KjLjw'], ['kill n1', 'transfer n2', 'write n3']],
  [[...'KWay'], ['kill n1', 'steady writes n1', 'add']],
  [
    ['K', 'P', 'return', 'H'],
    ['kill n1', 'partition n1', 'heal all'],
  ],
  [
    [...'x:heal', 'return'],
    ['isolate n1', 'heal'],
  ],
] as const)('the keys %j do %j, one after the other', async ([keys, actions]) => {
  const { asked, desk, finish } = await open();
  desk.press(...keys);
  await nextTurn();
  expect(asked).toEqual(actions.slice(0, 1));
  await finish();
  expect(asked).toEqual(actions);
});

it('a change in the view of keys waits for earlier keys', async () => {
  const { asked, desk, finish } = await open();
  desk.press('K');
  const changed = desk.controller
    .acting!.keysOf(2)(async () => {})
    .catch(() => {});
  expect(asked).toEqual(['kill n1']);
  await finish();
  await changed;
  expect(asked).toEqual(['kill n1', 'keys of 2']);
});

it('the bottom line lists the keys that wait', async () => {
  const { desk } = await open();
  desk.press(...'Rxh');
  expect((await Shown.open(desk)).lines.at(-1)).toMatch(/^restart n1 … {2}then isolate n1, heal n1 /);
});

it.for([
  ['has ended, but is not reported yet', null, [], 'resume n1'],
  ['has failed', new Error('No.'), [], 'pause n1'],
  ['was followed by a crash', null, [reported('n1', null, 'crashed')], 'pause n1'],
] as const)('after a pause that %s, p asks for what fits', async ([, error, reports, action]) => {
  const { asked, desk, finish } = await open();
  desk.press('p');
  await finish(error);
  await desk.feed(...reports);
  desk.press('p');
  expect(asked).toEqual(['pause n1', action]);
});

it.for([[['w']], [[...':blpop', 'return', 'escape']]] as const)(
  'the keys %j delay a heal only briefly if they get no answer',
  async ([keys]) => {
    const { asked, desk, run } = await open();
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    vi.spyOn(desk.actions, 'write').mockReturnValue(new Promise(() => {}));
    run.mockReturnValue(new Promise(() => {}));
    desk.press(...keys);
    await nextTurn();
    desk.press('H');
    await vi.advanceTimersByTimeAsync(HOLD_MS_MAX - 1);
    expect(asked).toEqual([]);
    await vi.advanceTimersByTimeAsync(1);
    expect(asked).toEqual(['heal all']);
  },
);

it('Ctrl-C takes a line out of the queue', async () => {
  const { asked, desk, finish } = await open();
  desk.press(...'R:get', 'return');
  await nextTurn();
  desk.press('ctrl-c');
  await finish();
  expect([asked, desk.controller.commands!.scrollback.lines.map(({ text }) => text)]).toEqual([
    ['restart n1'],
    ['get', 'Waiting for "restart n1".', 'Interrupted; the command was not run.'],
  ]);
});

it('q lets the keys before it act', async () => {
  const { asked, desk, finish } = await open();
  desk.press(...'xhq');
  expect(desk.hasLeft).toBe(false);
  await finish();
  expect([asked, desk.hasLeft]).toEqual([['isolate n1', 'heal n1'], true]);
});

it.for(['another cluster has the name', 'the dashboard is closed'])(
  'keys that wait are dropped if %s',
  async (cause) => {
    const { asked, desk, finish } = await open();
    desk.press(...'xK');
    if (cause === 'the dashboard is closed') desk.controller.close();
    else
      await desk.feed({
        type: 'membership',
        timeMs: NOON_MS,
        membership: { ...membership(), identity: 'new' },
      });
    await finish();
    expect(asked).toEqual(['isolate n1']);
  },
);
