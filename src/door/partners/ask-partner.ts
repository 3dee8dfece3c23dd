/** The manager's side of `partner.ts`. */

import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemErrorCode } from '../../base/errors/user-error.js';
import { ownEnvironment } from '../../base/process/own-environment.js';
import { type ProcessIdentity, stateOf } from '../../base/process/process-identity.js';
import { connectIn } from '../../base/process/socket-file.js';
import { SLOW_MACHINE } from '../../base/progress/timeouts.js';
import { timeouts } from '../../base/system/process-timeouts.js';
import { fingerprintOf, PARTNER_SOCKET, type Progress } from './partner.js';

/** How long a partner may take for each step. One that has only just started is not listening yet. */
const STEP_MS = 2000;
const RETRY_MS = 10;
const NOT_LISTENING: readonly (string | null)[] = ['ENOENT', 'ECONNREFUSED'];

export interface Partner {
  readonly folder: string;
  readonly identity: ProcessIdentity;
}

export interface StartedServer {
  /** Null if the process ended before it could be identified. */
  readonly identity: ProcessIdentity | null;
  /** What it prints first; empty if it ends instead. */
  readonly answer: Promise<string>;
  /** Its signal or its exit code, in words. Null if its partner has ended first, so that nobody will learn that. */
  readonly ending: Promise<string | null>;
}

/** Has the partner start the process whose configuration is `file`. Null if it has not, so that the caller must. */
export async function askPartner(partner: Partner | undefined, file: string): Promise<StartedServer | null> {
  const socket = partner && (await connectTo(partner));
  if (!socket) return null;
  const timeout = timeouts.start(STEP_MS, () => socket.destroy(), { excuses: SLOW_MACHINE });
  const reader = createInterface(socket).on('error', () => undefined);
  socket.on('close', () => reader.close());
  const lines = reader[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string | undefined> => (await lines.next().catch(() => null))?.value;
  const nextProgress = async (): Promise<Progress> => JSON.parse((await nextLine()) ?? '{}');
  let identity: Progress['identity'];
  if ((await nextLine()) === fingerprintOf(partner.identity.pid, ownEnvironment())) {
    timeout.restart();
    socket.write(`${JSON.stringify(file)}\n`);
    ({ identity } = await nextProgress());
  }
  timeout.cancel();
  if (identity === undefined) {
    socket.destroy();
    return null;
  }
  socket.unref();
  const next = nextProgress();
  return {
    identity,
    answer: next.then(({ answer = '' }) => answer),
    ending: next.then(async ({ ending }) => ending ?? (await nextProgress()).ending ?? null),
  };
}

async function connectTo({ folder, identity }: Partner): Promise<Socket | null> {
  const sinceMs = timeouts.nowMs();
  while (stateOf(identity) === 'running' && timeouts.leftMs(sinceMs, STEP_MS, SLOW_MACHINE) > 0) {
    try {
      return await connectIn(folder, PARTNER_SOCKET);
    } catch (error) {
      if (!NOT_LISTENING.includes(systemErrorCode(error))) break;
      await sleep(RETRY_MS);
    }
  }
  return null;
}
