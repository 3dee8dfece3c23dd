/** The cases of the commands that move keys to and from files. They run on the cluster of the main path. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { beforeAll, expect, test } from 'vitest';
import { temporaryFolder } from '../../temporary-folder.js';
import { commandLines } from '../command-lines.js';
import type { Conclave } from '../conclave.js';

/** The file is deleted after the test. */
export function fileWith(text: string): string {
  const file = join(temporaryFolder(), 'keys.redis');
  writeFileSync(file, text);
  return file;
}

export function testExport(conclave: Conclave): void {
  const { json, output } = commandLines(conclave);
  beforeAll(() => output('exec MSET item:2 b item:1 a items c'));

  test('export --prefix writes the keys that begin with it', async () => {
    const file = fileWith('');
    expect(await output('export --prefix item:', file)).toBe(`Exported 2 keys to ${file}.\n`);
    expect(readFileSync(file, 'utf8')).toBe('SET item:1 a\nSET item:2 b\n');
  });

  test('export --db writes only that database, and keeps its number', async () => {
    const file = fileWith('');
    await output('put item:9 z --db 9');
    await output('export --prefix item: --db 9', file);
    await output('del item:9 --db 9');
    expect(readFileSync(file, 'utf8')).toBe('SELECT 9\nSET item:9 z\n');
  });

  test('export --match writes the keys that match, and --json counts them', async () => {
    const file = fileWith('');
    expect(await json('export --match item?', file)).toMatchObject({ cluster: 'default', file, keys: 1 });
    expect(readFileSync(file, 'utf8')).toBe('SET items c\n');
  });
}

export function testImport(conclave: Conclave): void {
  const { failure, json, output } = commandLines(conclave);

  test('import adds to the keys that exist', async () => {
    await output('put stock 1');
    const file = fileWith('INCR stock\nINCR stock\n');
    expect(await output('import', file)).toBe(`Loaded 2 commands from ${file}.\n`);
    expect(await output('get stock')).toBe('3');
  });

  test('import asks before an export replaces newer keys, also from standard input', async () => {
    await output('import', fileWith('SELECT 5\nSET balance 10\nHSET account name Ann\n'));
    const file = fileWith('');
    await output('export --db 5', file);
    await output('import --yes', fileWith('SELECT 5\nSET balance 99\nHSET account plan paid\n'));
    const question = expect.stringContaining('2 keys of "default" (such as account)');
    expect(await failure('import', file)).toMatchObject({ code: 'CONFIRMATION_NEEDED', message: question });
    expect(await conclave.run(['import', '-'], { input: gzipSync(readFileSync(file)) })).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('2 keys'),
    });
    expect(await output('get balance --db 5')).toBe('99');
    await output('import --yes', file);
    expect(await output('get balance --db 5')).toBe('10');
    await output('exec --db 5 FLUSHDB');
  });

  test('import asks before a flush, and before a command stores its result in a key that exists', async () => {
    await output('import', fileWith('SELECT 5\nFLUSHDB\nSADD kept a\nSADD other b\n'));
    const count = async (text: string) =>
      /deletes (\d+) key/.exec((await failure('import', fileWith(text))).message)?.[1];
    expect(await count('SELECT 5\nFLUSHDB\nDEL kept\n')).toBe('2');
    expect(await count('SELECT 5\nSUNIONSTORE kept other\n')).toBe('1');
    expect(Number(await count('SELECT 6\nFLUSHALL\n'))).toBeGreaterThanOrEqual(2);
    await output('exec --db 5 FLUSHDB');
  });

  test('import counts a replaced key once, and neither SET with NX nor a key of another database', async () => {
    await output('put twice 1');
    const harmless = 'SET twice 2 NX\nSELECT 6\nSET twice 2\nDEL twice\nSELECT 0\n';
    const { message } = await failure('import', fileWith(`${harmless}mset twice 3 new 3\nUNLINK twice\n`));
    expect(message).toContain('1 key of "default" (twice)');
    await output('import', fileWith(harmless));
    expect(await output('get twice')).toBe('1');
  });

  test('import loads a file with a wrong line only with --skip-invalid, and --json counts the lines', async () => {
    const file = fileWith('INCR loads\nNOSUCH\n');
    expect(await failure('import', file)).toMatchObject({ exit: 2, code: 'BAD_DATA' });
    expect(await json('import --skip-invalid', file)).toMatchObject({
      cluster: 'default',
      commands: 1,
      skipped: 1,
    });
    expect(await output('get loads')).toBe('1');
  });
}

export function testReset(conclave: Conclave): void {
  const { failure, json, output } = commandLines(conclave);

  test('reset deletes all keys, but only with --yes', async () => {
    await output('put doomed yes');
    expect(await failure('reset')).toMatchObject({ exit: 2, code: 'CONFIRMATION_NEEDED' });
    expect(await output('get doomed')).toBe('yes');
    expect(await output('reset --yes')).toBe('Deleted all keys of cluster "default".\n');
    expect(await output('scan')).toBe('');
  });

  test('reset --data loads each file, one with a wrong line only with --skip-invalid, and --json lists them', async () => {
    const data = ['--data', fileWith('SET a 1\n'), '--data', fileWith('SET b 2\nNOSUCH\n')];
    expect(await failure('reset --yes', ...data)).toMatchObject({ exit: 2, code: 'BAD_DATA' });
    expect(await json('reset --yes --skip-invalid', ...data)).toMatchObject({
      cluster: 'default',
      loaded: [{ skipped: 0 }, { skipped: 1 }],
    });
    expect(await output('scan --values')).toBe('a\t1\nb\t2\n');
  });
}
