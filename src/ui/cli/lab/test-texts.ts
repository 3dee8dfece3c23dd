/** Says why tests were not reached, why a verdict is unknown, and how to try a test again. */
import { listed } from '../../../base/text/count.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { lackingKinds } from '../../../verify/lab/catalog.js';
import type { Doubt } from '../../../verify/lab/doubt.js';
import { type LabPlan, NODES_MIN, USUAL_DURATION_MS, USUAL_FAULTS } from '../../../verify/lab/plan.js';
import type { LabReport } from '../../../verify/lab/report.js';
import type { Obstacle, TestResult } from '../../../verify/lab/scores.js';

/** How often the printed command tries a test whose finding came every time, and one whose finding did not. */
const RETRIES = { steady: 3, rare: 30 };

const OBSTACLES: Readonly<Record<Exclude<Obstacle, 'faults'>, string>> = {
  'not-chosen': 'left out by --only',
  'not-raft': "no election was read as Raft's",
  missed: 'the nodes did not send what the test waits for',
  refused: 'the nodes refused a request',
  busy: 'the machine was too busy',
  time: 'the time was over',
  'no-entries': 'writes were acknowledged, but no message had an entry',
  basis: 'a test that these build on has failed',
  ended: 'the run had ended',
};

/** Null for a test that was reached. */
export function reasonOf({ name, obstacle }: TestResult, { faults }: LabPlan): string | null {
  if (obstacle !== 'faults') return obstacle && OBSTACLES[obstacle];
  return faults.length === 0
    ? 'left out by --faults'
    : `--faults lacks ${listed(lackingKinds(name, faults))}`;
}

/** Empty unless more time would have reached more tests. */
export function timeAdvice({ plan, tests }: LabReport): string {
  if (!tests.some(({ obstacle }) => obstacle === 'time')) return '';
  return plan.durationMs === null
    ? 'To reach more, shorten your timeouts, or add --time 1h.'
    : 'Leave out --time, and lab takes the time that the tests need.';
}

export const DOUBTS: Readonly<Record<Doubt, string>> = {
  interrupted: 'The run was interrupted.',
  history: 'Try again with another --seed.',
  unread:
    "That is no pass, since the messages look like Raft's, but could not all be read. Name their fields with --fields.",
  unchecked:
    "That is no pass, since the messages look like Raft's. Name their fields with --fields, or try a longer --time.",
  busy: 'That is no pass, since the machine was too busy to judge the progress of your nodes. Try again when it is idle, or lengthen your timeouts.',
  strict: 'That is no pass, since --strict demands that every chosen test is reached.',
  unreached: 'That is no pass, since too few tests got to their end.',
};

/** The command that runs a failed test alone, so often that a pass means something. */
export function retryCommand({ failures, finding, name: test, tries }: TestResult, plan: LabPlan): string {
  const { command, faults, fields, nodes, only, repeat = 1, seed } = plan;
  const hadTimeLeft = only === undefined && (finding?.atMs ?? 0) < USUAL_DURATION_MS;
  const durationMs = plan.durationMs ?? (hadTimeLeft ? USUAL_DURATION_MS : null);
  const names = Object.entries(fields).flatMap(([field, own]) =>
    [own].flat().map((name) => `${field}=${name}`),
  );
  const count = Math.max(repeat, failures === tries ? RETRIES.steady : RETRIES.rare);
  const flags = [
    ...['--only', test],
    ...(test === 'mixed' && durationMs !== null
      ? ['--time', `${Math.ceil(durationMs / 1000)}s`]
      : ['--repeat', String(count)]),
    ...(nodes === NODES_MIN ? [] : ['--nodes', String(nodes)]),
    ...(faults.join() === USUAL_FAULTS.join()
      ? []
      : ['--faults', faults.length > USUAL_FAULTS.length ? 'all' : faults.join() || 'none']),
    ...(names.length === 0 ? [] : ['--fields', names.join()]),
  ];
  return ['conclave', 'lab', ...flags, '--seed', String(seed), '--', ...command].map(shellWord).join(' ');
}
