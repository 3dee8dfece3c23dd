/** Runs the user's editor or pager on the terminal. */
import { spawn } from 'node:child_process';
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

/** `command` is a line for the shell, such as `code --wait`. Returns the exit code, or null after a signal. */
export async function runUserProgram(
  command: string,
  { file, input, environment }: ProgramOptions,
): Promise<number | null> {
  const ignore = (): void => {};
  for (const name of KEYBOARD_SIGNALS) process.on(name, ignore);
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
    for (const name of KEYBOARD_SIGNALS) process.removeListener(name, ignore);
  }
}
