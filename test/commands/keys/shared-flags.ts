/** The cases of the flags that several commands on keys have. Each command passes them on by itself, so each is tried. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { commandLines } from '../command-lines.js';
import type { Conclave, Outcome } from '../conclave.js';
import { fileWith } from './files.js';
import { runWithEditor } from './with-editor.js';

/** Each has a line that succeeds if the key `k` holds a number, and that leaves it so. */
const AT_ONE_NODE = [
  'put k 1',
  'get k',
  'del none',
  'incr k',
  'scan k',
  'edit k',
  'exec GET k',
  'watch k --initial --limit 1',
];
/** `reset` comes last, because it deletes `k`. */
const ALL = [...AT_ONE_NODE, 'export FILE', 'import FILE', 'reset --yes'];

/** A command that ignores its flag may wait for ever. */
const BOUNDED = { timeout: 30_000 };

/** A title has only the name of the command, since other flags in it would count as tested. */
function named(lines: readonly string[]): [name: string, line: string][] {
  return lines.map((line) => [line.split(' ')[0] ?? '', line]);
}

function runLine(conclave: Conclave, line: string): Promise<Outcome> {
  const words = line.split(' ').map((word) => (word === 'FILE' ? fileWith('SET k 1 NX\n') : word));
  return words[0] === 'edit' ? runWithEditor(conclave, words) : conclave.run(words);
}

/** Changes a setting for the tests of the enclosing group. */
function changeSetting(conclave: Conclave, name: string, value: string): void {
  beforeAll(() => conclave.output('config', 'set', name, value));
  afterAll(() => conclave.output('config', 'reset', name));
}

export function testDatabase(conclave: Conclave): void {
  const { output } = commandLines(conclave);
  beforeAll(() => output('exec --db 5 MSET five found put 1 incr 1 del 1'));

  test.each(named(['get five', 'scan five --values', 'exec GET five', 'watch five --initial --limit 1']))(
    '%s --db reads that database',
    BOUNDED,
    async (_, line) => {
      expect(await output(`${line} --db 5`)).toContain('found');
    },
  );

  test.each([
    ['put', 'put put 2', '2\n'],
    ['incr', 'incr incr', '2\n'],
    ['del', 'del del', '\n'],
    ['exec', 'exec SET exec 2', '2\n'],
  ])('%s --db changes only that database', async (key, line, value) => {
    await output(`${line} --db 5`);
    expect(await output(`exec --raw --db 5 GET ${key}`)).toBe(value);
    expect(await output(`exec --raw GET ${key}`)).toBe('\n');
  });
}

export function testFence(conclave: Conclave): void {
  const { failure, output } = commandLines(conclave);
  let token: number;

  beforeAll(async () => {
    token = Number(await output('exec --raw LOCK ACQUIRE my:lock me 3600000'));
  });

  test.each([
    ['put', 'put fenced 2', '2\n'],
    ['incr', 'incr fenced', '2\n'],
    ['del', 'del fenced', '\n'],
    ['del with a pattern and', 'del --match fence? --yes', '\n'],
    ['exec', 'exec SET fenced 2', '2\n'],
  ])('%s --fence writes only with the token of the holder', async (_, line, value) => {
    await output('put fenced 1');
    expect(await failure(`${line} --fence my:lock:${token - 1}`)).toMatchObject({ exit: 1, code: 'FENCED' });
    expect(await output('get fenced')).toBe('1');
    await output(`${line} --fence my:lock:${token}`);
    expect(await output('exec --raw GET fenced')).toBe(value);
  });
}

/** The case of `exec` shows that the chosen node is the one that answers, and the others share that code. */
export function testAt(conclave: Conclave): void {
  test.each(named(AT_ONE_NODE))('%s --at must name a node of the cluster', BOUNDED, async (_, line) => {
    const { code, stdout } = await runLine(conclave, `${line} --at n9 --json`);
    expect({ exit: code, ...JSON.parse(stdout).error }).toMatchObject({
      exit: 2,
      code: 'UNKNOWN_NODE',
      hint: expect.stringContaining('n1, n2, n3'),
    });
  });
}

export function testCluster(conclave: Conclave): void {
  beforeAll(() => conclave.output('put', 'k', '1'));
  changeSetting(conclave, 'cluster', 'missing');

  test('a command without the flag looks for the cluster of the setting', async () => {
    expect(await conclave.failure('get', 'k')).toMatchObject({ exit: 2, code: 'UNKNOWN_CLUSTER' });
  });

  test.each(named(ALL))('%s --cluster overrides the setting', BOUNDED, async (_, line) => {
    expect(await runLine(conclave, `${line} --cluster default`)).toMatchObject({ code: 0 });
  });
}

/** Only one node may be running, and it must have the key `k` with the value `kept`. */
export function testStale(conclave: Conclave): void {
  test.each(named(['get k', 'scan k --values', 'exec GET k']))(
    '%s --consistency stale still reads',
    BOUNDED,
    async (_, line) => {
      expect(await runLine(conclave, `${line} --consistency stale`)).toMatchObject({
        code: 0,
        stdout: expect.stringContaining('kept'),
      });
    },
  );
}

/** No node may answer, since a refusal would end the wait too. */
export function testTimeout(conclave: Conclave): void {
  // This way, a test need not measure time, which a busy machine would distort.
  changeSetting(conclave, 'timeout', '1h');

  test.each(named(ALL))('%s --timeout ends the wait', BOUNDED, async (_, line) => {
    const outcome = await runLine(conclave, `${line} --timeout 20ms`);
    expect(outcome).toMatchObject({ code: 1, stdout: '', stderr: expect.stringContaining('has no quorum') });
  });
}
