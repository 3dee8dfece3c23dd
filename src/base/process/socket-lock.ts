import { readdirSync } from 'node:fs';
import { attempt } from '../errors/user-error.js';
import {
  isListening,
  listenerOf,
  listenIn,
  newSocketName,
  removeSocketFile,
  type SocketFile,
} from './socket-file.js';

const LOCK_NAME = /^lock-[0-9a-f]+\.socket$/;

/** Null if another process has the lock. Where no socket file can be created, others do not see that this one has it. */
export async function takeSocketLock(folder: string): Promise<SocketFile | null> {
  const name = newSocketName('lock');
  const own = listenIn(folder, name) ?? { close: () => undefined };
  for (const other of locksIn(folder).filter((each) => each !== name)) {
    if (await isListening(folder, other)) {
      own.close();
      return null;
    }
    removeSocketFile(folder, other);
  }
  return own;
}

/** Whether a running or paused process has the lock. */
export async function hasSocketLock(folder: string): Promise<boolean> {
  const answers = await Promise.all(locksIn(folder).map((name) => isListening(folder, name)));
  return answers.includes(true);
}

/** Whether it is certain that the process with this pid has the lock. */
export async function holdsSocketLock(folder: string, pid: number): Promise<boolean> {
  return (await Promise.all(locksIn(folder).map((name) => listenerOf(folder, name)))).includes(pid);
}

/** Whoever goes on to use a folder that cannot be listed gets the error then. */
function locksIn(folder: string): readonly string[] {
  return (attempt(() => readdirSync(folder)) ?? []).filter((name) => LOCK_NAME.test(name));
}
