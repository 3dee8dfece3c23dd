/**
 * Runs the member of etcd that belongs to a gateway, in the same process group. So a signal to the group kills, pauses or
 * resumes both, and neither outlives the other: if etcd ends, the node ends, and if the node ends without having stopped
 * etcd, a small shell kills it.
 */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { isListening, removeSocketFile } from '../../../base/process/socket-file.js';
import { pollUntil } from '../../../base/system/poll.js';
import {
  ETCD_ENVIRONMENT,
  ETCD_SOCKETS_FOLDER,
  etcdUrlsOf,
  socketOf,
} from '../../../contracts/configuration/etcd-sockets.js';
import { FatalError } from '../process/fatal-error.js';
import type { MemberNames } from './election-events.js';
import { EtcdLog, type EtcdLogTargets } from './etcd-log.js';

export interface EtcdProcessOptions extends EtcdLogTargets {
  /** An absolute path. */
  readonly program: string;
  readonly settingsFile: string;
  readonly node: string;
  readonly names: MemberNames;
  /** Called if etcd ends without having been stopped. */
  readonly failed: (error: FatalError) => void;
}

/** The shell reads from a pipe that only the node holds open. A line says that etcd has ended already. */
const WATCH = 'trap "" HUP INT TERM; read -r line || kill -9 "$1"';
/** A member that stops logs one of these once it has finished its calls and leads no longer. It may run for another second. */
const HANDED_OVER = /leadership transfer (finished|failed)|skipped leadership transfer/;
const CLOSE_MS_MAX = 1000;
/** The previous member of a node may still be ending. */
const END_WAIT_MS_MAX = 2000;
const OWNER_ONLY = 0o700;

export class EtcdProcess {
  /** Resolves once the process has ended. */
  private readonly ended: Promise<void>;
  private isStopping = false;
  private handedOver = (): void => undefined;

  /** Makes the folder of the sockets the working folder of this process, and so of its member. Its permissions are all that protects etcd. */
  static enterFolder(clusterFolder: string): void {
    const folder = join(clusterFolder, ETCD_SOCKETS_FOLDER);
    mkdirSync(folder, { mode: OWNER_ONLY, recursive: true });
    // A copy of the home may have other permissions.
    chmodSync(folder, OWNER_ONLY);
    process.chdir(folder);
  }

  /** Resolves once the process runs, before it listens. Call `enterFolder` first. Throws a `FatalError`. */
  static async start(options: EtcdProcessOptions): Promise<EtcdProcess> {
    await clearSockets(options.node);
    const child = spawn(options.program, ['--config-file', options.settingsFile], {
      stdio: ['ignore', 'ignore', 'pipe'],
      env: { ...process.env, ...ETCD_ENVIRONMENT },
    });
    await new Promise<void>((resolve, reject) => {
      child.once('spawn', resolve);
      child.once('error', (error) => reject(notStarted(options.program, error)));
    });
    return new EtcdProcess(child, options);
  }

  private constructor(
    private readonly child: ChildProcessByStdio<null, null, Readable>,
    { failed, names, ...targets }: EtcdProcessOptions,
  ) {
    const watch = watchOver(child.pid ?? 0);
    const output = new EtcdLog(names, targets);
    createInterface({ input: child.stderr }).on('line', (line) => {
      output.add(line);
      if (this.isStopping && HANDED_OVER.test(line)) this.handedOver();
    });
    this.ended = new Promise((resolve) => {
      // Unlike `exit`, after the last line of its output.
      child.once('close', (code, signal) => {
        watch.end('ended\n');
        resolve();
        if (!this.isStopping) failed(output.explain(signal ?? `exit code ${code}`));
      });
    });
  }

  /**
   * Lets etcd transfer its leadership and close its files, then kills it: if no other member is left, it would wait for several
   * seconds. What it has acknowledged is on disk in any case. Resolves once it has ended.
   * `handedOver` is called as soon as the other members do without it, if its log shows that.
   */
  async stop(transferMsMax: number, handedOver = this.handedOver): Promise<void> {
    this.handedOver = handedOver;
    this.isStopping = true;
    this.child.kill('SIGTERM');
    const timer = setTimeout(() => this.child.kill('SIGKILL'), transferMsMax + CLOSE_MS_MAX);
    await this.ended;
    clearTimeout(timer);
  }
}

/** The shell has a process group of its own, so that it also works while the node is paused. */
function watchOver(pid: number): Writable {
  const shell = spawn('/bin/sh', ['-c', WATCH, 'conclave', String(pid)], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  shell.unref();
  for (const part of [shell, shell.stdin]) part.on('error', () => undefined);
  return shell.stdin;
}

function notStarted(program: string, error: Error): FatalError {
  return new FatalError('ETCD_NOT_FOUND', `${program} could not be started: ${error.message}.`);
}

/** The files of the sockets outlast a killed member. etcd would also take those of one that runs, which nobody could reach afterwards. */
async function clearSockets(node: string): Promise<void> {
  const { client, peer } = etcdUrlsOf(node);
  if (
    !(await pollUntil({ timeoutMs: END_WAIT_MS_MAX }, async () => !(await isListening('.', socketOf(peer)))))
  )
    throw new FatalError(
      'ETCD_ENDED',
      `Another process of etcd still listens on ${join(process.cwd(), socketOf(peer))}. Stop it.`,
    );
  for (const url of [client, peer]) removeSocketFile('.', socketOf(url));
}
