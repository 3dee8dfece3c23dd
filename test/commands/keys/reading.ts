/** The cases of the commands that read keys. They run on the cluster of the main path. */
import { readFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import { commandLines } from '../command-lines.js';
import type { Conclave } from '../conclave.js';
import { fileWith } from './files.js';

export function testGet(conclave: Conclave): void {
  const { failure, json, output, run } = commandLines(conclave);
  beforeAll(() => output('put wört hällo'));

  test('get prints the bare value, and with --json also the key', async () => {
    expect(Buffer.from(await output('get wört'), 'latin1').toString()).toBe('hällo');
    expect(await json('get wört')).toEqual({ key: 'wört', value: 'hällo' });
  });

  test('get fails for a missing key, but not for an empty value', async () => {
    expect(await failure('get absent')).toMatchObject({ exit: 1, code: 'KEY_NOT_FOUND' });
    expect(await run('get absent')).toEqual({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining('absent'),
    });
    await output('put empty', '');
    expect(await output('get empty')).toBe('');
  });

  test('get --limit cuts a collection short, and says so', async () => {
    await output('exec RPUSH list a b c');
    expect(await run('get list')).toEqual({ code: 0, stdout: 'a\nb\nc\n', stderr: '' });
    const { stderr, stdout } = await run('get list --limit 2 --json');
    const elements = [{ value: 'a' }, { value: 'b' }];
    expect(JSON.parse(stdout)).toEqual({ key: 'list', type: 'list', size: 3, elements });
    expect(stderr).toContain('2 of the 3 elements of the list; raise --limit');
  });

  test('get --at reads from any one node, fresh or stale', async () => {
    await output('put here yes');
    // A fresh read makes a node catch up, so the named nodes come first.
    for (const node of ['n1', 'n2', 'n3', 'leader', 'random']) {
      expect(await output(`get here --at ${node}`)).toBe('yes');
      expect(await output(`get here --at ${node} --consistency stale`)).toBe('yes');
    }
    expect(await failure('get here --at all')).toMatchObject({ exit: 2, code: 'ONE_NODE_ONLY' });
  });
}

export function testScan(conclave: Conclave): void {
  const { failure, json, output, run } = commandLines(conclave);
  beforeAll(() => output('exec MSET user:2 b user:1 a user* star users all'));

  test('scan lists the keys with a literal prefix in order', async () => {
    expect(await output('scan user')).toBe('user*\nuser:1\nuser:2\nusers\n');
    expect(await output('scan user*')).toBe('user*\n');
  });

  test('scan --prefix is the same as its argument', async () => {
    expect(await output('scan --prefix user*')).toBe('user*\n');
    expect(await failure('scan user --prefix user')).toMatchObject({ exit: 2, code: 'USAGE' });
  });

  test('scan --match takes a pattern in place of the prefix', async () => {
    expect(await output('scan --match u*r?')).toBe('user*\nusers\n');
    expect(await failure('scan user --match *')).toMatchObject({ exit: 2, code: 'USAGE' });
  });

  test('scan --values adds the values, also to --json', async () => {
    expect(await output('scan user: --values')).toBe('user:1\ta\nuser:2\tb\n');
    expect(await output('scan users --values --all')).toBe('users\tall\n');
    expect(await json('scan users --values')).toEqual({
      complete: true,
      items: [{ key: 'users', value: 'all' }],
    });
    await output('exec HSET cart tea 2');
    expect(await output('scan cart --values')).toBe('cart\thash\t1\ttea\t2\n');
  });

  test('scan --limit says whether it has left out keys', async () => {
    expect(await json('scan user: --limit 2')).toEqual({
      complete: true,
      items: [{ key: 'user:1' }, { key: 'user:2' }],
    });
    const { stderr, stdout } = await run('scan user --limit 3 --json');
    expect(JSON.parse(stdout)).toMatchObject({ complete: false, items: { length: 3 } });
    expect(stderr).toContain('There are more keys');
  });

  test('scan in a pipe, and scan --all, go beyond the 1000 keys of a terminal', async () => {
    const pairs = Array.from({ length: 1001 }, (_, key) => `${key} v`);
    await output('import', fileWith(`SELECT 2\nMSET ${pairs.join(' ')}\n`));
    expect(await json('scan --db 2')).toMatchObject({ complete: true, items: { length: 1001 } });
    expect(await json('scan --db 2 --all')).toMatchObject({ complete: true, items: { length: 1001 } });
    await output('exec --db 2 FLUSHDB');
  });
}

export function testWatch(conclave: Conclave): void {
  const { failure, json, output } = commandLines(conclave);
  /** A watch that misses its change would never end. */
  const watch = 'watch --time 20s';
  let revision: number;

  beforeAll(async () => {
    await output('exec MSET job first job:2 second');
    revision = await latestRevision(conclave);
    await output('del job:2');
  });

  test('watch --initial begins with the present value, and --json marks it', async () => {
    expect(await json(`${watch} job --initial --limit 1`)).toEqual({
      revision: expect.any(Number),
      type: 'put',
      key: 'job',
      value: 'first',
      initial: true,
    });
  });

  test('watch --from repeats the changes of a key, up to --limit', async () => {
    expect(await output(`${watch} job:2 --from ${revision} --limit 1`)).toMatch(
      /^\d+\tput\tjob:2\tsecond\n$/,
    );
  });

  test('watch --prefix follows all keys that begin with it', async () => {
    expect(await output(`${watch} --prefix job: --from ${revision} --limit 2`)).toMatch(
      /^\d+\tput\tjob:2\tsecond\n\d+\tdelete\tjob:2\n$/,
    );
  });

  test('watch --match leaves out the other keys, also of the initial ones', async () => {
    expect(await output(`${watch} --match j*2 --from ${revision} --limit 2`)).toMatch(
      /^\d+\tput\tjob:2\tsecond\n\d+\tdelete\tjob:2\n$/,
    );
    await output('exec MSET w*:1:age 3 w*:1:name kim');
    expect(await output(`${watch} --match w\\*:*:name --initial --limit 1`)).toMatch(/:name\tkim\n$/);
  });

  test('watch --time fails if too few changes have come by then', { timeout: 30_000 }, async () => {
    expect(await failure('watch job --limit 1 --time 10ms')).toMatchObject({
      exit: 1,
      code: 'TIMEOUT',
      message: expect.stringContaining('after 10 ms'),
    });
  });

  test('watch gives a change to a command, and fails with its exit code', async () => {
    const file = fileWith('');
    const line = `${watch} job --initial --limit 1 -- sh -c`;
    expect(await failure(line, 'cat > "$0"; exit 7', file)).toMatchObject({
      exit: 7,
      code: 'COMMAND_FAILED',
    });
    expect(readFileSync(file, 'utf8')).toBe('first');
  });
}

/** Each read of the history starts a process, so there is only one for each command. */
export function testAsOf(conclave: Conclave): void {
  const { json, output } = commandLines(conclave);
  let revision: number;

  beforeAll(async () => {
    await output('put price old --db 3');
    revision = await latestRevision(conclave);
    await output('put price new --db 3');
  });

  test('get --as-of reads an earlier value', async () => {
    expect(await json(`get price --db 3 --as-of ${revision}`)).toMatchObject({
      value: 'old',
      asOf: { revision },
    });
  });

  test('scan --as-of lists earlier values', async () => {
    expect(await json(`scan --values --db 3 --as-of ${revision}`)).toMatchObject({
      items: [{ key: 'price', value: 'old' }],
      asOf: { revision },
    });
  });

  test('export --as-of writes earlier values', async () => {
    const file = fileWith('');
    expect(await json(`export --prefix price --as-of ${revision}`, file)).toMatchObject({
      asOf: { revision },
    });
    expect(readFileSync(file, 'utf8')).toBe('SELECT 3\nSET price old\n');
  });
}

/** On a busy machine, `status` may give up on the leader. After a fresh read, any node knows of the latest write. */
async function latestRevision(conclave: Conclave): Promise<number> {
  const { output } = commandLines(conclave);
  await output('exec --at n1 GET none');
  return Number(/^commitindex\n(\d+)$/m.exec(await output('exec --at n1 --raw RAFT STATUS'))?.[1]);
}
