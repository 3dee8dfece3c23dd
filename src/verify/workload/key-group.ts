/**
 * A few keys that a few clients use at the same time. Fresh keys replace them after a while, since a history is easy to
 * check only if it consists of many short ones.
 */

import type { Random } from '../../base/random/random.js';
import type { EngineTraits } from '../../contracts/report/engines.js';
import type { CommandWords } from '../check/history.js';
import type { Answer, Request } from './operation-log.js';
import { OperationSource, type Weights, type WorkloadName, withApplications } from './workload.js';

const ONE_KEY: Weights = [
  ['read', 4],
  ['write', 3],
  ['increment', 3],
  ['compareAndSet', 2],
  ['delete', 1],
];
const SEVERAL_KEYS: Weights = [
  ['readMany', 1],
  ['writeMany', 1],
  ['transaction', 2],
];

const OPERATIONS_MAX = 1000;
/** Each set of keys is in one shard, so they change sooner, to reach all shards. */
const TAGGED_OPERATIONS_MAX = 250;
/** The share of the sets of keys that have only strings, in a workload of all types. */
const STRINGS_CHANCE = 0.25;

export interface KeyGroupOptions {
  /** Begins the names of its keys. */
  readonly prefix: string;
  /** For a cluster with shards: begins a hash tag after the prefix, so that each set of keys has a slot of its own. */
  readonly tag?: string;
  /** In addition, there are counters. */
  readonly keys: number;
  readonly workload: WorkloadName;
  /** Of all messages. */
  readonly channel?: string;
  readonly traits: EngineTraits;
  readonly random: Random;
}

export class KeyGroup {
  private source: OperationSource;
  private generation = 1;
  private operations = 0;
  private readonly former: CommandWords[] = [];

  constructor(private readonly options: KeyGroupOptions) {
    this.source = this.createSource();
  }

  /** One read for each key that was ever used. */
  get reads(): readonly CommandWords[] {
    return [...this.former, ...this.source.reads];
  }

  next(isRead: boolean): Request {
    const operationsMax = this.options.tag === undefined ? OPERATIONS_MAX : TAGGED_OPERATIONS_MAX;
    if (this.operations >= operationsMax) this.renew();
    this.operations += 1;
    const command = isRead ? this.source.nextRead() : this.source.next();
    const { generation } = this;
    const ended = ({ outcome }: Answer): void => {
      // Each further unknown outcome would multiply the possible states of these keys.
      if (outcome === 'unknown' && generation === this.generation) this.renew();
    };
    return { command, ended };
  }

  private renew(): void {
    this.former.push(...this.source.reads);
    this.generation += 1;
    this.operations = 0;
    this.source = this.createSource();
  }

  private createSource(): OperationSource {
    const { channel, keys, prefix, random, tag, traits, workload } = this.options;
    const weights = traits.hasTransactions ? [...ONE_KEY, ...SEVERAL_KEYS] : ONE_KEY;
    const isOfStrings = workload === 'strings' || random.chance(STRINGS_CHANCE);
    const mix = isOfStrings ? { keys, weights } : withApplications({ keys, weights }, traits, random);
    const name = tag === undefined ? `.${this.generation}` : `{${tag}.${this.generation}}`;
    return new OperationSource(mix, random, `${prefix}${name}:`, channel);
  }
}
