/** What users of other prompts expect of the REPL. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { COMMAND_GROUPS } from '../../../../src/base/resp/catalog/catalog.js';
import { replyTable } from '../../../../src/ui/cli/keys/collection-table.js';
import { temporaryUserFolder } from '../../../temporary-folder.js';
import { openTestSession } from '../open-test-session.js';

test('help fits 80x24 with its prompts, and each topic that it names exists', async () => {
  const { ask, session } = await openTestSession();
  const lines = (await ask('help')).trimEnd().split('\n');
  expect(lines.length).toBeLessThanOrEqual(22);
  expect(lines.filter((line) => line.length >= 80)).toEqual([]);
  expect(lines.slice(1, 4).join('\n')).toMatch(/^ {2}put .*\n {2}get .*\n {2}ring lookup /);
  for (const topic of lines.flatMap((line) => /^ {2}(help [a-z]+)/.exec(line)?.[1] ?? []))
    expect(await session.run(topic), topic).toMatchObject({ ok: true });
});

test('the pages of help fit 80 columns', async () => {
  const { ask } = await openTestSession();
  const topics = [
    'all',
    'data',
    'clusters',
    'faults',
    'node',
    ...[...COMMAND_GROUPS.keys()].map((name) => `@${name}`),
  ];
  for (const topic of topics) expect((await ask(`help ${topic}`)).match(/.{81,}/g), topic).toBeNull();
});

test('flags may come first, patterns need --match, and words of other tools get a hint', async () => {
  const { ask } = await openTestSession();
  for (const key of ['user:1', 'user:22', 'other']) await ask(`-cdefault put ${key} 1`);
  expect(await ask('scan --match user:?')).toBe('user:1\n');
  expect(JSON.parse(await ask('--json scan --match *r'))).toEqual({
    items: [{ key: 'other' }],
    complete: true,
  });
  expect((await ask('--json scan --all --match *r')).trim()).toBe(
    '{"items":[{"key":"other"}],"complete":true}',
  );
  for (const line of ['scan user:*', 'del user:*'])
    expect(await ask(line)).toContain("scan --match 'user:*'");
  expect(await ask('top')).toContain('"conclave dash"');
  expect(await ask('down --wipe big')).toContain('Run: conclave down --cluster big --wipe');
  expect(await ask('set --json 1')).toBe('OK\n');
});

test.each([
  [true, 'FIELD  VALUE\nname   "a\\x1b[2J"\n', 'MEMBER  SCORE\nada     1.5\n'],
  [false, 'name\t"a\\x1b[2J"\n', 'ada\t1.5\n'],
])('collections are tables only on a terminal: %s', async (isShown, hash, scores) => {
  const { ask } = await openTestSession({ isShown });
  await ask('HSET h name "a\\x1b[2J"');
  await ask('ZADD z 1.5 ada');
  expect([await ask('get h'), await ask('get z')]).toEqual([hash, scores]);
  await ask('XADD s 1-0 a 1');
  expect((await ask('XREAD STREAMS s 0')) === 's:\nID   FIELD  VALUE\n1-0  a      1\n').toBe(isShown);
  expect((await ask('HGETALL h')) === hash).toBe(isShown);
  expect((await ask('ZRANGE z 0 -1 WITHSCORES')) === scores).toBe(isShown);
});

test('a script gets no tables, also on a terminal', async () => {
  const { ask } = await openTestSession({ isShown: true, isScript: true });
  await ask('HSET h name ada');
  expect(await ask('get h')).toBe('name\tada\n');
  for (const line of ['HGETALL h', 'exec HGETALL h']) expect(await ask(line)).toBe('name: ada\n');
});

test.each(['fault --for 5s isolate n1', 'node --force remove n1', '-c status', '--json'])(
  '%s fails, so that a script does not go on without it',
  async (line) => {
    const { session } = await openTestSession({ isScript: true });
    expect(await session.run(line)).toMatchObject({ ok: false });
  },
);

test('a stream has a row for each field, and a key named like an option makes no table', () => {
  expect(replyTable(['xrange', 's', '-', '+'], [['1-0', ['a', '1', 'b', '2']]])).toBe(
    'ID   FIELD  VALUE\n1-0  a      1\n     b      2\n',
  );
  expect(replyTable(['ZRANGE', 'withscores', '0', '-1'], ['a', 'b'])).toBeNull();
});

test('the lines of redis-cli and etcdctl work, or lead to the right command', async () => {
  const { ask } = await openTestSession();
  await ask('put n 1');
  for (const [line, part] of Object.entries({
    'scan 0': 'For the Redis command: SCAN 0',
    'config get timeout': 'CONFIG GET in capitals',
    'cluster info': 'cluster_state:ok\n',
    'cluster nodes': 'connected\n',
    'exec cluster nodes': 'connected\n',
    'get --prefix': 'conclave scan --values',
    'get --keys-only -w json --prefix a': 'conclave scan a --cluster',
    'del n --prefix': 'conclave del --prefix n --cluster',
    'watch a --prefix': 'conclave watch --prefix a',
    'endpoint status': '"conclave status"',
    txn: 'MULTI',
    'wait 1 100 -c x': 'conclave exec WAIT 1 100',
    'move n 1': '(integer) 1',
  }))
    expect.soft(await ask(line), line).toContain(part);
});

test('clear clears the screen, and leaves a transaction as it is', async () => {
  const { ask, session } = await openTestSession();
  let screen = 'earlier lines';
  const write = (text: unknown): void => {
    screen += text;
  };
  await ask('MULTI');
  await session.run('clear', {
    sink: {
      write,
      writeMessage: write,
      clear: () => {
        screen = '';
      },
    },
  });
  expect([screen, await ask('EXEC')]).toEqual(['', '(empty array)\n']);
});

test('lookup and the faults of the network have short names', async () => {
  const { ask, session } = await openTestSession();
  const output = await ask('ring lookup k --nodes a,b');
  expect(await session.run('lookup k --nodes a,b')).toMatchObject({ ok: true, output });
  for (const name of ['isolate', 'partition', 'heal'])
    expect(await ask(`${name} --help`)).toBe(await ask(`fault ${name} --help`));
});

test('~ is the home folder in the names of files, but not in keys and values', async () => {
  const { ask } = await openTestSession();
  const home = temporaryUserFolder();
  for (const command of [
    'backup',
    'restore',
    'check',
    'play',
    'fault schedule',
    'torture recheck',
    'sim replay --plan',
  ])
    expect(await ask(`${command} ~/no/file`), command).toContain(join(home, 'no'));
  for (const line of ['put ~/key ~/value', '.output ~/answers', 'GET ~/key']) await ask(line);
  expect(readFileSync(join(home, 'answers'), 'utf8')).toContain('~/value');
});
