/** `conclave play` as a command: transcripts, exit codes, and a real terminal. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../temporary-folder.js';
import { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import { terminalTest } from '../ui/terminal/terminal-test.js';

const RUN = new URL('../../bin/run.js', import.meta.url);
const play = (...words: string[]) =>
  execa(process.execPath, [RUN.pathname, 'play', ...words], { reject: false });

describe('play', () => {
  it.each([
    [[], 0, 'Passed'],
    [['--bug', 'commit-old-term'], 1, 'was overwritten'],
  ])('prints Figure 8 in at most 100 lines, the same each time: %j', async (flags, exitCode, text) => {
    const [first, second] = await Promise.all([play('figure-8', ...flags), play('figure-8', ...flags)]);
    expect(first).toMatchObject({ exitCode, stdout: second.stdout });
    expect(first.stdout).toContain(text);
    expect(first.stdout.split('\n').length).toBeLessThanOrEqual(100);
  });

  it('reads a file in UTF-16, and reports a failed expectation in JSON', async () => {
    const file = join(temporaryFolder(), 'mine.txt');
    writeFileSync(file, '\ufefftimeout n1\r\nsettle\r\nexpect leader n2\r\n', 'utf16le');
    const { exitCode, stdout } = await play(file, '--json');
    expect(exitCode).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject({ passed: false, problems: [{ kind: 'failure' }] });
  });

  it.each([
    [['figur-8'], 'Did you mean figure-8?'],
    [['election', '--bug', 'promise-not-kept'], 'is in paxos'],
  ])('refuses %j', async (words, text) => {
    expect(await play(...words)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(text) });
  });

  terminalTest('opens a scenario from the list, and steps forward and back', async () => {
    const terminal = new PseudoTerminal(['play'], { env: { LC_ALL: 'C.UTF-8' } });
    try {
      await terminal.waitFor(/paxos-livelock/);
      terminal.send('\r\r\r');
      await terminal.waitFor(/IN FLIGHT: 2/);
      terminal.send('\u001b[D');
      await terminal.waitFor(/PLAY 1\//);
    } finally {
      await terminal.close();
    }
  });
});
