/** Runs `ps` and `lsof`, each with a deadline. `lsof` can hang on a network drive, and then even survives SIGKILL. */
import { execFile, type PromiseWithChild, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import { systemErrorCode, UserError } from '../../errors/user-error.js';

type Program = 'ps' | 'lsof';

/** The guard of a command has no PATH, and a user's may lack /usr/sbin or lead to another `ps`. */
const SYSTEM_PATH = '/bin:/usr/bin:/usr/sbin:/usr/local/sbin';
const DEADLINE_MS = 5000;
/** A signal such as Ctrl-C goes to the whole process group, so it also ends a program that would have answered. */
const ATTEMPTS_MAX = 5;

/** Sandboxes of macOS refuse `ps`, because it is setuid. Unlike a `ps` that fails or hangs, that does not pass. */
export class PsRefusedError extends UserError {
  constructor(task = 'list processes') {
    super(
      'NO_PROCESS_TABLE',
      `conclave cannot ${task}, because it is not allowed to run "ps" here.`,
      'A sandbox is the usual cause. Run this command outside of it.',
    );
  }
}

export class SystemPrograms {
  private isPsRefused = false;
  /** After a blocking call has hung, others fail at once for a while. Otherwise each node would cost a deadline. */
  private blocksAgainAtMs = 0;

  constructor(
    private readonly path = SYSTEM_PATH,
    private readonly deadlineMs = DEADLINE_MS,
  ) {}

  /** Returns the output. Throws `NO_PROCESS_TABLE`. */
  async run(program: Program, words: readonly string[], attempt = 1): Promise<string> {
    const startedMs = performance.now();
    // Unlike the option `timeout`, a signal does not wait for the program to end.
    const deadline = AbortSignal.timeout(this.deadlineMs);
    const running = this.start(program, words, deadline);
    return running.then(
      ({ stdout }) => stdout,
      ({ code, signal, stderr, stdout }) => {
        // lsof exits with code 1 if it has not found all that it was asked for.
        if (program === 'lsof' && code === 1 && (stdout !== '' || stderr === '')) return stdout;
        if (deadline.aborted) running.child?.kill('SIGKILL');
        running.child?.unref();
        // A deadline that is noticed late has passed while this process was suspended.
        const wasSuspended = performance.now() - startedMs > this.deadlineMs + 1000;
        if ((signal || wasSuspended) && attempt < ATTEMPTS_MAX) return this.run(program, words, attempt + 1);
        throw noAnswer(program);
      },
    );
  }

  /** Like `run`, for code that cannot wait. */
  runPsNow(words: readonly string[]): string {
    if (this.isPsRefused) throw new PsRefusedError();
    const options = { ...this.options(), timeout: this.deadlineMs, killSignal: 'SIGKILL' } as const;
    for (
      let attempt = 1;
      attempt <= ATTEMPTS_MAX && performance.now() >= this.blocksAgainAtMs;
      attempt += 1
    ) {
      const { error, signal, status, stdout } = spawnSync('ps', words, options);
      if (status === 0 && !error) return stdout;
      this.isPsRefused = ['EPERM', 'EACCES'].includes(systemErrorCode(error) ?? '');
      if (this.isPsRefused) throw new PsRefusedError();
      if (signal === null) break;
      if (error) this.blocksAgainAtMs = performance.now() + this.deadlineMs;
    }
    throw noAnswer('ps');
  }

  /** Node.js reports most failures to start a program later, but throws `EPERM` at once. */
  private start(
    program: Program,
    words: readonly string[],
    signal: AbortSignal,
  ): PromiseWithChild<{ stdout: string }> {
    if (program === 'ps' && this.isPsRefused) throw new PsRefusedError();
    try {
      return promisify(execFile)(program, words, { ...this.options(), signal });
    } catch {
      throw noAnswer(program);
    }
  }

  /** Times must not depend on the user's language or zone. The character set stays, or `ps` would escape the letters of a path. */
  private options(): { encoding: 'utf8'; maxBuffer: number; env: NodeJS.ProcessEnv } {
    const { LANG, LC_ALL, LC_CTYPE } = process.env;
    const env = { PATH: this.path, LC_CTYPE: LC_ALL || LC_CTYPE || LANG, TZ: 'UTC0' };
    return { encoding: 'utf8', maxBuffer: Number.POSITIVE_INFINITY, env };
  }
}

export function noAnswer(program: Program): UserError {
  return new UserError(
    'NO_PROCESS_TABLE',
    `conclave cannot inspect processes, because "${program}" is missing, fails or hangs.`,
    `Check that "${program}" works in this shell, and try again.`,
  );
}
