/** Starts the processes of nodes and endpoints. They write to their logs by themselves, since they outlive this process. */

import { spawnSync } from 'node:child_process';
import { appendFileSync, closeSync, openSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Readable } from 'node:stream';
import { attempt, withFileErrors } from '../../../base/errors/user-error.js';
import { type OwnProcess, startOwnProcess } from '../../../base/process/own-process.js';
import { SLOW_MACHINE, type Timeout } from '../../../base/progress/timeouts.js';
import { builtFile } from '../../../base/system/built-file.js';
import { timeouts } from '../../../base/system/process-timeouts.js';
import type { NodeOrder, StartedEndpoint, StartedProcess } from '../machine.js';

/**
 * In MiB. Most of what a node allocates for a request is garbage a moment later, so a larger young generation saves
 * collections. The keys are not on the JavaScript heap, so the old generation has little but garbage: collecting it
 * early saves memory and costs next to nothing.
 */
const MEMORY_FLAGS = ['--min-semi-space-size=8', '--max-semi-space-size=8', '--initial-old-space-size=32'];
/** Little survives in the young generation, so waiting for other threads takes longer than collecting it alone. */
const COLLECTOR_FLAGS = ['--no-parallel-scavenge'];
/** Warnings about the libraries of a node are of no interest to those who read its log. */
const NODE_FLAGS = [...MEMORY_FLAGS, ...COLLECTOR_FLAGS, '--no-deprecation'];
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
const ENDPOINT_START_MS_MAX = 30_000;
/** Reading certificates takes longer than all else at a start. */
const WITHOUT_CERTIFICATES = { NODE_EXTRA_CA_CERTS: undefined };

/** Node.js does not promise the flags of V8, and does not start with one that it lacks. It checks them even for `--version`, which is quick. */
function acceptedFlags(flags: readonly string[]): readonly string[] {
  const accepts = (tried: readonly string[]): boolean =>
    spawnSync(process.execPath, [...tried, '--version'], { env: {}, stdio: 'ignore' }).status !==
    BAD_OPTION_CODE;
  return accepts(flags) ? flags : flags.filter((flag) => accepts([flag]));
}

export function startNode(
  { file, flags, logFile, onLog, usesTls }: NodeOrder,
  script = builtFile('node', 'main.js'),
): StartedProcess {
  const { GLIBC_TUNABLES = ALLOCATOR_SETTINGS } = process.env;
  const { child, ending, identity } = withLog(logFile, (log) =>
    startOwnProcess(process.execPath, [...acceptedFlags(NODE_FLAGS), ...flags, script, file], {
      stdio: onLog ? ['ignore', 'pipe', 'pipe'] : ['ignore', log, log],
      // A node in the foreground sees this channel close, even if this process is killed.
      ipc: onLog !== undefined,
      cwd: dirname(file),
      env: { GLIBC_TUNABLES, ...(!usesTls && WITHOUT_CERTIFICATES) },
    }),
  );
  if (onLog === undefined) child.unref();
  else for (const output of [child.stdout, child.stderr]) copyLog(output, logFile, onLog);
  let end: string | null = null;
  void ending.then((text) => {
    end = text;
  });
  return { identity, ended: () => end };
}

export async function startEndpoint(file: string, logFile: string): Promise<StartedEndpoint> {
  const { child, ending, identity } = withLog(logFile, (log) =>
    startOwnProcess(process.execPath, [builtFile('node', 'endpoint-main.js'), file], {
      stdio: ['ignore', 'pipe', log],
      env: WITHOUT_CERTIFICATES,
    }),
  );
  let timeout: Timeout | undefined;
  const answer = await new Promise<string>((resolve) => {
    timeout = timeouts.start(ENDPOINT_START_MS_MAX, () => resolve(''), { excuses: SLOW_MACHINE });
    void ending.then(() => resolve(''));
    child.stdout?.once('data', (text) => resolve(String(text)));
  });
  timeout?.cancel();
  child.stdout?.destroy();
  child.unref();
  return { identity, answer };
}

function withLog(file: string, start: (descriptor: number) => OwnProcess): OwnProcess {
  const log = withFileErrors(file, () => openSync(file, 'a', 0o600));
  try {
    return start(log);
  } finally {
    closeSync(log);
  }
}

function copyLog(output: Readable | null, file: string, onLog: (text: string) => void): void {
  output?.setEncoding('utf8').on('data', (text: string) => {
    onLog(text);
    // A full disk is no reason to stop serving.
    attempt(() => appendFileSync(file, text, { mode: 0o600 }));
  });
}
