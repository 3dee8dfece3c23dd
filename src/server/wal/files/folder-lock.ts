/**
 * One process per data folder. The lock consists of two listening sockets, which the kernel closes when the process ends for any
 * reason. That of `socket-lock.ts` reaches other containers. The local one, in this file, is the only one that earlier releases know,
 * and it tells the pid of its holder. On Linux it is in the abstract namespace, and so belongs to one network; elsewhere it is a file.
 */

import { realpath, rename, stat, unlink } from 'node:fs/promises';
import { createConnection, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { hasSocketLock, takeSocketLock } from '../../../base/process/socket-lock.js';
import { createHash } from '../../../base/system/late-crypto.js';
import { temporaryFolderForSocket } from '../../../base/system/socket-path.js';
import { FolderLockedError } from '../errors.js';

const ANSWER_MS = 500;
/** Earlier releases look for the socket file in the folder up to this length of its path. */
const INSIDE_PATH_BYTES_MAX = 100;
const PID_DIGITS_MAX = 7;

export interface FolderLock {
  release(): Promise<void>;
}

/** Throws FolderLockedError if a running process has locked `folder`, which must exist. */
export async function lockFolder(folder: string): Promise<FolderLock> {
  const real = await realpath(folder);
  const local = await (process.platform === 'linux' ? lockByAbstractSocket(real) : lockBySocketFile(real));
  const shared = await takeSocketLock(real);
  if (shared === null) {
    await local.release();
    throw new FolderLockedError(real, null);
  }
  return {
    release: () => {
      shared.close();
      return local.release();
    },
  };
}

/**
 * Whether a running process has locked `folder`. Does not take the lock, so it never blocks another process.
 */
export async function isLocked(folder: string): Promise<boolean> {
  if (await hasSocketLock(folder)) return true;
  const address = await addressOf(folder);
  return address !== null && (await askHolder(address)).alive;
}

async function lockByAbstractSocket(folder: string): Promise<FolderLock> {
  const address = await abstractAddress(folder);
  const server = await listen(address);
  if (server === null) throw new FolderLockedError(folder, (await askHolder(address)).pid);
  return { release: () => closeServer(server) };
}

/** For systems without abstract sockets. */
export async function lockBySocketFile(folder: string): Promise<FolderLock> {
  const path = socketFile(folder);
  const server = (await listen(path)) ?? (await replaceLeftOver(folder, path));
  return { release: () => closeServer(server) };
}

/** Moves a dead socket file away first: if two processes see it, only one succeeds. */
async function replaceLeftOver(folder: string, path: string): Promise<Server> {
  const holder = await askHolder(path);
  // macOS also refuses a connection while the queue of a paused holder is full.
  if (holder.alive || (await hasSocketLock(folder))) throw new FolderLockedError(folder, holder.pid);
  // The new path is a socket's address too, so it must not be longer.
  const aside = path.slice(0, -PID_DIGITS_MAX) + String(process.pid).padStart(PID_DIGITS_MAX, '-');
  try {
    await rename(path, aside);
  } catch {
    throw new FolderLockedError(folder, null);
  }
  const moved = await askHolder(aside);
  if (moved.alive) {
    await rename(aside, path);
    throw new FolderLockedError(folder, moved.pid);
  }
  await unlink(aside);
  const server = await listen(path);
  if (server === null) throw new FolderLockedError(folder, (await askHolder(path)).pid);
  return server;
}

/** Null if the folder does not exist or this user may not access it. */
async function addressOf(folder: string): Promise<string | null> {
  try {
    const real = await realpath(folder);
    return process.platform === 'linux' ? await abstractAddress(real) : socketFile(real);
  } catch {
    return null;
  }
}

/** For Linux; `folder` must be a path without symbolic links. */
async function abstractAddress(folder: string): Promise<string> {
  const { dev, ino } = await stat(folder);
  return `\0conclave-${digest(`${folder}\0${dev}\0${ino}`)}`;
}

function socketFile(folder: string): string {
  const inside = join(folder, 'lock.socket');
  const name = `conclave-${digest(folder)}.lock`;
  const fits = Buffer.byteLength(inside) <= INSIDE_PATH_BYTES_MAX;
  return fits ? inside : join(temporaryFolderForSocket(name), name);
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 40);
}

/** Null if the address is taken. Sends this process's id to every client that connects. */
function listen(address: string): Promise<Server | null> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => {
      socket.on('error', () => socket.destroy());
      socket.end(`${process.pid}\n`, () => socket.destroy());
    });
    server.once('error', (error) => {
      if ('code' in error && error.code === 'EADDRINUSE') resolve(null);
      else reject(error);
    });
    server.listen(address, () => {
      server.unref();
      resolve(server);
    });
  });
}

/** A holder that accepts the connection but does not answer, for example because it is paused, is alive. */
function askHolder(address: string): Promise<{ readonly alive: boolean; readonly pid: number | null }> {
  return new Promise((resolve) => {
    let answer = '';
    let alive = false;
    let deadline: NodeJS.Timeout | undefined;
    const socket = createConnection(address);
    const finish = (): void => {
      clearTimeout(deadline);
      socket.destroy();
      const pid = Number.parseInt(answer, 10);
      resolve({ alive, pid: Number.isNaN(pid) ? null : pid });
    };
    socket.on('connect', () => {
      alive = true;
      // A local connection succeeds or fails at once. An earlier timer could fire first after a stall of this process.
      deadline = setTimeout(finish, ANSWER_MS);
    });
    socket.on('data', (data) => {
      answer += data.toString('latin1');
    });
    socket.on('error', ({ code }: NodeJS.ErrnoException) => {
      // This is how Linux reports a full queue.
      alive ||= code === 'EAGAIN';
    });
    socket.on('close', finish);
  });
}

function closeServer(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
  });
}
