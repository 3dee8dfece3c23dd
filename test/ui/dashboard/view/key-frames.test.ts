/** The view of keys and the entries of the log view, as they are drawn, over a real store. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { flatReply } from '../../../../src/base/resp/flat-reply.js';
import type { Reply } from '../../../../src/base/resp/reply.js';
import { toBinary } from '../../../../src/base/text/binary-text.js';
import { textWidth } from '../../../../src/base/text/text-width.js';
import { shardOfKey } from '../../../../src/contracts/shards/slots.js';
import { repeat } from '../../../../src/ui/dashboard/control/keys/repeat.js';
import { keyPages } from '../../../../src/ui/dashboard/model/keys/key-pages.js';
import { valuePages } from '../../../../src/ui/dashboard/model/keys/value-pages.js';
import { Machine } from '../../../server/store/machine.js';
import { membership, NOON_MS } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';
import { Shown } from './shown.js';

const FIRST_PAGE = {
  number: 0,
  cursor: '0',
  signal: new AbortController().signal,
  onProgress: (): void => undefined,
};

class Data {
  readonly machine = new Machine();
  readonly asked: (readonly string[])[] = [];
  failure: Error | null = null;

  readonly read = async (database: number, command: readonly string[]): Promise<Reply> => {
    this.asked.push(command);
    await nextTurn();
    if (this.failure !== null) throw this.failure;
    this.machine.database = database;
    return flatReply(this.machine.call(...command));
  };

  readonly send = (command: readonly string[]): Promise<Reply> => this.read(0, command);

  fill(count: number): this {
    this.machine.call('MSET', ...numbers(count).flatMap((at) => [`key:${at}`, at]));
    return this;
  }
}

function numbers(count: number): string[] {
  return Array.from({ length: count }, (_, at) => String(at));
}

async function open(data: Data, options: ConstructorParameters<typeof Desk>[0] = {}) {
  const desk = new Desk({ ...options, readKeys: data.read });
  desk.press('8');
  const screen = await Shown.open(desk, { columns: 80, rows: 24 });
  const sees = (wanted: RegExp | string): Promise<void> =>
    expect.poll(() => screen.text, { interval: 5, timeout: 20_000 }).toMatch(wanted);
  /** Reads the page now, where the view would within a second. */
  const refresh = (): void => desk.controller.keys?.pager.start();
  return { desk, screen, sees, refresh };
}

test.each([
  ['user:', ['user:1', 'user:[2]']],
  ['*:1', ['cart:1', 'user:1']],
  ['user:?', ['user:1']],
  ['user:\\[', ['user:[2]']],
  ['user:\\', ['user:1', 'user:[2]']],
  ['\\xff', ['\xff!']],
  ['日', [toBinary('日本')]],
])('the filter %s finds its keys', async (filter, wanted) => {
  const data = new Data();
  for (const key of ['user:1', 'user:[2]', 'cart:1', '\xff!', toBinary('日本')])
    data.machine.call('SET', key, '');
  expect((await keyPages(data.send, filter)(FIRST_PAGE)).rows.flat()).toEqual(wanted);
});

const LONG = 'x'.repeat(60);
const AWKWARD_NAMES = {
  'special characters': [
    'App\\Models',
    'App\\\\M',
    '[THEME',
    'a[1]',
    'a?b*',
    'end\\',
    '\\xff',
    '"q"',
    'a\nb',
    'a\\nb',
    '',
    '""',
  ],
  'unseen characters': [
    'sp',
    'sp ',
    'sp  ',
    ' sp',
    'sp\u00a0',
    'sp\u200b',
    'sp\u200c',
    'sp\u200d',
    's\u0440',
    '\u00e9',
    'e\u0301',
  ],
  'great length': ['1', '2'].flatMap((digit) => [
    LONG + LONG + digit,
    LONG + digit + LONG,
    `${'\0['.repeat(30)}${digit}`,
    '日'.repeat(900) + digit,
  ]),
};

