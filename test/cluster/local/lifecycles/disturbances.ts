/** Disturbs a command at one of its calls of the machine. */

import { isAbort } from '../../../../src/base/errors/interrupted.js';
import { explainFileError, explainReadError } from '../../../../src/base/errors/user-error.js';
import { noAnswer } from '../../../../src/base/process/table/system-programs.js';
import type { NodeAddress } from '../../../../src/cluster/api/backend.js';
import { ClientError, isOperatingError } from '../../../../src/cluster/api/client-error.js';
import type { Clusters } from '../../../../src/cluster/api/clusters.js';
import { LocalClusters } from '../../../../src/cluster/local/local-clusters.js';
import type { Machine } from '../../../../src/cluster/local/machine.js';
import { IN_USE } from '../../../../src/cluster/local/registry/endpoint-file.js';
import { Home } from '../../../../src/cluster/local/registry/home.js';
import type { Computer } from '../memory/computer.js';
import { systemError } from '../memory/disk.js';
import { notReached } from '../memory/machine.js';
import { MemoryProcess } from '../memory/system.js';

export const DISTURBANCES = ['a kill', 'Ctrl-C', 'a failed call'] as const;
export type Disturbance = (typeof DISTURBANCES)[number];

/** The calls that change something. So does a request to a node, unless it only asks. */
const STEP =
  /^(save|move|remove|createLock|startNode|startEndpoint|signalProcess|call \w+ (ADD|PROMOTE|DEMOTE|REMOVE)) /;

const UNFAILING_EFFECT = /^(removeIfEmpty|portClaims|holdPort)$/;

const fullDisk = (path: string) => {
  throw systemError('ENOSPC', path);
};
export const unreadable = (path: string) => {
  throw explainReadError(systemError('EIO', path), path);
};
const unwritable = (path: string) => {
  throw explainFileError(systemError('EROFS', path), path);
};
const noTable = () => {
  throw noAnswer('ps');
};

/** How each call fails on the real machine. The other calls cannot. */
const FAILURES: { readonly [Name in keyof Machine | 'call']?: (first: never) => unknown } = {
  ...{ listFolder: unreadable, listSubfolders: unreadable, factsOf: unreadable },
  ...{ readText: unreadable, readBytes: unreadable, readJson: unreadable },
  ...{ makeFolder: fullDisk, save: fullDisk, append: fullDisk, createLock: fullDisk },
  ...{ move: unwritable, remove: unwritable },
  ...{ findServers: noTable, signalProcess: noTable, ownIdentity: noTable },
  startNode: async () => ({ identity: null, ended: () => 'spawn EAGAIN' }),
  startEndpoint: async () => ({ identity: null, answer: '' }),
  isPortFree: async () => false,
  obstacleAt: async () => IN_USE,
  isEndpointAnswering: async () => false,
  connectToNode: (address: NodeAddress) => Promise.reject(notReached(address)),
  call: () => Promise.reject(new ClientError('UNKNOWN_OUTCOME', 'the reply was lost', 'look')),
};

/** A command in a process of its own. */
export class DisturbedCommand {
  /** Each call so far that can fail, with its first argument. */
  readonly calls: string[] = [];
  private readonly interruption = new AbortController();
  private readonly process: MemoryProcess;

  /** `at` counts as `calls` does. */
  constructor(
    private readonly computer: Computer,
    private readonly disturbance?: Disturbance,
    private readonly at = -1,
  ) {
    this.process = new MemoryProcess(computer.system);
  }

  /** Resolves with the error for the user, if there is one. Any other error is a bug. */
  async run(work: (clusters: Clusters, signal: AbortSignal) => Promise<unknown>): Promise<unknown> {
    const { folder, machine } = this.computer.homeOf(this.process);
    const connectToNode: Machine['connectToNode'] = async (...values) =>
      this.watched(await machine.connectToNode(...values));
    const home = new Home(folder, this.watched({ ...machine, connectToNode }));
    try {
      await work(new LocalClusters(home, '/'), this.interruption.signal);
      return undefined;
    } catch (error) {
      if (isOperatingError(error) || isAbort(error) || this.process.state === 'ended') return error;
      throw error;
    } finally {
      this.process.exit('exit code 0');
    }
  }

  /** The places in `calls` that are worth a trial. A wait repeats its reads, which count once between two steps. */
  placesFor(disturbance: Disturbance): readonly number[] {
    const seen = new Set<string>();
    return this.calls.flatMap((call, at) => {
      if (STEP.test(call)) {
        seen.clear();
        return at;
      }
      if (disturbance !== 'a failed call' || seen.has(call)) return [];
      seen.add(call);
      return at;
    });
  }

  private watched<Target extends object>(target: Target): Target {
    const entries = Object.entries(target).map(([name, value]) => [
      name,
      typeof value === 'function'
        ? (...values: unknown[]) => this.call(name as keyof Machine, values[0], () => value(...values))
        : value,
    ]);
    return Object.fromEntries(entries);
  }

  private call(name: keyof typeof FAILURES, first: unknown, perform: () => unknown): unknown {
    const failure = FAILURES[name];
    if (failure !== undefined && this.calls.push(`${name} ${subjectOf(first)}`) - 1 === this.at) {
      if (this.disturbance === 'a kill') this.process.exit('SIGKILL');
      else if (this.disturbance === 'Ctrl-C') this.interruption.abort();
      // The node still gets the request.
      else if (name === 'call') return (perform() as Promise<unknown>).then(() => failure(first as never));
      else return failure(first as never);
    }
    // The code of a killed command unwinds here, but none of its cleanup reaches the machine.
    if (this.process.state === 'ended' && (failure !== undefined || UNFAILING_EFFECT.test(name)))
      throw new Error('The command was killed.');
    return perform();
  }
}

function subjectOf(value: unknown): string {
  const { file, id, pid, port } = Object(value);
  return Array.isArray(value) ? value.join(' ') : String(file ?? id ?? pid ?? port ?? value);
}
