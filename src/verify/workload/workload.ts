/**
 * The operations of the clients in a run. They use few keys, to cause conflicts, and never write the same
 * value twice.
 */

import type { Random } from '../../base/random/random.js';
import type { EngineTraits } from '../../contracts/report/engines.js';
import type { CommandWords, HistoryCommand } from '../check/history.js';
import { findModel } from '../check/model/find-model.js';
import {
  APPLICATION_KINDS,
  type ApplicationKind,
  ApplicationSource,
  LONG_ELEMENT_BYTES,
  ONE_KEY_KINDS,
} from './application-source.js';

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
  readonly weights: Weights;
  /** Elements of collections are padded to this length. */
  readonly elementBytes?: number | undefined;
  /** Only in the simulator: a session that writes sends up to this many operations at once, which a node takes as one batch. */
  readonly pipelineMax?: number | undefined;
}

/** `all`: also collections, scripts, blocking pops and messages. */
export const WORKLOAD_NAMES = ['strings', 'all'] as const;
export type WorkloadName = (typeof WORKLOAD_NAMES)[number];

export const OPERATION_KINDS = [
  'read',
  'write',
  'increment',
  'compareAndSet',
  'delete',
  'readMany',
  'writeMany',
  'transaction',
  ...APPLICATION_KINDS,
] as const;
export type OperationKind = (typeof OPERATION_KINDS)[number];
export type Weights = readonly (readonly [OperationKind, number])[];

/** Which operations are drawn, on which keys. */
export type Mix = Pick<Workload, 'keys' | 'weights' | 'elementBytes'>;

/** The channel of all messages, unless the source is given another. */
export const CHANNEL = 'news';

/** A mix has only a few kinds of collections, so that its operations still conflict. */
const APPLICATION_KINDS_MAX = 3;
/** Those kinds together are this many times as frequent as the operations on strings. */
const APPLICATION_FACTOR = 4;
const LONG_ELEMENTS_CHANCE = 0.25;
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

/** Adds some kinds of operations on collections, scripts or messages that the engine supports. */
export function withApplications<Given extends Mix>(mix: Given, traits: EngineTraits, random: Random): Given {
  const supported = traits.hasSharedLog ? APPLICATION_KINDS : ONE_KEY_KINDS;
  const kinds = random.sample<ApplicationKind>(supported, random.integer(1, APPLICATION_KINDS_MAX));
  const weight = Math.ceil((APPLICATION_FACTOR * totalOf(mix.weights)) / kinds.length);
  const weights = [...mix.weights, ...kinds.map((kind) => [kind, weight] as const)];
  return { ...mix, weights, elementBytes: random.chance(LONG_ELEMENTS_CHANCE) ? LONG_ELEMENT_BYTES : 0 };
}

export function applicationKindsOf({ weights }: Mix): readonly ApplicationKind[] {
  return weights.map(([kind]) => kind).filter(isOfApplications);
}

export function publishes(mix: Mix): boolean {
  return applicationKindsOf(mix).includes('publish');
}

function isOfApplications(kind: OperationKind): kind is ApplicationKind {
  return (APPLICATION_KINDS as readonly OperationKind[]).includes(kind);
}

function totalOf(weights: Weights): number {
  return weights.reduce((total, [, weight]) => total + weight, 0);
}

/** Draws the operations of a run one by one. */
export class OperationSource {
  private written = 0;
  private readonly newest = new Map<string, string>();
  private readonly applications: ApplicationSource;
  private readonly applicationKinds: readonly ApplicationKind[];

  constructor(
    private readonly workload: Mix,
    private readonly random: Random,
    /** Begins the name of every key. */
    private readonly prefix = '',
    channel = CHANNEL,
  ) {
    const { elementBytes = 0 } = workload;
    this.applications = new ApplicationSource({ prefix, channel, elementBytes }, random);
    this.applicationKinds = applicationKindsOf(workload);
  }

  /** One read for each key that the operations may use. */
  get reads(): readonly CommandWords[] {
    const named = (letter: string, count: number): readonly CommandWords[] =>
      Array.from({ length: count }, (_, place) => ['GET', `${this.prefix}${letter}${place + 1}`]);
    const others = this.applicationKinds.flatMap((kind) => this.applications.readsOf(kind));
    const byKey = new Map(others.map((words) => [words[1], words]));
    return [...named('k', this.workload.keys), ...named('c', COUNTERS), ...byKey.values()];
  }

  nextRead(): HistoryCommand {
    const { applicationKinds, applications, random } = this;
    const isOfString = applicationKinds.length === 0 || random.chance(1 / (1 + APPLICATION_FACTOR));
    if (isOfString) return { kind: 'single', words: this.single('read') };
    return { kind: 'single', words: random.pick(applications.readsOf(random.pick(applicationKinds))) };
  }

  /** Replaces a collection whose history is getting hard to check. `reads` no longer has it then. */
  noteUnknown(command: HistoryCommand): void {
    if (command.kind === 'single' && findModel(command.words).effect(command.words) !== 'read')
      this.applications.noteUnknown(command.words);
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
    let rest = this.random.next() * totalOf(weights);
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
      default:
        return this.applications.next(kind);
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
