/** Large collections in the view of keys, over a real store: their ends, searches in them, and edits of a field. */
import { readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { toBinary } from '../../../../src/base/text/binary-text.js';
import { streamPage } from '../../../../src/ui/dashboard/model/keys/stream-pages.js';
import { matchingPages } from '../../../../src/ui/dashboard/model/keys/value-pages.js';
import { Data, numbers, open } from './key-data.js';

const ADDING: Readonly<Record<string, (at: number, text: string) => readonly string[]>> = {
  hash: (at, text) => ['HSET', 'big', `f${at}`, text],
  list: (_, text) => ['RPUSH', 'big', text],
  set: (_, text) => ['SADD', 'big', text],
  zset: (at, text) => ['ZADD', 'big', String(at), text],
  stream: (at, text) => ['XADD', 'big', `${at + 1}-0`, 'job', text],
};

function filled(type: string, count: number, textOf = (at: number): string => `v${at}`): Data {
  const data = new Data();
  for (let at = 0; at < count; at += 1) data.machine.call(...ADDING[type]!(at, toBinary(textOf(at))));
  return data;
}

async function opened(data: Data): ReturnType<typeof open> {
  const view = await open(data);
  await view.sees('▸   big');
  view.desk.press('return');
  await view.sees(/^big .*\n▸ /ms);
  return view;
}

test('a stream opens at its newest entry below its groups, and End reaches the oldest', async () => {
  const data = filled('stream', 5000).run(
    'XGROUP CREATE big audit $',
    'XGROUP CREATE big mail 0',
    'XREADGROUP GROUP mail ada COUNT 3 STREAMS big >',
  );
  const { desk, refresh, sees } = await opened(data);
  await sees(
    /group mail +lag 4,997, 3 pending, 1 consumer\n +group audit +lag 0, .*\n +ID .*\n▸ 5000-0 .*\n +4999-0 /,
  );
  data.run('XADD big 5001-0 job new');
  refresh();
  await sees('▸ 5001-0 ');
  desk.press('end');
  await sees('▸ 1-0 ');
  desk.press(...numbers(100).map(() => 'up'));
  await sees('▸ 101-0 ');
  desk.press('home');
  await sees('▸ 5001-0 ');
});

test('the pages of a stream hold every entry once in both directions, and outlast a trim', async () => {
  const data = filled('stream', 25);
  const walk = async (from: string, way: 'next' | 'previous'): Promise<unknown[][]> => {
    const page = await streamPage(data.send, 'big', from, 10);
    const onward = page[way];
    return [page.rows.map(([id]) => id), ...(onward ? await walk(onward, way) : [])];
  };
  const ids = numbers(25).map((at) => `${25 - Number(at)}-0`);
  expect((await walk('0', 'next')).flat()).toEqual(ids);
  expect((await walk('>', 'previous')).reverse().flat()).toEqual(ids);
  data.run('XTRIM big MAXLEN 3');
  expect(await walk('<16-0', 'next')).toEqual([ids.slice(0, 3)]);
});

test('End reaches the last page of a hash', async () => {
  const { desk, sees } = await opened(filled('hash', 1000));
  desk.press('end');
  await sees(/page \d+, the last/);
});

test.each(Object.keys(ADDING))('a search covers the whole of a %s, page by page', async (type) => {
  const data = filled(type, 3000, (at) => (at % 10 === 9 ? `an Ärger ${at}` : `v${at}`));
  const read = matchingPages(data.send, 'big', 'äRGER');
  const found: string[] = [];
  let cursor: string | null = '0';
  for (let number = 0; cursor !== null; number += 1) {
    const page = await read({ number, cursor });
    found.push(...page.rows.map((row) => /rger (\d+)/.exec(row.join(' '))?.[1] ?? ''));
    cursor = page.next;
  }
  expect(found.sort()).toEqual(
    numbers(3000)
      .filter((at) => at.endsWith('9'))
      .sort(),
  );
});

test('/ finds a field, e edits it unless it has changed meanwhile, and Esc shows all again', async () => {
  vi.stubEnv('VISUAL', 'printf + >>');
  onTestFinished(() => void vi.unstubAllEnvs());
  const data = filled('hash', 3000).run('EXPIRE big 90');
  const { desk, screen, sees } = await opened(data);
  desk.press('/', ...'nothing', 'return');
  await sees('Found 0 elements');
  desk.press('/', ...'v2999', 'return');
  await sees(/big +\/v2999 .*▸ f2999 +v2999.*Found 1 element /s);
  desk.press('e');
  await sees(/▸ f2999 +v2999\+.*saved f2999 of big/s);
  expect(await data.send(['TTL', 'big'])).toBe(90);
  data.pace = async ([name]) => name === 'EVAL' && data.run('HSET big f2999 theirs');
  desk.press('e');
  await sees(/Nothing was written: the field f2999.*value\.txt/s);
  const [file = ''] = /\S+value\.txt/.exec(screen.text) ?? [];
  expect([readFileSync(file, 'utf8'), await data.send(['HGET', 'big', 'f2999'])]).toEqual([
    'v2999++',
    'theirs',
  ]);
  rmSync(dirname(file), { recursive: true });
  desk.press('escape');
  await sees(/big +hash, 3,000 fields.*more follow/);
});

test('a field shows its time to live, and keeps it when it is edited', async () => {
  vi.stubEnv('VISUAL', 'printf + >>');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { desk, sees } = await opened(filled('hash', 2).run('HEXPIRE big 90 FIELDS 1 f0'));
  await sees(/FIELD +TTL +VALUE.*▸ f0 +1m30s +v0.*f1 +- +v1/s);
  desk.press('e');
  await sees(/▸ f0 +1m30s +v0\+/);
});
