/** Runs a command in this process as the REPL does, which lends its terminal to an editor. A real terminal would cost a process each time. */
import { onTestFinished, vi } from 'vitest';
import { processContext } from '../../../src/ui/cli/command-context.js';
import { collectingContext, commandsInProcess } from '../../ui/cli/commands-in-process.js';
import type { Conclave, Outcome } from '../conclave.js';

/** `editor` is a line for the shell, to which the name of the file is appended. */
export async function runWithEditor(
  conclave: Conclave,
  [name = '', ...words]: readonly string[],
  editor = 'true',
): Promise<Outcome> {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('CONCLAVE_HOME', conclave.home.folder).stubEnv('VISUAL', editor).stubEnv('EDITOR', editor);
  const { context, outcome } = collectingContext(processContext.clusters);
  await (await commandsInProcess()).run(name, words, { ...context, lendTerminal: (work) => work() });
  const { stdout, ...rest } = outcome();
  return { ...rest, stdout: stdout.toString('latin1') };
}
