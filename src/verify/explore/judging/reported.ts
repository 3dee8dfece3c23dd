/** Decides whether a test has failed only because the injected error was reported, which is no bug. */
import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import type { Step } from '../planning/steps.js';
import { onlyDeletes, wasCarriedOut } from '../requests.js';
import type { TestRun } from '../running/suite-run.js';

/** How clients word a connection that has closed or gone silent, and the refusals of a former master. */
const CONNECTION_ERROR =
  /Connection(?:Error|Lost|Reset)|(?:connection|socket)(?: is| was| has been)? (?:closed?|lost|reset)|closed the connection|ECONNRESET|EPIPE|EOFError|MaxRetriesPerRequest|Stream isn't writeable|client is (?:closed|offline)|Command timed out|Timeout reading from|Socket timeout|Redis(?:Client)?::\w*TimeoutError/i;
export const REFUSAL = /READONLY|ReadOnlyError|read only replica|EXECABORT|UNBLOCKED/;
const SERVER_ERROR = /\b50[0234]\b/;
export const ASSERTION = /assert|expect/i;
/** Jest and Vitest quote the code around a failure, which may name an error that never happened. */
const SOURCE_LINE = /^[\s>]*\d+ ?\|/;

/** Whether the error is the failure of the test. `later` has the requests after the struck batch. */
export function hasPassedOn(
  { effect }: Step,
  { id, message }: TestRun,
  struck: RecordedRequest,
  later: readonly RecordedRequest[],
): boolean {
  const [type = '', errorName = ''] = effect.words;
  if (type === 'lose-write') return later.length === 0;
  // What follows on a broken connection was sent before the client knew of that.
  const hasStopped = later.every(
    ({ connection }) => connection === struck.connection && type.startsWith('lose'),
  );
  if (id === null || message === null) return hasStopped;
  if (
    errorsIn(message, struck) > 0 ||
    (type === 'error' &&
      [errorName, struck.answer?.text.slice(-20) ?? errorName].some((text) => message.includes(text)))
  )
    return true;
  // The application may have put the error into its own words, and cleaned up.
  if (!ASSERTION.test(message))
    return hasStopped || later.every((one) => one.digest !== struck.digest && onlyDeletes(one));
  // It may also have returned a failure, which is only wrong if the write has happened after all.
  return hasStopped && (!wasCarriedOut(struck) || SERVER_ERROR.test(message));
}

/** Whether the error came up beside the failure: in a thread, in the output, or before a timeout. */
export function hasPrinted({ test }: Step, { printed }: TestRun, struck: RecordedRequest): boolean {
  return errorsIn(printed, struck) > errorsIn(test.printed, struck);
}

/** Counts the lines that name an error which a fault can cause. */
function errorsIn(text: string, { answer }: RecordedRequest): number {
  // Some clients show the text of an error without its code. Its end may be the SHA1 of a script, which proves nothing.
  const refusal =
    answer?.how === 'refused' && !answer.text.includes('NOSCRIPT')
      ? answer.text.replace(/^error \w+ /, '').slice(0, 20)
      : '';
  const namesError = (line: string): boolean =>
    CONNECTION_ERROR.test(line) || REFUSAL.test(line) || (refusal.length === 20 && line.includes(refusal));
  return text.split('\n').filter((line) => !SOURCE_LINE.test(line) && namesError(line)).length;
}
