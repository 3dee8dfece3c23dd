/** A cluster for tests whose nodes are processes on this machine. */

import { UserError, usageError } from '../../base/errors/user-error.js';
import { underTimeout } from '../../base/system/process-timeouts.js';
import { isFaultId } from '../../contracts/report/node-names.js';
import { chooseShard } from '../../contracts/shards/shard-choice.js';
import { type Backend, controlOf, countedNodesOf } from '../api/backend.js';
import { parseCondition } from '../api/condition.js';
import type { NodeAction } from '../api/control.js';
import { programEnvironmentOf, urlOf } from '../api/environment.js';
import { beginFault } from '../api/faults/begin-fault.js';
import type { ClusterFault } from '../api/faults/fault-control.js';
import { awaitStrikes } from './await-strikes.js';
import type { ClusterAccess } from './client.js';
import { requireNumber, requireText, timeoutMsOf } from './given-values.js';
import { LocalAccess } from './local-access.js';
import type {
  CommandEffect,
  FailOptions,
  RestartOptions,
  Selector,
  Strike,
  StrikeOptions,
  TestCluster,
  TestNode,
  WaitCondition,
} from './test-cluster.js';
import { STOPPED } from './thread-messages.js';

export class LocalTestCluster implements Omit<TestCluster, keyof ClusterAccess> {
  readonly access: LocalAccess;
  /** By id. A test may ask for the strikes of a fault after it has ended. */
  private readonly begun = new Map<string, ClusterFault>();
  private readonly patience: { readonly timeoutMs: number };
  private stopped: Promise<void> | null = null;

  constructor(
    private readonly backend: Backend,
    private readonly home: string,
    private readonly namedTimeoutMs: number | undefined,
    /** Resolves once all processes and files are gone. */
    private readonly remove: () => Promise<void>,
  ) {
    this.patience = { timeoutMs: timeoutMsOf(namedTimeoutMs) };
    this.access = LocalAccess.of(backend, namedTimeoutMs);
  }

  get nodes(): readonly TestNode[] {
    return countedNodesOf(this.backend).map(({ clientPort: port, host, id }) => ({ id, host, port }));
  }

  get url(): string {
    return urlOf(this.backend);
  }

  get environment(): Readonly<Record<string, string>> {
    return programEnvironmentOf(this.backend, this.home);
  }

  leader(shardOrKey?: number | string): Promise<string> {
    const { backend, patience } = this;
    return this.run(async () => {
      if (shardOrKey === undefined)
        return (await backend.waitFor(parseCondition('leader'), patience)).leader ?? '';
      const typed = Number.isInteger(shardOrKey)
        ? String(shardOrKey)
        : `key=${requireText(shardOrKey as string)}`;
      const shard = chooseShard(typed, backend.sharding?.shards ?? 1);
      const status = await backend.waitFor(parseCondition(`leader:${shard}`), patience);
      return (status.shards[shard] ?? status).leader ?? '';
    });
  }

  async waitFor(condition: WaitCondition): Promise<void> {
    await this.run(() => this.backend.waitFor(parseCondition(condition), this.patience));
  }

  kill(nodes: Selector): Promise<readonly string[]> {
    return this.act('kill', nodes);
  }

  pause(nodes: Selector): Promise<readonly string[]> {
    return this.act('pause', nodes);
  }

  resume(nodes: Selector): Promise<readonly string[]> {
    return this.act('resume', nodes);
  }

  start(nodes: Selector): Promise<readonly string[]> {
    return this.act('start', nodes);
  }

  async restart(nodes: Selector, options: RestartOptions = {}): Promise<readonly string[]> {
    if (!options?.rolling) return this.act('restart', nodes);
    const results = await this.run(() =>
      controlOf(this.backend).restartRolling(String(nodes), this.patience, {}),
    );
    return results.map(({ id }) => id);
  }

  stop(): Promise<void>;
  stop(nodes: Selector): Promise<readonly string[]>;
  async stop(nodes?: Selector): Promise<unknown> {
    if (nodes !== undefined) return this.act('stop', nodes);
    this.stopped ??= this.end();
    return this.stopped;
  }

