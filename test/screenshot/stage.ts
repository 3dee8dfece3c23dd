/** A command in a pseudo-terminal, with a home folder and a real cluster that exist only for a picture. */

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { RUN } from '../commands/run-file.js';
import { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';

/** Fails on a signal, so that everything is cleaned up. Further signals do not stop that. */
const interruption = new Promise<never>((_, reject) => {
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.on(name, () => reject(new Error(`interrupted by ${name}`)));
});
interruption.catch(() => undefined);

export interface Stage {
  /** The words after `conclave`. */
  readonly command: readonly string[];
  /** The flags of `up`, if the command needs a cluster. */
  readonly up?: readonly string[];
  readonly columns: number;
  readonly rows: number;
}

/** Returns what `play` returns. The cluster is deleted in any case, also after Ctrl-C. */
export async function onStage<Result>(
  { command, up, ...size }: Stage,
  play: (terminal: PseudoTerminal) => Promise<Result>,
): Promise<Result> {
  const home = mkdtempSync(join(tmpdir(), 'conclave-screenshot-'));
  const env = { CONCLAVE_HOME: home, CONCLAVE_CLUSTER: 'default' };
  const conclave = async (...args: readonly string[]): Promise<void> => {
    await promisify(execFile)(process.execPath, [RUN, ...args], { env: { ...process.env, ...env } });
  };
  const start = up === undefined ? Promise.resolve() : conclave('up', ...up);
  let terminal: PseudoTerminal | null = null;
  try {
    await Promise.race([start, interruption]);
    const display = { LC_ALL: 'C.UTF-8', COLORTERM: undefined, NO_COLOR: undefined };
    terminal = new PseudoTerminal(command, { ...size, env: { ...env, ...display } });
    return await Promise.race([play(terminal), interruption]);
  } finally {
    await terminal?.close();
    // Nodes that are still being started would be missed.
    await start.catch(() => undefined);
    if (up !== undefined) await conclave('down', '--if-exists', '--wipe', '--yes');
    rmSync(home, { recursive: true, force: true });
  }
}
