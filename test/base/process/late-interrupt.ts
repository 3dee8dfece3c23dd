/** A Ctrl-C that Node.js reports only after the end of a program, as it can on a busy machine. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, vi } from 'vitest';
import { Deadline } from '../../../src/base/system/poll.js';
import { temporaryFolder } from '../../temporary-folder.js';

/** `run` starts a line for the shell, which interrupts only the witness. Returns its result, and whether it still listened for the signal. */
export async function withLateInterrupt<T>(run: (line: string) => Promise<T>) {
  const file = join(temporaryFolder(), 'pid');
  const others = process.listeners('SIGINT');
  // On a busy machine, this test may itself be later than conclave waits.
  const isOver = vi.spyOn(Deadline.prototype, 'isOver', 'get').mockReturnValue(false);
  onTestFinished(() => isOver.mockRestore());
  const running = run(`pkill -INT -P $PPID -f 'conclave [A-Z12 ]+$'; echo $$ >'${file}'`);
  await expect.poll(() => readFileSync(file, 'utf8')).toMatch(/\n/);
  await sleep(100);
  // A real signal would also reach the handlers of libraries that other tests have loaded.
  const listeners = process.listeners('SIGINT').filter((one) => !others.includes(one));
  for (const listener of listeners) listener('SIGINT');
  return { result: await running, wasHeard: listeners.length > 0 };
}
