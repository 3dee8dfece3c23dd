/** Only a process that was seen alive can be proven to have ended. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { identityOf, type ProcessIdentity, stateOf } from '../../../src/base/process/process-identity.js';
import { watchableIdentity, watchEnd } from '../../../src/base/process/proven-end.js';
import { procTable } from '../../../src/base/process/table/proc-table.js';
import { sleeper } from './sleeper.js';

const WAIT = { timeout: 30_000, interval: 2 };
const own = watchableIdentity() as ProcessIdentity;

afterEach(() => {
  vi.restoreAllMocks();
});

function refuseSignals(code: string): void {
  vi.spyOn(process, 'kill').mockImplementation(() => {
    throw Object.assign(new Error(code), { code });
  });
}

it('a process has not ended while it runs or is paused, and has once it is killed', async () => {
  const { child, identity } = sleeper();
  const hasEnded = watchEnd(identity, own);
  expect(hasEnded?.()).toBe(false);
  child.kill('SIGSTOP');
  await expect.poll(() => stateOf(identityOf(identity.pid) as ProcessIdentity), WAIT).toBe('paused');
  expect(hasEnded?.()).toBe(false);
  child.kill('SIGKILL');
  await once(child, 'exit');
  expect(hasEnded?.()).toBe(true);
  expect(watchEnd(identity, own)).toBeNull();
});

it.each<[string, Partial<ProcessIdentity>]>([
  ['in another namespace of pids', { pidNamespace: 1 }],
  ['on another machine', { bootId: 'other' }],
  ['whose pid is that of another process here', { startTime: '1' }],
])('there is no proof for a process %s', (_, difference) => {
  expect(watchEnd({ ...sleeper().identity, ...difference }, own)).toBeNull();
});

it.each(['EPERM', 'ENOSYS'])(
  'a process that is hidden, and for which signals fail with %s, has not ended',
  (code) => {
    const { identity } = sleeper();
    const hasEnded = watchEnd(identity, own);
    vi.spyOn(procTable, 'rowOf').mockReturnValue(null);
    refuseSignals(code);
    expect([hasEnded?.(), watchEnd(identity, own)]).toEqual([false, null]);
  },
);

it('without /proc, a process has ended once its pid is free', async () => {
  const { child } = sleeper();
  vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  const ownWithoutProc = watchableIdentity() as ProcessIdentity;
  const hasEnded = watchEnd({ ...ownWithoutProc, pid: child.pid as number }, ownWithoutProc);
  expect(hasEnded?.()).toBe(false);
  child.kill('SIGKILL');
  await once(child, 'exit');
  expect(hasEnded?.()).toBe(true);
});

describe.runIf(process.platform === 'linux')('with /proc', () => {
  it('a zombie has ended', async () => {
    // The parent becomes a program that never waits for its child.
    const parent = spawn('sh', ['-c', 'sleep 600 & echo $!; exec sleep 600']);
    onTestFinished(() => void parent.kill('SIGKILL'));
    const pid = Number(await once(parent.stdout, 'data'));
    const hasEnded = watchEnd(identityOf(pid) as ProcessIdentity, own);
    await expect.poll(() => procTable.rowOf(parent.pid as number)?.name, WAIT).toBe('sleep');
    process.kill(pid, 'SIGKILL');
    await expect.poll(() => hasEnded?.(), WAIT).toBe(true);
    expect(procTable.rowOf(pid)?.endingSignal).toBe(9);
  });

  it('a process has ended if another one has its pid', () => {
    const { identity } = sleeper();
    const hasEnded = watchEnd(identity, own);
    const row = procTable.rowOf(identity.pid);
    vi.spyOn(procTable, 'rowOf').mockReturnValue(row && { ...row, startTime: `${row.start + 1}` });
    expect(hasEnded?.()).toBe(true);
  });
});
