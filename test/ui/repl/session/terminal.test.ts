/** What a session does only for a person at a terminal. The editor and the pager are real programs. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { quoteBytes } from '../../../../src/base/text/printable.js';
import { Capture } from '../../../../src/ui/repl/session/capture.js';
import type { UserTerminal } from '../../../../src/ui/repl/session/run.js';
import { eventually } from '../../../eventually.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { WRITTEN } from '../../values/written.js';
import { openTestSession } from '../open-test-session.js';

afterEach(() => void vi.unstubAllEnvs());

const TERMINAL: UserTerminal = {
  lend: (work) => work(),
  confirm: async () => false,
  pageSize: () => ({ columns: 20, rows: 5 }),
};

async function open() {
  const opened = await openTestSession();
  const type = async (line: string, terminal: Partial<UserTerminal> = {}): Promise<string> =>
    (await opened.session.run(line, { terminal: { ...TERMINAL, ...terminal } })).output;
  return { ...opened, type };
}

test('JSON is indented in strings, lists and tables, but not in raw mode or scripts', async () => {
  const { ask } = await open();
  const script = await openTestSession({ isScript: true });
  for (const line of ['.pretty on', 'SET a [1.0]', 'HSET h f [1]'])
    await Promise.all([ask(line), script.ask(line)]);
  for (const line of ['get a', 'GET a', 'exec GET a']) {
    expect(await ask(line)).toBe('[\n  1.0\n]\n');
    expect(await script.ask(line)).toBe('[1.0]\n');
  }
  expect(await ask('MGET a')).toBe('1) [\n     1.0\n   ]\n');
  expect(await ask('get h')).toBe('FIELD  VALUE\nf      [\n         1\n       ]\n');
  await ask('.mode raw');
  expect(await ask('get a')).toBe('[1.0]\n');
});

test('values are decoded, but not with pretty off or in scripts', async () => {
  const { ask } = await open();
  const script = await openTestSession({ isScript: true });
  const stored = quoteBytes(WRITTEN['django-redis zlib']);
  for (const line of ['.pretty on', `SET a ${stored}`, `HSET h f ${stored}`])
    await Promise.all([ask(line), script.ask(line)]);
  for (const line of ['get a', 'GET a', 'exec GET a', 'get h', 'HGETALL h']) {
    expect(await ask(line)).toMatch(/\(zlib, pickle\) \{\n +"user": "Zoë",/);
    expect(await script.ask(line)).toContain(stored);
  }
  await ask('.pretty off');
  expect(await ask('GET a')).toBe(`${stored}\n`);
});

test.each(['SET a {"b": "it\'s"} EX 99', 'put a "{"b": 1}"', 'put a "b"c'])(
  'the advice for %s works',
  async (line) => {
    const { ask } = await open();
    const [advice = ''] = /(?:SET|put) .*/.exec(await ask(line)) ?? [];
    expect(await ask(advice)).toBe('OK\n');
  },
);

test('only a finished answer that exceeds the screen goes to the pager', async () => {
  const { session, type } = await open();
  const file = join(temporaryFolder(), 'paged');
  vi.stubEnv('PAGER', `cat >'${file}'`);
  const long = 'x'.repeat(81);
  await type(`SET a ${long}`);
  expect(await type('get a')).toContain(long);
  await type('.pager on');
  expect(await type('GETRANGE a 0 79')).toHaveLength(81);
  expect(await type('get a --json')).toContain(long);
  expect(await type('get a')).toBe('');
  expect(readFileSync(file, 'utf8')).toBe(`${long}\n`);
  vi.stubEnv('PAGER', 'false');
  expect(await type('get a')).toContain(`${long}\nThe pager "false" failed`);
  for (const line of ['SUBSCRIBE news', 'exec SUBSCRIBE news']) {
    const [sink, stop] = [new Capture(), new AbortController()];
    const running = session.run(line, { sink, signal: stop.signal, terminal: TERMINAL });
    await eventually(() => expect(sink.text).toContain('2) news'));
    stop.abort();
    await running;
  }
});

test('an edit keeps the time to live, and a refused one stays in a file', async () => {
  const { clusters, type } = await open();
  const other = await clusters
    .open('default')
    .keys({ nodes: null, consistency: 'linearizable', timeoutMs: 5000 });
  const folder = temporaryFolder();
  vi.stubEnv('TMPDIR', folder);
  vi.stubEnv('TERM', 'xterm');
  vi.stubEnv('VISUAL', 'echo 2 >');
  await type('SET a 1 EX 1000');
  expect(await type('edit a')).toBe('OK\n');
  expect(await other.get('a')).toBe('2');
  expect(await other.send(['TTL', 'a'])).toBeGreaterThan(0);
  expect(await type('edit a')).toContain('You changed nothing');
  expect(readdirSync(folder)).toEqual([]);

  const kept = (output: string): string => readFileSync(/kept in (.*)/.exec(output)?.[1] ?? '', 'utf8');
  vi.stubEnv('VISUAL', 'echo mine >');
  expect(kept(await type('edit a', { lend: (work) => other.put('a', 'theirs').then(work) }))).toBe('mine\n');
  vi.stubEnv('VISUAL', '! echo aborted >');
  expect(kept(await type('edit a'))).toBe('aborted\n');
  expect(await other.get('a')).toBe('theirs');
  other.close();
});

