/**
 * Runs the member of etcd that belongs to a gateway, in the same process group. So a signal to the group kills, pauses or
 * resumes both, and neither outlives the other: if etcd ends, the node ends, and if the node ends without having stopped
 * etcd, a small shell kills it.
 */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { pollUntil } from '../../../base/system/poll.js';
import { FatalError } from '../process/fatal-error.js';
import type { MemberNames } from './election-events.js';
import { EtcdLog, type EtcdLogTargets } from './etcd-log.js';

export interface EtcdProcessOptions extends EtcdLogTargets {
  /** An absolute path. */
  readonly program: string;
  readonly settingsFile: string;
  /** Where it will listen. */
  readonly ports: readonly number[];
  readonly names: MemberNames;
  /** Called if etcd ends without having been stopped. */
  readonly failed: (error: FatalError) => void;
}

/** The shell reads from a pipe that only the node holds open. A line says that etcd has ended already. */
const WATCH = 'trap "" HUP INT TERM; read -r line || kill -9 "$1"';
/** A member that stops logs one of these once it has finished its calls and leads no longer. It may run for another second. */
const HANDED_OVER = /leadership transfer (finished|failed)|skipped leadership transfer/;
const CLOSE_MS_MAX = 1000;
const PORT_WAIT_MS_MAX = 2000;

export class EtcdProcess {
  /** Resolves once the process has ended. */
  private readonly ended: Promise<void>;
  private isStopping = false;
  private handedOver = (): void => undefined;

  /** Resolves once the process runs, before it listens. Throws `PORT_TAKEN` and `ETCD_NOT_FOUND`. */
  static async start(options: EtcdProcessOptions): Promise<EtcdProcess> {
    for (const port of options.ports) await awaitFreePort(port);
    const child = spawn(options.program, ['--config-file', options.settingsFile], {
      stdio: ['ignore', 'ignore', 'pipe'],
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

/** The previous process of a node may still be closing the port. Throws `PORT_TAKEN` if another program keeps listening there. */
async function awaitFreePort(port: number): Promise<void> {
  if (await pollUntil({ timeoutMs: PORT_WAIT_MS_MAX }, () => isFree(port))) return;
  throw new FatalError('PORT_TAKEN', `Port ${port} is in use by another process.`);
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => server.close(() => resolve(true)));
  });
}
