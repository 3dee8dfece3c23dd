/** Only one process can use a data folder, no matter how earlier processes ended. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, realpath, rename, rm, symlink } from 'node:fs/promises';
import { createConnection, createServer, Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { FolderLockedError } from '../../../../src/server/wal/errors.js';
import { isLocked, lockBySocketFile, lockFolder } from '../../../../src/server/wal/files/folder-lock.js';

/** Listens on a socket like a lock does, and reports when it is ready. */
const HOLDER = `
const net = require('node:net');
const server = net.createServer((socket) => socket.end(process.pid + '\\n'));
server.on('error', () => process.exit(3));
server.listen(process.argv[1].replace('@', '\\0'), Number(process.argv[2]), () => console.log('held'));
`;

let folder: string;
const children: ChildProcess[] = [];

beforeEach(async () => {
  folder = await realpath(await mkdtemp(join(tmpdir(), 'conclave-lock-')));
});

afterEach(async () => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  await rm(folder, { recursive: true });
});

/** Starts another process that holds the lock at `address`, where `@` means the abstract namespace. */
async function hold(address: string, backlog = 511): Promise<ChildProcess> {
  const child = spawn(process.execPath, ['-e', HOLDER, address, String(backlog)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  children.push(child);
  await once(child.stdout!, 'data');
  return child;
}

async function end(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  const ended = once(child, 'exit');
  child.kill(signal);
  await ended;
}

/** The address that `lockFolder` uses. The list of the system would also show the locks of other tests. */
async function addressOf(path: string): Promise<string> {
  const listen = vi.spyOn(Server.prototype, 'listen');
  onTestFinished(() => listen.mockRestore());
  await (await lockFolder(path)).release();
  return String(listen.mock.calls[0]?.[0]).replace('\0', '@');
}

/** A holder then has as long as it needs to send its process id. */
function stopTimers(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
}

describe('the lock of a folder', () => {
  test('cannot be taken twice, names the folder and the holder, and is free after release', async () => {
    stopTimers();
    const lock = await lockFolder(folder);
    const second = lockFolder(folder);
    await expect(second).rejects.toThrow(FolderLockedError);
    await expect(second).rejects.toThrow(`${folder} is in use by process ${process.pid}`);
    await lock.release();
    await (await lockFolder(folder)).release();
  });

  test('is the same for all paths to a folder, and differs between folders', async () => {
    const alias = `${folder}-alias`;
    await symlink(folder, alias);
    await mkdir(join(folder, 'other'));
    const lock = await lockFolder(folder);
    await expect(lockFolder(alias)).rejects.toThrow(FolderLockedError);
    await (await lockFolder(join(folder, 'other'))).release();
    await lock.release();
    await rm(alias);
  });

  test('is seen by a process that stalls while it connects to the holder', async () => {
    const lock = await lockFolder(folder);
    stopTimers();
    const { connect } = Socket.prototype;
    const stalling = vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (
      this: Socket,
      ...given
    ) {
      process.nextTick(() => vi.advanceTimersByTime(60_000));
      return connect.apply(this, given);
    });
    onTestFinished(() => stalling.mockRestore());
    expect(await isLocked(folder)).toBe(true);
    await lock.release();
  });

  test.each([1, 150])(
    'is seen by its file alone, as from another container, in a folder with a name of %i bytes',
    async (bytes) => {
      const [before, after] = [join(folder, 'a'.repeat(bytes)), join(folder, 'b'.repeat(bytes))];
      await mkdir(before);
      const lock = await lockFolder(before);
      // The abstract socket depends on the path.
      await rename(before, after);
      expect(await isLocked(after)).toBe(true);
      await expect(lockFolder(after)).rejects.toThrow(FolderLockedError);
      await lock.release();
      await (await lockFolder(after)).release();
      expect((await readdir(after)).filter((name) => name.includes('lock-'))).toEqual([]);
    },
  );

  test('requires the folder to exist', async () => {
    await expect(lockFolder(join(folder, 'missing'))).rejects.toThrow(/ENOENT/);
  });

  test.runIf(process.platform === 'linux')(
    'is held by a running process, and free as soon as that is killed',
    async () => {
      stopTimers();
      const child = await hold(await addressOf(folder));
      await expect(lockFolder(folder)).rejects.toThrow(`process ${child.pid}`);
      await end(child, 'SIGKILL');
      await (await lockFolder(folder)).release();
    },
  );

  test.runIf(process.platform === 'linux')('is held by a paused process', async () => {
    const child = await hold(await addressOf(folder));
    child.kill('SIGSTOP');
    await expect(lockFolder(folder)).rejects.toThrow('in use by another process');
    await end(child, 'SIGKILL');
    await (await lockFolder(folder)).release();
  });

  test.runIf(process.platform === 'linux')('is held by a paused process whose queue is full', async () => {
    const address = await addressOf(folder);
    (await hold(address, 1)).kill('SIGSTOP');
    const knock = (): Promise<unknown> => {
      const socket = createConnection(address.replace('@', '\0'));
      return once(socket, 'connect').then(
        () => socket.destroy() && 'queued',
        ({ code }) => code,
      );
    };
    await expect.poll(knock).toBe('EAGAIN');
    expect(await isLocked(folder)).toBe(true);
  });
});

describe('the lock by a socket file', () => {
  const socket = () => join(folder, 'lock.socket');

  test('cannot be taken twice, and is free after release', async () => {
    stopTimers();
    const lock = await lockBySocketFile(folder);
    await expect(lockBySocketFile(folder)).rejects.toThrow(`process ${process.pid}`);
    await lock.release();
    await (await lockBySocketFile(folder)).release();
  });

  test('is taken over from a killed process, by only one of two processes that try at once', async () => {
    stopTimers();
    const child = await hold(socket());
    await expect(lockBySocketFile(folder)).rejects.toThrow(`process ${child.pid}`);
    await end(child, 'SIGKILL');
    const both = await Promise.allSettled([lockBySocketFile(folder), lockBySocketFile(folder)]);
    const held = both.filter((outcome) => outcome.status === 'fulfilled');
    expect(held).toHaveLength(1);
    await expect(lockBySocketFile(folder)).rejects.toThrow(FolderLockedError);
    for (const outcome of held) await outcome.value.release();
  });

  test('works in a folder whose path is too long for a socket', async () => {
    const deep = join(folder, 'a'.repeat(100));
    await mkdir(deep);
    const lock = await lockBySocketFile(deep);
    await expect(lockBySocketFile(deep)).rejects.toThrow(FolderLockedError);
    await lock.release();
  });

  test.each([100, 150])(
    'keeps to the 103 bytes of macOS in a takeover, if its path would have %i',
    async (bytes) => {
      const short = await mkdtemp('/tmp/conclave-lock-');
      const deep = join(short, 'a').padEnd(bytes - '/lock.socket'.length, 'a');
      await mkdir(deep);
      vi.stubEnv('TMPDIR', deep);
      const listen = vi.spyOn(Server.prototype, 'listen');
      const connect = vi.spyOn(Socket.prototype, 'connect');
      onTestFinished(async () => {
        vi.restoreAllMocks();
        vi.unstubAllEnvs();
        await rm(short, { recursive: true });
      });
      await (await lockBySocketFile(deep)).release();
      await end(await hold(String(listen.mock.calls[0]?.[0])), 'SIGKILL');
      await (await lockBySocketFile(deep)).release();
      const asked = connect.mock.calls.map(([[options]]) => Object(options).path);
      expect(new Set(asked).size).toBe(2);
      expect(asked.filter((path) => path.length > 103)).toEqual([]);
    },
  );

  test('is not taken from a holder that accepts connections but does not answer', async () => {
    const silent = createServer(() => {});
    silent.listen(socket());
    await once(silent, 'listening');
    const answer = lockBySocketFile(folder);
    await expect(answer).rejects.toThrow('in use by another process');
    silent.close();
  });
});
