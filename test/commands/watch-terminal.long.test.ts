/** `status --watch` on a real terminal. */
import { afterAll, beforeAll, expect } from 'vitest';
import { ctrl, PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import { terminalTest } from '../ui/terminal/terminal-test.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeAll(async () => {
  conclave = new Conclave();
  await conclave.output('up');
});

afterAll(() => conclave.remove());

terminalTest(
  'status --watch shows a paused node in place, also with CI=true, and ends on Ctrl-C',
  async () => {
    const terminal = new PseudoTerminal(['status', '--watch'], {
      env: { CONCLAVE_HOME: conclave.home.folder, CI: 'true' },
    });
    try {
      await terminal.waitFor(/n1 +\S running/);
      await conclave.output('node', 'pause', 'n1');
      await terminal.waitFor(/n1 +\S paused/);
      await conclave.output('node', 'resume', 'n1');
      await terminal.waitFor(/n1 +\S running/);
      terminal.send(ctrl('C'));
      expect(await terminal.exited).toBe(130);
      expect(terminal.everything.match(/q quit/g)).toHaveLength(1);
      expect(terminal.leftovers).toEqual([]);
    } finally {
      await terminal.close();
    }
  },
);

terminalTest('Ctrl-Z suspends status --watch, and fg draws it again', async () => {
  const terminal = new PseudoTerminal(['status', '--watch'], {
    env: { CONCLAVE_HOME: conclave.home.folder },
    hasJobControl: true,
  });
  try {
    await terminal.waitFor(/n1 +\S running/);
    terminal.send(ctrl('Z'));
    const shown = await terminal.waitFor('the shell has the terminal: 148');
    expect(shown).not.toContain('running');
    expect(terminal.leftovers).toEqual([]);
    terminal.press('enter');
    await terminal.waitFor(/the shell has the terminal[\s\S]*n1 +\S running/);
    terminal.send('q');
    expect(await terminal.exited).toBe(0);
    expect(terminal.leftovers).toEqual([]);
  } finally {
    await terminal.close();
  }
});

terminalTest('status --watch still takes single keys after SIGSTOP and fg', async () => {
  const terminal = new PseudoTerminal(['status', '--watch'], {
    env: { CONCLAVE_HOME: conclave.home.folder },
    hasJobControl: true,
  });
  try {
    await terminal.waitFor(/n1 +\S running/);
    process.kill(terminal.pid, 'SIGSTOP');
    await terminal.waitFor('the shell has the terminal');
    terminal.send('\rq');
    expect(await terminal.exited).toBe(0);
    expect(terminal.leftovers).toEqual([]);
  } finally {
    await terminal.close();
  }
});
