/**
 * The processes that hold a lock or work on an operation. A pid means nothing in another container, so on Linux each of them also
 * listens on a socket file beside the file that names it. Only a process in another namespace of pids asks that socket.
 */
import { randomBytes } from 'node:crypto';
import { isOtherPidNamespace, ownPidNamespace } from '../../../base/process/namespaces.js';
import { identityOf, type ProcessIdentity, stateOf } from '../../../base/process/process-identity.js';
import {
  isListeningSync,
  listenIn,
  removeSocketFile,
  type SocketFile,
} from '../../../base/process/socket-file.js';
import { listFolder } from './presence.js';

export interface Holder extends ProcessIdentity {
  /** The name of its socket file. Earlier releases have none, and ignore it. */
  readonly socket?: string | undefined;
}

/** It has the namespace and the pid of the process that listens. */
const SOCKET_NAME = /^(\d+)-(\d+)-[0-9a-f]+\.socket$/;

const announced = new Map<string, SocketFile>();

/** Only chooses the name of the socket. This process will listen there, even if `identity` is that of a helper. */
export function newHolder(identity: ProcessIdentity): Holder {
  const namespace = ownPidNamespace();
  if (namespace === undefined) return identity;
  return { ...identity, socket: `${namespace}-${process.pid}-${randomBytes(4).toString('hex')}.socket` };
}

/** From now on, other containers see that the holder is alive. */
export function announce(folder: string, holder: Holder | undefined): void {
  const name = socketOf(holder);
  const socket = name === null ? null : listenIn(folder, name);
  if (name !== null && socket !== null) announced.set(name, socket);
}

/** For a holder that has finished or ended, which may be another process. */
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

/** Whether the holder is alive, and is not this process. */
export function isRival(folder: string, holder: Holder): boolean {
  return (holder.pid !== process.pid || isOtherPidNamespace(holder.pidNamespace)) && isAlive(folder, holder);
}

/** Removes the sockets that killed processes have left, also those that no file names any more. */
export function removeDeadSockets(folder: string): void {
  for (const name of listFolder(folder)) {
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
