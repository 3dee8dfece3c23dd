/** Converts any error to what the user sees: a message, a hint and an exit code. */

import { InterruptedError, isAbort } from '../../base/errors/interrupted.js';
import { sentence, UserError } from '../../base/errors/user-error.js';
import { visible } from '../../base/text/printable.js';
import { withoutPasswords } from '../../base/text/url-passwords.js';
import { ClientError, explainClientError } from '../../cluster/api/client-error.js';
import {
  type NodeFailure,
  NodesFailedError,
  type RollingProgress,
  RollingStoppedError,
} from '../../cluster/api/control.js';
import { NewerFormatError } from '../../contracts/versions/newer-format.js';

export const EXIT_REFUSED = 1;
export const EXIT_USAGE = 2;
/** The convention of shells: 128 plus the number of SIGINT. */
const EXIT_INTERRUPTED = 130;

export interface ErrorReport {
  readonly code: string;
  readonly message: string;
  readonly hint: string | null;
  readonly exitCode: number;
  /** Nodes that did not start, with the reasons. */
  readonly failed?: readonly NodeFailure[] | undefined;
  readonly rolling?: RollingProgress;
}

/** A message may repeat an argument that stands in the wrong place, such as a URL. `words` is the command line. */
export function describeError(error: unknown, words: readonly string[] = []): ErrorReport {
  const report = reportOf(error);
  return {
    ...report,
    message: withoutPasswords(report.message, words),
    hint: report.hint && withoutPasswords(report.hint, words),
  };
}

function reportOf(error: unknown): ErrorReport {
  if (error instanceof RollingStoppedError) {
    const { code, failed, hint, message, rolling } = error;
    return {
      code,
      message,
      hint,
      exitCode: code === 'INTERRUPTED' ? EXIT_INTERRUPTED : EXIT_REFUSED,
      failed,
      rolling,
    };
  }
  if (error instanceof UserError) {
    // The failure of a user's program has an exit code of its own.
    const { exitCode = error.kind === 'usage' ? EXIT_USAGE : EXIT_REFUSED }: { exitCode?: number } =
      Object(error);
    const failed = error instanceof NodesFailedError ? error.failed : undefined;
    return { code: error.code, message: error.message, hint: error.hint, exitCode, failed };
  }
  if (error instanceof NewerFormatError)
    return reportOf(new UserError(error.code, error.message, error.hint));
  if (error instanceof ClientError) return reportOf(explainClientError(error));
  if (error instanceof InterruptedError || isAbort(error)) {
    const message = error instanceof InterruptedError ? error.message : 'Interrupted.';
    return { code: 'INTERRUPTED', message, hint: null, exitCode: EXIT_INTERRUPTED };
  }
  if (!(error instanceof Error)) return describeBug(String(error));
  return isUsageError(error) ? describeUsageError(error) : describeBug(error.message);
}

/** On stderr, for people. */
export function formatReport(report: ErrorReport, paint: (text: string) => string): string {
  const hint = report.hint === null ? '' : `\n${report.hint}`;
  return `${paint('Error:')} ${visible(`${report.message}${hint}`)}\n`;
}

/** On stdout, for `--json`. */
export function reportToJson({ code, message, hint, failed, rolling }: ErrorReport): unknown {
  return { error: { code, message, hint, ...(failed === undefined ? {} : { failed }), ...rolling } };
}

/** The errors of oclif's parser have an `oclif` property with the exit code. */
function isUsageError(error: Error): error is Error & { oclif: { exit?: number } } {
  return 'oclif' in error && typeof error.oclif === 'object' && error.oclif !== null;
}

const HELP_HINT = 'See more help with --help';

function describeUsageError(error: Error): ErrorReport {
  const message = error.message
    .replace(`\n${HELP_HINT}`, '')
    .replace(/^Parsing (--\S+)\s+/, '$1: ')
    .trim();
  return { code: 'USAGE', message: sentence(message), hint: `${HELP_HINT}.`, exitCode: EXIT_USAGE };
}

function describeBug(message: string): ErrorReport {
  return {
    code: 'INTERNAL',
    message: `Internal error: ${message}`,
    hint: 'This is a bug in conclave. For a stack trace, run the command again with DEBUG=conclave.',
    exitCode: EXIT_REFUSED,
  };
}
