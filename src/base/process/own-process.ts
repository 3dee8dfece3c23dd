/** Starts conclave's own processes: nodes, endpoints and helpers. execa takes long to load, so import this only where one starts. */
import type { ChildProcess } from 'node:child_process';
import { execa, type Options } from 'execa';
import { LEAKED_VARIABLE, leakedDescriptors } from './inherited-descriptors.js';
import { ownEnvironment } from './own-environment.js';
import { identityOfChild, type ProcessIdentity } from './process-identity.js';

export interface OwnProcess {
  readonly child: ChildProcess;
  /** Null if it did not start, or ended before it could be identified. */
  readonly identity: ProcessIdentity | null;
  /** Resolves with its signal, its exit code or why it did not start, in words. It never rejects. */
  readonly ending: Promise<string>;
}

interface OwnOptions extends Pick<Options, 'cwd' | 'detached' | 'env' | 'ipc'> {
  /** A number is a descriptor that the process writes to by itself. */
  readonly stdio?: readonly ('ignore' | 'pipe' | number)[];
}

/**
 * By default, the process outlives this one and gets no Ctrl-C. Its working directory is not the user's, which must stay removable.
 * A program that outlives its command must call `closeLeakedDescriptors`.
 */
export function startOwnProcess(
  program: string,
  words: readonly string[],
  options: OwnOptions = {},
): OwnProcess {
  const subprocess = execa(program, words, {
    detached: true,
    cwd: '/',
    stdio: 'ignore',
    ...(options as Options),
    env: { ...ownEnvironment(), [LEAKED_VARIABLE]: leakedDescriptors().join(' '), ...options.env },
    extendEnv: false,
    buffer: false,
    cleanup: false,
    reject: false,
  });
  const ending = subprocess.then(
    ({ exitCode, originalMessage = '', signal }) =>
      signal ?? (exitCode === undefined ? originalMessage : `exit code ${exitCode}`),
  );
  const child = subprocess.nodeChildProcess;
  return { child, identity: identityOfChild(child), ending };
}
