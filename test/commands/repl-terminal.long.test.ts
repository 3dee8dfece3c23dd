/** `conclave repl` in a real pseudo-terminal, on a real cluster. */
import { execFileSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { hasProgram } from '../process/cluster.js';
import { ctrl, PseudoTerminal, type TerminalOptions } from '../ui/terminal/pseudo-terminal.js';
import { terminalTest } from '../ui/terminal/terminal-test.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;
const opened: PseudoTerminal[] = [];

beforeAll(async () => {
  conclave = new Conclave();
  await conclave.output('up');
  for (const key of ['user:1', 'user:2', 'visits']) await conclave.output('put', key, '0');
});

afterEach(async () => {
  for (const terminal of opened.splice(0)) await terminal.close();
});

afterAll(() => conclave.remove());

async function open(options: TerminalOptions = {}, ...flags: string[]): Promise<PseudoTerminal> {
  const env = { CONCLAVE_HOME: conclave.home.folder, ...options.env };
  const terminal = new PseudoTerminal(['repl', ...flags], { ...options, env });
  opened.push(terminal);
  await terminal.waitFor(/default \[n\d term \d+\]>/);
  return terminal;
}

const PROMPT = /> $/;
/** The first character of a colour sequence. */
const ESCAPE = '\u001b';

/** Types a line, and waits for its answer and the next prompt. */
async function ask(terminal: PseudoTerminal, line: string, answer: string | RegExp): Promise<void> {
  terminal.send(`${line}\r`);
  await terminal.waitFor(answer);
  await terminal.until(() => PROMPT.test(lastLine(terminal)), 'a prompt');
}

/** By default, the time of a slow command stands between the answers. */
function hideTimes(terminal: PseudoTerminal): Promise<void> {
  return ask(terminal, '.timer off', '\ntimer off\n');
}

function lastLine(terminal: PseudoTerminal): string {
  return `${terminal.screen.split('\n').at(-1)} `;
}

terminalTest('the prompt shows cluster, leader and term; commands work; Ctrl-D quits', async () => {
  const terminal = await open();
  const { leader, term }: { leader: string; term: number } = await conclave.json('leader', 'show');
  expect(terminal.screen).toContain(`default [${leader} term ${term}]>`);
  await ask(terminal, 'put greeting "hello there"', 'OK');
  await ask(terminal, 'get greeting', '\nhello there\n');
  await ask(terminal, 'MGET greeting missing', '2) (nil)');
  await ask(terminal, 'get missing', 'There is no key missing.');
  await ask(terminal, 'nonsense', 'There is no command "nonsense"');
  await ask(terminal, 'get "a"b', 'A quote is not closed');
  await hideTimes(terminal);
  await ask(terminal, '3 incr visits', '1\n2\n3\n');
  terminal.send(ctrl('D'));
  expect(await terminal.exited).toBe(0);
  expect(terminal.leftovers).toEqual([]);
  expect(conclave.pids()).toHaveLength(3);
});

terminalTest('the prompt shows a new leader without any input', async () => {
  const terminal = await open();
  const { leader }: { leader: string } = await conclave.json('leader', 'show');
  terminal.send('get half a li');
  await conclave.output('node', 'kill', 'leader');
  await terminal.until(
    () =>
      /default \[n\d term \d+\]> get half a li/.test(terminal.screen) &&
      !terminal.screen.includes(`[${leader}`),
    'another leader',
  );
  await conclave.output('node', 'start', 'all');
});

terminalTest('Tab completes commands, flags, nodes and keys, and lists the candidates', async () => {
  const terminal = await open();
  terminal.send('trans\t');
  await terminal.waitFor('> transfer ');
  terminal.send(`${ctrl('U')}get us\t`);
  await terminal.waitFor('> get user:');
  terminal.send('\t');
  await terminal.waitFor(/user:1 +user:2\n.*> get user:/);
  terminal.send(`1 --cons\tst\t`);
  await terminal.waitFor('> get user:1 --consistency stale');
  terminal.press('enter');
  await terminal.waitFor(/stale.*\n0\n/);
  terminal.send('kill f\t');
  await terminal.waitFor('> kill followers');
});

terminalTest('a hint is shown after the cursor, but is not part of the line', async () => {
  const terminal = await open();
  terminal.send('put hinted');
  await terminal.waitFor('> put hinted VALUE [--at NODE]');
  terminal.send(' 1\r');
  await terminal.waitFor(/> put hinted 1\nOK\n/);
  terminal.send('put a');
  await terminal.waitFor('put a VALUE');
  terminal.press('left');
  await terminal.waitFor(/> put a$/);
});

terminalTest('Ctrl-R searches the history of all sessions, which contains no passwords', async () => {
  const first = await open();
  await ask(first, 'put searched 1', 'OK');
  await ask(first, 'put searched 2', 'OK');
  await ask(first, 'AUTH default secret-word', /secret-word\n.+\n/);
  first.press('up');
  await first.waitFor(/> put searched 2[^\n]*$/);
  first.send(`${ctrl('U')}quit\r`);
  expect(await first.exited).toBe(0);
  expect(first.leftovers).toEqual([]);
  const file = conclave.home.historyFile('default');
  expect(readFileSync(file, 'utf8')).toContain('put searched 2\n');
  expect(readFileSync(file, 'utf8')).not.toContain('secret-word');
  expect(statSync(file).mode & 0o077).toBe(0);

  const second = await open();
  second.send(ctrl('R'));
  second.send('sear');
  await second.waitFor('(search) sear: put searched 2');
  second.send(ctrl('R'));
  await second.waitFor('(search) sear: put searched 1');
  second.send('zzz');
  await second.waitFor('(not found) searzzz:');
  second.press('backspace', 'backspace', 'backspace');
  await second.waitFor('(search) sear: put searched 2');
  second.press('enter');
  await second.waitFor(/> put searched 2\nOK\n/);
  second.send(`draft${ctrl('R')}sear`);
  await second.waitFor('(search) sear: put');
  second.send(ctrl('G'));
  await second.waitFor(/> draft$/);
});

terminalTest('Ctrl-C discards the line, and stops endless commands', async () => {
  const terminal = await open();
  terminal.send(`put never written${ctrl('C')}`);
  await terminal.waitFor(/put never written\^C\n.*>$/m);
  await ask(terminal, 'get never', 'There is no key never');
  for (const endless of [
    'events --follow --text',
    'logs n1 -f',
    'status --watch',
    'wait --for commit>=100000000 --timeout 10m',
  ]) {
    terminal.send(`${endless}\r`);
    await terminal.until(() => !PROMPT.test(lastLine(terminal)), `${endless} to run`);
    terminal.send(ctrl('C'));
    await terminal.until(() => PROMPT.test(lastLine(terminal)), `the prompt after ${endless}`);
  }
  // Without a shell that could resume it, Ctrl-Z does nothing.
  terminal.send(ctrl('Z'));
  await ask(terminal, 'PING', 'PONG');
});

terminalTest('pasted lines run in order', async () => {
  const terminal = await open();
  await hideTimes(terminal);
  terminal.send('\u001b[200~put pasted 1\nincr pasted\n\tget pasted\nput half\u001b[201~');
  await terminal.waitFor(/put pasted 1\nOK\n.*incr pasted\n2\n.* get pasted\n2\n.*> put half/);
  terminal.send(`${ctrl('U')}put plain 1\rincr plain\rget plain\r`);
  await terminal.waitFor(/put plain 1\nOK\n.*incr plain\n2\n.*get plain\n2\n/);
});

terminalTest('losing the leader during a write reports an unknown outcome', async () => {
  // An election takes up to 6 s here, and a split vote as long again.
  const terminal = await open({}, '--timeout', '60s');
  await ask(terminal, '.timer on', 'timer on');
  const { leader, nodes }: ClusterStatus = await conclave.json('status');
  const others = nodes.map(({ id }) => id).filter((id) => id !== leader);
  const leaderPid = nodes.find(({ id }) => id === leader)?.pid ?? 0;
  try {
    // Without a majority, the write waits on the leader, which is then killed. So its outcome is unknown.
    await conclave.output('node', 'pause', others.join(','));
    terminal.send(`.at ${leader}\rput lost 1\r`);
    await terminal.waitFor(/put lost 1\n/);
    process.kill(leaderPid, 'SIGKILL');
    const hasError = (): boolean => terminal.screen.replaceAll('\n', '').includes('may or may not');
    await terminal.until(hasError, 'the error');
    await ask(terminal, '.at any', 'at any');
    terminal.send('get user:1\r');
    // The write has printed the same sentence.
    await terminal.waitFor('get user:1\nNo leader; waiting for one …');
    await conclave.output('node', 'resume', others.join(','));
    await terminal.waitFor(/Found leader n\d \(term \d+\) after \d+\.\d s\./);
    await terminal.waitFor(/Found leader[^\n]*\n0\n\(\d+(\.\d+ s| ms)\)\n/);
  } finally {
    await conclave.run(['node', 'resume', 'all']);
    await conclave.output('node', 'start', 'all');
    await conclave.output('wait', '--for', 'healthy');
  }
});

for (const [signal, code] of [
  ['SIGTERM', 143],
  ['SIGHUP', 129],
] as const) {
  terminalTest(`${signal} restores the terminal`, async () => {
    const terminal = await open();
    terminal.send('half a line');
    await terminal.waitFor('half a line');
    process.kill(terminal.pid, signal);
    expect(await terminal.exited).toBe(code);
    expect(terminal.leftovers).toEqual([]);
  });
}

terminalTest('long lines wrap, also after the terminal is resized', async () => {
  const terminal = await open({ columns: 80, rows: 24 });
  const value = 'x'.repeat(200);
  await ask(terminal, `put wide ${value}`, /\nOK\n/);
  terminal.resize(100, 30);
  await ask(terminal, 'get wide', /\nx{100}\nx{100}\n/);
});

terminalTest('NO_COLOR disables colours, and hints that would look like typed text', async () => {
  const terminal = await open({ env: { NO_COLOR: '1' } });
  terminal.send('put a');
  await terminal.waitFor('> put a');
  await ask(terminal, ' 1', 'OK');
  expect(terminal.raw).not.toMatch(new RegExp(`${ESCAPE}\\[[\\d;]*[1-9]\\d*m`));
  expect(terminal.screen).not.toContain('VALUE');
});

terminalTest('TERM=dumb has a prompt but no control sequences', async () => {
  const terminal = await open({ env: { TERM: 'dumb' } });
  await ask(terminal, 'put dumb 1', 'OK');
  terminal.send(`drop this${ctrl('C')}`);
  await terminal.waitFor(/\^C\n.*>$/);
  await ask(terminal, 'get dumb', '\n1\n');
  terminal.send('events -f\r');
  await terminal.waitFor('{"type"');
  terminal.send(ctrl('C'));
  await terminal.until(() => PROMPT.test(lastLine(terminal)), 'the prompt');
  await ask(terminal, 'get dumb', /\n1\n/);
  terminal.send(ctrl('D'));
  expect(await terminal.exited).toBe(0);
  expect(terminal.raw).not.toContain('\u001b');
  expect(terminal.leftovers).toEqual([]);
});

terminalTest('quit ends the process under TERM=dumb', async () => {
  const terminal = await open({ env: { TERM: 'dumb' } });
  terminal.send('quit\r');
  expect(await terminal.exited).toBe(0);
});

terminalTest('the line can still be edited after SIGSTOP and fg', async () => {
  const terminal = await open({ hasJobControl: true });
  terminal.send('CHO back');
  await terminal.waitFor('CHO back');
  process.kill(terminal.pid, 'SIGSTOP');
  await terminal.waitFor('the shell has the terminal');
  terminal.press('enter');
  await terminal.waitFor(/the shell has the terminal.*> CHO back/s);
  terminal.send(`${ctrl('A')}E`);
  await terminal.waitFor('> ECHO back');
  terminal.send('\rquit\r');
  expect(await terminal.exited).toBe(0);
  expect(terminal.leftovers).toEqual([]);
});

terminalTest('Ctrl-C in less with -K is no failure of the pager', async ({ skip }) => {
  skip(!hasProgram('less'), 'needs less');
  const PAGER = `less -Ppaging${process.pid}`;
  const terminal = await open({ rows: 10, env: { PAGER, LESS: '-K' } });
  terminal.send('COMMAND LIST\r');
  await terminal.waitFor('paging');
  // If the signal comes between its prompt and its read, less acts on it only after the next key. So this waits until it sleeps.
  await expect
    .poll(() => execFileSync('ps', ['-A', '-o', 'stat=,args='], { encoding: 'utf8' }), { timeout: 60_000 })
    .toMatch(new RegExp(`^[SI]\\S* +${PAGER}$`, 'm'));
  terminal.send(ctrl('C'));
  await terminal.until(() => PROMPT.test(lastLine(terminal)), 'a prompt');
  await ask(terminal, 'PING', 'PONG');
  expect(terminal.raw).not.toContain('failed');
});

for (const TERM of ['xterm-256color', 'dumb']) {
  terminalTest(
    `under ${TERM}, a quote continues, the editor gets the keyboard, and FLUSHDB asks`,
    async () => {
      const VISUAL = 'ask() { echo Value?; read -r value; echo "$value" >"$1"; }; ask';
      const terminal = await open({
        rows: 100,
        env: { TERM, VISUAL, EDITOR: undefined, CONCLAVE_PRETTY: 'off' },
      });
      await ask(terminal, 'SELECT 5', 'db 5>');
      await ask(terminal, "put a '[1,\r2]'\rget a", '"[1,\\n2]"');
      terminal.send('edit a\r');
      await terminal.waitFor('Value?');
      await ask(terminal, 'typed', 'typed\nOK');
      await ask(terminal, 'MGET a', '1) typed');
      terminal.send('trace FLUSHDB\r');
      await terminal.waitFor('Delete 1 key in database 5 of the cluster "default"? (y/N)');
      await ask(terminal, 'y', '(y/N) y');
      await ask(terminal, 'DBSIZE', '(integer) 0');
      terminal.send(ctrl('D'));
      expect(await terminal.exited).toBe(0);
      expect(terminal.leftovers).toEqual([]);
    },
  );
}

for (const TERM of ['xterm', 'dumb'])
  terminalTest(`it offers to start a cluster that does not exist, with TERM=${TERM}`, async () => {
    const env = { CONCLAVE_HOME: conclave.home.folder, TERM };
    for (const [answer, result] of [
      ['', /type: up\n.*\[not created\]>/],
      ['y', new RegExp(`${TERM} \\[n\\d term \\d+\\]>`)],
    ] as const) {
      const terminal = new PseudoTerminal(['repl', '-c', TERM], { env });
      opened.push(terminal);
      await terminal.waitFor(`The cluster "${TERM}" does not exist. Start it now?`);
      terminal.send(`${answer}\r`);
      await terminal.waitFor(result);
    }
    await conclave.output('down', '-c', TERM, '--wipe', '--yes');
  });
