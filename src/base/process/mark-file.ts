/**
 * Marks the processes of a command where their environment cannot be read. macOS hides that of its own programs, such as /bin/sh and
 * curl, but `lsof` shows their open files. So the command inherits an empty, deleted file whose name has the marks.
 */
import { execFile } from 'node:child_process';
import { openSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { attempt } from '../errors/user-error.js';

/** Scripts redirect the low numbers, and shells save descriptors from 10 upwards. */
const DESCRIPTOR = 99;
/** A file's name may have 255 bytes. That is enough for six nested commands. */
const MARKS_LENGTH_MAX = 240;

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
  return [...Array.from({ length: DESCRIPTOR }, (_, at) => stdio[at] ?? 'ignore'), file];
}

/** Those of `pids` that have inherited a file with this mark. */
export async function holdersOfMark(mark: string, pids: readonly number[]): Promise<readonly number[]> {
  if (pids.length === 0) return [];
  const words = ['-nP', '-a', '-p', pids.join(), '-d', String(DESCRIPTOR), '-Fpn'];
  // The guard has no PATH. lsof exits with code 1 if a process lacks the descriptor, so only its output counts.
  const listing = await new Promise<string | null>((resolve) =>
    execFile('lsof', words, { env: { PATH: '/usr/sbin:/usr/bin' } }, (error, output) =>
      resolve(error?.signal === 'SIGINT' ? null : output),
    ),
  );
  // A second Ctrl-C has ended it.
  if (listing === null) return holdersOfMark(mark, pids);
  // A line such as `p123` begins a process, and the name of its file follows.
  return listing.split(/^p/m).flatMap((part) => (part.includes(mark) ? Number.parseInt(part, 10) : []));
}
