/** An error for the user, which says what is wrong and what to do next. Any other error is a bug. */

/**
 * `usage`: the request is invalid (exit code 2). `refused`: the cluster or the machine could not carry it out
 * (exit code 1).
 */
export type ErrorKind = 'usage' | 'refused';

export class UserError extends Error {
  constructor(
    /** Upper case with underscores, for scripts. Explain a new one in `error-codes.ts`. */
    readonly code: string,
    message: string,
    readonly hint: string | null = null,
    readonly kind: ErrorKind = 'refused',
  ) {
    super(withinLength(message));
    this.name = 'UserError';
  }
}

const MESSAGE_LENGTH_MAX = 8000;
const KEPT_LENGTH = 500;

/** A message may repeat what the user gave, which can be megabytes. */
function withinLength(message: string): string {
  if (message.length <= MESSAGE_LENGTH_MAX) return message;
  return `${message.slice(0, KEPT_LENGTH)}…${message.slice(-KEPT_LENGTH)}`;
}

/** For an invalid argument. */
export function usageError(code: string, message: string, hint: string | null = null): UserError {
  return new UserError(code, message, hint, 'usage');
}

/** Adds a capital letter and a full stop. Text of several lines is returned unchanged. */
export function sentence(text: string): string {
  if (text === '' || text.includes('\n')) return text;
  // Node names, such as n1, stay in lower case.
  const first = /^[a-z]+\b(?!\d)/.test(text) ? text.charAt(0).toUpperCase() + text.slice(1) : text;
  return /[.!?]$/.test(first) ? first : `${first}.`;
}

/** The code of an operating system error, such as `ENOENT`; null for other errors. */
export function systemErrorCode(error: unknown): string | null {
  if (!(error instanceof Error) || !('code' in error)) return null;
  return typeof error.code === 'string' ? error.code : null;
}

/** The hint for a file that this user may not read. */
export const READ_HINT = 'Run the command as its owner, or make it readable.';

/** Missing permission does not mean that `path` does not exist. */
function homeNotReadable(path: string): UserError {
  return new UserError(
    'HOME_NOT_READABLE',
    `conclave has no permission to read ${path}.`,
    `${READ_HINT} To list files of other users: conclave doctor`,
  );
}

export function homeNotWritable(path: string): UserError {
  return new UserError(
    'HOME_NOT_WRITABLE',
    `conclave cannot write to ${path}.`,
    'Run the command as its owner, make it writable, or set CONCLAVE_HOME to another folder.',
  );
}

/** Like `explainFileError`, for operations that only read. */
export function explainReadError(error: unknown, path: string): unknown {
  const code = systemErrorCode(error);
  if (code === 'EACCES' || code === 'EPERM') return homeNotReadable(pathOf(error) ?? path);
  const explained = explainFileError(error, path);
  if (explained instanceof UserError || !(error instanceof Error && 'syscall' in error)) return explained;
  const hint = 'Restore it from a good copy, or move it away.';
  return new UserError('FILE_NOT_READABLE', `conclave cannot read ${path}: ${error.message}.`, hint);
}

/** Explains the error of a file operation. Returns other errors unchanged. */
export function explainFileError(error: unknown, path: string): unknown {
  const hint = 'Free some space, or set CONCLAVE_HOME to a folder on another disk.';
  switch (systemErrorCode(error)) {
    case 'EACCES':
    case 'EPERM':
      return homeNotWritable(pathOf(error) ?? path);
    case 'ENOSPC':
    case 'EDQUOT':
      return new UserError('DISK_FULL', `The disk that holds ${path} is full.`, hint);
    case 'EROFS':
      return new UserError(
        'DISK_READ_ONLY',
        `The disk that holds ${path} is read-only.`,
        'Make it writable (the system may have done this because the disk is failing: see dmesg), or set CONCLAVE_HOME to a folder on another disk.',
      );
    case 'ENOTDIR':
    case 'EEXIST':
      return new UserError(
        'HOME_NOT_A_FOLDER',
        `Cannot use ${path}: part of the path is a file, not a folder.`,
        'Set CONCLAVE_HOME to a folder.',
      );
    default:
      return error;
  }
}

/** The file that the operation failed on, if the error names it. */
function pathOf(error: unknown): string | null {
  return error instanceof Error && 'path' in error && typeof error.path === 'string' ? error.path : null;
}

/** Runs a file operation and explains its errors. */
export function withFileErrors<T>(path: string, operation: () => T): T {
  try {
    return operation();
  } catch (error) {
    throw explainFileError(error, path);
  }
}

/** The message of anything that was thrown. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** For work whose failure needs no explanation, such as a look at a file that may be gone. Undefined if `work` throws. */
export function attempt<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

export function hasCode<Code extends string>(
  error: unknown,
  ...codes: readonly Code[]
): error is UserError & { readonly code: Code } {
  return error instanceof UserError && codes.some((code) => code === error.code);
}
