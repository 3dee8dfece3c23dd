/** Why a command was interrupted, and the exit code that follows. */
import { constants } from 'node:os';

/** The signals that ask a command to end in an orderly way. */
export const ENDING_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
export type EndingSignal = (typeof ENDING_SIGNALS)[number];

/**
 * The reason of the AbortSignal of `withInterrupt`. Its name is that of the errors that Node throws for
 * aborted signals.
 */
export class Interruption extends Error {
  override readonly name = 'AbortError';

  private constructor(
    message: string,
    readonly exitCode: number,
    /** Nothing to report: the reader closed the output, or the failure has already been reported. */
    readonly isSilent: boolean,
  ) {
    super(message);
  }

  /** The exit code is that of shells: 128 plus the number of the signal. */
  static by(signal: EndingSignal): Interruption {
    return new Interruption('Interrupted.', 128 + constants.signals[signal], false);
  }

  /** The reader closed the output, as in `conclave logs -f | head -1`. That is a success. */
  static readonly unread = new Interruption('The output was closed.', 0, true);

  /** The output cannot be written. */
  static readonly unwritable = new Interruption('The output cannot be written.', 1, true);
}

/** Null while the signal is not aborted. A signal that was aborted for another reason counts as Ctrl-C. */
export function interruptionOf(signal: AbortSignal): Interruption | null {
  if (!signal.aborted) return null;
  return signal.reason instanceof Interruption ? signal.reason : Interruption.by('SIGINT');
}
