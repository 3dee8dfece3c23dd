/**
 * The processes that hold a lock or work on an operation. A pid means nothing in another container, so on Linux each of them also
 * listens on a socket file beside the file that names it. Only a process in another namespace of pids asks that socket.
 */

import { linkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { systemErrorCode } from '../../../base/errors/user-error.js';
import { isOtherPidNamespace, ownPidNamespace } from '../../../base/process/namespaces.js';
import { identityOf, type ProcessIdentity, stateOf } from '../../../base/process/process-identity.js';
import {
  isListeningSync,
  listenIn,
  removeSocketFile,
  type SocketFile,
} from '../../../base/process/socket-file.js';
import { randomBytes } from '../../../base/system/late-crypto.js';
import { makeFolder } from '../../../base/system/make-folder.js';
import type { Holder } from '../machine.js';
import { files } from './files.js';

/** It has the namespace and the pid of the process that listens. */
const SOCKET_NAME = /^(\d+)-(\d+)-[0-9a-f]+\.socket$/;

const announced = new Map<string, SocketFile>();

/** Not a secret: other users who may enter the folder need to see what they are waiting for. */
const LOCK_MODE = 0o644;

/** A link puts the whole file in place, so that no process reads half a lock. */
export function createLock(file: string, text: string, holder?: Holder): boolean {
  const folder = dirname(file);
  const draft = `${file}.${process.pid}-${randomBytes(4).toString('hex')}`;
  try {
    makeFolder(folder);
    writeFileSync(draft, text, { mode: LOCK_MODE });
    announce(folder, holder);
    linkSync(draft, file);
    return true;
  } catch (error) {
    withdraw(folder, holder);
    // ENOENT: another command removed the empty folder between the two steps.
    if (['EEXIST', 'ENOENT'].includes(systemErrorCode(error) ?? '')) return false;
    throw error;
  } finally {
    files.remove(draft);
    files.removeIfEmpty(folder);
  }
}

/** Only chooses the name of the socket. This process will listen there, even if `identity` is that of a helper. */
export function newHolder(identity: ProcessIdentity): Holder {
  const namespace = ownPidNamespace();
  if (namespace === undefined) return identity;
  return { ...identity, socket: `${namespace}-${process.pid}-${randomBytes(4).toString('hex')}.socket` };
}

export function announce(folder: string, holder: Holder | undefined): void {
  const name = socketOf(holder);
  const socket = name === null ? null : listenIn(folder, name);
  if (name !== null && socket !== null) announced.set(name, socket);
}

export function withdraw(folder: string, holder: Holder | undefined): void {
  const name = socketOf(holder);
  if (name === null) return;
  announced.get(name)?.close();
  if (!announced.delete(name)) removeSocketFile(folder, name);
}

export function isAlive(folder: string, holder: Holder): boolean {
  if (!isOtherPidNamespace(holder.pidNamespace)) return stateOf(holder) !== 'ended';
  const name = socketOf(holder);
  return name !== null && isListeningSync(folder, name);
}

/** Removes the sockets that killed processes have left, also those that no file names any more. */
export function removeDeadSockets(folder: string): void {
  for (const name of files.listFolder(folder)) {
    const [, namespace, pid] = SOCKET_NAME.exec(name) ?? [];
    if (namespace === undefined) continue;
    const isSeenAlive = !isOtherPidNamespace(Number(namespace)) && identityOf(Number(pid)) !== null;
    if (!isSeenAlive && !isListeningSync(folder, name)) removeSocketFile(folder, name);
  }
}

/** The name comes from a file, so it is checked before it becomes a path. */
function socketOf(holder: Holder | undefined): string | null {
  const name = holder?.socket;
  return typeof name === 'string' && SOCKET_NAME.test(name) ? name : null;
}
