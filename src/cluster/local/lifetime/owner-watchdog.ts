/**
 * Removes or stops a cluster whose owner has ended without doing so, for example by SIGKILL. A small shell reads from a
 * pipe that only the owner holds open. It does not depend on the nodes, so it also ends paused nodes, and those that
 * another command has started.
 */

import { SPARED_SCRIPT } from '../../../base/process/marks.js';
import { type OwnProcess, startOwnProcess } from '../../../base/process/own-process.js';
import type { ProcessIdentity } from '../../../base/process/process-identity.js';

/**
 * The first line is the name of the cluster, the second says that the owner has cleaned up. If there is no second line, the shell
 * becomes the program that does so. A signal to all children of the owner must not end the shell first.
 */
const SCRIPT = `${SPARED_SCRIPT} trap "" HUP INT TERM; read -r cluster && { read -r line || exec "$@" "$cluster"; }`;

export class OwnerWatchdog {
  /** Runs for as long as the cluster may exist. Null if the shell did not start: then only the owner cleans up. */
  readonly process: ProcessIdentity | null;
  private readonly shell: OwnProcess['child'];

  /** `cleanup` is a script for Node.js with its arguments. The name of the cluster is added to them. */
  constructor(cleanup: readonly string[]) {
    const words = ['-c', SCRIPT, 'conclave', process.execPath, ...cleanup];
    const { child, identity } = startOwnProcess('/bin/sh', words, { stdio: ['pipe', 'ignore', 'ignore'] });
    child.unref();
    child.stdin?.on('error', () => undefined);
    this.shell = child;
    this.process = identity;
  }

  /** Call it before the cluster exists. */
  begin(cluster: string): void {
    this.shell.stdin?.write(`${cluster}\n`);
  }

  /** Starts the cleanup although the owner is still running. */
  cleanUp(): void {
    this.shell.stdin?.end();
  }

  /** Call it once the owner has cleaned up. */
  end(): void {
    // A thread that ended before the shell would leave it behind as a zombie.
    this.shell.ref();
    this.shell.stdin?.end('removed\n');
  }
}
