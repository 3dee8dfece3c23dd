/** `conclave repl` without a terminal, on a real cluster: -e, files, pipes, JSON, exit codes. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { Conclave, type Outcome } from './conclave.js';

let conclave: Conclave;

beforeAll(async () => {
  conclave = new Conclave();
  // A test needs a time without a leader, which the adaptive heartbeat would end at once.
  await conclave.output('up', '--no-adaptive-heartbeat');
});

afterAll(() => conclave.remove());

const execute = (...lines: string[]): Promise<Outcome> =>
  conclave.run(['repl', ...lines.flatMap((line) => ['-e', line])]);
const pipe = (input: string, ...flags: string[]): Promise<Outcome> =>
  conclave.run(['repl', ...flags], { input });
/** Parses each line as one JSON value. */
const values = (outcome: Outcome): unknown[] =>
  Buffer.from(outcome.stdout, 'latin1')
    .toString()
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));

test('-e runs conclave and Redis commands in order', async () => {
  const outcome = await execute('put a 1', 'get a', '3 incr a', 'SET b "two words"', 'get b', 'MGET a b');
  expect(outcome).toMatchObject({ code: 0, stderr: '' });
  expect(outcome.stdout).toBe('OK\n1\n2\n3\n4\nOK\ntwo words\n1) 4\n2) two words\n');
});

test('a pipe is read to its end, including a last line without a line break', async () => {
  const outcome = await pipe('put piped 1\n\n  # a remark\r\nget piped\r\nincr piped');
  expect(outcome).toMatchObject({ code: 0, stderr: '', stdout: 'OK\n1\n2\n' });
  expect(await pipe('')).toMatchObject({ code: 0, stdout: '', stderr: '' });
});

test('a file runs like a pipe, and errors name the line', async () => {
  const file = join(conclave.home.folder, 'lines.txt');
  writeFileSync(file, 'put filed 1\nget filed\nget missing\nget filed\n');
  const outcome = await conclave.run(['repl', '--file', file]);
  expect(outcome).toMatchObject({ code: 1, stdout: 'OK\n1\n' });
  expect(outcome.stderr).toBe(`Error: There is no key missing.\nThe error is in line 3 of ${file}.\n`);
  expect(await conclave.failure('repl', '-f', '/nowhere.txt')).toMatchObject({
    exit: 2,
    code: 'NO_SUCH_FILE',
  });
});

test('an error ends the REPL with exit code 1', async () => {
  const outcome = await execute('SET text x', 'INCR text', 'put after 1');
  expect(outcome).toMatchObject({ code: 1, stdout: 'OK\n' });
  expect(outcome.stderr).toMatch(/^Error: /);
  expect(outcome.stderr).not.toMatch(/^ +at /m);
});

test('--keep-going continues after errors, but exits with code 1', async () => {
  const outcome = await pipe('get missing\nput kept 1\nget kept\n', '--keep-going');
  expect(outcome).toMatchObject({ code: 1, stdout: 'OK\n1\n' });
  expect(await pipe('put kept 2\n', '--keep-going')).toMatchObject({ code: 0 });
});

test('--json prints one value per line, including errors', async () => {
  const input =
    'put j "ü\\n"\nget j\nget missing\nGET j\nINCR j\nnonsense\nget "\nstatus\nleader\n.timer\nhelp get\n';
  const outcome = await pipe(input, '--json', '-k');
  expect(outcome).toMatchObject({ code: 1, stderr: '' });
  const error = (code: string): unknown => ({ error: expect.objectContaining({ code }) });
  expect(values(outcome)).toEqual([
    { key: 'j', written: true },
    { key: 'j', value: 'ü\n' },
    error('KEY_NOT_FOUND'),
    { reply: 'ü\n' },
    error('REFUSED'),
    error('UNKNOWN_COMMAND'),
    error('UNBALANCED_QUOTES'),
    expect.objectContaining({ cluster: 'default', quorum: true }),
    { leader: expect.stringMatching(/^n\d$/), term: expect.any(Number) },
    { timer: 'off' },
    { help: expect.stringContaining('Print the value of a key.') },
  ]);
});

test('a pipe gets no colours and no prompt, even with FORCE_COLOR', async () => {
  const outcome = await conclave.run(['repl'], {
    input: 'status\nhelp\nnonsense\n',
    env: { FORCE_COLOR: '1' },
  });
  expect(outcome.stdout + outcome.stderr).not.toContain('\u001b');
});

test('settings apply to later commands, and flags override them', async () => {
  const { nodes }: ClusterStatus = await conclave.json('status');
  const follower = nodes.find((node) => node.role === 'follower')?.id ?? '';
  const outcome = await execute(
    `.at ${follower}`,
    'GET a',
    'RAFT STATUS',
    'exec --at leader -- RAFT STATUS',
    '.at any',
    '.consistency stale',
    '.consistency',
    '.mode raw',
    'MGET a missing b',
    '.timer on',
    'PING',
  );
  expect(outcome.code).toBe(0);
  expect(outcome.stdout).toMatch(new RegExp(`id: ${follower}\n[^]*role: follower[^]*role: leader`));
  expect(outcome.stdout).toContain('consistency stale\n4\n\ntwo words\nPONG\n');
  expect(outcome.stderr).toContain(`at ${follower}\n`);
  expect(outcome.stderr).toMatch(/\(\d.* m?s\)\n$/);
});

