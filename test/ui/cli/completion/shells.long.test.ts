/** Completion in real shells. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Conclave } from '../../../commands/conclave.js';
import { RUN } from '../../../commands/run-file.js';
import { hasProgram } from '../../../process/cluster.js';

const conclave = new Conclave();
const folder = mkdtempSync(join(tmpdir(), 'conclave-tab-'));
const env = {
  ...process.env,
  HOME: folder,
  ZDOTDIR: folder,
  PATH: `${folder}:${process.env.PATH}`,
  XDG_CACHE_HOME: join(folder, "Ada's $files"),
  CONCLAVE_HOME: conclave.home.folder,
  CONCLAVE_CLUSTER: 'shop',
  POWERSHELL_TELEMETRY_OPTOUT: '1',
  POWERSHELL_UPDATECHECK: 'Off',
};
const run = (program: string, ...args: string[]): string =>
  execFileSync(program, args, { cwd: folder, env, encoding: 'utf8', stdio: 'pipe' });

/** What is typed, and what Tab adds. */
const LINES = [
  ['put a 1 --if-a', 'bsent'],
  ['up --engine=ra', 'ft'],
  ['status -c sh', 'op'],
  ['node start leader,n', '1'],
  ['node start -c nothing le', 'ader'],
  ['import ~/my', '\\ file'],
  ['up --data=odd', '\\$\\(touch\\ x\\)'],
  ['run --output out', 'put/'],
  ['run -- whoam', 'i'],
  ['lock a -- cat "my', ' file"'],
];

beforeAll(async () => {
  symlinkSync(RUN, join(folder, 'conclave'));
  for (const name of ['my file', 'odd$(touch x)']) writeFileSync(join(folder, name), '');
  mkdirSync(join(folder, 'output'));
  run('conclave', 'autocomplete', '--refresh-cache');
  await conclave.output('up', '-c', 'shop', '--nodes', '1');
  await conclave.output('down', '-c', 'shop');
});

afterAll(() => {
  conclave.remove();
  rmSync(folder, { recursive: true, maxRetries: 5 });
});

describe.each(['bash', 'zsh'])('%s', (shell) => {
  const tmux = (...args: string[]): string =>
    run('tmux', '-f', '/dev/null', '-S', join(folder, `.${shell}`), ...args);
  const screen = () => expect.poll(() => tmux('capture-pane', '-p').trim(), { timeout: 30_000 });

  test.skipIf(!hasProgram(shell) || !hasProgram('tmux'))(
    'completes lines, and starts no node',
    async ({ onTestFinished }) => {
      const startup = `eval "$(conclave autocomplete script ${shell})"; set -u; unset HISTFILE; PS1='ready> '`;
      writeFileSync(join(folder, `.${shell}rc`), startup);
      tmux('new-session', '-d', shell, '-i');
      onTestFinished(() => void tmux('kill-server'));
      await screen().toContain('ready>');
      for (const [typed, added] of LINES) {
        tmux('send-keys', 'C-u', 'C-l', `conclave ${typed}`, 'Tab');
        await screen().toBe(`ready> conclave ${typed}${added}`);
      }
      expect(conclave.pids()).toEqual([]);
    },
  );
});

test.skipIf(!hasProgram('bash'))('the startup line of an early release loads completion', () => {
  const script = 'source "$XDG_CACHE_HOME/conclave/autocomplete/bash_setup"; complete -p conclave';
  expect(run('bash', '-c', script)).toContain('-F _conclave');
});

test.skipIf(!hasProgram('pwsh'))('PowerShell completes a node', () => {
  const script = `conclave autocomplete script powershell | Out-String | Invoke-Expression
    (TabExpansion2 'conclave node start n').CompletionMatches.CompletionText`;
  expect(run('pwsh', '-NoProfile', '-Command', script).trim()).toBe('n1');
});
