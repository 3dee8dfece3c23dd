/** `conclave run` and `conclave env`: a cluster in the environment of other programs. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Conclave, type Outcome } from './conclave.js';

const RUN = fileURLToPath(new URL('../../bin/run.js', import.meta.url));

const ONE_NODE = ['--nodes', '1', '--no-endpoint'];

let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave();
});

afterEach(() => conclave.remove());

/** Runs `conclave run` with these words in a process of its own. */
function run(...words: string[]): Promise<Outcome> {
  return conclave.start(['run', ...words]).outcome;
}

/** Runs a program in JavaScript with nothing but one node. */
function runProgram(source: string): Promise<Outcome> {
  return run(...ONE_NODE, '--', process.execPath, '-e', source);
}

test('a command finds the cluster in its environment, which is gone afterwards', async () => {
  const source = `
    const { execFileSync } = require('node:child_process');
    const { REDIS_HOST, REDIS_PORT } = process.env;
    const socket = require('node:net').connect(REDIS_PORT, REDIS_HOST, () => socket.write('SET a b\\r\\n'));
    socket.on('data', (reply) => {
      const variables = JSON.parse(execFileSync(process.execPath, [${JSON.stringify(RUN)}, 'env', '--json']));
      const isSame = Object.entries(variables).every(([name, value]) => process.env[name] === value);
      console.log(JSON.stringify({ ...variables, reply: String(reply).trim(), isSame }));
      process.exit(7);
    });`;
  const { code, stderr, stdout } = await run('--', process.execPath, '-e', source);
  expect([code, stderr]).toEqual([7, '']);
  const found = JSON.parse(stdout);
  const address = `${found.REDIS_HOST}:${found.REDIS_PORT}`;
  expect(found.CONCLAVE_NODES.split(',')).toHaveLength(3);
  expect(found.CONCLAVE_NODES).not.toContain(address);
  expect(found).toMatchObject({ REDIS_URL: `redis://${address}`, reply: '+OK', isSame: true });
  expect(found).toMatchObject({ CONCLAVE_CLUSTER: 'run', CONCLAVE_HOME: conclave.home.folder });
  expect([conclave.pids(), existsSync(conclave.home.clustersFolder)]).toEqual([[], false]);
});

test('with --no-endpoint, a command gets the address of the first node', async () => {
  const { stdout } = await runProgram('console.log(process.env.REDIS_URL, process.env.CONCLAVE_NODES)');
  expect(stdout).toMatch(/^redis:\/\/(\S+) \1\n$/);
});

test('the exit code is that of the command, of its signal, or of a shell that cannot run it', async () => {
  expect(await runProgram("process.kill(process.pid, 'SIGKILL')")).toMatchObject({ code: 128 + 9 });
  expect(await run(...ONE_NODE, '--', 'no-such-program')).toMatchObject({
    code: 127,
    stdout: '',
    stderr: expect.stringMatching(/^Error: There is no command "no-such-program"\.\n\S/),
  });
  const { code, stdout } = await run(...ONE_NODE, '--json', '--', conclave.home.folder);
  expect([code, JSON.parse(stdout).error.code]).toEqual([126, 'COMMAND_NOT_EXECUTABLE']);
});

test('words after the first "--" belong to the command, and its output is never JSON', async () => {
  const print = 'console.log(process.argv.slice(1).join())';
  const words = [...ONE_NODE, '--json', '--', process.execPath, '-e', print, 'a', '--', '--json', '-c'];
  expect(await run(...words)).toEqual({ code: 0, stdout: 'a,--,--json,-c\n', stderr: '' });
});

test('signals reach the command, which decides when to end', async () => {
  const source = `
    for (const signal of ['SIGINT', 'SIGHUP', 'SIGTERM']) {
      process.on(signal, () => { console.log(signal); if (signal === 'SIGTERM') process.exit(3); });
    }
    setInterval(() => {}, 1000);
    console.log('ready');`;
  const { child, outcome } = conclave.start(['run', ...ONE_NODE, '--', process.execPath, '-e', source]);
  for (const signal of ['SIGINT', 'SIGHUP', 'SIGTERM'] as const) {
    if (child.stdout !== null) await once(child.stdout, 'data');
    child.kill(signal);
  }
  expect(await outcome).toEqual({ code: 3, stdout: 'ready\nSIGINT\nSIGHUP\nSIGTERM\n', stderr: '' });
  expect(conclave.pids()).toEqual([]);
});

test('an interruption during the start deletes the cluster', async () => {
  // The nodes take a minute to load, so the signal cannot come too late.
  const hang = 'await new Promise((resolve) => setTimeout(resolve, 60_000))';
  const env = { CONCLAVE_NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(hang)}` };
  const { child, outcome } = conclave.start(['run', '--', 'echo', 'ran'], { env });
  await expect.poll(() => conclave.pids().length).toBeGreaterThan(0);
  child.kill('SIGINT');
  expect(await outcome).toMatchObject({ code: 130, stdout: '' });
  expect([conclave.pids(), existsSync(conclave.home.clustersFolder)]).toEqual([[], false]);
});

test('a killed conclave takes its cluster along', async () => {
  const { child, outcome } = conclave.start([
    'run',
    '--nodes',
    '1',
    '--',
    'sh',
    '-c',
    'echo ready; exec sleep 600',
  ]);
  if (child.stdout !== null) await once(child.stdout, 'data');
  child.kill('SIGKILL');
  await outcome;
  await expect.poll(() => [conclave.pids(), existsSync(conclave.home.clustersFolder)]).toEqual([[], false]);
});

test('a command may itself run a command with another cluster', async () => {
  const print = 'console.log(process.env.CONCLAVE_CLUSTER, process.env.CONCLAVE_NODES.split(",").length)';
  const inner = [process.execPath, RUN, 'run', '--', process.execPath, '-e', print];
  expect(await run(...ONE_NODE, '--', ...inner)).toEqual({ code: 0, stdout: 'run-2 3\n', stderr: '' });
  expect([conclave.pids(), existsSync(conclave.home.clustersFolder)]).toEqual([[], false]);
});

test.each([
  ['through conclave gets no note', `"$0" "$1" node kill n1`, /^$/],
  [
    'by hand gets a note',
    `kill -9 $("$0" -p "require('$CONCLAVE_HOME/clusters/run/n1/process.json').pid")`,
    /^Note: n1 ended/,
  ],
])('a node that is killed %s', async (_, kill, note) => {
  const wait = `until "$0" "$1" status 2>&1 | grep -q crashed; do :; done`;
  const { stderr } = await run(
    '--nodes',
    '1',
    '--',
    'sh',
    '-c',
    `${kill} 2>&1; ${wait}`,
    process.execPath,
    RUN,
  );
  expect(stderr).toMatch(note);
});
