/** Starts rivals in temporary folders, and removes everything afterwards. */

import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { UserError } from '../../../base/errors/user-error.js';
import { poll } from '../../../base/system/poll.js';
import { findProgram } from '../../../base/system/programs.js';
import { temporaryFolderForSocket } from '../../../base/system/socket-path.js';
import type { LoadTarget } from '../load/load-task.js';
import type { System } from '../measurement/system.js';
import { ServerProcess } from './server-process.js';

export const LOOPBACK = '127.0.0.1';
const START_MS_MAX = 30_000;
/** As long as the random end of a folder's name, with the name of a socket in it. */
const ROOM_FOR_SOCKET = 'XXXXXX/e1:2379';
const VERSION_MS_MAX = 5000;

/** How to run one kind of rival. */
export interface Rival {
  readonly program: string;
  readonly description: string;
  /** The processes to start, with their command line. They work in `folder`, which only this user may enter. */
  processes(folder: string): Promise<readonly { readonly id: string; readonly options: readonly string[] }[]>;
  /** Environment variables that start with this would change its settings. */
  readonly variablePrefix: string | null;
  readonly variables?: NodeJS.ProcessEnv;
  /** Where to send the load; null if it is not ready. */
  target(isSpread: boolean): Promise<LoadTarget | null>;
}

/** Runs `work` with the rival, or with null if its program is not installed. */
export async function withRival<T>(
  name: string,
  rival: Rival,
  { isSpread, signal }: { readonly isSpread: boolean; readonly signal: AbortSignal },
  work: (system: System | null) => Promise<T>,
): Promise<T> {
  const program = findProgram(rival.program, process.env);
  if (program === null) return work(null);
  const version = versionOf(program);
  const prefix = `conclave-bench-${name}-`;
  const folder = mkdtempSync(join(temporaryFolderForSocket(prefix + ROOM_FOR_SOCKET), prefix));
  const processes: ServerProcess[] = [];
  try {
    for (const { id, options } of await rival.processes(folder)) {
      signal.throwIfAborted();
      processes.push(
        new ServerProcess(id, program, options, {
          cwd: folder,
          env: { ...environmentFor(rival), ...rival.variables },
        }),
      );
    }
    const target = (): Promise<LoadTarget> => readyTarget(name, rival, isSpread, processes, signal);
    await target();
    return await work({
      name,
      description: `${version}, ${rival.description}`,
      target,
      usage: async () => ({
        nodes: processes.flatMap((one) => one.usage() ?? []),
        replication: null,
      }),
    });
  } finally {
    await Promise.all(processes.map((one) => one.stop()));
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Only the synchronous call keeps its deadline if a child of the program holds the output open. */
export function versionOf(program: string, timeout = VERSION_MS_MAX): string {
  const { stdout } = execaSync(program, ['--version'], { timeout, killSignal: 'SIGKILL', reject: false });
  return /\d+\.\d+\.\d+/.exec(stdout)?.[0] ?? 'unknown version';
}

/** Ports that no program uses right now. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  // All are open at the same time, so that all ports are different.
  const ports = await Promise.all(
    servers.map(
      (server) =>
        new Promise<number>((resolve, reject) => {
          server.once('error', reject);
          server.listen(0, LOOPBACK, () => {
            const address = server.address();
            resolve(typeof address === 'object' && address !== null ? address.port : 0);
          });
        }),
    ),
  );
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

async function readyTarget(
  name: string,
  rival: Rival,
  isSpread: boolean,
  processes: readonly ServerProcess[],
  signal: AbortSignal,
): Promise<LoadTarget> {
  return poll({ signal, timeoutMs: START_MS_MAX }, async (deadline) => {
    const target = await rival.target(isSpread);
    if (target !== null) return target;
    const ended = processes.find(({ isRunning }) => !isRunning);
    signal.throwIfAborted();
    if (ended !== undefined) throw notStarted(name, `Process ${ended.id} ended.`, ended.output);
    if (!deadline.isOver) return undefined;
    throw notStarted(name, `Timed out after ${START_MS_MAX / 1000} s.`, processes[0]?.output ?? '');
  });
}

function notStarted(name: string, reason: string, output: string): UserError {
  const lines = output.trim().split('\n').slice(-3).join('\n');
  const hint = `${lines === '' ? '' : `${lines}\n`}To leave it out, remove ${name} from --against.`;
  return new UserError('RIVAL_FAILED', `${name} did not start. ${reason}`, hint);
}

function environmentFor({ variablePrefix }: Rival): NodeJS.ProcessEnv {
  if (variablePrefix === null) return process.env;
  return Object.fromEntries(Object.entries(process.env).filter(([key]) => !key.startsWith(variablePrefix)));
}
