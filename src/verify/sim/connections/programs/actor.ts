/** A simulated program that is written with promises. It works in rounds until the run ends, and then makes its last checks. */

import type { UserError } from '../../../../base/errors/user-error.js';
import type { ClientHost } from '../../../../base/host/client-host.js';
import { pause } from '../../../../base/host/waiting.js';
import type { Random } from '../../../../base/random/random.js';
import { ErrorReply, OK } from '../../../../base/resp/reply.js';
import type { NodeAddress } from '../../../../cluster/api/backend.js';
import { type ClientError, isOperatingError, unanswered } from '../../../../cluster/api/client-error.js';
import { ClusterKeys } from '../../../../cluster/client/cluster-keys.js';
import type { ClusterAccess, ClusterIdentity } from '../../../../cluster/client/connect-to-node.js';
import type { ClusterClientOptions } from '../../../../cluster/client/failover.js';
import { NodeConnection } from '../../../../cluster/client/node-connection.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import { ViolationError } from '../../violation.js';
import { type Client, type ClientWorld, noteSent, takeReply } from '../clients/client.js';
import { ownClientOptions } from '../clients/tools.js';
import { CLUSTER_ID, deployedAddressesOf, ENDPOINT_PORT, Program } from '../machine.js';

export const ENDPOINT: NodeAddress = { id: 'endpoint', host: '127.0.0.1', clientPort: ENDPOINT_PORT };
export const ANSWER_MS_MAX = 10_000;
/** Operations flush and swap the databases 1 and 15. */
export const OTHER_DATABASE = 7;
const LOOK_MS = 50;

export type Failure = ClientError | UserError;

export class Actor implements Client {
  isIdle = true;
  readonly program: Program;
  readonly host: ClientHost;
  readonly random: Random;
  /** It may throw `ViolationError`. */
  lastChecks = async (): Promise<void> => {};
  private readonly opened: ClusterKeys[] = [];

  constructor(
    readonly world: ClientWorld,
    readonly name: string,
  ) {
    this.program = new Program(world, name);
    this.host = this.program.host;
    this.random = world.random.of(name);
  }

  get nowMs(): number {
    return this.world.queue.nowMs;
  }

  get access(): ClusterAccess & { readonly cluster: ClusterIdentity } {
    const cluster = { clusterId: CLUSTER_ID, engine: this.world.plan.engine };
    return { host: this.host, members: deployedAddressesOf(this.world), password: null, cluster };
  }

  /** Whether the faults are gentle and nothing has stopped since then, so that every connection has lasted. */
  wasCalmSince(sinceMs: number): boolean {
    return this.world.failsNoRequest && !this.world.hasStoppedSince(sinceMs);
  }

  repeat(pauseMsMax: number, round: () => Promise<void>): this {
    const work = async (): Promise<void> => {
      for (await this.sleep(pauseMsMax); !this.world.isEnding(); await this.sleep(pauseMsMax)) {
        this.isIdle = false;
        await round();
        this.isIdle = true;
      }
    };
    this.spawn(work());
    return this;
  }

  /** Lets work go on in the background. Its failure ends the run. */
  spawn(work: Promise<unknown>): void {
    work.catch(this.program.failed);
  }

  /** A new one of conclave's own clients. */
  openKeys(options: Partial<ClusterClientOptions> = {}): ClusterKeys {
    const usual = ownClientOptions(this.world, this.host, this.random);
    const first = usual.members();
    // A real client reads the members again, so it outlasts all those that it began with.
    const members = (): readonly NodeAddress[] => [
      ...first,
      ...this.access.members.filter(({ id }) => first.every((known) => known.id !== id)),
    ];
    const keys = new ClusterKeys({ ...usual, members, ...options }, ENGINES[this.world.plan.engine]);
    this.opened.push(keys);
    return keys;
  }

  /** A connection without a handshake, like that of an application; null if it is refused. */
  connect(address: NodeAddress): Promise<NodeConnection | null> {
    return NodeConnection.open(address, { host: this.host, timeoutMs: ANSWER_MS_MAX }, {}).catch(unanswered);
  }

  /** Shows `work` in the steps of the run under the name `words`. While a majority serves, it may fail only with the `excused` codes. */
  async call<Result>(
    words: readonly string[],
    work: () => Promise<Result>,
    excused: readonly string[] = [],
  ): Promise<Result | Failure> {
    const command = { words, answered: () => {} };
    noteSent(this.world, this.name, 'any node', command);
    try {
      const result = await work();
      takeReply(this.world, this.name, command, OK);
      return result;
    } catch (error) {
      if (!isOperatingError(error)) throw error;
      const reply = new ErrorReply(`${error.code} ${error.message}`, 'received');
      takeReply(this.world, this.name, command, reply, excused.includes(error.code));
      return error;
    }
  }

  /** `problem` continues the name of the program. */
  require(holds: boolean, invariant: string, problem: string): void {
    if (!holds) throw new ViolationError(invariant, `${this.name} ${problem}`);
  }

  /** For a listener, whose error the shipped code might catch. */
  checking<Value>(listener: (value: Value) => void): (value: Value) => void {
    return (value) => {
      try {
        listener(value);
      } catch (error) {
        this.program.failed(error);
      }
    };
  }

  /** Waits until `problem` returns null, which must not take long. */
  async eventually(invariant: string, problem: () => string | null): Promise<void> {
    const deadlineMs = this.nowMs + ANSWER_MS_MAX;
    for (let left = problem(); left !== null; left = problem()) {
      this.require(this.nowMs < deadlineMs, invariant, `${left}, after ${ANSWER_MS_MAX} ms`);
      await pause(this.host, LOOK_MS);
    }
  }

  sleep(msMax: number): Promise<void> {
    return pause(this.host, this.random.between(0, msMax));
  }

  /** Breaks all its connections, as a firewall might. */
  loseConnections(): void {
    for (const link of [...this.program.process.links]) link.resetAndDestroy();
  }

  keepLosingConnections(pauseMsMax: number): void {
    this.host.after(this.random.between(0, pauseMsMax), () => {
      if (this.world.isEnding()) return;
      this.loseConnections();
      this.keepLosingConnections(pauseMsMax);
    });
  }

  /** The process does nothing for this long, as in a long collection of garbage. */
  stall(durationMs: number): Promise<void> {
    return new Promise((resolve) => this.program.compute(durationMs, resolve));
  }

  /** After its last checks, it closes its clients, which must then give up all their connections. */
  judge(): Promise<void> {
    const { links } = this.program.process;
    const check = async (): Promise<void> => {
      await this.lastChecks();
      for (const keys of this.opened) keys.close();
      await this.eventually('limits hold', () =>
        links.size > 0 ? `still had ${links.size} connections` : null,
      );
    };
    return check().catch(this.program.failed);
  }

  end(): void {
    this.program.end();
  }
}

/** Whether a write that has failed like this may take effect, even later. */
export function isUnknown(result: unknown): boolean {
  return isOperatingError(result) && result.code === 'UNKNOWN_OUTCOME';
}
