/**
 * What a random run consists of. Some bugs need three rare events in a row, which a run with everything hardly ever has. So every
 * second seed has a theme: only a few kinds of clients and faults, which are aimed at a few kinds of calls.
 */
import type { Random } from '../../../../src/base/random/random.js';

const FAULTS = [
  'lost answer',
  'late answer',
  'lost call',
  'slow call',
  'late call',
  'dropped call',
  'repeated call',
  'late copy',
  'refused copy',
  'refused stream',
  'election',
  'paused gateway',
  'killed gateway',
  'paused member',
  'stopped member',
  'dropped watchers',
  'hung streams',
  'compaction',
  'restore',
] as const;
const LIST_STEPS = ['push', 'read', 'long push', 'rename', 'delete', 'pop', 'trim'] as const;
/** These need the clients or the surroundings of their themes. */
type ThemeFault =
  | 'clock step'
  | 'new machine'
  | 'prolonged leases'
  | 'empty entry'
  | 'late revocations'
  | 'sleep'
  | 'replay'
  | 'lost tokens';
export type Fault = (typeof FAULTS)[number] | ThemeFault;
export type ListStep = (typeof LIST_STEPS)[number];

export interface Theme {
  readonly clients: readonly (
    | 'lists'
    | 'commands'
    | 'overwrite'
    | 'pipeline'
    | 'order'
    | 'flush'
    | 'lock'
    | 'mutex'
    | 'deadline'
    | 'probe'
  )[];
  readonly listSteps: readonly ListStep[];
  readonly faults: readonly Fault[];
  /** Kinds of calls, each with the chance that one is struck. The first kind that matches counts. */
  readonly targets: readonly (readonly [RegExp, number])[];
  readonly sweepMs: number;
  /** Whether its faults are so short that no request may fail. */
  readonly isUnnoticed?: boolean;
  /** The chance that a gateway has a subscriber, which keeps its watch open. */
  readonly subscriberChance?: number;
  /** Whether etcd may have checkpoints or a long election timeout, and may show no time. */
  readonly hasOddLeases?: boolean;
  /** Whether clocks differ from the start. A gateway may then be alone, and all may have one host name and port. */
  readonly hasWrongClocks?: boolean;
  /** Whether etcd requires a user. */
  readonly hasUser?: boolean;
}

