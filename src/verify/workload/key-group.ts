/**
 * A few keys that a few clients use at the same time. Fresh keys replace them after a while, since a history is easy to
 * check only if it consists of many short ones.
 */

import type { Random } from '../../base/random/random.js';
import type { EngineTraits } from '../../contracts/report/engines.js';
import type { Answer, Request } from './operation-log.js';
import { type OperationKind, OperationSource } from './workload.js';

type Weights = readonly (readonly [OperationKind, number])[];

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

export interface KeyGroupOptions {
  /** Begins the names of its keys. */
  readonly prefix: string;
  /** In addition, there are counters. */
  readonly keys: number;
  readonly traits: EngineTraits;
  readonly random: Random;
}

export class KeyGroup {
  private source: OperationSource;
  private generation = 1;
  private operations = 0;
  private readonly former: string[] = [];

  constructor(private readonly options: KeyGroupOptions) {
    this.source = this.createSource();
  }

  /** All keys that were ever used. */
  get keyNames(): readonly string[] {
    return [...this.former, ...this.source.keyNames];
  }

  next(isRead: boolean): Request {
    if (this.operations >= OPERATIONS_MAX) this.renew();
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
    this.former.push(...this.source.keyNames);
    this.generation += 1;
    this.operations = 0;
    this.source = this.createSource();
  }

  private createSource(): OperationSource {
    const { keys, prefix, random, traits } = this.options;
    const weights = traits.hasTransactions ? [...ONE_KEY, ...SEVERAL_KEYS] : ONE_KEY;
    return new OperationSource({ keys, weights }, random, `${prefix}.${this.generation}:`);
  }
}
