/** Closed pipes, full disks, signals, and control characters in values. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import { terminalTest } from '../ui/terminal/terminal-test.js';
import { Conclave } from './conclave.js';

const RUN = fileURLToPath(new URL('../../bin/run.js', import.meta.url));
const RED = '\u001b[31mred';

let conclave: Conclave;

beforeAll(async () => {
  conclave = new Conclave();
  await conclave.output('up');
  await conclave.output('put', 'red', RED);
});

afterAll(() => conclave.remove());

/** Runs a line of bash with `conclave` as a command. */
function shell(line: string): Promise<{ stdout: string; stderr: string }> {
  const script = `conclave() { "${process.execPath}" "${RUN}" "$@"; }; ${line}`;
  const child = spawn('bash', ['-c', script], {
    env: { ...process.env, CONCLAVE_HOME: conclave.home.folder },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  return new Promise((resolve, reject) => {
    let [stdout, stderr] = ['', ''];
    child.stdout.on('data', (chunk) => {
      stdout += chunk;
    });
    child.stderr.on('data', (chunk) => {
      stderr += chunk;
    });
    child.on('error', reject);
    child.on('close', () => resolve({ stdout, stderr }));
  });
}

test('trace prints no table into a pipe', async () => {
  await conclave.output('exec', 'HSET', 'traced', 'name', 'ada');
  const { stdout } = await shell('conclave trace -- HGETALL traced');
  await conclave.output('del', 'traced');
  expect(stdout).toContain('name: ada');
  expect(stdout).not.toContain('FIELD');
});

test.each([
  ['yes PING | conclave repl | head -1', 'PONG'],
  ['yes put key value | conclave repl | head -1', 'OK'],
  ['yes PING | conclave repl --json | head -1', '{"reply":"PONG"}'],
  ['seq 1000000 | conclave ring lookup - --nodes a,b | head -1 | cut -f 1', '1'],
  ['conclave sim replay 1 --all | head -1 | wc -l', '1'],
  ['conclave events --count 10000 | head -1 | wc -l', '1'],
  ['conclave scan | head -c 0', ''],
])('%s: a closed pipe is not an error', async (line, first) => {
  const { stdout, stderr } = await shell(`${line}; echo "exit codes \${PIPESTATUS[@]}"`);
  const [shown, codes] = stdout.startsWith('exit codes') ? ['', stdout] : stdout.split('\n');
  expect(stderr).toBe('');
  expect(shown).toBe(first);
  // "yes" and "seq" are ended by SIGPIPE, unlike conclave.
  expect(codes?.trim()).toMatch(/^exit codes (141 |0 )*0$/);
});

test('no line of a script runs after the one that finds its output closed', async () => {
  // The script begins only once the reader has closed its end.
  const gate = join(conclave.home.folder, 'gate');
  const script = `{ cat ${gate}; printf 'INCR unread\\nINCR unread\\nINCR unread\\n'; }`;
  await shell(`mkfifo ${gate}; ${script} | conclave repl | { exec <&-; : > ${gate}; }`);
  expect(await conclave.output('get', 'unread')).toBe('1');
  await conclave.output('del', 'unread');
});

test('a script waits for a slow reader, which gets answers and errors in their order', async () => {
  await conclave.output('exec', 'SETRANGE', 'wide', '999999', 'x');
  const script = `printf 'get wide\\nINCR passed\\nget missing\\nget wide\\nget missing\\n'`;
  const reader = `head -c 1 >/dev/null; conclave exec --raw EXISTS passed; tr -d '\\0'`;
  const { stdout } = await shell(`${script} | conclave repl -k 2>&1 | { ${reader}; }`);
  const error = (line: number): string =>
    `Error: There is no key missing.\nThe error is in line ${line} of standard input.\n`;
  expect(stdout).toBe(`0\nx\n(integer) 1\n${error(3)}x\n${error(5)}`);
  await conclave.output('del', 'wide', 'passed');
});

test('an earlier error still sets the exit code when the pipe is closed', async () => {
  const { stdout } = await shell(
    `{ echo get nothing; yes PING; } | conclave repl -k 2>/dev/null | head -1; echo "\${PIPESTATUS[1]}"`,
  );
  expect(stdout).toBe('PONG\n1\n');
});

test.each([
  '--help',
  '--version',
  'status',
  'get red',
  'scan --json',
  'nothing --json',
  'get nothing --json',
  'ring show --nodes 3',
  'events --count 10000',
  'events --follow',
  'logs --follow',
  'status --watch',
  'dash',
  'demo --text',
  'sim --seed 1 --runs 1 --time 1s',
  'repl -e PING -e PING',
])('%s: a failed write to standard output is reported once', async (command) => {
  const { stdout, stderr } = await shell(`conclave ${command} > /dev/full; echo $?`);
  expect(stderr).toBe('Error: Cannot write to standard output: no space left on the device.\n');
  expect(stdout).toBe(command.startsWith('nothing') ? '2\n' : '1\n');
  expect(conclave.pids()).toHaveLength(3);
});

test('streaming commands also report a failed write once', async () => {
  const lookup = `yes key | conclave ring lookup - --nodes a,b > /dev/full; echo "\${PIPESTATUS[1]}"`;
  for (const line of [lookup, `yes PING | conclave repl > /dev/full; echo "\${PIPESTATUS[1]}"`]) {
    const { stdout, stderr } = await shell(line);
    expect(stderr).toBe('Error: Cannot write to standard output: no space left on the device.\n');
    expect(stdout).toBe('1\n');
  }
});

test('a failed write to standard error does not change the output or exit code', async () => {
  const codeOf = async (line: string): Promise<string> => {
    const { stdout, stderr } = await shell(`${line} 2> /dev/full; echo $?`);
    expect(stderr).toBe('');
    return stdout;
  };
  expect(await codeOf('conclave get nothing')).toBe('1\n');
  expect(await codeOf('conclave nothing')).toBe('2\n');
  expect(await codeOf('conclave scan --limit 1')).toBe('red\n1\n');
});

test('errors name the file that cannot be written', async () => {
  for (const args of [
    ['trace', '--svg', '/dev/full', '--', 'get', 'red'],
    ['repl', '-e', '.output /dev/full', '-e', 'PING'],
  ]) {
    const { code, stderr } = await conclave.run(args);
    expect(stderr).toMatch(/\/dev\/full/);
    expect(stderr).not.toMatch(/\n {4}at /);
    expect(code).toBe(1);
  }
});

// One handler serves the three signals, so each command gets one of them.
test.each<[NodeJS.Signals, string, number]>([
  ['SIGINT', 'logs -f', 130],
  ['SIGTERM', 'events -f', 143],
  ['SIGHUP', 'status --watch', 129],
  ['SIGTERM', 'dash', 143],
  ['SIGHUP', 'repl', 129],
])('%s ends the endless command %s with exit code %i', async (signal, command, code) => {
  const { child, outcome } = conclave.start(
    command.split(' '),
    command === 'repl' ? { input: 'logs -f\n' } : {},
  );
  await new Promise<void>((resolve) => child.stdout?.once('data', () => resolve()));
  child.kill(signal);
  expect(await outcome).toMatchObject({ code });
});

test('values are written to a pipe unchanged', async () => {
  expect((await conclave.run(['get', 'red'])).stdout).toBe(RED);
  expect((await conclave.run(['repl', '-e', 'get red'])).stdout).toBe(`${RED}\n`);
  const file = join(conclave.home.folder, 'answers');
  await conclave.output('repl', '-e', `.output ${file}`, '-e', 'get red');
  expect(readFileSync(file, 'utf8')).toBe(`${RED}\n`);
});

test('events can be filtered by type and node', async () => {
  await conclave.output('repl', '-e', '200 INCR events');
  const types = async (...args: string[]): Promise<string[]> => {
    const events: ReadonlyArray<{ type: string }> = await conclave.json('events', ...args);
    return [...new Set(events.map(({ type }) => type))].sort();
  };
  expect(await types()).toEqual(expect.arrayContaining(['commitAdvanced', 'nodeStarted', 'roleChanged']));
  expect(await types('--type', 'roleChanged', '--type', 'nodeStarted')).toEqual([
    'nodeStarted',
    'roleChanged',
  ]);
  expect(await types('--type', 'commitAdvanced', '--count', '5')).toEqual(['commitAdvanced']);
  const ofOne: ReadonlyArray<{ node: string }> = await conclave.json('events', 'n2');
  expect(new Set(ofOne.map(({ node }) => node))).toEqual(new Set(['n2']));
  expect(await conclave.failure('events', '--type', 'roleChange')).toMatchObject({
    exit: 2,
    hint: expect.stringContaining('roleChanged'),
  });
  expect(await conclave.output('events', '--text', '--type', 'nodeStarted')).toMatch(
    /^(\d\d:\d\d:\d\d\.\d{3} {2}n\d started.*\n){3}$/,
  );
});

terminalTest('escape sequences in values are quoted on a terminal', async () => {
  for (const args of [
    ['get', 'red'],
    ['repl', '-e', 'get red'],
    ['exec', '--', 'GET', 'red'],
    ['scan', '--values'],
  ]) {
    const terminal = new PseudoTerminal(args, { env: { CONCLAVE_HOME: conclave.home.folder } });
    try {
      await terminal.waitFor(/"\\x1b\[31mred"/);
      expect(await terminal.exited).toBe(0);
    } finally {
      await terminal.close();
    }
  }
});

terminalTest('get and exec decode a value on a terminal, but not in a pipe', async () => {
  const stored = btoa('{"id":7}');
  await conclave.output('put', 'encoded', stored);
  for (const args of [
    ['get', 'encoded'],
    ['exec', 'GET', 'encoded'],
  ]) {
    expect((await conclave.output(...args)).trim()).toBe(stored);
    const terminal = new PseudoTerminal(args, { env: { CONCLAVE_HOME: conclave.home.folder } });
    try {
      await terminal.waitFor('(base64, JSON) {');
      expect(await terminal.exited).toBe(0);
    } finally {
      await terminal.close();
    }
  }
});
