/** A command behaves under `run` as it does without: signals, what it inherits, and exit codes. */
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { identityOf } from '../../src/base/process/process-identity.js';
import { eventually } from '../eventually.js';
import { ctrl, hasPseudoTerminal, PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import { Conclave } from './conclave.js';

const RUN = ['run', '--nodes', '1', '--no-endpoint', '--'];
const isLinux = process.platform === 'linux';
const LISTENER = `
  const seen = [];
  for (const name of ['INT', 'HUP', 'TERM', 'ALRM', 'USR1', 'CONT']) {
    process.on('SIG' + name, () => console.log('got', seen.push(name)));
  }
  process.on('SIGUSR2', () => { console.log('all: ' + seen + '.'); process.exit(5); });
  setInterval(() => {}, 1000);
  console.log('ready');`;

let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave();
});

afterEach(() => conclave.remove());

test.runIf(hasPseudoTerminal)(
  'a signal arrives once, be it to the pid, to the group or from a key',
  async () => {
    const options = { env: { CONCLAVE_HOME: conclave.home.folder }, hasJobControl: true };
    const terminal = new PseudoTerminal([...RUN, process.execPath, '-e', LISTENER], options);
    onTestFinished(() => terminal.close());
    await terminal.waitFor('ready');
    const names = ['INT', 'HUP', 'TERM', 'ALRM', 'USR1'];
    let count = 0;
    for (const target of [terminal.pid, -terminal.pid]) {
      for (const name of names) {
        process.kill(target, `SIG${name}`);
        count += 1;
        await terminal.waitFor(`got ${count}`);
      }
    }
    terminal.send(ctrl('z'));
    await terminal.waitFor('the shell has the terminal');
    terminal.press('enter');
    await terminal.waitFor(`got ${count + 1}`);
    terminal.send(ctrl('c'));
    await terminal.waitFor(`got ${count + 2}`);
    process.kill(terminal.pid, 'SIGUSR2');
    expect(await terminal.exited).toBe(5);
    expect(terminal.screen).toContain(`all: ${names},${names},CONT,INT.`);
  },
);

test('the command does not outlive a killed conclave', async () => {
  // The answer to a signal shows that conclave has seen the command start.
  const script = "trap 'kill -KILL $PPID' USR2; echo $$; kill -USR2 $PPID; while sleep 0.1; do :; done";
  const { stdout } = await conclave.start([...RUN, 'sh', '-c', script]).outcome;
  await eventually(() => expect([identityOf(Number(stdout)), conclave.pids()]).toEqual([null, []]));
});

test.runIf(isLinux).each([
  [['sh', '-c', 'kill -34 $$'], 162],
  [['sh', '-c', 'exit 255'], 255],
  [[''], 127],
  [['/dev/null/program'], 126],
])('%j exits with code %i', async (command, code) => {
  expect(await conclave.start([...RUN, ...command]).outcome).toMatchObject({ code });
});

test.runIf(isLinux)('the command inherits input and further descriptors', async () => {
  const wrapper = ['sh', ['-c', 'exec "$@" 3>&1 9<&0', 'sh']] as const;
  const { outcome } = conclave.start([...RUN, 'sh', '-c', 'cat <&9 >&3'], { wrapper, input: 'passed on' });
  expect(await outcome).toEqual({ code: 0, stdout: 'passed on', stderr: '' });
});

test('the environment gains only the variables of the cluster', async () => {
  const wrapper = ['env', ['-i', 'a.b=c', `CONCLAVE_HOME=${conclave.home.folder}`]] as const;
  const { stdout } = await conclave.start([...RUN, 'env'], { wrapper }).outcome;
  expect(stdout.replaceAll(/^(REDIS|CONCLAVE)_.*\n/gm, '')).toBe('a.b=c\n');
});

test('a command is not moved out of a deleted folder', async () => {
  const wrapper = ['sh', ['-c', 'cd "$(mktemp -d)" && rmdir "$PWD" && exec "$@"', 'sh']] as const;
  expect(await conclave.start([...RUN, 'pwd'], { wrapper }).outcome).toMatchObject({ code: 126, stdout: '' });
});
