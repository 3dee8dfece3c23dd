/** The progress and the report of `run --explore`, for people. Only paths and command lines may be wider than 80 columns. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { formatCount, listed } from '../../../../base/text/count.js';
import { durationText } from '../../../../base/text/duration.js';
import type { Paint, Style } from '../../../../base/text/paint.js';
import { toPrintable, visible } from '../../../../base/text/printable.js';
import { fittingStart, padText, textWidth, wrapText, wrapWords } from '../../../../base/text/text-width.js';
import type { SentRequest } from '../../../../contracts/recording/recording.js';
import {
  type Attempt,
  type Exploration,
  hasFailed,
  type RunSummary,
  type Subject,
  type Untried,
} from './exploration.js';
import type { Shaper } from './key-shaper.js';
import { shortName } from './targets.js';

const COLUMNS = 80;
const UNTRIED_SHOWN_MAX = 30;
const REASONS: Readonly<Record<Untried['reason'], string>> = {
  budget: 'the budget was spent',
  interrupted: 'interrupted',
  'not chosen': 'not among --commands',
  error: 'after the error',
};

type Request = Pick<SentRequest, 'commands' | 'isTransaction'>;

/** Such as `SET order:*` or `MULTI SADD queues, LPUSH queue:default`. It has no character that a terminal would act on. */
export function describeRequest({ commands, isTransaction }: Request, shaper: Shaper): string {
  const texts = commands.map(({ keys, name }) => {
    const shapes = [...new Set(keys.map((key) => toPrintable(shaper(key).join('*'))))];
    const shown = shapes.length > 2 ? [shapes[0], `(+${shapes.length - 1} keys)`] : shapes;
    return [toPrintable(shortName(name)), ...shown].join(' ');
  });
  return `${isTransaction ? 'MULTI ' : ''}${[...new Set(texts)].join(', ')}`;
}

export function titleOf({ commands }: Request, titles: ReadonlyMap<string, BinaryString>): string | null {
  const title = commands.map(({ name }) => titles.get(name)).find(Boolean);
  return title === undefined ? null : toPrintable(title);
}

export function firstRunLine(
  { commands, durationMs }: RunSummary,
  { reads, writes }: Pick<Exploration, 'reads' | 'writes'>,
): string {
  const found = [formatCount(commands, 'command'), formatCount(writes, 'distinct write')];
  if (reads !== null) found.push(formatCount(reads, 'distinct read'));
  return wrapped(`Without faults: passed in ${durationText(durationMs)}; ${found.join(', ')}.`).join('\n');
}

export function progressLine(attempt: Attempt, done: number, all: number): string {
  const start = `${String(done).padStart(String(all).length)}/${all} `;
  const end = `  ${attempt.effect}: ${attempt.outcome}${attempt.appliedTwice === 'yes' ? ', applied twice' : ''}`;
  return start + cut(attempt.request, COLUMNS - start.length - end.length) + end;
}

/** `output`: the end of what the command printed, if it failed without faults. */
export function formatExploration(exploration: Exploration, paint: Paint, output: readonly string[]): string {
  const { controlRun, firstRun, folder, runs, untried, warnings } = exploration;
  const broken = [firstRun, controlRun].find((run) => run !== null && run.exitCode !== 0);
  const findings = runs.filter((run) => hasFailed(run) || run.appliedTwice === 'yes');
  const sections = [
    table(runs, paint),
    runs.some(({ appliedTwice }) => appliedTwice === 'unclear') ? wrapped(UNCLEAR) : [],
    ...(broken
      ? [brokenLines(broken, broken === firstRun, output)]
      : findings.map((run) => findingLines(run, paint))),
    !broken && findings.some(({ effect, struck }) => effect === 'failover' && struck)
      ? wrapped(FAILOVER)
      : [],
    ...untriedLines(untried),
    warnings
      .flatMap((warning) => wrapped(`Warning: ${visible(warning)}`))
      .map((line) => paint('yellow', line)),
    broken === firstRun
      ? []
      : [...summaryLines(exploration), `The output of each run is in ${visible(folder)}`],
  ];
  return sections.flatMap((lines) => (lines.length === 0 ? [] : `${lines.join('\n')}\n`)).join('\n');
}

const UNCLEAR =
  'maybe twice: The same write came again and changed data again. But the command also repeats it without faults, so conclave cannot tell whether that was a retry.';

const FAILOVER =
  'failover: Writes get a READONLY error until the client reconnects. A refused write was not carried out, so reconnect and send it again. In ioredis, the option reconnectOnError does that.';

