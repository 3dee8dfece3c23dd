/** Shows what commands such as SUBSCRIBE and MONITOR receive, until the user interrupts them. */
import { UserError } from '../../../base/errors/user-error.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import type { Keys } from '../../../cluster/api/keys.js';

interface Listener {
  readonly signal: AbortSignal;
  readonly show: (reply: Reply) => void;
  readonly remark: (sentence: string) => void;
}

/** Resolves when it is interrupted, which closes the keys. Throws if the connection ends first. */
export async function followReplies(
  keys: Keys,
  words: readonly BinaryString[],
  { remark, show, signal }: Listener,
): Promise<void> {
  const close = (): void => keys.close();
  signal.throwIfAborted();
  signal.addEventListener('abort', close);
  try {
    const { ended, node } = await keys.follow(words, show);
    remark(`Listening on ${node}. Press Ctrl-C to stop.`);
    await ended;
    throw new UserError(
      'CONNECTION_LOST',
      `The connection to ${node} was lost.`,
      'Repeat the command. It will not show what happened meanwhile.',
    );
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    signal.removeEventListener('abort', close);
  }
}
