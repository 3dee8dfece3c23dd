/** `sim replay` on a real terminal: playing, stepping, and restoring the terminal. */
import { describe, expect } from 'vitest';
import { seedOf } from '../../src/verify/sim/bugs/seeds.js';
import { PseudoTerminal, type TerminalOptions } from '../ui/terminal/pseudo-terminal.js';
import { terminalTest } from '../ui/terminal/terminal-test.js';

async function withReplay(
  work: (terminal: PseudoTerminal) => Promise<void>,
  args: readonly string[],
  options: TerminalOptions = {},
): Promise<void> {
  const env = { LC_ALL: 'C.UTF-8', ...options.env };
  const terminal = new PseudoTerminal(['sim', 'replay', ...args], { ...options, env });
  try {
    await work(terminal);
  } finally {
    await terminal.close();
  }
}

describe('sim replay', () => {
  terminalTest('opens at the beginning, steps, plays, jumps to the violation, and exits with 1', () =>
    withReplay(
      async (terminal) => {
        await terminal.waitFor(/^ 1 of \d+/m);
        await terminal.waitFor(/VIOLATED at \d+\.\d+ s: /);
        terminal.send('>>');
        await terminal.waitFor(/^ 3 of \d+/m);
        terminal.send('<');
        await terminal.waitFor(/^ 2 of \d+/m);
        terminal.send(' ');
        await terminal.waitFor(/^▸ 00:00:/m);
        // It plays by the clock, so a busy machine skips frames.
        await terminal.waitFor(/^ ([3-9]|\d{2,}) of \d+/m);
        terminal.send('v');
        await terminal.waitFor(/^ (\d+) of \1 /m);
        await terminal.waitFor('✗ VIOLATED: ');
        terminal.resize(80, 24);
        await terminal.until(() => terminal.screen.split('\n').length === 23, 'a frame of 23 lines');
        await terminal.waitFor(/TIMELINE[\s\S]*q quit/);
        terminal.send('q');
        expect(await terminal.exited).toBe(1);
        expect(terminal.leftovers).toEqual([]);
        expect(terminal.screen).toMatch(/Violated: /);
      },
      [String(seedOf('no-step-down-on-higher-term')), '--bug', 'no-step-down-on-higher-term'],
    ),
  );

  terminalTest('can be closed during the simulation, by key and by signal', async () => {
    const long = ['42', '--time', '20m'];
    await withReplay(async (terminal) => {
      await terminal.waitFor('Simulating');
      terminal.send('q');
      expect(await terminal.exited).toBe(0);
      expect(terminal.leftovers).toEqual([]);
    }, long);
    await withReplay(async (terminal) => {
      await terminal.waitFor('Simulating');
      process.kill(terminal.pid, 'SIGTERM');
      expect(await terminal.exited).toBe(143);
      expect(terminal.leftovers).toEqual([]);
    }, long);
  });

  terminalTest('prints text with --text, and on a dumb terminal', async () => {
    const isText = async (terminal: PseudoTerminal): Promise<void> => {
      expect(await terminal.exited).toBe(0);
      expect(terminal.everything).toContain('Planned faults');
      expect(terminal.raw).not.toContain('\u001b[?1049h');
    };
    await withReplay(isText, ['42', '--text', '--to', '1s']);
    await withReplay(isText, ['42', '--to', '1s'], { env: { TERM: 'dumb' } });
  });
});