/** Each request stands above its effects, so that long keys have room. */
function table(runs: readonly Attempt[], paint: Paint): readonly string[] {
  const width = Math.max(...runs.map(({ effect }) => effect.length), 0);
  return runs.flatMap((run, at) => [
    ...(runs[at - 1]?.request === run.request
      ? []
      : heading(run).map((line, row) => paint(row === 0 ? 'bold' : 'dim', line))),
    `  ${padText(run.effect, width)}  ${paint(styleOf(run), resultOf(run))}`,
    ...(run.note === null ? [] : wrapped(run.note, '    ')),
  ]);
}

function heading({ request, title }: Subject): readonly string[] {
  return [...wrapped(request), ...(title === null ? [] : [cut(`  -- ${title}`, COLUMNS)])];
}

function resultOf({ appliedTwice, outcome }: Attempt): string {
  return outcome + { yes: ', applied twice', unclear: ', maybe twice', no: '' }[appliedTwice];
}

function styleOf(run: Attempt): Style {
  if (hasFailed(run)) return 'red';
  return run.outcome === 'passed' && run.appliedTwice === 'no' ? 'green' : 'yellow';
}

function findingLines(run: Attempt, paint: Paint): readonly string[] {
  const twice = run.appliedTwice === 'yes' ? ' A write was applied twice.' : '';
  return [
    ...wrapped(`${run.request}: ${run.effect}`).map((line) => paint(styleOf(run), line)),
    ...wrapped(`The command ${endOf(run)}.${twice}${run.note === null ? '' : ` ${run.note}`}`, '  '),
    `  Output: ${visible(run.output)}`,
    ...(run.struck ? [`  Repeat: ${visible(run.repeat)}`] : []),
  ];
}

function brokenLines(run: RunSummary, isFirst: boolean, output: readonly string[]): readonly string[] {
  const text = isFirst
    ? `The command fails without faults: it ${endOf(run)}, after ${formatCount(run.commands, 'command')} to the cluster. Nothing was explored.`
    : `The command fails without faults when it runs again: it ${endOf(run)}. So the rows above prove nothing. Does it keep something outside the cluster?`;
  return [
    ...wrapped(text),
    ...output.map((line) => cut(`  | ${line}`, COLUMNS)),
    `Output: ${visible(run.output)}`,
  ];
}

function endOf({ durationMs, exitCode }: RunSummary): string {
  if (exitCode === null) return `hung, and was ended after ${durationText(durationMs)}`;
  return exitCode === 0 ? 'passed' : `exited with code ${exitCode}`;
}

function untriedLines(untried: readonly Untried[]): readonly (readonly string[])[] {
  return Object.entries(REASONS).map(([reason, text]) => {
    const effects = new Map<string, string[]>();
    for (const one of untried)
      if (one.reason === reason) effects.set(one.request, [...(effects.get(one.request) ?? []), one.effect]);
    if (effects.size === 0) return [];
    const more = effects.size - UNTRIED_SHOWN_MAX;
    return [
      `Not tried (${text}):`,
      ...[...effects]
        .slice(0, UNTRIED_SHOWN_MAX)
        .flatMap(([request, names]) => wrapped(`${request}: ${names.join(', ')}`, '  ')),
      ...(more > 0 ? [`  and ${more} more, which --json lists`] : []),
    ];
  });
}

function summaryLines({ faultsStruck, firstRun, runs, untried, writes }: Exploration): readonly string[] {
  if (firstRun === null) return ['Interrupted during the run without faults.'];
  const counts = (['failed', 'hung', 'passed', 'never struck'] as const)
    .map((outcome) => [runs.filter((run) => run.outcome === outcome).length, outcome] as const)
    .flatMap(([count, outcome]) => (count === 0 ? [] : `${count} ${outcome}`));
  const twice = runs.filter(({ appliedTwice }) => appliedTwice === 'yes').length;
  const seen = `Saw ${formatCount(firstRun.commands, 'command')} with ${formatCount(writes, 'distinct write')}.`;
  const results = [
    ...(counts.length === 0 ? [] : [`Runs: ${listed(counts)}.`]),
    ...(twice === 0 ? [] : [`A write was applied twice in ${twice} of them.`]),
    ...(untried.length === 0 ? [] : [`Not tried: ${untried.length}.`]),
  ];
  return [
    ...wrapped(`${seen} ${faultsStruck} of ${formatCount(runs.length, 'fault')} struck a connected client.`),
    ...(results.length === 0 ? [] : wrapped(results.join(' '))),
  ];
}

function wrapped(text: string, indentation = ''): readonly string[] {
  const width = COLUMNS - indentation.length;
  return wrapWords(text, width).flatMap((line) => wrapText(line, width).map((piece) => indentation + piece));
}

function cut(text: string, columns: number): string {
  return textWidth(text) <= columns ? text : `${fittingStart(text, columns - 3)}...`;
}
