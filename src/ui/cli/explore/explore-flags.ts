/** The flags of `explore` and `run --explore`. */
import { existsSync, realpathSync } from 'node:fs';
import { boolean, custom } from '@oclif/core/flags';
import type { InferredFlags } from '@oclif/core/interfaces';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { parseJson } from '../../../base/input/json-file.js';
import { parseDuration, parseWhole } from '../../../base/text/duration.js';
import { splitList } from '../../../base/text/list.js';
import { type CommandMatch, strikesReply } from '../../../contracts/faults/command-rule.js';
import { faultWordsOf } from '../../../contracts/faults/fault-words.js';
import { parseEffect, parseMatch, ruleOf } from '../../../contracts/faults/kinds/command.js';
import { readFault } from '../../../contracts/faults/plan-fault.js';
import { SCRIPT_PREFIX } from '../../../contracts/recording/recording.js';
import type { TestId } from '../../../verify/explore/adapters/protocol.js';
import {
  type Budget,
  type Effect,
  type ExploreChoices,
  OVERLAP,
  TIME_LIMIT,
} from '../../../verify/explore/exploration.js';
import type { ExploreRequest } from '../../../verify/explore/explorer.js';
import { ignored, UNDER_JSON, withAny } from '../flags/ignored-flags.js';
import { durationFlag, fileFlag, reading } from '../flags/value-flags.js';

const WRITE_EFFECTS = 'lose-reply,lose-request,failover';
const WINDOW_EFFECTS = 'cut-off,expire,steal-lock,stale-read';
const OVERLAP_NAME = new RegExp(`^${OVERLAP} (\\d+) (\\d+) (request|reply) (\\d+)$`);
export const ACCEPTED_FILE = 'conclave-accepted.json';

/** What `--repeat` names. One of the two is null. */
type Repeated = Pick<ExploreRequest, 'only' | 'onlyOverlap'>;

/** Both commands have these. */
const choiceFlags = {
  effects: custom<readonly Effect[]>({ parse: reading(parseEffects) })({
    description: `What happens to each write, separated by commas (default: ${WRITE_EFFECTS}). Also silence, lose-later-replies, lose-write, "delay TIME" and "error NAME"; see "conclave fault command --help".`,
    helpValue: 'EFFECTS',
    helpGroup: 'EXPLORE',
  }),
  commands: custom<readonly CommandMatch[]>({ parse: reading((text) => splitList(text).map(parseMatch)) })({
    description:
      'Try only these, separated by commas: names such as INCRBY or GET, EXEC for transactions, @write, @read, @script, script:SHA.',
    helpValue: 'COMMANDS',
    helpGroup: 'EXPLORE',
  }),
  reads: boolean({ description: 'Also try each distinct read.', helpGroup: 'EXPLORE' }),
  budget: custom<Budget>({ parse: reading(parseBudget) })({
    description:
      'Stop after this many faults, such as 50, or after this time, such as 5m (default: no limit).',
    helpValue: 'COUNT|TIME',
    helpGroup: 'EXPLORE',
  }),
  'time-limit': durationFlag({
    description: `End a test as hung after this time (default: none in the first run; then ${TIME_LIMIT.factor} times as long as it took, plus ${TIME_LIMIT.extraMs / 1000}s).`,
    helpValue: 'TIME',
    helpGroup: 'EXPLORE',
  }),
};