test.each(Object.entries(AWKWARD_NAMES))(
  'keys and fields with %s look different, and a key is found as it is shown',
  async (_, texts) => {
    const names = texts.map(toBinary).sort();
    const data = new Data();
    for (const key of names) data.machine.call('HSET', key, ...names.flatMap((field) => [field, 'value']));
    const { desk, screen } = await open(data);
    const namesBefore = async (column: string): Promise<readonly string[]> => {
      const read = () =>
        [...screen.text.matchAll(new RegExp(`^. (.*?) +${column}`, 'gm'))].map(([, name = '']) => name);
      await expect.poll(read).toHaveLength(names.length);
      expect(new Set(read().map((name) => name.normalize())).size).toBe(names.length);
      return read();
    };
    for (const [at, shown] of (await namesBefore('hash ')).entries())
      expect((await keyPages(data.send, shown)(FIRST_PAGE)).rows.flat(), shown).toContain(names[at]);
    desk.press('return');
    await namesBefore('value *$');
  },
);

test('a search reports its progress, and ends when it is cancelled', async () => {
  const data = new Data().fill(3000);
  const cancel = new AbortController();
  const search = keyPages(
    data.send,
    'none',
  )({ ...FIRST_PAGE, signal: cancel.signal, onProgress: () => cancel.abort() });
  await expect(search).rejects.toThrow('aborted');
  expect(data.asked).toHaveLength(1);
});

test('the pages of a string hold every character once, also one that spans two', async () => {
  const data = new Data();
  const text = `ab${'日'.repeat(1500)}`;
  data.machine.call('SET', 'text', toBinary(text));
  const read = valuePages(data.send, 'text', () => 77);
  const pages = [await read(FIRST_PAGE), await read({ ...FIRST_PAGE, number: 1 })];
  expect(pages.flatMap(({ rows }) => rows.flat()).join('')).toBe(text);
  expect(pages.map(({ next }) => next === null)).toEqual([false, true]);
});

test('large elements make short pages, which together hold all of them', async () => {
  const data = new Data();
  for (const at of numbers(6)) data.machine.call('RPUSH', 'files', at.repeat(600_000));
  const read = valuePages(data.send, 'files', () => 77);
  const pages = [];
  for (const number of [0, 1, 2]) pages.push(await read({ ...FIRST_PAGE, number }));
  expect(pages.map(({ rows }) => rows.map(([, item]) => item?.[0]).join(''))).toEqual(['01', '23', '45']);
  expect(pages.at(-1)).toMatchObject({ count: 3, next: null });
});

test('one reading that waited long does not delay the next', async () => {
  const realNow = performance.now.bind(performance);
  const end = new AbortController();
  let readings = 0;
  const clock = vi
    .spyOn(performance, 'now')
    .mockImplementation(() => realNow() + Math.min(readings, 1) * 60_000);
  onTestFinished(() => {
    end.abort();
    clock.mockRestore();
  });
  void repeat(async () => {
    readings += 1;
    return true;
  }, end.signal);
  await expect.poll(() => readings).toBeGreaterThan(1);
});

test('it lists keys with their details and shards, shows tables, and changes the database', async () => {
  const data = new Data();
  for (const line of ['HSET a name Ada', 'XADD b 1-1 x 1 y 2', 'ZADD c 1.5 m', 'SET d hello EX 90'])
    data.machine.run(line);
  const { desk, sees } = await open(data, { shards: 4 });
  await sees(
    new RegExp(`▸ a +hash +1 field +- +${shardOfKey('a', 4)}\n.*1 entry.*\n.*\n  d +string +5 bytes +1m30s`),
  );
  for (const table of [
    /FIELD +VALUE\n▸ name +Ada/,
    /ID +FIELDS\n▸ 1-1 +x=1 {2}y=2/,
    /SCORE\n▸ m +1\.5/,
    /▸ hello/,
  ]) {
    desk.press('return');
    await sees(table);
    desk.press('escape', 'down');
  }
  desk.press('b');
  await sees(/database 1 .*This database has no keys/s);
});

test('in an opened shard, it says that the keys are those of all shards', async () => {
  const { desk, sees } = await open(new Data().fill(1), { shards: 4 });
  await sees('KEYS  database 0');
  desk.press('1', 'return', '8');
  await sees(/Shard 0 has the slots.*KEYS of all shards/s);
});

