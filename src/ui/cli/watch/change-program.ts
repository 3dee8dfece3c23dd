/** Runs a program for a change. What users have stored reaches it as data: never as an argument, or through a shell. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { explainStartFailure, ProgramError } from '../../../base/process/run-program.js';
import type { Supervisor } from '../../../base/process/supervisor.js';
import { toBytes, toText } from '../../../base/text/binary-text.js';
import { type KeyChange, revisionText } from '../../../cluster/api/changes.js';

/** Ctrl-C reaches the program by itself. A signal that only conclave got is passed on after this long. */
const OWN_END_MS = 1000;

/** Throws `ProgramError` if it fails, unless `signal` is aborted. */
export async function runForChange(
  [name = '', ...words]: readonly string[],
  change: KeyChange,
  supervisor: Supervisor,
  signal: AbortSignal,
): Promise<void> {
  await supervisor.ready;
  if (signal.aborted) return;
  let timer: NodeJS.Timeout | undefined;
  let end = (): void => undefined;
  let exitCode: number;
  try {
    const { environment, stdio } = supervisor.begin({
      environment: environmentOf(change),
      stdio: ['pipe', 'inherit', 'inherit'] as const,
    });
    const program = spawn(name, words, { stdio: [...stdio], env: environment });
    if (program.pid !== undefined) supervisor.started(program.pid);
    end = () => {
      timer = setTimeout(() => supervisor.terminate(), OWN_END_MS);
    };
    signal.addEventListener('abort', end);
    // It need not read its input.
    program.stdin?.on('error', () => undefined).end(toBytes(change.value ?? ''));
    const [code, ending] = await once(program, 'exit');
    program.stdin?.destroy();
    exitCode = code ?? 128 + constants.signals[ending as NodeJS.Signals];
  } catch (error) {
    throw explainStartFailure(name, error);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', end);
  }
  // A signal to the whole group may be seen after the end of the program.
  await new Promise((resolve) => setImmediate(resolve));
  await supervisor.exited(exitCode, signal.aborted);
  if (exitCode === 0 || signal.aborted) return;
  const { initial, position, revision, shard = 0 } = change;
  const again =
    initial === true ? '--initial' : `--from ${position?.with(shard, revision).join(',') ?? revision}`;
  const message = `"${name}" failed with exit code ${exitCode} for a change of revision ${revisionText(change)}.`;
  throw new ProgramError(
    'COMMAND_FAILED',
    message,
    `To get that change again, watch with ${again}.`,
    exitCode,
  );
}

/** A variable can hold only text without a zero byte. Undefined removes one that was inherited. */
function environmentOf({ key, position, revision, shard, type }: KeyChange): NodeJS.ProcessEnv {
  const text = key === null || key.includes('\0') ? null : toText(key);
  return {
    ...process.env,
    CONCLAVE_WATCH_REVISION: String(revision),
    CONCLAVE_WATCH_SHARD: shard?.toString(),
    CONCLAVE_WATCH_POSITION: position?.join(','),
    CONCLAVE_WATCH_TYPE: type,
    CONCLAVE_WATCH_KEY: text ?? undefined,
    CONCLAVE_WATCH_KEY_BASE64: key !== null && text === null ? toBytes(key).toString('base64') : undefined,
  };
}