export const exploreFlags = {
  ...choiceFlags,
  effects: {
    ...choiceFlags.effects,
    description: `The faults to try, separated by commas. By default, each write gets ${WRITE_EFFECTS}; pairs of requests get ${WINDOW_EFFECTS}; EVALSHA gets forget-scripts; and each client gets silence once. Name overlap to find races between different calls. See "conclave fault command --help" for more.`,
  },
  test: custom<TestId>({ parse: reading(parseTest) })({
    multiple: true,
    multipleNonGreedy: true,
    description:
      'Explore only this test, named as in the report. Can be repeated. The command is ended after its first test runner. If that lacks the test, all tests run once, to see how far the command gets.',
    helpValue: 'FILE::NAME',
    helpGroup: 'EXPLORE',
  }),
  'in-order': boolean({
    description:
      'Run each test after those before it in its file. Without this, only the tests that turn out to need it do so.',
    helpGroup: 'EXPLORE',
  }),
  repeat: custom<Repeated>({ parse: reading(parseRepeat) })({
    description: 'Try only this fault, as the report prints it for a finding.',
    helpValue: 'FAULT',
    helpGroup: 'EXPLORE',
  }),
  exhaustive: boolean({
    description: 'Skip no fault, even if the same write has already had it in other tests.',
    helpGroup: 'EXPLORE',
    ...ignored(['--repeat names the only fault to try.', withAny('repeat')]),
  }),
  'keep-going': boolean({
    description:
      'Let a test runner pass without its failing or unselected tests, so that the steps behind it run, even a deployment.',
    helpGroup: 'EXPLORE',
  }),
  adapters: boolean({
    allowNo: true,
    description: 'Work test by test (the default). --no-adapters counts the whole command as one test.',
    helpGroup: 'EXPLORE',
  }),
  strict: boolean({
    description: 'Exit with code 1 if a test, a write or a fault was left out, or if a case is undecided.',
    helpGroup: 'REPORT',
  }),
  atomic: boolean({
    description: 'Exit with code 1 if an error can leave a call half done.',
    helpGroup: 'REPORT',
  }),
  errors: boolean({
    description: 'Also list the tests that only failed with the injected error.',
    helpGroup: 'REPORT',
    ...ignored(UNDER_JSON),
  }),
  accept: custom<string>({ parse: reading(parseReason) })({
    description:
      'Add the findings, undecided cases and half-done calls to the file of accepted ones, with this reason.',
    helpValue: 'REASON',
    helpGroup: 'REPORT',
  }),
  accepted: fileFlag({
    description: `File of accepted findings (default: ${ACCEPTED_FILE}, if it exists).`,
    helpValue: 'FILE',
    helpGroup: 'REPORT',
  }),
  junit: fileFlag({
    description: 'Also write the report to this file, as JUnit XML.',
    helpValue: 'FILE',
    helpGroup: 'REPORT',
  }),
  output: fileFlag({
    char: 'o',
    description:
      "Folder for the output of the runs, and the report as text and JSON (default: explorations, in conclave's own folder).",
    helpValue: 'FOLDER',
    helpGroup: 'REPORT',
  }),
};

export type ExploreFlags = InferredFlags<typeof exploreFlags>;

export const runExploreFlags = {
  explore: boolean({
    description:
      'Explore the whole command as one test, which must pass under every fault. See also "conclave explore".',
    helpGroup: 'EXPLORE',
  }),
  ...choiceFlags,
  'fail-on-applied-twice': boolean({
    description: 'Exit with code 1 if a write was applied twice, even if the command passed.',
    helpGroup: 'EXPLORE',
  }),
};

export type RunExploreFlags = InferredFlags<typeof runExploreFlags> & {
  readonly chaos?: boolean | undefined;
  readonly schedule?: string | undefined;
  readonly output?: string | undefined;
  readonly runs?: number | undefined;
};

/** Throws a usage error if the flags contradict each other. */
export function checkRunExploreFlags(flags: RunExploreFlags): void {
  const isGiven = (name: string): boolean => Reflect.get(flags, name) !== undefined;
  if (!flags.explore) {
    const given = Object.keys(runExploreFlags).find(isGiven);
    if (given === undefined) return;
    throw usageError('USAGE', `--${given} needs --explore.`, `Add that, or leave out --${given}.`);
  }
  const other = ['chaos', 'schedule'].find(isGiven);
  if (other !== undefined)
    throw usageError('USAGE', '--explore chooses its own faults.', `Use either --explore or --${other}.`);
  if (flags.runs !== undefined)
    throw usageError(
      'USAGE',
      '--explore makes one run for each fault.',
      `To limit them: --budget ${flags.runs}`,
    );
}

/** Throws a usage error if the flags contradict each other. */
export function checkExploreFlags(flags: ExploreFlags): void {
  const choice = (['effects', 'commands', 'reads'] as const).find((name) => flags[name] !== undefined);
  if (flags.repeat !== undefined && choice !== undefined)
    throw usageError('USAGE', '--repeat names the only fault to try.', `Use either --repeat or --${choice}.`);
  if (flags.test !== undefined && flags.adapters === false)
    throw usageError('USAGE', 'Only an adapter can select tests.', 'Use either --test or --no-adapters.');
  if (flags['in-order'] && flags.adapters === false)
    throw usageError('USAGE', 'Only an adapter can select tests.', 'Use either --in-order or --no-adapters.');
  if (flags['keep-going'] && flags.adapters === false)
    throw usageError(
      'USAGE',
      'Only an adapter can leave out failing tests.',
      'Use either --keep-going or --no-adapters.',
    );
}

