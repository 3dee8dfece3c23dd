/** On macOS, the socket of a paused process refuses connections once its queue is full, just as that of an ended one does. */
import { existsSync, linkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { listenIn, newSocketName } from '../../../src/base/process/socket-file.js';
import { isLocked, lockFolder } from '../../../src/server/wal/files/folder-lock.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { HAS_PROGRAMS, startShell } from './tables.js';

/** Both sockets of its lock refuse connections, since a second name outlasts the listener. */
function refusingFolder(name: string): string {
  const folder = temporaryFolder();
  const socket = listenIn(folder, 'first');
  for (const one of [name, 'lock.socket']) linkSync(join(folder, 'first'), join(folder, one));
  socket?.close();
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  onTestFinished(() => platform.mockRestore());
  return folder;
}

describe.runIf(HAS_PROGRAMS)('a lock whose socket refuses connections (needs ps and lsof)', () => {
  test('is kept while its process lives', async () => {
    const name = newSocketName('lock');
    const folder = refusingFolder(name);
    await expect(lockFolder(folder)).rejects.toMatchObject({ name: 'FolderLockedError' });
    expect([name, 'lock.socket'].map((one) => existsSync(join(folder, one)))).toEqual([true, true]);
  });

  test('is free once its process has ended', async () => {
    const { ended, pid } = await startShell('echo');
    await ended;
    expect(await isLocked(refusingFolder(`lock-0123456789ab${pid}.socket`))).toBe(false);
  });

  test('is free if a younger process has its pid, as after a reboot', async () => {
    const name = newSocketName('lock');
    const folder = refusingFolder(name);
    utimesSync(join(folder, name), 1, 1);
    expect(await isLocked(folder)).toBe(false);
  });

  test('is free if an earlier release has left it, without a pid', async () => {
    expect(await isLocked(refusingFolder('lock-000000000001.socket'))).toBe(false);
  });
});
