/** Films the messages view of a slow cluster: a write, the death of the leader, an election, and the next write. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import type { Frame } from './animation.js';
import { Recorder } from './recorder.js';

/** Followers need seconds to notice that the leader is gone. */
const WAITING_SPEED = 4;
/** Long enough to read what has changed. */
const PAUSE_MS = 1200;

export async function filmFailover(terminal: PseudoTerminal): Promise<readonly Frame[]> {
  terminal.send('6');
  const first = await leaderOtherThan(terminal, null);
  await choose(terminal, first);
  // The first write takes longer, since it also connects to the node.
  await write(terminal, 1);
  await sleep(PAUSE_MS);
  const recorder = new Recorder(terminal);
  await sleep(PAUSE_MS / 2);
  await write(terminal, 2);
  await sleep(PAUSE_MS);
  terminal.send('K');
  await terminal.waitFor('crashed');
  await sleep(PAUSE_MS);
  recorder.speed = WAITING_SPEED;
  await terminal.waitFor('candidate');
  recorder.speed = 1;
  await choose(terminal, await leaderOtherThan(terminal, first));
  await sleep(PAUSE_MS);
  await write(terminal, 3);
  await sleep(2 * PAUSE_MS);
  return recorder.stop();
}

async function leaderOtherThan(terminal: PseudoTerminal, old: string | null): Promise<string> {
  const leader = (): string | undefined => /★ (n\d) leads/.exec(terminal.screen)?.[1];
  await terminal.until(() => ![undefined, old].includes(leader()), 'a leader');
  return leader() ?? '';
}

async function choose(terminal: PseudoTerminal, node: string): Promise<void> {
  while (selected(terminal) !== node) {
    const before = selected(terminal);
    terminal.press('down');
    await terminal.until(() => selected(terminal) !== before, 'the next node');
  }
}

/** The name of the selected node is inverse. */
function selected({ cells }: PseudoTerminal): string | undefined {
  const text = cells.flatMap((row) => row.map((cell) => (cell.isInverse ? cell.text : ' '))).join('');
  return /n\d/.exec(text)?.[0];
}

async function write(terminal: PseudoTerminal, count: number): Promise<void> {
  terminal.send('w');
  await terminal.waitFor(`dashboard:${count}: acknowledged`);
}
