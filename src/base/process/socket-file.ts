/**
 * Socket files that show whether a process is alive. Containers and sandboxes that share a folder share neither pids nor abstract
 * sockets, but a socket file reaches all of them on one kernel. It accepts connections for exactly as long as its process exists,
 * even while that is paused.
 */

import { chmodSync, closeSync, openSync, renameSync, statSync, symlinkSync, unlinkSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { createConnection, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { attempt, systemErrorCode } from '../errors/user-error.js';
import { randomBytes } from '../system/late-crypto.js';
import { fitsSocketAddress, temporaryFolderForSocket } from '../system/socket-path.js';
import { isInUse } from './process-identity.js';

/** Any other error, such as a full queue of connections or a lack of permission, does not show that the process has ended. */
const NOBODY_LISTENS: readonly (string | null)[] = ['ECONNREFUSED', 'ENOENT', 'ENOTDIR', 'ENOTSOCK'];

/** `ps` shows only whole seconds. */
const START_PRECISION_MS = 2000;

const THREAD_MS_MAX = 10_000;
const [UNKNOWN, LISTENS, ENDED] = [0, 1, 2];
const CONNECT_IN_THREAD = `
const { address, answer, nobodyListens } = require('node:worker_threads').workerData;
const socket = require('node:net').createConnection(address);
const finish = (error) => {
  socket.destroy();
  Atomics.store(answer, 0, nobodyListens.includes(error?.code) ? ${ENDED} : ${LISTENS});
  Atomics.notify(answer, 0);
};
socket.on('connect', finish).on('error', finish);`;

export interface SocketFile {
  /** Also removes the file. */
  close(): void;
}

/**
 * Listens on `name` in `folder`, without keeping the process alive. No other process may use that name. Null if the file cannot be
 * created, for example because the file system is full or has no sockets. With `accept`, only this user may connect.
 */
export function listenIn(folder: string, name: string, accept?: (socket: Socket) => void): SocketFile | null {
  // A socket refuses connections until it listens, so it gets its name only then.
  const draft = `.${name}`;
  const server = createServer(accept ?? ((socket) => socket.destroy())).on('error', () => undefined);
  try {
    const { address, release } = addressOf(folder, draft);
    try {
      server.listen({ path: address, exclusive: true }).unref();
    } finally {
      release();
    }
    // To connect, a user needs permission to write. The folder decides who gets that far.
    chmodSync(join(folder, draft), accept ? 0o600 : 0o666);
    renameSync(join(folder, draft), join(folder, name));
  } catch {
    server.close();
    return null;
  }
  return {
    close: () => {
      removeSocketFile(folder, name);
      server.close();
    },
  };
}

/** Never fails, because a file on which nobody listens does no harm. */
export function removeSocketFile(folder: string, name: string): void {
  // It may be gone already, or the folder may be read-only.
  attempt(() => unlinkSync(join(folder, name)));
}

/** Removes the sockets of killed processes at any depth, because many programs refuse to copy a folder that has one. Never fails. */
export async function removeDeadSocketsBelow(folder: string): Promise<void> {
  for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
    if (entry.isDirectory()) await removeDeadSocketsBelow(join(folder, entry.name));
    else if (entry.isSocket() && !(await isListening(folder, entry.name)))
      removeSocketFile(folder, entry.name);
  }
}

/** True unless it is certain that no process listens there. */
export function isListening(folder: string, name: string): Promise<boolean> {
  return connectTo(folder, name).then(
    () => true,
    (error: unknown) => !NOBODY_LISTENS.includes(systemErrorCode(error)) || mayHaveFullQueue(folder, name),
  );
}

/** The pid of the process that listens on a socket from `newSocketName`. Null unless that is certain. */
export function listenerOf(folder: string, name: string): Promise<number | null> {
  return connectTo(folder, name).then(
    () => pidIn(name),
    () => null,
  );
}

async function connectTo(folder: string, name: string): Promise<void> {
  (await connectIn(folder, name)).destroy();
}

/** Rejects with the error of the system. */
export async function connectIn(folder: string, name: string): Promise<Socket> {
  const { address, release } = addressOf(folder, name);
  const socket = createConnection(address);
  await new Promise((resolve, reject) => socket.on('connect', resolve).on('error', reject)).finally(release);
  return socket;
}

/** It ends with the pid. */
export function newSocketName(prefix: string): string {
  return `${prefix}-${randomBytes(6).toString('hex')}${process.pid}.socket`;
}

function pidIn(name: string): number | null {
  return Number(/-[0-9a-f]{12}(\d+)\.socket$/.exec(name)?.[1]) || null;
}

/**
 * The queue of a paused process fills up, and macOS then refuses connections as if nobody listened. So there a socket from
 * `newSocketName` counts as alive while a process that is older than the file has its pid.
 */
function mayHaveFullQueue(folder: string, name: string): boolean {
  const pid = pidIn(name);
  if (process.platform === 'linux' || !pid) return false;
  const createdMs = attempt(() => statSync(join(folder, name)).mtimeMs);
  return createdMs !== undefined && isInUse(pid, createdMs + START_PRECISION_MS);
}

/** Like `isListening`, for code that cannot wait. Node.js has no blocking way to connect, so this starts a thread, which is slow. */
export function isListeningSync(folder: string, name: string): boolean {
  try {
    const { address, release } = addressOf(folder, name);
    try {
      const answer = new Int32Array(new SharedArrayBuffer(4));
      const workerData = { address, answer, nobodyListens: NOBODY_LISTENS };
      // Few commands get here, and all of them would pay for loading this module.
      const { Worker } = process.getBuiltinModule('node:worker_threads');
      new Worker(CONNECT_IN_THREAD, { eval: true, env: {}, execArgv: [], workerData })
        .on('error', () => undefined)
        .unref();
      Atomics.wait(answer, 0, UNKNOWN, THREAD_MS_MAX);
      return Atomics.load(answer, 0) !== ENDED;
    } finally {
      release();
    }
  } catch (error) {
    return !NOBODY_LISTENS.includes(systemErrorCode(error));
  }
}

/** A path to the file that is short enough for a socket, however long that of the folder is. It is valid until `release`. */
function addressOf(folder: string, name: string): { readonly address: string; release(): void } {
  const path = join(folder, name);
  if (fitsSocketAddress(path)) return { address: path, release: () => undefined };
  if (process.platform === 'linux') {
    const descriptor = openSync(folder, 'r');
    return { address: `/proc/self/fd/${descriptor}/${name}`, release: () => closeSync(descriptor) };
  }
  const linkName = `conclave-${randomBytes(6).toString('hex')}`;
  const link = join(temporaryFolderForSocket(join(linkName, name)), linkName);
  symlinkSync(folder, link);
  return { address: join(link, name), release: () => unlinkSync(link) };
}
