/** The view of the application, as it is drawn. */
import { expect, test } from 'vitest';
import type { ClientReport } from '../../../../src/contracts/report/client-report.js';
import type { CommandListener } from '../../../../src/ui/dashboard/source.js';
import { membership, NOON_MS } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';
import { seen } from '../seen-command.js';
import { Data } from './key-data.js';
import { Shown } from './shown.js';

async function open(data = new Data(), columns = 80) {
  const listeners = new Set<CommandListener>();
  const desk = new Desk({
    readKeys: data.read,
    followCommands: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  });
  desk.press('9');
  const screen = await Shown.open(desk, { columns, rows: 24 });
  const sees = (wanted: RegExp | string): Promise<void> =>
    expect.poll(() => screen.text, { interval: 5, timeout: 20_000 }).toMatch(wanted);
  const report: CommandListener['onSeen'] = (one) => {
    for (const { onSeen } of listeners) onSeen(one);
  };
  return { desk, screen, sees, report, listeners };
}

const SCRIPT = seen('EVALSHA 1f0e3dad99 1 bull:mail:wait', {
  database: 3,
  keys: ['bull:mail:wait'],
  calls: [{ database: 3, words: ['hset', 'bull:mail:7', 'name', 'welcome'] }],
  omittedCalls: 2,
});

test('it indents calls, freezes, filters, and says when it sees only a sample', async () => {
  const { desk, report, screen, sees } = await open();
  await sees('No commands yet');
  desk.press('c');
  report(SCRIPT);
  report(seen('GET other'));
  await sees(/^.{19}EVALSHA.*\n {21}HSET bull:mail:7.*\n {21}and 2 more calls/m);
  desk.press(' ');
  report(seen('GET later'));
  report({ type: 'missed', node: 'n1', count: 97 });
  desk.press('/', ...'welcome', 'return');
  await sees('FROZEN 3 of 3  filter "welcome"');
  desk.press('escape', 'escape');
  await sees(/GET other.*GET later.*SAMPLED: 3 of 100 commands seen/s);
  expect(screen.text).not.toContain('FROZEN');
});

test('Enter opens the key of a call in its database, and commands are still followed meanwhile', async () => {
  const data = new Data().run('SET bull:mail:7 wrong');
  await data.read(3, ['HSET', 'bull:mail:7', 'name', 'the-value']);
  const { desk, listeners, report, sees } = await open(data);
  report(SCRIPT);
  desk.press('c', 'up', 'return');
  await sees('This row has no key');
  desk.press('up', 'return');
  await sees(/name +the-value/);
  report(seen('GET meanwhile'));
  desk.press('9');
  await sees('FROZEN 2 of 3');
  desk.press('escape');
  await sees('GET meanwhile');
  desk.controller.close();
  expect(listeners.size).toBe(0);
});

test('the busiest and the slowest commands are grouped by the pattern of their keys', async () => {
  const { desk, report, sees } = await open();
  for (const id of [1, 2, 3]) report(seen(`GET user:${id}`));
  report(seen('BLPOP jobs 0', { waitedMs: 9002, blockedMs: 9000 }));
  report(seen('SORT big', { waitedMs: 80 }));
  desk.press('right');
  await sees(/\[BUSIEST\].*\n.*\n +3 .*GET +user:\*/);
  desk.press('right');
  await sees(/\[SLOWEST\].*\n.*\n.*SORT +big\n.*BLPOP +jobs\n.*GET/);
  desk.press('r');
  await sees('No commands yet');
});

const CLIENT: ClientReport = {
  id: 1,
  address: '127.0.0.1:50001',
  name: 'worker',
  library: null,
  database: 0,
  command: 'GET',
  idleMs: 2000,
  blockedMs: -1,
  keys: [],
  keyCount: 0,
  channels: [],
  patterns: [],
  subscriptionCount: 0,
};

test.each([80, 160])('it lists the clients, and shows all data as text, in %i columns', async (columns) => {
  const { desk, listeners, report, screen, sees } = await open(new Data(), columns);
  const hostile = '\x1b[2J\x07';
  report(seen(`GET ${hostile}`, { reply: hostile, client: { id: 1, address: 'a:1', name: hostile } }));
  const clients = [
    CLIENT,
    { ...CLIENT, id: 2, command: 'BLPOP', blockedMs: 61_000, keys: ['jobs'], keyCount: 3 },
    { ...CLIENT, id: 3, channels: [hostile], patterns: ['news.*'], subscriptionCount: 2 },
  ];
  for (const { onClients } of listeners)
    onClients([
      { node: 'n1', count: 3, clients, failure: null },
      { node: 'n2', count: 0, clients: [], failure: 'does not answer' },
    ]);
  for (const key of ['up', 'right', 'up', 'right', 'right']) {
    desk.press(key);
    await screen.type('');
    expect(screen.text).toContain('\\x1b[2J');
    expect(screen.raw).not.toContain(hostile.slice(0, 4));
  }
  await sees(/idle 2s after GET\n.*blocked 1m01s in BLPOP jobs and 2 more\n.*subscribed to .* news\.\*/);
  await sees('3 clients: 1 blocked, 1 subscribed. n2 does not answer.');
});

