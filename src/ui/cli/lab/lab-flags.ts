/** The flags of `conclave lab`. */

import { randomInt } from 'node:crypto';
import { boolean, custom } from '@oclif/core/flags';
import { parseChoice } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { parseDuration } from '../../../base/text/duration.js';
import { splitList } from '../../../base/text/list.js';
import { NODES_MAX } from '../../../contracts/settings/cluster-settings.js';
import {
  FAULT_KINDS,
  type FaultKind,
  lackingKinds,
  TEST_NAMES,
  type TestName,
} from '../../../verify/lab/catalog.js';
import {
  EXTENDED_MS_MAX,
  INIT_MS,
  type LabPlan,
  NODES_MIN,
  STALL_MS,
  USUAL_DURATION_MS,
  USUAL_FAULTS,
} from '../../../verify/lab/plan.js';
import { FIELDS, type FieldNames } from '../../../verify/lab/reader/reading.js';
import { ignored, withAny } from '../flags/ignored-flags.js';
import { NODES_FLAG, TIME_FLAG } from '../flags/shared-flags.js';
import { fileFlag, reading, wholeFlag } from '../flags/value-flags.js';

/** The whole history stays in memory. */
const TIME_MS = { least: 1000, most: 3_600_000 };
const REPEAT_MAX = 1000;
const DRAWN_SEEDS_END = 1_000_000;
const BY_HAND = ignored(['with --dash, you send the requests and inject the faults.', withAny('dash')]);

export const labFlags = {
  nodes: wholeFlag(
    NODES_MIN,
    NODES_MAX,
  )({
    ...NODES_FLAG,
    default: NODES_MIN,
    description: `Number of nodes, ${NODES_MIN} to ${NODES_MAX}. Some bugs need four or five.`,
  }),
  time: custom<number>({ parse: reading(parseTime) })({
    ...TIME_FLAG,
    description: `How long to inject faults, up to an hour (default: ${USUAL_DURATION_MS / 1000}s). Without it, the run goes on until every test has been tried, for up to ${EXTENDED_MS_MAX / 60_000} minutes in the last stage.`,
    ...ignored(['with --dash, the run lasts until you quit.', withAny('dash')]),
  }),
  faults: custom<readonly FaultKind[]>({ parse: reading(parseFaults) })({
    char: 'f',
    default: async () => USUAL_FAULTS,
    defaultHelp: async () => 'all but kill',
    description: `Kinds of faults, separated by commas, or all, or none. Kinds: ${FAULT_KINDS.join(', ')}.`,
    helpValue: 'LIST',
    ...BY_HAND,
  }),
  only: custom<readonly TestName[]>({ parse: reading(parseTests) })({
    description: `Run only these tests, separated by commas. Tests: ${TEST_NAMES.join(', ')}.`,
    helpValue: 'NAMES',
    ...BY_HAND,
  }),
  repeat: wholeFlag(
    1,
    REPEAT_MAX,
  )({
    description: 'How often each test must pass, each time with fresh nodes (default: 1).',
    helpValue: 'COUNT',
    ...BY_HAND,
  }),
  'keep-going': boolean({
    description: 'Continue after a finding, so that every test gets a result.',
    ...BY_HAND,
  }),
  strict: boolean({
    description: 'Exit with 0 only if every chosen test was reached and passed.',
    ...BY_HAND,
  }),
  seed: wholeFlag(0)({
    description:
      'Seed of the requests and faults (default: a random one, which is shown). It does not fix the timers of your program.',
    helpValue: 'NUMBER',
    ...BY_HAND,
  }),
  fields: custom<FieldNames>({ parse: reading(parseFields) })({
    description: `Your names for fields that lab does not recognize, as FIELD=NAME, separated by commas. Fields: ${FIELDS.join(', ')}.`,
    helpValue: 'LIST',
  }),
  output: fileFlag({
    char: 'o',
    description: "Folder for the reports (default: labs, in conclave's own folder).",
    helpValue: 'FOLDER',
  }),
  dash: boolean({
    description: 'Watch the nodes in the dashboard, and send requests and inject faults yourself.',
  }),
};

interface LabFlags {
  readonly nodes: number;
  /** In milliseconds. */
  readonly time?: number | undefined;
  readonly only?: readonly TestName[] | undefined;
  readonly faults: readonly FaultKind[];
  readonly repeat?: number | undefined;
  readonly 'keep-going'?: boolean;
  readonly strict?: boolean;
  readonly dash?: boolean;
  readonly seed?: number | undefined;
  readonly fields?: FieldNames | undefined;
}

export function planOf(
  command: readonly string[],
  {
    dash = false,
    faults,
    fields = {},
    'keep-going': keepsGoing = false,
    nodes,
    only,
    repeat,
    seed,
    strict = false,
    time,
  }: LabFlags,
): LabPlan {
  for (const name of dash ? [] : (only ?? [])) {
    const [kind] = lackingKinds(name, faults);
    if (kind !== undefined)
      throw usageError('USAGE', `The test ${name} needs the fault ${kind}.`, 'Allow it with: --faults all');
  }
  return {
    command,
    nodes,
    fields,
    faults,
    seed: seed ?? randomInt(DRAWN_SEEDS_END),
    only: dash ? undefined : only,
    repeat,
    keepsGoing,
    isStrict: strict,
    durationMs: time ?? null,
    initMs: INIT_MS,
    stallMs: STALL_MS,
    isInteractive: dash,
  };
}

function parseTime(text: string): number {
  const ms = parseDuration(text);
  if (ms >= TIME_MS.least && ms <= TIME_MS.most) return ms;
  throw usageError(
    'BAD_DURATION',
    `${quoted(text)} is not between a second and an hour.`,
    'Example: --time 5m',
  );
}

function parseTests(text: string): readonly TestName[] {
  const names = splitList(text).map((name) => parseChoice(name, TEST_NAMES));
  if (names.length > 0) return names;
  throw usageError('USAGE', `${quoted(text)} names no test.`, 'Example: --only re-election,figure-8');
}

function parseFaults(text: string): readonly FaultKind[] {
  const names = splitList(text).map((name) =>
    parseChoice(name, [...FAULT_KINDS, 'all', 'none'], 'UNKNOWN_FAULT'),
  );
  return FAULT_KINDS.filter((kind) => names.includes(kind) || names.includes('all'));
}

function parseFields(text: string): FieldNames {
  const pairs = splitList(text).map((pair) => {
    const [, field, name] = /^(.+?)\s*=\s*(.*[a-z\d].*)$/i.exec(pair) ?? [];
    if (field !== undefined) return [parseChoice(field, FIELDS), name] as const;
    throw usageError(
      'USAGE',
      `${quoted(pair)} does not name a field.`,
      'Example: --fields term=epoch,entries=batch',
    );
  });
  return Object.fromEntries(
    pairs.map(([field]) => [field, pairs.filter(([other]) => other === field).map(([, name]) => name)]),
  );
}
