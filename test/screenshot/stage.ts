/** A dashboard in a pseudo-terminal, on a real cluster that exists only for a picture. */

import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Tempo } from '../../src/contracts/settings/cluster-settings.js';
import { RUN } from '../commands/run-file.js';
import { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';

/** Shown in the picture. */
const CLUSTER = 'default';

/** Fails on a signal, so that everything is cleaned up. Further signals do not stop that. */
const interruption = new Promise<never>((_, reject) => {
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.on(name, () => reject(new Error(`interrupted by ${name}`)));
});
interruption.catch(() => undefined);

export interface Stage {
  readonly tempo: Tempo;
  /** More flags for `up`. */
  readonly flags?: readonly string[];
  readonly columns: number;
  readonly rows: number;
}

/** Returns what `play` returns. The cluster is deleted in any case, also after Ctrl-C. */
export async function onStage<Result>(
  { tempo, flags = [], ...size }: Stage,
  play: (terminal: PseudoTerminal) => Promise<Result>,
): Promise<Result> {
  const home = mkdtempSync(join(tmpdir(), 'conclave-screenshot-'));
  const conclave = async (...args: readonly string[]): Promise<void> => {
    await promisify(execFile)(process.execPath, [RUN, ...args], {
      env: { ...process.env, CONCLAVE_HOME: home },
    });
  };
  const start = conclave('up', '--cluster', CLUSTER, '--tempo', tempo, ...flags);
  let terminal: PseudoTerminal | null = null;
  try {
    await Promise.race([start, interruption]);
    const env = { CONCLAVE_HOME: home, LC_ALL: 'C.UTF-8', COLORTERM: undefined };
    terminal = new PseudoTerminal(['dash'], { ...size, env });
    return await Promise.race([play(terminal), interruption]);
  } finally {
    await terminal?.close();
    // Nodes that are still being started would be missed.
    await start.catch(() => undefined);
    const hasCluster = readdirSync(home).length > 0;
    if (hasCluster) await conclave('down', '--cluster', CLUSTER, '--wipe', '--yes');
    rmSync(home, { recursive: true, force: true });
  }
}