export function choicesOf(flags: InferredFlags<typeof choiceFlags>): ExploreChoices {
  return {
    effects: flags.effects ?? parseEffects(WRITE_EFFECTS),
    commands: flags.commands ?? null,
    reads: flags.reads === true,
    budget: flags.budget ?? null,
    timeLimitMs: flags['time-limit'] ?? null,
  };
}

/** `run --explore` keeps the effects for single writes, since its command must pass under every fault. */
export function defaultEffects(): readonly Effect[] {
  return [
    ...parseEffects(`${WINDOW_EFFECTS},${WRITE_EFFECTS},forget-scripts`),
    { ...effectOf(['silence']), isOncePerClient: true },
  ];
}

function parseEffects(text: string): readonly Effect[] {
  const effects = splitList(text).map((item) => effectOf(faultWordsOf(item)));
  return [...new Map(effects.map((effect) => [effect.words.join(' '), effect])).values()];
}

function parseBudget(text: string): Budget {
  return /[a-z]/i.test(text)
    ? { ms: parseDuration(text) }
    : { faults: parseWhole(text, 0, Number.MAX_SAFE_INTEGER) };
}

function effectOf([name = '', ...rest]: readonly string[]): Effect {
  if (name === OVERLAP && rest.length === 0)
    return { words: [OVERLAP], strikesReply: false, needsWrite: false, delayMs: 0 };
  const effect = parseEffect(name, rest.length === 0 ? undefined : rest.join(' '));
  return {
    words: [effect.type, ...('name' in effect ? [effect.name] : rest)],
    strikesReply: strikesReply(effect) || effect.type === 'lose-write',
    needsWrite: effect.type === 'lose-write',
    delayMs: 'delayMs' in effect ? effect.delayMs : 0,
  };
}

function parseRepeat(text: string): Repeated {
  const words = faultWordsOf(text);
  if (words[0] !== OVERLAP) return { only: parseRepeatedFault(text), onlyOverlap: null };
  const [, held, other, moment, number] = OVERLAP_NAME.exec(words.join(' ')) ?? [];
  if (moment !== 'request' && moment !== 'reply')
    throw usageError(
      'USAGE',
      'An overlap is named by the lines of two calls, and the request or reply at which the first is held.',
      "Copy it from the report. For example: 'overlap 12 13 request 2'",
    );
  return {
    only: null,
    onlyOverlap: { heldLine: Number(held), otherLine: Number(other), moment, number: Number(number) },
  };
}

function parseRepeatedFault(text: string): ExploreRequest['only'] {
  const { kind, sorted } = readFault(faultWordsOf(text));
  const rule = kind.name === 'command' ? ruleOf(sorted) : null;
  const isOnce =
    (rule?.times ?? 1) === 1 &&
    [...sorted.options.keys()].every((name) => /^(key|skip|skip-nil|times)$/.test(name));
  if (rule === null || rule.match.type === 'class' || !isOnce)
    throw usageError(
      'USAGE',
      'The fault must strike one named command once.',
      "For example: 'command INCRBY lose-reply --key till:* --skip 1'",
    );
  const { key, match, skip, skipsNil = false } = rule;
  const name = match.type === 'script' ? SCRIPT_PREFIX + match.sha : match.name;
  return { filter: { name, glob: key, skip, skipsNil }, effect: effectOf(sorted.arguments.slice(1)) };
}

/** A name with characters that a terminal would act on is written as a string of JSON. */
function parseTest(given: string): TestId {
  const source = {
    name: '--test',
    code: 'USAGE',
    hint: 'Copy it from the report. To choose several tests, use the flags of your test runner.',
  };
  const text = given.startsWith('"') ? String(parseJson(given, source)) : given;
  const [, file, name] = /^(.+?)::(.*)$/s.exec(text) ?? [];
  if (file === undefined || name === undefined)
    throw usageError('USAGE', 'A test is named by FILE::NAME.', source.hint);
  if (!existsSync(file))
    throw usageError(
      'USAGE',
      `There is no file ${quoted(file)}.`,
      'Run it in the folder in which the report was made.',
    );
  return { file: realpathSync(file), name };
}

function parseReason(text: string): string {
  if (text.trim() !== '' && text !== '--') return text.trim();
  throw usageError('USAGE', 'The reason is missing.', 'For example: --accept "Gaps between IDs do no harm."');
}
