/** The view of keys and the entries of the log view, as they are drawn, over a real store. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { toBinary } from '../../../../src/base/text/binary-text.js';
import { compareNaturally } from '../../../../src/base/text/natural-order.js';
import { textWidth } from '../../../../src/base/text/text-width.js';
import { shardOfKey } from '../../../../src/contracts/shards/slots.js';
import { repeat } from '../../../../src/ui/dashboard/control/keys/repeat.js';
import { keyFilter } from '../../../../src/ui/dashboard/model/keys/key-filter.js';
import { valuePages } from '../../../../src/ui/dashboard/model/keys/value-pages.js';
import { membership, NOON_MS } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';
import { Data, numbers, open } from './key-data.js';
import { Shown } from './shown.js';

const FIRST_PAGE = { number: 0, cursor: '0' };

async function found(data: Data, filter: string): Promise<readonly string[]> {
  const { passes, pattern } = keyFilter(filter);
  return ((await data.send(['KEYS', pattern])) as string[]).filter(passes).sort();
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
  expect(await found(data, filter)).toEqual(wanted);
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
    const names = texts.map(toBinary).sort(compareNaturally);
    const data = new Data();
    for (const key of names) data.machine.call('HSET', key, ...names.flatMap((field) => [field, 'value']));
    const { desk, screen } = await open(data);
    const namesBefore = async (column: string): Promise<readonly string[]> => {
      const read = () =>
        [...screen.text.matchAll(new RegExp(`^. +(.*?) +${column}`, 'gm'))].map(([, name = '']) => name);
      await expect.poll(read).toHaveLength(names.length);
      expect(new Set(read().map((name) => name.normalize())).size).toBe(names.length);
      return read();
    };
    for (const [at, shown] of (await namesBefore('hash ')).entries())
      expect(await found(data, shown), shown).toContain(names[at]);
    desk.press('return');
    await namesBefore('value *$');
  },
);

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
    new RegExp(`▸ +a +hash +1 field +- +${shardOfKey('a', 4)}\n.*1 entry.*\n.*\n +d +string +5 bytes +1m30s`),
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
  await sees(/database 0 .*No other database has keys/s);
  for (const database of [3, 7, 12]) await data.read(database, ['SET', `in${database}`, '1']);
  for (const [keys, database] of [
    ['b', 3],
    ['bb', 12],
    ['b', 0],
    ['B', 12],
    ['B', 7],
  ] as const) {
    desk.press(...keys);
    await sees(new RegExp(`database ${database} .*▸ +${database === 0 ? 'a' : `in${database}`} `, 's'));
  }
  await data.read(7, ['FLUSHDB']);
  await sees(/database 7 .*This database has no keys/s);
});

test('in an opened shard, it says that the keys are those of all shards', async () => {
  const { desk, sees } = await open(new Data().run('SET key0 0'), { shards: 4 });
  await sees('KEYS  database 0');
  desk.press('1', 'return', '8');
  await sees(/Shard 0 has the slots.*KEYS of all shards/s);
});

test('End reaches the last element of a list, and a value that changes its type starts over', async () => {
  const data = new Data();
  data.machine.call('RPUSH', 'jobs', ...numbers(250).map((at) => `job${at}`));
  const { desk, refresh, sees } = await open(data);
  await sees('▸   jobs');
  desk.press('return');
  await sees('page 1 of 3');
  desk.press('end');
  await sees(/page 3 of 3.*▸ 249 +job249/s);
  data.machine.run('SET jobs none');
  refresh();
  await sees('▸ none');
});

test('it deletes the key that the question named, although the list has moved, and only after y', async () => {
  const data = new Data().run('MSET key0 0 key1 1 key2 2');
  const { desk, refresh, sees } = await open(data);
  await sees('▸   key0');
  desk.press('d', 'n', 'D', 'y', 'escape', 'd');
  await sees('Delete key0 from database 0?');
  data.machine.run('DEL key0');
  refresh();
  await sees('▸   key1');
  desk.press('y');
  await sees('key0 was already gone');
  expect(desk.actions.asked).toEqual(['keys of 0']);
  expect(await found(data, '')).toEqual(['key1', 'key2']);
});

test('pasted text cannot answer the question that it has opened', async () => {
  const { desk, screen, sees } = await open(new Data().run('SET key0 0'));
  await sees('▸   key0');
  await screen.type('dy');
  await sees('Delete key0 from database 0?');
  expect(desk.actions.asked).toEqual([]);
});

test('it deletes nothing in a cluster that took the name after the question', async () => {
  const { desk, sees } = await open(new Data().run('SET key0 0'));
  await sees('▸   key0');
  desk.press('d');
  await desk.feed({ type: 'membership', timeMs: NOON_MS, membership: { ...membership(), identity: 'new' } });
  desk.press('y');
  expect(desk.actions.asked).toEqual([]);
  desk.press('4');
  await sees('Nothing was done');
});

test('a read-only dashboard neither offers nor asks to delete', async () => {
  const { desk, screen, sees } = await open(new Data().run('SET key0 0'), { canAct: false });
  await sees('▸   key0');
  await screen.type('d');
  expect(screen.text).not.toMatch(/delete/i);
  expect(desk.controller.current().question).toBeNull();
});

test('without answers it keeps the keys and says how old they are, until it can read again', async () => {
  const data = new Data().run('SET key0 0');
  const { refresh, sees } = await open(data);
  await sees('▸   key0');
  data.failure = new Error(`no quorum${', and so on'.repeat(8)}. Nothing was done`);
  refresh();
  await sees(/▸ +key0.*As of [\d:.]+: no quorum.*Nothing was done/s);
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
    [/▸ +"\\x1b\[2J.* hash/, 'return'],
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
