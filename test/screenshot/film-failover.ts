/** Films the dashboard while its leader is killed. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import type { Frame } from './animation.js';
import { Recorder } from './recorder.js';

/** Long enough to read what has changed. */
const PAUSE_MS = 1500;
const LETTER_MS = 70;

/** Films the overview and its prompt: a put, the kill of the leader, a get, and a lookup on the ring. */
export async function filmFailover(terminal: PseudoTerminal): Promise<readonly Frame[]> {
  await terminal.waitFor(/★ n\d leads.*commit 1/);
  await sleep(2 * PAUSE_MS);
  const recorder = new Recorder(terminal);
  await sleep(PAUSE_MS);
  await run(terminal, 'put user:1001 kim', /^OK/m);
  await run(terminal, 'kill leader', /crashed/);
  await terminal.waitFor(/★ n\d leads +term/);
  await sleep(PAUSE_MS);
  await run(terminal, 'get user:1001', /^kim/m);
  await run(terminal, 'ring lookup user:1001', /PREFERENCE LIST/);
  await sleep(2 * PAUSE_MS);
  return recorder.stop();
}

/** Films the messages of a slow cluster: heartbeats, and then the election. */
export async function filmMessages(terminal: PseudoTerminal): Promise<readonly Frame[]> {
  const leader = /★ (n\d) leads/.exec(await terminal.waitFor(/★ n\d leads.*commit 1/))?.[1];
  terminal.send('6');
  await sleep(PAUSE_MS);
  const recorder = new Recorder(terminal);
  await sleep(PAUSE_MS);
  await run(terminal, 'kill leader', /killed|crashed/);
  terminal.press('escape');
  await terminal.waitFor(new RegExp(`★ (?!${leader})n\\d leads.*commit 2`));
  await sleep(PAUSE_MS);
  return recorder.stop();
}

/** Types letter by letter, since text that arrives at once counts as a paste. */
async function run(terminal: PseudoTerminal, line: string, answer: RegExp): Promise<void> {
  for (const letter of `${line}\r`) {
    terminal.send(letter);
    await sleep(LETTER_MS);
  }
  await terminal.waitFor(answer);
  await sleep(PAUSE_MS);
}