const COLLECTION = /deleteRange[^}]*~parts/;
const PUBLICATION = /deleteRange[^}]*drafts.*"put"/;
const BOOKKEEPING = /"put":{"key":"p\/(parts|turns)/;
const WRITE = /"put":{"key":"p\/0/;
const ANY = /"key"|ttlSeconds/;

const THEMES = {
  drafts: {
    clients: ['lists'],
    listSteps: ['long push', 'push', 'read'],
    faults: ['slow call'],
    targets: [
      [PUBLICATION, 0.5],
      [COLLECTION, 0.2],
    ],
    sweepMs: 50,
  },
  caches: {
    clients: ['lists'],
    listSteps: ['push', 'push', 'push', 'push', 'read'],
    faults: ['restore'],
    targets: [[WRITE, 0.5]],
    sweepMs: 1000,
  },
  collectors: {
    clients: ['lists'],
    listSteps: ['push', 'push', 'push', 'rename', 'rename', 'delete'],
    faults: ['restore'],
    targets: [[COLLECTION, 1]],
    sweepMs: 50,
  },
  'silent watches': {
    clients: ['commands', 'commands', 'lock', 'lock'],
    listSteps: [],
    faults: ['dropped watchers', 'hung streams'],
    targets: [[WRITE, 0.2]],
    sweepMs: 1000,
    subscriberChance: 1,
  },
  'late calls': {
    clients: ['overwrite', 'pipeline'],
    listSteps: [],
    faults: ['late call'],
    targets: [[WRITE, 0.2]],
    sweepMs: 1000,
  },
  'lost calls': {
    clients: ['commands', 'commands', 'commands', 'commands', 'commands', 'lists', 'pipeline', 'lock'],
    listSteps: ['push', 'read', 'pop'],
    faults: ['lost answer', 'lost answer', 'lost call', 'late call', 'election'],
    targets: [
      [/"transaction".*"put"/, 0.7],
      [/receipts|"revision":[1-9]/, 0.1],
    ],
    sweepMs: 1000,
    isUnnoticed: true,
  },
  'lost calls and restores': {
    clients: ['commands', 'commands', 'lists', 'lists'],
    listSteps: ['push', 'read', 'pop'],
    faults: ['lost answer', 'lost answer', 'late call', 'restore'],
    targets: [[/receipts|"revision":[1-9]/, 0.2]],
    sweepMs: 1000,
    isUnnoticed: true,
  },
  proxies: {
    clients: ['commands', 'commands', 'commands', 'lists', 'overwrite', 'pipeline', 'lock'],
    listSteps: ['push', 'long push', 'read', 'pop'],
    faults: ['repeated call', 'late copy', 'refused copy', 'refused stream'],
    targets: [
      [/drafts|\/barrier","value":"\d+","lease"/, 0.3],
      [/"put"|ttlSeconds/, 0.15],
    ],
    sweepMs: 1000,
    isUnnoticed: true,
  },
  'full etcd': {
    clients: ['flush'],
    listSteps: [],
    faults: ['late copy'],
    targets: [[/deleteRange/, 0.7]],
    sweepMs: 1000,
  },
  pipelines: {
    clients: ['order', 'order', 'order'],
    listSteps: [],
    faults: ['lost answer', 'lost call', 'slow call', 'late call', 'late copy', 'stopped member'],
    targets: [[ANY, 0.05]],
    sweepMs: 1000,
  },
  'wrong clocks': {
    clients: ['mutex'],
    listSteps: [],
    faults: ['clock step', 'clock step', 'new machine', 'prolonged leases', 'empty entry'],
    targets: [[/mutex/, 0.2]],
    sweepMs: 1000,
    hasWrongClocks: true,
    hasOddLeases: true,
  },
  'restarted leases': {
    clients: ['mutex', 'probe'],
    listSteps: [],
    faults: ['empty entry', 'empty entry', 'prolonged leases'],
    targets: [[/mutex/, 0.1]],
    sweepMs: 1000,
    isUnnoticed: true,
    hasOddLeases: true,
  },
  'revoked leases': {
    clients: ['deadline'],
    listSteps: [],
    faults: ['late revocations'],
    targets: [[WRITE, 1]],
    sweepMs: 1000,
  },
  'late copies': {
    clients: ['commands', 'lists', 'overwrite', 'pipeline', 'lock', 'probe'],
    listSteps: ['push', 'long push', 'read', 'rename', 'delete'],
    faults: ['replay', 'replay', 'sleep'],
    targets: [[/./, 0.01]],
    sweepMs: 1000,
    hasOddLeases: true,
  },
  'lost tokens': {
    clients: ['commands', 'commands', 'lock', 'pipeline'],
    listSteps: [],
    faults: ['lost tokens'],
    targets: [[WRITE, 0.1]],
    sweepMs: 1000,
    isUnnoticed: true,
    subscriberChance: 1,
    hasUser: true,
  },
} as const satisfies Record<string, Theme>;
export type ThemeName = keyof typeof THEMES;

/** Undefined for a seed whose run may have anything. */
export function themeNameOf(seed: number): ThemeName | undefined {
  const names = Object.keys(THEMES) as ThemeName[];
  return seed % 2 === 0 ? names[(seed / 2) % names.length] : undefined;
}

export function themeOf(seed: number, random: Random): Theme {
  const name = themeNameOf(seed);
  if (name !== undefined) return THEMES[name];
  const some = <Item>(items: readonly Item[]) => random.sample(items, random.integer(1, items.length));
  const targets = [
    [COLLECTION, 0.8],
    [PUBLICATION, 0.5],
    [BOOKKEEPING, 0.1],
    [WRITE, 0.08],
    [ANY, 0.02],
  ] as const;
  return {
    clients: [
      'lists',
      'commands',
      ...some([
        'lists',
        'lists',
        'lists',
        'commands',
        'commands',
        'commands',
        'overwrite',
        'pipeline',
        'order',
        'lock',
        'lock',
      ] as const),
    ],
    listSteps: ['push', 'read', ...some(LIST_STEPS)],
    faults: random.sample(FAULTS, random.integer(1, 5)),
    targets: targets.map(([calls, chance]) => [calls, chance * random.pick([0, 0.3, 1, 1])]),
    sweepMs: random.pick([100, 400]),
  };
}
