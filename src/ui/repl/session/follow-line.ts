/** Shows what SUBSCRIBE and MONITOR receive, on a connection of their own, until the user interrupts them. */
import { UserError } from '../../../base/errors/user-error.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import type { Route } from './redis-line.js';
import type { Run } from './run.js';

export function isFollowed([name = '']: readonly BinaryString[]): boolean {
  return /^([PS]?SUBSCRIBE|MONITOR)$/i.test(name);
}

/** Resolves when it is interrupted, and throws if the connection ends first. */
export async function followLine(
  run: Run,
  { backend, options }: Route,
  words: readonly BinaryString[],
  show: (reply: Reply) => void,
): Promise<void> {
  const keys = await backend.keys(options);
  const close = (): void => keys.close();
  run.signal.addEventListener('abort', close);
  try {
    const { ended, node } = await run.whileQuerying(() => keys.follow(words, show), close);
    run.remark(`Listening on ${node}. Press Ctrl-C to stop.`);
    await ended;
    if (run.signal.aborted) return;
    throw new UserError(
      'CONNECTION_LOST',
      `The connection to ${node} was lost.`,
      'Repeat the command. It will not show what happened meanwhile.',
    );
  } finally {
    run.signal.removeEventListener('abort', close);
    close();
  }
}