test('of many keys it holds one page, and reads details only of those on the screen', async () => {
  const data = new Data().fill(5000);
  const { desk, sees } = await open(data);
  await sees(/on page 1, more follow.*string/s);
  expect(desk.controller.keys?.list.page?.rows.length).toBeLessThan(2500);
  expect(new Set(data.asked.filter(([name]) => name === 'TYPE').map(([, key]) => key)).size).toBeLessThan(60);
  desk.press('end', 'down');
  await sees(/keys on page 2/);
  desk.press(...'/key:4999');
  await sees(/1 key\n.*\n▸ key:4999 /);
});

test('End reaches the last element of a list, and a value that changes its type starts over', async () => {
  const data = new Data();
  data.machine.call('RPUSH', 'jobs', ...numbers(250).map((at) => `job${at}`));
  const { desk, refresh, sees } = await open(data);
  await sees('▸ jobs');
  desk.press('return');
  await sees('page 1 of 3');
  desk.press('end');
  await sees(/page 3 of 3.*▸ 249 +job249/s);
  data.machine.run('SET jobs none');
  refresh();
  await sees('▸ none');
});

test('it deletes the key that the question named, although the list has moved, and only after y', async () => {
  const data = new Data().fill(3);
  const { desk, refresh, sees } = await open(data);
  await sees('▸ key:0');
  desk.press('d', 'n', 'D', 'y', 'd');
  await sees('Delete key:0 from database 0?');
  data.machine.run('DEL key:0');
  refresh();
  await sees('▸ key:1');
  desk.press('y');
  await sees('deleted key:0');
  expect(desk.actions.asked).toEqual(['delete key:0 in 0']);
});

test('pasted text cannot answer the question that it has opened', async () => {
  const { desk, screen, sees } = await open(new Data().fill(1));
  await sees('▸ key:0');
  await screen.type('dy');
  await sees('Delete key:0 from database 0?');
  expect(desk.actions.asked).toEqual([]);
});

test('it deletes nothing in a cluster that took the name after the question', async () => {
  const { desk, sees } = await open(new Data().fill(1));
  await sees('▸ key:0');
  desk.press('d');
  await desk.feed({ type: 'membership', timeMs: NOON_MS, membership: { ...membership(), identity: 'new' } });
  desk.press('y');
  expect(desk.actions.asked).toEqual([]);
  desk.press('4');
  await sees('Nothing was done');
});

test('a read-only dashboard neither offers nor asks to delete', async () => {
  const { desk, screen, sees } = await open(new Data().fill(1), { canAct: false });
  await sees('▸ key:0');
  await screen.type('d');
  expect(screen.text).not.toMatch(/delete/i);
  expect(desk.controller.current().question).toBeNull();
});

test('without answers it keeps the keys and says how old they are, until it can read again', async () => {
  const data = new Data().fill(1);
  const { refresh, sees } = await open(data);
  await sees('▸ key:0');
  data.failure = new Error(`no quorum${', and so on'.repeat(8)}. Nothing was done`);
  refresh();
  await sees(/▸ key:0.*As of [\d:.]+: no quorum.*Nothing was done/s);
  data.failure = null;
  data.machine.run('SET new 1');
  refresh();
  await sees('  new ');
});

test('keys and values stay text within the screen, whatever bytes they hold', async () => {
  const data = new Data();
  const hostile = `\u001b[2J\r\n\t\x07${toBinary(`\u202e\u009b${'日'.repeat(99)}`)}`;
  data.machine.call('HSET', hostile, `${hostile}\xff`, hostile);
  const { desk, screen, sees } = await open(data);
  for (const [wanted, key] of [
    [/▸ "\\x1b\[2J.* hash/, 'return'],
    [/FIELD.*\n▸ "/, 'return'],
    [/ELEMENT.*▸ \\x1b\[2J\\r\n/s, 'd'],
    [/Delete "\\x1b.* y yes {2}Esc no/, 'n'],
  ] as const) {
    await sees(wanted);
    expect(screen.lines.join('')).not.toMatch(/[\p{Cc}\u202e]/u);
    expect(screen.lines).toHaveLength(23);
    expect(Math.max(...screen.lines.map(textWidth))).toBeLessThanOrEqual(80);
    desk.press(key);
  }
});

test('a source without keys says so', async () => {
  const desk = new Desk();
  desk.press('8', 'd');
  expect((await Shown.open(desk)).text).toContain('A replay has no record of keys and values.');
});
