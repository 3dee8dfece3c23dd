/** The tree of keys and what can be done in it, over a real store. */
import { readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { toBinary } from '../../../../src/base/text/binary-text.js';
import { sizeText } from '../../../../src/base/text/figures.js';
import { membership, NOON_MS } from '../cluster.js';
import { Data, numbers, open } from './key-data.js';

/** Holds back the calls of SCAN after the first, until the returned function is called. */
function holdScans(data: Data): () => void {
  let release = (): void => undefined;
  const held = new Promise<void>((resolve) => {
    release = resolve;
  });
  data.pace = async ([name, cursor]) => (name === 'SCAN' && cursor !== '0' ? held : undefined);
  return release;
}

function useEditor(command: string): void {
  vi.stubEnv('VISUAL', command);
  onTestFinished(() => void vi.unstubAllEnvs());
}

test('it fills in during the scan, in natural order, and reads details only of the keys on the screen', async () => {
  const data = new Data().fill(5000).run('SET promo:xmas 1');
  const release = holdScans(data);
  const { desk, sees } = await open(data);
  await sees(/keys so far.*▸ \+ key: .*Scanning/s);
  release();
  await sees(/5,001 keys in all\n.*\n▸ \+ key: +5,000 keys, \d+ KiB\n +promo:xmas +string/);
  desk.press('return');
  await sees(/key:9 +string.*\n +key:10 /);
  desk.press('end', 'up');
  await sees(/▸ +key:4999 +string/);
  expect(new Set(data.asked.filter(([name]) => name === 'TYPE').map(([, key]) => key)).size).toBeLessThan(60);
});

test('branches open and close level by level, also around a key with the name of its branch', async () => {
  const { desk, sees } = await open(new Data().run('MSET a:b: 1 a:b:x 2 a:c 3 z:1 4 z:2 5'));
  await sees('▸ + a: ');
  desk.press('right', 'right', 'right', 'right');
  await sees(/- a: .*\n +- a:b: .*\n▸ +a:b: +string.*\n +a:b:x .*\n +a:c .*\n +\+ z: /);
  desk.press('left');
  await sees(/- a: .*\n▸ +\+ a:b: .*\n +a:c /);
  desk.press('escape');
  await sees(/▸ \+ a: .*\n +\+ z: /);
});

test('a branch shows the memory of its keys, and o puts the largest first on every level', async () => {
  const data = new Data().run('MSET a:1 x a:2 x m:few:1 x m:few:2 x z x');
  data.machine.call('HSET', 'm:large', 'field', 'x'.repeat(3 * 2 ** 20));
  data.machine.call('SET', 'z', 'x'.repeat(20 * 1024));
  const [one = 0, two = 0] = await data.sizes(0, ['a:1', 'a:2']);
  const { desk, sees } = await open(data);
  await sees(new RegExp(`a: +2 keys, ${one + two} bytes\n.*m: +3 keys, 3.0 MiB\n`));
  desk.press('o', 'return', 'down');
  await sees(
    /largest first.*\n.*MEMORY\n +- m: +3 keys +3.0 MiB\n▸ +m:large +hash +1 field +3.0 MiB\n.*m:few: .*\n +z .* 20 KiB\n.* a: /,
  );
  desk.press('o');
  await sees(/TTL\n.* a: .*\n.* m: .*\n.*m:few: .*\n▸ +m:large /);
});

test('the names do not wait for their sizes, which go on after a failure', async () => {
  const data = new Data().fill(2500);
  let calls = 0;
  data.pace = async ([name]) => {
    if (name === 'MEMORY' && ++calls > 1) throw new Error('n1 is gone.');
  };
  const { sees } = await open(data);
  await sees(/key: +2,500 keys\n.*Cannot measure the keys: n1 is gone/s);
  data.pace = async () => undefined;
  const sizes = await data.sizes(
    0,
    numbers(2500).map((at) => `key:${at}`),
  );
  await sees(`2,500 keys, ${sizeText(sizes.reduce((sum, size) => sum + size))}`);
});

test.each(['/', '::', '→'])('the separator %s divides the tree in place of the colon', async (separator) => {
  const data = new Data();
  for (const key of ['a|:x', 'a|:y', 'a|b|1', 'a|b|2', 'c:1', 'c:2'])
    data.machine.call('SET', toBinary(key.replaceAll('|', separator)), '1');
  const { desk, sees } = await open(data, { separator });
  await sees('6 keys in all');
  desk.press('return');
  await sees(
    new RegExp(
      `- a${separator} +4 keys.*\n +a${separator}:x .*\n.*\n +\\+ a${separator}b${separator} +2 keys.*\n +c:1 `,
    ),
  );
});

test('an exact match is first and selected before the scan has reached it', async () => {
  const data = new Data().fill(5000);
  holdScans(data);
  const { desk, sees } = await open(data);
  for (const key of ['key:1', 'key:2', 'key:3']) {
    desk.press('/', 'ctrl-u', ...key, 'return');
    await sees(new RegExp(`- key: .*\n▸ +${key} `));
  }
});

test('a scan rests while another view is shown, and then goes on where it was', async () => {
  const data = new Data().fill(5000);
  const cursors = (): readonly unknown[] =>
    data.asked.filter(([name]) => name === 'SCAN').map(([, at]) => at);
  const release = holdScans(data);
  const { screen, sees } = await open(data);
  await sees('Scanning');
  await screen.type('4');
  release();
  await screen.type('4');
  expect(cursors()).toHaveLength(2);
  await screen.type('8');
  await sees('5,000 keys in all');
  expect(cursors()[2]).toBe(cursors()[1]);
});

test('it says how many keys it has no room for, and never holds two full indexes', async () => {
  const data = new Data();
  for (const at of numbers(2200)) data.machine.call('SET', `big:${at}${'x'.repeat(12_000)}`, '');
  const { desk, sees } = await open(data);
  await sees(/big: +2,200 keys, 25 MiB.*No room to list \d+ keys under big:/s);
  holdScans(data);
  desk.press('r');
  await sees('keys so far');
});

test('JSON is indented beside the tree and in a field, and is copied as it is stored', async () => {
  const json = '{"id":12345678901234567890,"price":1.50}';
  const indented = /\{\n.* "id": 12345678901234567890,\n.* "price": 1\.50\n/;
  const data = new Data();
  data.machine.call('SET', 'cached', json);
  data.machine.call('HSET', 'job', 'data', json);
  const { desk, screen, sees } = await open(data, {}, 140);
  for (const [keys, title] of [
    [[], /KEYS.*│ +cached +string/],
    [['c', 'C', 'down'], /KEYS.*│ +job +hash/],
  ] as const) {
    desk.press(...keys);
    await sees(title);
    expect(screen.text).toMatch(indented);
  }
  desk.press('return');
  await sees('▸ data');
  desk.press('return', 'C');
  await sees('ELEMENT');
  await sees(indented);
  expect(desk.copied).toEqual(['cached', json, json]);
});

test('with the setting pretty off, JSON is shown as it is stored', async () => {
  const { desk, sees } = await open(
    new Data().run('SET a [1,2]', 'HSET b data [3,4]'),
    { isPretty: false },
    140,
  );
  await sees('[1,2]');
  desk.press('down');
  await sees('[3,4]');
  desk.press('return');
  await sees('▸ data');
  desk.press('return');
  await sees(/ELEMENT.*\[3,4\]/s);
});

test('names that are too long lose the prefix of their branch', async () => {
  const prefix = 'long:'.repeat(10);
  const { desk, sees } = await open(new Data().run(`MSET ${prefix}one 1 ${prefix}two 2`));
  await sees('2 keys in all');
  desk.press('return');
  await sees(/ …:one .*\n +…:two /);
});

test('a branch is counted anew, and deleted without its neighbours, whatever its name holds', async () => {
  const data = new Data().run('MSET c*:1 1 c*:2 2 cart:1 3 c*x 4');
  const { desk, sees } = await open(data);
  await sees('▸ + c*: ');
  data.run('SET c*:3 new');
  desk.press('d');
  await sees('Delete 3 keys under c*:?');
  desk.press('y');
  await sees(/2 keys in all.*deleted 3 keys/s);
  expect(await data.send(['EXISTS', 'cart:1', 'c*x'])).toBe(2);
});

test('deleting a branch spares the keys that the filter hides', async () => {
  const data = new Data().fill(20);
  const { desk, sees } = await open(data);
  desk.press(...'/*7', 'return');
  await sees('▸ - key: ');
  desk.press('d');
  await sees('Delete 2 matching keys under key:?');
  desk.press('y');
  await sees('deleted 2 keys');
  expect(await data.send(['DBSIZE'])).toBe(18);
});

test('the d of a typed "del" asks no late question, which the y of a key would answer', async () => {
  const { screen, sees } = await open(new Data().fill(3));
  await sees('3 keys in all');
  await screen.type('de');
  await sees(/Nothing was deleted. Stopped.*: de/s);
});

test('a key that is pressed during the count prevents the question, and Esc stops a deletion', async () => {
  const data = new Data().fill(3000);
  const { desk, sees } = await open(data);
  await sees('3,000 keys in all');
  desk.press('d', 'y');
  await sees('Nothing was deleted');
  // The stray y has opened the prompt.
  desk.press('escape', 'd');
  await sees('Delete 3,000 keys');
  desk.press('y', 'escape');
  await sees('did not finish');
  expect(await data.send(['DBSIZE'])).toBe(3000);
});

test('it sets and removes a time to live, and refuses one that would delete the key', async () => {
  const data = new Data().run('SET a 1');
  const { desk, screen, sees } = await open(data);
  await sees('▸   a');
  for (const [text, answer, seconds] of [
    ['2m', 'a expires in 2m', 120],
    ['0', 'is not a duration', 120],
    ['never', 'a never expires', -1],
  ] as const) {
    desk.press('t', ...text, 'return');
    await sees(answer);
    expect(await data.send(['TTL', 'a'])).toBe(seconds);
  }
  // Neither a paste nor a line for a cluster that has been replaced has an effect.
  await screen.type('t5\r');
  await sees('Time to live of a');
  await desk.feed({ type: 'membership', timeMs: NOON_MS, membership: { ...membership(), identity: 'new' } });
  desk.press('5', 'return');
  await sees('Nothing was done');
  expect(await data.send(['TTL', 'a'])).toBe(-1);
});

test('an edit keeps the time to live, and a refused one names its file', async () => {
  useEditor('printf + >>');
  const data = new Data().run('SET a old EX 90');
  const { desk, screen, sees } = await open(data);
  await sees('▸   a');
  desk.press('e');
  await sees('saved a');
  expect([await data.send(['GET', 'a']), await data.send(['TTL', 'a'])]).toEqual(['old+', 90]);
  data.pace = async ([name]) => name === 'SET' && data.run('SET a theirs');
  desk.press('e');
  await sees(/Nothing was written.*value\.txt/s);
  const [file = ''] = /\S+value\.txt/.exec(screen.text) ?? [];
  expect([readFileSync(file, 'utf8'), await data.send(['GET', 'a'])]).toEqual(['old++', 'theirs']);
  rmSync(dirname(file), { recursive: true });
});

test('a read-only dashboard only copies, and its help begins with the keys of the tree', async () => {
  const { desk, screen, sees } = await open(new Data().run('SET a 1'), { canAct: false });
  await sees('▸   a');
  desk.press('e', 't', 'd', 'c', '?');
  await sees(/IN THE KEYS.*copy the name/s);
  expect(screen.text).not.toMatch(/edit|time to live|delete/i);
  expect([desk.actions.asked, desk.copied]).toEqual([[], ['a']]);
});

test('at 40 columns, details give way to the names', async () => {
  const { sees } = await open(new Data().run('SET greeting hello'), {}, 40);
  await sees(/greeting +5 bytes/);
});