  partition(...groups: Selector[]): Promise<string> {
    return this.fault('partition', ...groups.map(String));
  }

  isolate(nodes: Selector): Promise<string> {
    return this.fault('isolate', String(nodes));
  }

  delay(time: string): Promise<string> {
    return this.fault('delay', time);
  }

  async fault(...words: string[]): Promise<string> {
    const fault = await this.run(() => {
      words.forEach(requireText);
      return beginFault(this.backend, words, this.patience.timeoutMs);
    });
    this.begun.set(fault.id, fault);
    return fault.id;
  }

  async failNext(match: string, effect: CommandEffect, options: FailOptions = {}): Promise<string> {
    return this.fault(...failNextWords(match, effect, options));
  }

  async waitForStrike(id: string, options: StrikeOptions = {}): Promise<readonly Strike[]> {
    const { count = 1, timeoutMs = this.patience.timeoutMs } = options;
    requireNumber('count', count, 1);
    requireNumber('timeoutMs', timeoutMs, 0);
    const { faults } = controlOf(this.backend);
    const control: Parameters<typeof awaitStrikes>[0] = {
      list: () => this.run(() => faults.list()),
      journal: (fault) => this.run(() => faults.journal(fault)),
    };
    const fault = (await control.list()).find((each) => each.id === id) ?? this.begun.get(id);
    if (fault !== undefined)
      return underTimeout(options.timeoutMs ?? this.namedTimeoutMs, () =>
        awaitStrikes(control, fault, count, timeoutMs),
      );
    throw usageError(
      'UNKNOWN_FAULT',
      `${JSON.stringify(id)} is not a fault.`,
      'Pass what failNext or fault has returned.',
    );
  }

  async evict({ all, key }: Parameters<TestCluster['evict']>[0] = {}): Promise<number> {
    const { evicted = 0 } = await this.run(() => {
      const words = [
        'evict',
        ...(all ? ['--all'] : []),
        ...(key === undefined ? [] : ['--key', requireText(key)]),
      ];
      return beginFault(this.backend, words, this.patience.timeoutMs);
    });
    return evicted;
  }

  async heal(...faults: string[]): Promise<void> {
    const ids = faults.length === 0 ? null : faults;
    await this.run(() => {
      const unknown = ids?.find((id) => !isFaultId(id));
      if (unknown === undefined) return controlOf(this.backend).faults.heal({ ids, nodes: null });
      throw usageError(
        'UNKNOWN_FAULT',
        `${JSON.stringify(unknown)} is not a fault.`,
        'Pass what partition, isolate, delay or fault has returned, or nothing to end all faults.',
      );
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  private async act(action: NodeAction, nodes: Selector): Promise<readonly string[]> {
    const options = { ...this.patience, untilApplied: true };
    const results = await this.run(() => controlOf(this.backend).act(action, String(nodes), options));
    return results.map(({ id }) => id);
  }

  private async run<T>(work: () => Promise<T>): Promise<T> {
    if (this.stopped !== null) throw new UserError(STOPPED.code, STOPPED.message, STOPPED.hint);
    return underTimeout(this.namedTimeoutMs, work);
  }

  private async end(): Promise<void> {
    await this.access.end(new UserError(STOPPED.code, STOPPED.message, STOPPED.hint));
    await this.remove();
  }
}

/** Turns the typed form of a fault for single commands into the words of `conclave fault`. */
function failNextWords(match: string, effect: string, options: FailOptions): readonly string[] {
  const given = Object.entries({ ...options, times: options.times ?? 1 });
  const flags = given.flatMap(([name, value]) => {
    const isUnlimited = name === 'times' && value === Number.POSITIVE_INFINITY;
    return value === undefined || isUnlimited ? [] : [`--${name}`, String(value)];
  });
  const [type = '', ...value] = requireText(effect).trim().split(/\s+/);
  return ['command', match, type, ...(value.length === 0 ? [] : [value.join('')]), ...flags];
}
