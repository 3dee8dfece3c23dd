/** The cases of the commands that write single keys. They run on the cluster of the main path. */
import { expect, test } from 'vitest';
import { commandLines } from '../command-lines.js';
import type { Conclave } from '../conclave.js';
import { runWithEditor } from './with-editor.js';

const HOUR_MS = 3_600_000;

export function testPut(conclave: Conclave): void {
  const { failure, json, output, run } = commandLines(conclave);
  const refused = { exit: 1, code: 'PRECONDITION_FAILED' };

  test('put replaces a value, and --json names the key', async () => {
    expect(await output('put grüße old')).toBe('OK\n');
    expect(await json('put grüße hällo')).toEqual({ key: 'grüße', written: true });
    expect(await json('exec GET grüße')).toEqual({ reply: 'hällo' });
    expect(await json('exec PTTL grüße')).toEqual({ reply: -1 });
  });

  test('put - stores every byte of standard input, and get returns them', async () => {
    const input = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
    expect(await run('put bytes -', { input })).toEqual({ code: 0, stdout: 'OK\n', stderr: '' });
    expect(await output('get bytes')).toBe(input.toString('latin1'));
    expect(await json('get bytes')).toEqual({ key: 'bytes', valueBase64: input.toString('base64') });
  });

  test('put --if-absent does not overwrite', async () => {
    await output('put owner me --if-absent');
    expect(await failure('put owner you --if-absent')).toMatchObject(refused);
    expect(await output('get owner')).toBe('me');
  });

  test('put --if-value replaces only that value', async () => {
    await output('put state öld');
    expect(await failure('put state wrong --if-value other')).toMatchObject(refused);
    expect(await failure('put state wrong --if-value', '')).toMatchObject(refused);
    await output('put state new --if-value öld');
    expect(await output('get state')).toBe('new');
  });

  test('put --ttl makes the key expire after that time, also with a condition', async () => {
    await output('put session a --ttl 10h --if-absent');
    expect(Number(await output('exec --raw PTTL session')) / HOUR_MS).toBeCloseTo(10, 1);
    await output('put session b --ttl 1ms');
    await expect.poll(async () => (await run('get session')).code).toBe(1);
    expect(await failure('put session c --ttl soon')).toMatchObject({ exit: 2, code: 'BAD_DURATION' });
  });
}

export function testDel(conclave: Conclave): void {
  const { failure, json, output } = commandLines(conclave);

  test('del deletes the named keys, and counts them as text and with --json', async () => {
    await output('exec MSET del:a 1 del:ö 2 del:c 3 del:kept 4');
    expect(await output('del del:a nothing del:ö')).toBe('2\n');
    expect(await json('del del:c')).toEqual({ deleted: 1 });
    expect(await output('del del:*')).toBe('0\n');
    expect(await output('scan del:')).toBe('del:kept\n');
  });

  test('del --match deletes what matches, but only with --yes', async () => {
    await output('exec MSET old:1 a old:2 b old:kept c');
    expect(await failure('del --match old:?')).toMatchObject({ exit: 2, code: 'CONFIRMATION_NEEDED' });
    expect(await output('del --match old:? --yes')).toBe('2\n');
    expect(await output('scan old:')).toBe('old:kept\n');
  });

  test('del --prefix takes its text literally, needs --yes, and refuses to be empty', async () => {
    await output('exec MSET p?:1 a p?:2 b px:kept c');
    expect(await failure('del --prefix p?:')).toMatchObject({ exit: 2, code: 'CONFIRMATION_NEEDED' });
    expect(await failure('del --yes --prefix', '')).toMatchObject({ exit: 2, code: 'BAD_PATTERN' });
    expect(await output('del --prefix p?: --yes')).toBe('2\n');
    expect(await output('get px:kept')).toBe('c');
  });

  test('del needs either keys or a pattern', async () => {
    for (const line of ['del', 'del a --match b', 'del a --prefix b', 'del --match a --prefix b'])
      expect(await failure(line)).toMatchObject({ exit: 2, code: 'USAGE' });
  });
}

