/** Runs the user's editor or pager on the terminal. */
import type { SignalWitness } from '../../base/process/signal-witness.js';

/** Restores the terminal's modes and stops reading keys, runs `work`, and takes the terminal back. */
export type LendTerminal = <T>(work: () => Promise<T>) => Promise<T>;

interface ProgramOptions {
  /** Passed as an argument, so the shell never interprets it. */
  readonly file?: string;
  /** Replaces the terminal as standard input. */
  readonly input?: Uint8Array;
  readonly environment: NodeJS.ProcessEnv;
}

/** The exit codes with which a shell reports that it could not start a program. */
export const NOT_STARTED: readonly (number | null)[] = [126, 127];

/** The terminal sends these to conclave too, but the user means the program. */
const KEYBOARD_SIGNALS = ['SIGINT', 'SIGQUIT'] as const;

let runningPrograms = 0;

/** Whether a signal that has just arrived is meant for the editor or pager. */
export function isForUserProgram(signal: NodeJS.Signals): boolean {
  return runningPrograms > 0 && KEYBOARD_SIGNALS.some((name) => name === signal);
}

/** `command` is a line for the shell, such as `code --wait`. Returns the exit code, or null after a signal. */
export async function runUserProgram(
  command: string,
  { file, input, environment }: ProgramOptions,
): Promise<number | null> {
  let received = 0;
  const count = (): void => {
    received += 1;
  };
  let witness: SignalWitness | undefined;
  for (const name of KEYBOARD_SIGNALS) process.on(name, count);
  runningPrograms += 1;
  try {
    // Every command loads this file, and few start a program.
    const { execa } = await import('execa');
    const witnesses = await import('../../base/process/signal-witness.js');
    witness = new witnesses.SignalWitness(['INT', 'QUIT']);
    await witness.ask();
    const script = `trap : INT QUIT; ${command}`;
    const words = file === undefined ? [script] : [`${script} "$1"`, 'sh', file];
    const { exitCode } = await execa('/bin/sh', ['-c', ...words], {
      stdio: [input ?? 'inherit', 'inherit', 'inherit'],
      env: environment,
      extendEnv: false,
      cleanup: false,
      reject: false,
    });
    await witness.awaitDelivery((signals) => received >= signals.length);
    return exitCode ?? null;
  } finally {
    witness?.close();
    runningPrograms -= 1;
    for (const name of KEYBOARD_SIGNALS) process.removeListener(name, count);
  }
}
