/**
 * Node.js passes sockets only between a process and its child. So the endpoint and the node that gets its clients are _partners_: the one
 * that runs starts the other, when the manager asks for that on a socket file (`ask-partner.ts`). Neither ends with the other.
 *
 * Whoever can reach that file might otherwise leave a sandbox, so a partner takes no command. It starts only its own release, with its own
 * environment, on a configuration file that it expects. The conversation has one line of JSON for each step:
 *
 * 1. The partner sends its `fingerprintOf`. It speaks first, so one that wakes up late finds no request from a manager that has given up.
 * 2. The manager sends the path of the configuration file, if it would start the same program.
 * 3. The partner sends `Progress`, and closes the connection when the process has ended.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { attempt } from '../../base/errors/user-error.js';
import { identityOfChild, type ProcessIdentity } from '../../base/process/process-identity.js';
import { listenIn, type SocketFile } from '../../base/process/socket-file.js';
import { builtFile } from '../../base/system/built-file.js';
import { packageVersion } from '../../base/system/package-version.js';
import { tryParseJson } from '../../base/text/json.js';
import type { Channel } from '../handover/handover.js';
import { answerOf, type ServerCommand, withLog } from './server-commands.js';

export const PARTNER_SOCKET = 'partner.socket';

/** They come in this order, each in a line of its own. Only an endpoint has an answer. */
export interface Progress {
  readonly identity?: ProcessIdentity | null;
  readonly answer?: string;
  readonly ending?: string;
}

/** The parent or a child of this process. */
export type Peer = NodeJS.EventEmitter & Pick<NodeJS.Process, 'connected' | 'send'>;

/** The first message of a node to the endpoint. It says that this process has the node's folder, and takes sockets. */
export interface Introduction {
  readonly node: string;
}

export function channelTo<Message extends object>(peer: Peer): Channel<Message> {
  return {
    get isOpen(): boolean {
      return peer.connected;
    },
    // Sending fails only if the other process has ended, which closes the channel.
    send: (message, socket, left) =>
      peer.send?.(message, socket as Socket, { keepOpen: true }, () => left?.()),
  };
}

/** All that must be equal for a start by the partner to be like one by the manager. */
export function fingerprintOf(pid: number, { NODE_OPTIONS = '' }: NodeJS.ProcessEnv): string {
  return JSON.stringify([
    pid,
    process.geteuid?.(),
    process.execPath,
    builtFile(),
    packageVersion(),
    NODE_OPTIONS,
  ]);
}

/**
 * Call this only while holding the lock of `folder`. `commandFor` returns null for a file that belongs to no partner. Null if the socket file
 * cannot be created; the endpoint then relays.
 */
export function startPartners(
  folder: string,
  commandFor: (file: string) => ServerCommand | null,
  started: (child: ChildProcess) => void,
): SocketFile | null {
  // The package may be replaced while this process runs.
  const fingerprint = fingerprintOf(process.pid, process.env);
  return listenIn(folder, PARTNER_SOCKET, (manager) => {
    manager.on('error', () => undefined).write(`${fingerprint}\n`);
    createInterface(manager)
      .on('error', () => undefined)
      .once('line', (line) => {
        // After a failure, the manager starts the process itself, and explains what is wrong.
        const command = attempt(() => commandFor(String(tryParseJson(line))));
        const child = command && attempt(() => start(command, manager));
        if (child) started(child);
        else manager.destroy();
      });
  });
}

/** It does without execa, which every node would otherwise have to load. */
function start({ answers, cwd, env, logFile, words }: ServerCommand, manager: Socket): ChildProcess | null {
  const child = withLog(logFile, (log) =>
    spawn(process.execPath, words, {
      stdio: ['ignore', answers ? 'pipe' : log, log, 'ipc'],
      cwd,
      env: { ...process.env, ...env },
      detached: true,
    }),
  ).on('error', () => undefined);
  if (child.pid === undefined) return null;
  const report = (progress: Progress): void => void manager.write(`${JSON.stringify(progress)}\n`);
  const ending = new Promise<string>((resolve) =>
    child.once('exit', (code, signal) => resolve(signal ?? `exit code ${code}`)),
  );
  report({ identity: identityOfChild(child) });
  if (answers) void answerOf(child, ending).then((answer) => report({ answer }));
  void ending.then((text) => {
    report({ ending: text });
    manager.destroySoon();
  });
  return child;
}
