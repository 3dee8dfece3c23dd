/** How the processes of nodes and endpoints are started, whether by the manager or by a partner. */

import { type ChildProcess, spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { Socket } from 'node:net';
import { dirname } from 'node:path';
import { withFileErrors } from '../../base/errors/user-error.js';
import { builtFile } from '../../base/system/built-file.js';

export interface ServerCommand {
  /** The arguments of Node.js. */
  readonly words: readonly string[];
  readonly cwd: string;
  /** The changes to the environment of conclave's own processes. */
  readonly env: NodeJS.ProcessEnv;
  readonly logFile: string;
  /** Whether it prints the outcome of its start. Otherwise its standard output belongs in the log. */
  readonly answers: boolean;
}

export interface NodeProgram {
  /** Its configuration. */
  readonly file: string;
  readonly logFile: string;
  /** Flags for Node.js. */
  readonly flags: readonly string[];
  readonly usesTls: boolean;
}

/**
 * In MiB. Most of what a node allocates for a request is garbage a moment later, so a larger young generation saves
 * collections. The keys are not on the JavaScript heap, so the old generation has little but garbage: collecting it
 * early saves memory and costs next to nothing.
 */
const MEMORY_FLAGS = ['--min-semi-space-size=8', '--max-semi-space-size=8', '--initial-old-space-size=32'];
/** Little survives in the young generation, so waiting for other threads takes longer than collecting it alone. */
const COLLECTOR_FLAGS = ['--no-parallel-scavenge'];
/** Warnings about libraries, and about `node:ffi`, are of no interest to those who read a log. */
const QUIET_FLAGS = ['--no-deprecation', '--disable-warning=ExperimentalWarning'];
const NODE_FLAGS = [...MEMORY_FLAGS, ...COLLECTOR_FLAGS, ...QUIET_FLAGS];
/**
 * Only glibc reads these settings. Keys, logs and messages are outside the JavaScript heap. With huge pages they cause
 * fewer page faults, which are slow on virtual machines. Large buffers go back to the system when they are freed, while
 * up to 32 MiB of small ones are kept for the next.
 */
const ALLOCATOR_SETTINGS = [
  'glibc.malloc.hugetlb=1',
  `glibc.malloc.mmap_threshold=${256 * 1024}`,
  `glibc.malloc.trim_threshold=${32 * 1024 * 1024}`,
].join(':');
/** The exit code of Node.js for a flag that it does not know. */
const BAD_OPTION_CODE = 9;
/** Reading certificates takes longer than all else at a start. */
const WITHOUT_CERTIFICATES = { NODE_EXTRA_CA_CERTS: undefined };

/** Node.js does not promise the flags of V8, and does not start with one that it lacks. It checks them even for `--version`, which is quick. */
function acceptedFlags(flags: readonly string[]): readonly string[] {
  const accepts = (tried: readonly string[]): boolean =>
    spawnSync(process.execPath, [...tried, '--version'], { env: {}, stdio: 'ignore' }).status !==
    BAD_OPTION_CODE;
  return accepts(flags) ? flags : flags.filter((flag) => accepts([flag]));
}

export function nodeCommand(
  { file, flags, logFile, usesTls }: NodeProgram,
  script = builtFile('node', 'main.js'),
): ServerCommand {
  const { GLIBC_TUNABLES = ALLOCATOR_SETTINGS } = process.env;
  return {
    words: [...acceptedFlags(NODE_FLAGS), ...flags, script, file],
    cwd: dirname(file),
    env: { GLIBC_TUNABLES, ...(!usesTls && WITHOUT_CERTIFICATES) },
    logFile,
    answers: false,
  };
}

export function endpointCommand(file: string, logFile: string): ServerCommand {
  // Huge pages would only waste memory in an endpoint that a node starts.
  const allocator = process.env.GLIBC_TUNABLES === ALLOCATOR_SETTINGS && { GLIBC_TUNABLES: undefined };
  return {
    words: [...QUIET_FLAGS, builtFile('node', 'endpoint-main.js'), file],
    cwd: '/',
    env: { ...WITHOUT_CERTIFICATES, ...allocator },
    logFile,
    answers: true,
  };
}

/** The process writes to its log by itself, since it may outlive this one. Throws a `UserError` if the log cannot be opened. */
export function withLog<Started>(file: string, start: (descriptor: number) => Started): Started {
  const log = withFileErrors(file, () => openSync(file, 'a', 0o600));
  try {
    return start(log);
  } finally {
    closeSync(log);
  }
}

/** Resolves with what the process prints first; empty if it ends instead. */
export function answerOf(
  { stdout }: Pick<ChildProcess, 'stdout'>,
  ending: Promise<unknown>,
): Promise<string> {
  return new Promise<string>((resolve) => {
    void ending.then(() => resolve(''));
    stdout?.once('data', (text) => resolve(String(text)));
    // A process that hangs must not keep this one running.
    if (stdout instanceof Socket) stdout.unref();
  }).finally(() => stdout?.destroy());
}
