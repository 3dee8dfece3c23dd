/**
 * The marks by which the processes of a command are told from others. A command inherits its mark in its environment. macOS hides that
 * of its own programs, such as /bin/sh and curl, but shows their open files. So there it also inherits an empty, deleted file whose name
 * has the mark.
 */
import { randomUUID } from 'node:crypto';
import { openSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { attempt } from '../errors/user-error.js';

/** Processes of conclave have it, such as nodes and what removes a temporary cluster. They outlive the command that started them. */
export const SPARED_VARIABLE = 'CONCLAVE_OWN_PROCESS';
/** macOS hides the environment of /bin/sh, so a script that is to be spared begins with this command, which does nothing. */
export const SPARED_SCRIPT = `: ${SPARED_VARIABLE};`;

/** The marks of all commands of this process begin with this. */
export const OWN_MARKS_START = randomUUID().slice(0, 18);

/** Scripts redirect the low numbers, and shells save descriptors from 10 upwards. */
export const MARK_DESCRIPTOR = 99;
/** A file's name may have 255 bytes. That is enough for six nested commands. */
const MARKS_LENGTH_MAX = 240;

export function newMark(): string {
  return OWN_MARKS_START + randomUUID().slice(OWN_MARKS_START.length);
}

/** A command under several supervisors, as with nested locks, carries the mark of each. */
export function withMark(
  environment: NodeJS.ProcessEnv,
  mark: string,
): NodeJS.ProcessEnv & { readonly CONCLAVE_LOCK_MARKS: string } {
  return { ...environment, CONCLAVE_LOCK_MARKS: `${environment.CONCLAVE_LOCK_MARKS ?? ''} ${mark}`.trim() };
}

export function isSpared(environment: string): boolean {
  return environment.includes(`${SPARED_VARIABLE}=`) || environment.startsWith(`/bin/sh -c ${SPARED_SCRIPT}`);
}

/** The caller closes it. Undefined on Linux, which shows every environment, and if the temporary folder is not writable. */
export function openMarkFile(marks: string): number | undefined {
  if (process.platform === 'linux') return undefined;
  const file = join(tmpdir(), `conclave ${marks.slice(-MARKS_LENGTH_MAX)}`.replace(/[^\w-]/g, '_'));
  return attempt(() => {
    const descriptor = openSync(file, 'wx', 0o600);
    unlinkSync(file);
    return descriptor;
  });
}

export function withMarkFile<Stream>(
  stdio: readonly Stream[],
  file: number | undefined,
): readonly (Stream | number | 'ignore')[] {
  if (file === undefined) return stdio;
  return [...Array.from({ length: MARK_DESCRIPTOR }, (_, at) => stdio[at] ?? 'ignore'), file];
}