test('under TERM=dumb, edit prefers EDITOR to VISUAL, and does not try vi', async () => {
  const { type } = await open();
  await type('SET a 1');
  for (const [TERM, EDITOR, VISUAL, output, value] of [
    ['dumb', 'echo line >', 'echo screen >', 'OK', 'line'],
    ['xterm', 'echo line >', 'echo screen >', 'OK', 'screen'],
    ['dumb', '', 'echo only >', 'OK', 'only'],
    ['dumb', '', '', 'export EDITOR=ed', 'only'],
  ]) {
    for (const [name, text] of Object.entries({ TERM, EDITOR, VISUAL })) vi.stubEnv(name, text);
    expect(await type('edit a')).toContain(output);
    expect(await type('get a')).toBe(`${value}\n`);
  }
});

test('every way to flush asks, with the cluster and the number of keys', async () => {
  const { ask, type } = await open();
  for (const line of ['.confirm-flush on', 'MSET a 1 b 2', 'SELECT 1', 'SET c 3']) await ask(line);
  for (const line of ['flushall async', '2 FLUSHALL', 'exec FLUSHALL', 'exec --at n2 -- FLUSHALL']) {
    const confirm = vi.fn(TERMINAL.confirm);
    expect(await type(line, { confirm }), line).toContain('Nothing was done');
    expect(confirm.mock.calls).toEqual([['Delete 3 keys in all databases of the cluster "default"? (y/N) ']]);
  }
  // The dashboard's command line has no terminal to ask on.
  expect(await ask('FLUSHDB')).toContain('Delete 1 key in database 1');
  expect(await ask('FLUSHDB')).toBe('OK\n');
  expect(await type('FLUSHALL', { confirm: async () => true })).toBe('OK\n');
  await ask('.confirm-flush off');
  expect(await type('FLUSHALL')).toBe('OK\n');
});

test('--db overrides the selected database for one command', async () => {
  const { ask, type } = await open();
  for (const line of ['SELECT 2', 'put place two', 'put place zero --db 0']) await ask(line);
  expect([await ask('get place --db 0'), await ask('get place')]).toEqual(['zero\n', 'two\n']);
  const confirm = vi.fn(async () => true);
  await ask('SELECT 0');
  await type('del --match place --db 2', { confirm });
  expect(confirm.mock.calls.join()).toContain('1 key in database 2 of cluster');
  expect(await ask('del place')).toBe('1\n');
});

test('del --match asks at the prompt', async () => {
  const { type } = await open();
  await type('MSET cache:1 a cache:2 b other c');
  expect(await type('del --match cache:*')).toContain('Nothing was done');
  await type('del --match cache:*', { confirm: async () => true });
  expect(await type('scan')).toBe('other\n');
});

test.each(['down --wipe', 'del --match a'])(
  '%s asks at the prompt, but not in a script or with --json',
  async (line) => {
    const { ask, type } = await open();
    await ask('SET a 1');
    const confirm = vi.fn(TERMINAL.confirm);
    expect(await type(line, { confirm })).toContain('Nothing was done');
    expect(await type(`--json ${line}`, { confirm })).toContain('CONFIRMATION_NEEDED');
    expect(await ask(line)).toContain('To confirm, pass --yes.');
    expect(confirm).toHaveBeenCalledOnce();
  },
);

test('a command that was interrupted asks no question', async () => {
  const { clusters, session } = await open();
  const [interrupt, backend] = [new AbortController(), clusters.open('default')];
  vi.spyOn(clusters, 'open').mockImplementation(() => {
    interrupt.abort();
    return backend;
  });
  const confirm = vi.fn(TERMINAL.confirm);
  const { exitCode } = await session.run('node remove n2', {
    signal: interrupt.signal,
    terminal: { confirm },
  });
  expect([exitCode, confirm.mock.calls]).toEqual([130, []]);
});

test('"conclave reset" asks to delete the keys, and "reset" alone says that it keeps them', async () => {
  const { type } = await open();
  const confirm = vi.fn(TERMINAL.confirm);
  expect(await type('conclave reset', { confirm })).toContain('Nothing was done');
  expect(confirm.mock.calls.join()).toContain('Delete all keys');
  expect(await type('reset')).toMatch(/type: conclave reset\nRESET\n$/);
});
