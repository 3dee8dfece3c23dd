/** `demo` on a real terminal: the guided tour from the first leader to the end, and the cleanup. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect } from 'vitest';
import { signalProcess } from '../../src/base/process/process-identity.js';
import { systemTable } from '../../src/base/process/table/system-table.js';
import { findNodeProcesses } from '../../src/cluster/local/processes/process-table.js';
import { realHome } from '../../src/cluster/local/real-machine/real-machine.js';
import type { Home } from '../../src/cluster/local/registry/home.js';
import { eventually } from '../eventually.js';
import { ctrl, PseudoTerminal, type TerminalOptions } from '../ui/terminal/pseudo-terminal.js';
import { terminalTest } from '../ui/terminal/terminal-test.js';

let home: Home;

beforeEach(() => {
  home = realHome(join(mkdtempSync(join(tmpdir(), 'conclave-demo-')), 'home'));
});

afterEach(() => {
  for (const { identity } of findNodeProcesses(home)) signalProcess(identity, 'SIGKILL');
  rmSync(join(home.folder, '..'), { recursive: true, force: true, maxRetries: 5 });
});

async function withDemo(
  work: (terminal: PseudoTerminal) => Promise<void>,
  options: TerminalOptions = {},
  ...flags: readonly string[]
): Promise<void> {
  const env = { CONCLAVE_HOME: home.folder, LC_ALL: 'C.UTF-8', ...options.env };
  const terminal = new PseudoTerminal(['demo', '--tempo', 'normal', ...flags], { ...options, env });
  try {
    await work(terminal);
  } finally {
    await terminal.close();
  }
}

async function skipLesson(terminal: PseudoTerminal): Promise<void> {
  await terminal.waitFor('s skip to real processes');
  terminal.send('s');
}

/** Waits for each line to be suggested, and runs it with Enter. */
async function accept(terminal: PseudoTerminal, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    await terminal.waitFor(new RegExp(`^: +${line} +Enter`, 'm'));
    terminal.send('\r');
  }
}

function expectNothingLeft(terminal: PseudoTerminal): void {
  expect(terminal.leftovers).toEqual([]);
  expect(findNodeProcesses(home)).toEqual([]);
  expect(existsSync(home.folder)).toBe(false);
}

describe('demo', () => {
  terminalTest('advances with Enter alone, and deletes its cluster at the end', () =>
    withDemo(async (terminal) => {
      const pages = Number(/RAFT 1\/(\d+)/.exec(await terminal.waitFor(/RAFT 1\/\d+ /))?.[1]);
      expect(findNodeProcesses(home)).toEqual([]);
      terminal.send('\r'.repeat(pages));
      await accept(terminal, 'put user:1001 kim', 'kill leader', 'get user:1001');
      await terminal.waitFor(/leads +term \d+ +quorum 2\/3.*NODE.*LOG.*^kim/ms);
      await accept(terminal, 'start n\\d');
      await terminal.waitFor(/8 of 8: Only a leader with a majority.*type a command/s);
      terminal.send('quit\r');
      expect(await terminal.exited).toBe(0);
      expectNothingLeft(terminal);
      expect(terminal.screen).toContain('The demo cluster was deleted.');
    }),
  );

  terminalTest('offers the other tours under npm start, and runs the chosen one', () =>
    withDemo(
      async (terminal) => {
        await skipLesson(terminal);
        await terminal.waitFor(/put user:1001 kim/);
        terminal.send(':quit\r');
        await terminal.waitFor(/3 {2}The hash ring.*Enter to leave/s);
        terminal.send('3\r');
        await terminal.waitFor(/RING 1/);
        terminal.send('\r');
        await terminal.waitFor(/RING 2/);
        terminal.send('q');
        await terminal.waitFor(/Paxos[^\n]*\n {2}4 {2}Shards.*Enter to leave/s);
        terminal.send('\r');
        expect(await terminal.exited).toBe(0);
        expectNothingLeft(terminal);
      },
      { env: { npm_lifecycle_event: 'start' } },
    ),
  );

  terminalTest('stops its nodes if it is interrupted while they start', () =>
    withDemo(async (terminal) => {
      await skipLesson(terminal);
      await eventually(() => expect(findNodeProcesses(home)).toHaveLength(3));
      // Ctrl-C sends this signal, but it would be an ordinary key if the dashboard had opened meanwhile.
      process.kill(-systemTable().rowOf(terminal.pid)!.group, 'SIGINT');
      expect(await terminal.exited).toBe(130);
      expectNothingLeft(terminal);
    }),
  );

  terminalTest('has a separate tour for Paxos, without an election', () =>
    withDemo(
      async (terminal) => {
        await skipLesson(terminal);
        await terminal.waitFor('1 of 6: Three real processes.');
        await terminal.waitFor(/(● running.*?){3}/s);
        terminal.send('w');
        const ballots = await terminal.waitFor(
          /2 of 6: n1 was the proposer.*BALLOTS for the key dash-\w+:1.*chosen/s,
        );
        const key = /dash-\w+:1/.exec(ballots)?.[0];
        await accept(terminal, 'kill n1', `get ${key}`);
        await terminal.waitFor(/accept "[^"]+" \(read\) +down +accepted +accepted +chosen/);
        await accept(terminal, `put ${key} lee`, 'start n1');
        await terminal.waitFor('6 of 6: Any majority');
        expect(terminal.screen).toMatch(/^demo paxos +quorum 3\/3 +chosen \d+ +rounds\/op/);
        expect(terminal.everything).not.toMatch(/\bterm\b|follower/);
        terminal.press('escape');
        process.kill(terminal.pid, 'SIGHUP');
        expect(await terminal.exited).toBe(129);
        expectNothingLeft(terminal);
      },
      {},
      ...['--engine', 'paxos'],
    ),
  );

  terminalTest('ends on Ctrl-C and on a signal', async () => {
    await withDemo(
      async (terminal) => {
        await skipLesson(terminal);
        await terminal.waitFor('2 of 8');
        terminal.send(ctrl('C'));
        expect(await terminal.exited).toBe(0);
        expectNothingLeft(terminal);
      },
      { columns: 60, rows: 20, env: { NO_COLOR: '1' } },
    );
    await withDemo(
      async (terminal) => {
        await skipLesson(terminal);
        await terminal.waitFor('In another shell: conclave put user:1001 kim -c demo');
        process.kill(terminal.pid, 'SIGTERM');
        expect(await terminal.exited).toBe(143);
        expectNothingLeft(terminal);
      },
      {},
      '--readonly',
    );
  });
});
