/** Runs the user's editor or pager on the terminal. */
import { once } from 'node:events';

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
  // Every command loads this file, and few start a program.
  const { spawn } = await import('node:child_process');
  const ignore = (): void => {};
  for (const name of KEYBOARD_SIGNALS) process.on(name, ignore);
  runningPrograms += 1;
  try {
    const script = `trap : INT QUIT; ${command}`;
    const child = spawn(
      '/bin/sh',
      file === undefined ? ['-c', script] : ['-c', `${script} "$1"`, 'sh', file],
      {
        stdio: [input === undefined ? 'inherit' : 'pipe', 'inherit', 'inherit'],
        env: environment,
      },
    );
    // The user may leave a pager before it has read everything.
    child.stdin?.on('error', ignore).end(input);
    const [code] = await once(child, 'exit');
    return code;
  } finally {
    runningPrograms -= 1;
    for (const name of KEYBOARD_SIGNALS) process.removeListener(name, ignore);
  }
}