test('invalid settings are rejected', async () => {
  const refused = [
    ['.at n9', 'UNKNOWN_NODE'],
    ['.mode tables', 'BAD_CHOICE'],
    ['.consistency some', 'BAD_CHOICE'],
    ['.timeout never', 'BAD_DURATION'],
    ['.cluster ../x', 'BAD_CLUSTER_NAME'],
    ['.timr on', 'UNKNOWN_SETTING'],
    ['.timer on off', 'USAGE'],
    ['.output /nowhere/file', 'FILE_NOT_WRITABLE'],
  ];
  const outcome = await pipe(refused.map(([line]) => `${line}\n`).join(''), '--json', '-k');
  expect(values(outcome)).toEqual(refused.map(([, code]) => ({ error: expect.objectContaining({ code }) })));
});

test('.output writes answers to a file until it is reset; errors stay on standard error', async () => {
  const file = join(conclave.home.folder, 'answers.txt');
  const outcome = await pipe(
    `get a\n.output ${file}\nget a\nget missing\nget b\n.output screen\nget b\n`,
    '-k',
  );
  expect(outcome.stdout).toBe('4\ntwo words\n');
  expect(outcome.stderr).toContain('There is no key missing');
  expect(readFileSync(file, 'utf8')).toBe('4\ntwo words\n');
});

test('a transaction accepts only Redis commands, and is discarded if its connection is lost', async () => {
  const done = await execute('MULTI', 'set t 1', 'incr t', 'get t', 'exec', 'get t');
  expect(done).toMatchObject({
    code: 0,
    stdout: 'OK\nQUEUED\nQUEUED\nQUEUED\n1) OK\n2) (integer) 2\n3) 2\n2\n',
  });
  const refused = await pipe('MULTI\nput t 5\nset t 6\nDISCARD\nget t\n', '-k');
  expect(refused).toMatchObject({ code: 1, stdout: 'OK\nQUEUED\nOK\n2\n' });
  const lost = await pipe(
    '.at leader\nMULTI\nset t 7\nkill leader\nset t 8\nset t 8\nexec\nstart all\n.at any\nwait --for healthy\nget t\nSET t 9\n',
    '-k',
    // An election takes up to 6 s here, and a split vote as long again.
    '--timeout',
    '60s',
  );
  expect(lost.stderr).toContain('with it the transaction. None of its commands were run');
  expect(lost.stdout).toMatch(/\n2\nOK\n$/);
});

test('SELECT applies to later Redis commands', async () => {
  const outcome = await execute(
    'SELECT 3',
    'SET only-there 1',
    'GET only-there',
    'SELECT 0',
    'EXISTS only-there',
  );
  expect(outcome).toMatchObject({ code: 0, stdout: 'OK\nOK\n1\nOK\n(integer) 0\n' });
});

test('short names work, and typos get suggestions', async () => {
  const known = await execute('pause n1', 'resume n1', 'leader', 'help kill', 'help SETNX', 'help settings');
  expect(known.code).toBe(0);
  for (const help of ['conclave node kill SELECTOR', 'SETNX key value', '.consistency linearizable|stale']) {
    expect(known.stdout).toContain(help);
  }
  const { stderr } = await pipe('statsu\nhelp statsu\ndemo\n', '-k');
  for (const hint of ['Did you mean "status"?', 'Did you mean "help status"?', 'conclave demo']) {
    expect(stderr).toContain(hint);
  }
});

test('commands in the REPL cannot read standard input', async () => {
  const { stderr } = await pipe('put a -\ncheck -\nring lookup -\ndown --wipe\n', '-k');
  expect(stderr.match(/Commands cannot read standard input here/g)).toHaveLength(3);
  expect(stderr).toContain('--yes');
});

test('ring commands use the cluster or the given nodes', async () => {
  const { code, stdout } = await execute('ring', 'ring diff --nodes a,b,c --add d', 'ring lookup user:1');
  expect([code, stdout]).toEqual([0, expect.stringMatching(/user:1.*n[123]/s)]);
  const outcome = await pipe('ring lookup x y --nodes a,b,c\n', '--json');
  expect(values(outcome)).toMatchObject([{ key: 'x' }, { key: 'y' }]);
});

test('without a cluster, commands fail until one is started', async () => {
  const outcome = await conclave.run([
    'repl',
    '-c',
    'second',
    '-k',
    '-e',
    'get a',
    '-e',
    'GET a',
    '-e',
    'up --nodes 1',
    '-e',
    'put a 1',
    '-e',
    'GET a',
    '-e',
    'down --wipe --yes',
  ]);
  expect(outcome.code).toBe(1);
  expect(outcome.stderr.match(/There is no cluster "second"/g)).toHaveLength(2);
  expect(outcome.stdout).toMatch(/OK\n1\n.*Its data is deleted/s);
});

test('a lost majority is reported, and the REPL continues', async () => {
  const outcome = await pipe(
    'kill leader\nkill random\nget a\nGET a\nstart all\nwait --for leader\nget a\n',
    '-k',
    '--timeout',
    '20s',
  );
  expect(outcome.code).toBe(1);
  expect(outcome.stderr).toContain('No leader; waiting for one …');
  expect(outcome.stderr).toMatch(/no leader|quorum|majority/i);
  expect(outcome.stdout).toMatch(/\n4\n$/);
});