test('calls are hidden at first; c shows and hides them, and the selection stays on its command', async () => {
  const { desk, report, screen, sees } = await open();
  for (const command of [seen('GET first'), SCRIPT, seen('GET last')]) report(command);
  await sees(/EVALSHA.*\n.*GET last.*c shows the calls/s);
  expect(screen.text).not.toContain('HSET');
  desk.press('c', 'up', 'up', 'c');
  await sees(/FROZEN 2 of 3.*▸[^\n]*EVALSHA/s);
  expect(screen.text).not.toContain('HSET');
});

test('slow and failed commands stand out, and "error" finds them in every list', async () => {
  const { desk, listeners, report, screen, sees } = await open();
  report(seen('GET fine', { client: { id: 2, address: 'a:2', name: '' } }));
  report(seen('SORT big', { waitedMs: 80, client: { id: 2, address: 'a:2', name: '' } }));
  report(seen('INCR broken', { isError: true, reply: 'ERR not a number' }));
  const clients = [
    { ...CLIENT, name: 'broken' },
    { ...CLIENT, id: 2, name: '', library: 'fine-redis 5.1' },
  ];
  for (const { onClients } of listeners) onClients([{ node: 'n1', count: 2, clients, failure: null }]);
  await sees(/fine.* 1.0 ms\n.*big.* 80 ms !\n/);
  desk.press('/', ...'error', 'return');
  for (const list of ['COMMANDS', 'BUSIEST', 'SLOWEST', 'CLIENTS']) {
    await sees(new RegExp(`\\[${list}\\].*filter "error".*broken`, 's'));
    expect(screen.text).not.toMatch(/fine|big/);
    desk.press('right');
  }
  desk.press('escape', 'left');
  await sees(/broken +1 .*\n.*fine-redis 5.1/);
});

test('Space ends a freeze that began in another view', async () => {
  const { desk } = await open();
  await desk.feed({ type: 'membership', timeMs: NOON_MS, membership: membership(5) });
  desk.press('1', ' ', '9');
  expect(desk.controller.current().frozen).not.toBeNull();
  desk.press(' ');
  expect([desk.controller.current().frozen, desk.controller.application?.isFrozen]).toEqual([null, false]);
});

test('the help begins with the keys of this view', async () => {
  const { desk, sees } = await open();
  desk.press('?');
  await sees(/IN THE APPLICATION \(9\)\n +Left Right/);
});

test('a replay says why it has nothing', async () => {
  const desk = new Desk();
  desk.press('9');
  expect((await Shown.open(desk)).text).toContain("A replay has no record of an application's commands");
});

test('a row marks where commands are missing', async () => {
  const { report, sees } = await open();
  report(seen('GET before'));
  report({ type: 'missed', node: 'n1', count: 7 });
  report(seen('GET after'));
  await sees(/GET before.*\n +gap: n1 left out 7 commands.\n.*GET after/);
});

test('a gap keeps the wording that stays true after its node is back', async () => {
  const { listeners, report, screen, sees } = await open();
  for (const { onNotice } of listeners) {
    onNotice('n1 does not answer.', 'n1 did not answer.');
    onNotice('n1 answers.', 'n1 was silent until here.');
  }
  report(seen('SET after 1'));
  await sees(/gap: n1 did not answer\.\n.*SET after/);
  expect(screen.text).not.toContain('does not answer');
});

test.each([80, 160])('at %d columns, the code of an error is shown whole', async (columns) => {
  const { report, sees } = await open(new Data(), columns);
  report(seen('SET a 1', { isError: true, reply: 'UNKNOWNOUTCOME the write may or may not have happened' }));
  await sees(/SET a 1 +\(error\) UNKNOWNOUTCOME /);
});

test('in the keys, / starts a new filter, and Esc never leaves the view', async () => {
  const { desk } = await open();
  desk.press('8', '/', 'a', 'return', '/', 'b', 'return');
  expect(desk.controller.keys?.filter).toBe('b');
  desk.press('escape', 'escape', 'escape');
  expect(desk.controller.current().view).toBe('keys');
});
