/** The stages, and the named tests that they consist of. */

/** The names are those of `torture`. */
export const FAULT_KINDS = ['partition', 'drop', 'delay', 'duplicate', 'pause', 'kill'] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

export const STAGES = ['starts', 'elects', 'serves', 'survives'] as const;
export type Stage = (typeof STAGES)[number];

export interface Test {
  readonly stage: Stage;
  /** The faults that it needs. */
  readonly kinds: readonly FaultKind[];
  /**
   * A `step` injects no fault, and runs once. An `aimed` test needs messages that can be read as Raft's. An `absence` takes nodes away
   * from any program, with any one of its kinds. A pass rests on those, so the time limit does not apply to them. The `mixed` test
   * plays many others on the same nodes.
   */
  readonly sort: 'step' | 'aimed' | 'absence' | 'random' | 'mixed';
}

/** Each of these can take a node away. The first that the run allows is used. */
export const ABSENCE_KINDS = ['partition', 'drop', 'pause', 'kill'] as const;

const step = (stage: Stage) => ({ stage, kinds: [], sort: 'step' }) as const;
const aimed = (stage: Stage, ...kinds: FaultKind[]) => ({ stage, kinds, sort: 'aimed' }) as const;
const random = (kind: FaultKind) => ({ stage: 'survives', kinds: [kind], sort: 'random' }) as const;
const ABSENCE = { stage: 'survives', kinds: ABSENCE_KINDS, sort: 'absence' } as const;

/** A run begins in this order, since a short one gets only to the first of each stage. */
export const TESTS = {
  init: step('starts'),
  'first-election': step('elects'),
  'stable-leader': step('elects'),
  're-election': aimed('elects', 'partition'),
  'deposed-leader': aimed('elects', 'drop'),
  'two-candidates': aimed('elects', 'delay', 'drop'),
  'late-votes': aimed('elects', 'delay', 'drop'),
  'lost-election': aimed('elects', 'drop'),
  'split-vote': aimed('elects', 'delay', 'drop'),
  'repeated-votes': aimed('elects', 'duplicate', 'drop'),
  'restarted-voter': aimed('elects', 'kill', 'delay', 'drop'),
  'restarted-candidate': aimed('elects', 'kill', 'delay', 'drop'),
  'restarted-term': aimed('elects', 'kill', 'delay', 'drop'),
  'first-requests': step('serves'),
  'missing-key': step('serves'),
  'zero-value': step('serves'),
  'failing-cas': step('serves'),
  'follower-away': ABSENCE,
  'leader-away': ABSENCE,
  'late-append': aimed('survives', 'delay', 'drop'),
  'late-acks': aimed('survives', 'delay', 'drop'),
  'repeated-acks': aimed('survives', 'duplicate', 'drop'),
  'stale-candidate': aimed('survives', 'drop'),
  'log-repair': aimed('survives', 'drop'),
  'longer-follower': aimed('survives', 'delay', 'drop'),
  'follower-commit': aimed('survives', 'drop'),
  'isolated-leader': aimed('survives', 'partition', 'delay', 'drop'),
  'figure-8': aimed('survives', 'partition', 'drop'),
  rejoin: aimed('survives', 'partition', 'drop'),
  'hopeless-candidate': aimed('survives', 'duplicate', 'delay', 'drop'),
  'late-snapshot': aimed('survives', 'duplicate', 'delay', 'drop'),
  restarts: aimed('survives', 'kill'),
  'restarted-repair': aimed('survives', 'kill', 'drop'),
  'restarted-leader': aimed('survives', 'kill', 'drop'),
  'old-acks': aimed('survives', 'delay', 'drop'),
  partition: random('partition'),
  drop: random('drop'),
  delay: random('delay'),
  duplicate: random('duplicate'),
  pause: random('pause'),
  kill: random('kill'),
  mixed: { stage: 'survives', kinds: [], sort: 'mixed' },
} as const satisfies Record<string, Test>;

export type TestName = keyof typeof TESTS;
export const TEST_NAMES = Object.keys(TESTS) as readonly TestName[];

export type NameOf<Sort extends Test['sort']> = {
  [Name in TestName]: (typeof TESTS)[Name]['sort'] extends Sort ? Name : never;
}[TestName];
export type FaultName = Exclude<TestName, NameOf<'step' | 'mixed'>>;

/** Every later test begins by doing what these do. */
export const BASIC_TESTS: readonly TestName[] = ['init', 'first-election', 'first-requests'];

export const isFault = (name: TestName): name is FaultName => name !== 'mixed' && !isOfSort(name, 'step');

export function isOfSort<Sort extends Test['sort']>(name: TestName, sort: Sort): name is NameOf<Sort> {
  return TESTS[name].sort === sort;
}

/** The kinds of faults that would have to be added for this test. */
export function lackingKinds(name: TestName, faults: readonly FaultKind[]): readonly FaultKind[] {
  const { kinds, sort }: Test = TESTS[name];
  const lacking = kinds.filter((kind) => !faults.includes(kind));
  if (sort !== 'absence') return lacking;
  return lacking.length < kinds.length ? [] : lacking.slice(0, 1);
}

export function buildsOn(name: TestName, basis: TestName): boolean {
  return BASIC_TESTS.includes(basis) && TEST_NAMES.indexOf(name) > TEST_NAMES.indexOf(basis);
}

/** Whether `only` names the test, or one that builds on it. */
export function isChosen(name: TestName, only: readonly TestName[] | undefined): boolean {
  return only === undefined || only.some((one) => one === name || buildsOn(one, name));
}
