/** A process that does nothing until the test ends. */
import { type ChildProcess, spawn } from 'node:child_process';
import { onTestFinished } from 'vitest';
import type { ProcessIdentity } from '../../../src/base/process/process-identity.js';
import { watchableIdentity } from '../../../src/base/process/proven-end.js';
import { instantRowOf } from '../../../src/base/process/table/system-table.js';

/** `identity` is what the process would say of itself. */
export function sleeper(): { readonly child: ChildProcess; readonly identity: ProcessIdentity } {
  const child = spawn('sleep', ['600'], { stdio: 'ignore' });
  onTestFinished(() => void child.kill('SIGKILL'));
  const pid = child.pid as number;
  const own = watchableIdentity() as ProcessIdentity;
  return { child, identity: { ...own, pid, startTime: instantRowOf(pid)?.startTime ?? '' } };
}
