/** `demo` on a real terminal: the guided tour from the first leader to the end, and the cleanup. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect } from 'vitest';
import { signalProcess } from '../../src/base/process/process-identity.js';
import { systemTable } from '../../src/base/process/table/system-table.js';
import { findNodeProcesses } from '../../src/cluster/local/processes/process-table.js';
import { Home } from '../../src/cluster/local/registry/home.js';
import { eventually } from '../eventually.js';
import { ctrl, PseudoTerminal, type TerminalOptions } from '../ui/terminal/pseudo-terminal.js';
import { terminalTest } from '../ui/terminal/terminal-test.js';

let home: Home;

beforeEach(() => {
  home = new Home(join(mkdtempSync(join(tmpdir(), 'conclave-demo-')), 'home'));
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

/** Continues after the election at which the tour stops, selects the leader and returns its name. */
async function chooseLeader(terminal: PseudoTerminal): Promise<string> {
  const screen = await terminal.waitFor(/n\d won the election/);
  const leader = /(n\d) won the election/.exec(screen)?.[1] ?? '';
  terminal.send(' 1');
  await terminal.waitFor(`2 of 8: ${leader} is the leader`);
  for (let steps = 1; steps < Number(leader.slice(1)); steps += 1) terminal.press('down');
  await terminal.waitFor(new RegExp(`^▸ ${leader} `, 'm'));
  return leader;
}

function expectNothingLeft(terminal: PseudoTerminal): void {
  expect(terminal.leftovers).toEqual([]);
  expect(findNodeProcesses(home)).toEqual([]);
  expect(existsSync(home.folder)).toBe(false);
}

describe('demo', () => {
  terminalTest('advances with the events of the cluster, and deletes it at the end', () =>
    withDemo(async (terminal) => {
      const leader = await chooseLeader(terminal);
      terminal.send('w');
      await terminal.waitFor('3 of 8: Committed');
      terminal.send('K');
      await terminal.waitFor(/n\d won the election/);
      terminal.send(' ');
      await terminal.waitFor(/5 of 8: n\d took over/);
      await terminal.waitFor(/leads in term \d+ \(\d+ ms without a leader/);
      terminal.send('w');
      await terminal.waitFor(`6 of 8: Committed without ${leader}`);
      terminal.send('s');
      await terminal.waitFor(`8 of 8: ${leader} caught up`);
      terminal.send('q');
      expect(await terminal.exited).toBe(0);
      expectNothingLeft(terminal);
      expect(terminal.screen).toContain('The demo cluster was deleted.');
    }),
  );

  terminalTest('stops its nodes if it is interrupted while they start', () =>
    withDemo(async (terminal) => {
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
        await terminal.waitFor('1 of 7: Three nodes, no leader.');
        terminal.send('1');
        // The tour opens before its nodes listen, and does not repeat a write.
        await terminal.waitFor(/(● running.*?){3}/s);
        terminal.send('w');
        await terminal.waitFor('2 of 7: A duel');
        for (const text of ['"A" was chosen', 'Why adopt?', 'Why not "AC"?']) {
          terminal.send('n');
          await terminal.waitFor(text);
        }
        terminal.send('n');
        const proposer = /(n\d) proposed/.exec(await terminal.waitFor(/3 of 7: n\d proposed/))?.[1] ?? '';
        for (let steps = 1; steps < Number(proposer.slice(1)); steps += 1) terminal.press('down');
        await terminal.waitFor(new RegExp(`^▸ ${proposer} `, 'm'));
        terminal.send('L');
        await terminal.waitFor('Paxos has no leader');
        terminal.send('K');
        await terminal.waitFor(`4 of 7: ${proposer} is down.`);
        terminal.send('w');
        await terminal.waitFor(`5 of 7: Chosen without ${proposer}`);
        terminal.send('2');
        await terminal.waitFor(/^dashboard:2 .*● \d+\.n\d/m);
        terminal.send('1s');
        await terminal.waitFor(`6 of 7: ${proposer} is back`);
        terminal.send(':put a 1\r');
        await terminal.waitFor('7 of 7: All nodes are up');
        expect(terminal.screen).toMatch(/^demo paxos {3}quorum 3\/3 {3}chosen \d+ {3}rounds\/op/);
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
        await chooseLeader(terminal);
        terminal.send(ctrl('C'));
        expect(await terminal.exited).toBe(0);
        expectNothingLeft(terminal);
      },
      { columns: 60, rows: 20, env: { NO_COLOR: '1' } },
    );
    await withDemo(
      async (terminal) => {
        await terminal.waitFor(/n\d won the election/);
        terminal.send(' ');
        await terminal.waitFor('In another shell: conclave put greeting hello -c demo');
        process.kill(terminal.pid, 'SIGTERM');
        expect(await terminal.exited).toBe(143);
        expectNothingLeft(terminal);
      },
      {},
      '--readonly',
    );
  });
});