export function testIncr(conclave: Conclave): void {
  const { failure, json, output } = commandLines(conclave);

  test('incr adds 1 or the amount of --by, and --json keeps a large number exact', async () => {
    expect(await output('incr visits')).toBe('1\n');
    expect(await json('incr visits --by -5')).toEqual({ key: 'visits', value: -4 });
    expect(await json('incr größe --by 9007199254740993')).toEqual({
      key: 'größe',
      value: '9007199254740993',
    });
  });

  test('incr rejects a value or an amount that is no number', async () => {
    await output('put text x');
    expect(await failure('incr text')).toMatchObject({ exit: 1 });
    expect(await failure('incr visits --by x')).toMatchObject({ exit: 2, code: 'BAD_NUMBER' });
  });
}

export function testEdit(conclave: Conclave): void {
  const { failure, output } = commandLines(conclave);

  test('edit stores what the editor has saved, in the database of --db', async () => {
    await output('put draft old --db 1');
    const outcome = await runWithEditor(conclave, ['edit', 'draft', '--db', '1'], 'echo er >>');
    expect(outcome).toEqual({ code: 0, stdout: 'OK\n', stderr: '' });
    expect(await output('get draft --db 1')).toBe('older');
  });

  test('edit --json says that nothing has changed', async () => {
    await output('put final old');
    const { stdout } = await runWithEditor(conclave, ['edit', 'final', '--json']);
    expect(JSON.parse(stdout)).toEqual({ key: 'final', changed: false });
  });

  test('edit needs a terminal', async () => {
    expect(await failure('edit final')).toMatchObject({ exit: 2, code: 'NEEDS_TERMINAL' });
  });
}

export function testExec(conclave: Conclave): void {
  const { failure, json, output } = commandLines(conclave);

  test('exec sends all arguments, including duplicates and dashes', async () => {
    expect(await output('exec -- PING')).toBe('PONG\n');
    expect(await output('exec -- SET SET --json')).toBe('OK\n');
    expect(await output('exec -- GET SET')).toBe('--json\n');
    expect(await json('exec MGET SET none')).toEqual({ reply: ['--json', null] });
  });

  test('exec prints the type of a reply, except with --raw or --json', async () => {
    expect(await output('exec EXISTS none')).toBe('(integer) 0\n');
    expect(await output('exec EXISTS none --raw')).toBe('0\n');
    expect(await json('exec EXISTS none')).toEqual({ reply: 0 });
  });

  test('exec fails with an unknown command, and does not take an unsupported one for a typo', async () => {
    expect(await failure('exec -- NOSUCH')).toMatchObject({ exit: 1, code: 'REFUSED' });
    expect(await failure('exec -- FCALL k v')).toMatchObject({
      exit: 1,
      message: expect.stringContaining('does not support'),
      hint: expect.stringContaining('conclave exec -- COMMAND LIST'),
    });
  });

  test('exec --at is answered by that node', async () => {
    for (const id of ['n1', 'n2', 'n3'])
      expect((await output(`exec --raw --at ${id} RAFT STATUS`)).split('\n', 2)).toEqual(['id', id]);
  });
}

export function testEvict(conclave: Conclave): void {
  const { failure, json, output } = commandLines(conclave);

  test('fault evict takes only the keys of --match, --prefix and --db', async () => {
    for (const db of [7, 8]) await output(`exec --db ${db} MSET e?:1 a ex:1 b`);
    for (const wrong of [
      ['--prefix', ''],
      ['--prefix', 'e', '--key', 'e*'],
    ])
      expect(await failure('fault evict --all', ...wrong)).toMatchObject({ exit: 2 });
    expect(await json('fault evict --all --prefix e?: --db 7')).toMatchObject({ fault: { evicted: 1 } });
    expect(await json('fault evict --all --match e?:1')).toMatchObject({ fault: { evicted: 3 } });
  });
}
