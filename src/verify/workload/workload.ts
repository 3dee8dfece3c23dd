/**
 * The operations of the clients in a run. They use few keys, to cause conflicts, and never write the same
 * value twice.
 */

import type { Random } from '../../base/random/random.js';
import type { HistoryCommand } from '../check/history.js';

export interface Workload {
  readonly sessions: number;
  /** The number of sessions that only read. */
  readonly readers: number;
  readonly keys: number;
  /** How long a session that only reads waits for a reply. */
  readonly readerPatienceMs: number;
  /** Pause of a session between two operations, uniform in [0, this). */
  readonly pauseMsMax: number;
  /** Relative frequency of each kind of operation. */
  readonly weights: readonly (readonly [OperationKind, number])[];
}

export type OperationKind =
  | 'read'
  | 'write'
  | 'increment'
  | 'compareAndSet'
  | 'delete'
  | 'readMany'
  | 'writeMany'
  | 'transaction';

const COUNTERS = 2;
const SEVERAL_KEYS: ReadonlySet<OperationKind> = new Set<OperationKind>([
  'readMany',
  'writeMany',
  'transaction',
]);

export function drawWorkload(random: Random): Workload {
  const isSimple = random.chance(0.6);
  const weight = (): number => random.integer(0, 4);
  const simple: [OperationKind, number][] = [
    ['read', 1 + weight()],
    ['write', 1 + weight()],
    ['increment', weight()],
    ['compareAndSet', weight()],
    ['delete', random.integer(0, 1)],
  ];
  const several: [OperationKind, number][] = [
    ['readMany', weight()],
    ['writeMany', weight()],
    ['transaction', weight()],
  ];
  const sessions = random.pick([1, 2, 3, 4, 6]);
  return {
    sessions,
    readers: random.integer(0, sessions - 1),
    keys: random.pick([1, 1, 2, 4]),
    readerPatienceMs: random.pick([50, 150, 500, 5_000]),
    pauseMsMax: random.pick([100, 400, 1_000]),
    weights: isSimple ? simple : [...simple, ...several],
  };
}

/** Removes operations on several keys and adds deletions, which take many steps under Paxos. */
export function ofSingleKeys(workload: Workload, random: Random): Workload {
  const weights = workload.weights
    .filter(([kind]) => !SEVERAL_KEYS.has(kind))
    .map(([kind, weight]) => [kind, kind === 'delete' ? random.integer(0, 3) : weight] as const);
  return { ...workload, weights };
}

/** Draws the operations of a run one by one. */
export class OperationSource {
  private written = 0;
  private readonly newest = new Map<string, string>();

  constructor(
    private readonly workload: Pick<Workload, 'keys' | 'weights'>,
    private readonly random: Random,
    /** Begins the name of every key. */
    private readonly prefix = '',
  ) {}

  /** The names of all keys that the operations may use. */
  get keyNames(): readonly string[] {
    const named = (letter: string, count: number): readonly string[] =>
      Array.from({ length: count }, (_, place) => `${this.prefix}${letter}${place + 1}`);
    return [...named('k', this.workload.keys), ...named('c', COUNTERS)];
  }

  nextRead(): HistoryCommand {
    return { kind: 'single', words: this.single('read') };
  }

  next(): HistoryCommand {
    const kind = this.drawKind();
    if (kind === 'transaction') {
      return { kind, commands: [this.write(), ['INCR', this.counter()], ['GET', this.key()]] };
    }
    return { kind: 'single', words: this.single(kind) };
  }

  private drawKind(): OperationKind {
    const { weights } = this.workload;
    let rest = this.random.next() * weights.reduce((total, [, weight]) => total + weight, 0);
    for (const [kind, weight] of weights) {
      rest -= weight;
      if (rest < 0) return kind;
    }
    return 'read';
  }

  private single(kind: Exclude<OperationKind, 'transaction'>): readonly string[] {
    switch (kind) {
      case 'read':
        return ['GET', this.random.chance(0.8) ? this.key() : this.counter()];
      case 'write':
        return this.write();
      case 'increment':
        return ['INCR', this.counter()];
      case 'compareAndSet':
        return this.compareAndSet();
      case 'delete':
        return ['DEL', this.key()];
      case 'readMany':
        return ['MGET', this.key(), this.key()];
      case 'writeMany':
        return ['MSET', ...this.write().slice(1), ...this.write().slice(1)];
    }
  }

  private write(): readonly string[] {
    const key = this.key();
    return ['SET', key, this.value(key)];
  }

  /** Expects the value that was sent last, which is often, but not always, the current one. */
  private compareAndSet(): readonly string[] {
    const key = this.key();
    const expected = this.newest.get(key) ?? 'nothing';
    return ['SET', key, this.value(key), 'IFEQ', expected];
  }

  private value(key: string): string {
    this.written += 1;
    const value = `v${this.written}`;
    this.newest.set(key, value);
    return value;
  }

  private key(): string {
    return `${this.prefix}k${this.random.integer(1, this.workload.keys)}`;
  }

  private counter(): string {
    return `${this.prefix}c${this.random.integer(1, COUNTERS)}`;
  }
}
