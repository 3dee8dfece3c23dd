/** Asks the user to confirm before something is lost. */
import { createInterface } from 'node:readline/promises';
import { UserError, usageError } from '../../base/errors/user-error.js';
import { keepRawMode } from './suspension.js';

interface Dialogue {
  readonly stdin: NodeJS.ReadStream;
  readonly stderr: NodeJS.WriteStream;
}

/** Throws unless the user answers yes. Without a terminal, the error names the flag that confirms. */
export async function confirm(
  question: string,
  flag: string,
  isQuiet: boolean,
  { stdin, stderr }: Dialogue = process,
  signal?: AbortSignal,
): Promise<void> {
  if (isQuiet || stdin.isTTY !== true || stderr.isTTY !== true) {
    throw usageError(
      'CONFIRMATION_NEEDED',
      `${question} There is no terminal to confirm on.`,
      `To confirm, pass ${flag}.`,
    );
  }
  const dialogue = createInterface({ input: stdin, output: stderr, signal });
  // Ctrl-C and Ctrl-D close the dialogue without answering the question.
  const closed = new AbortController();
  dialogue.once('close', () => closed.abort());
  // After Ctrl-Z and fg, readline leaves its input paused.
  dialogue.on('SIGCONT', () => dialogue.resume());
  const stopKeeping = keepRawMode(stdin);
  try {
    const answer = await dialogue.question(`${question} (y/N) `, { signal: closed.signal });
    if (isYes(answer)) return;
  } finally {
    stopKeeping();
    dialogue.close();
  }
  throw new UserError('NOT_CONFIRMED', 'Nothing was done.');
}

export function isYes(answer: string): boolean {
  return /^y(es)?$/i.test(answer.trim());
}
