/** The progress and the report of an exploration, for people. Only tests, paths and command lines may be wider than 80 columns. */
import { formatCount, formatNumber, listed } from '../../../base/text/count.js';
import { durationText, formatUptime } from '../../../base/text/duration.js';
import type { Paint } from '../../../base/text/paint.js';
import { visible } from '../../../base/text/printable.js';
import { wrapWords } from '../../../base/text/text-width.js';
import { EXEMPTIONS } from '../../../verify/explore/exemptions.js';
import {
  type Attempt,
  type Exploration,
  type Gap,
  hasFailed,
  type Undecided,
  type Untried,
} from '../../../verify/explore/exploration.js';
import type { ExploreEvent } from '../../../verify/explore/explorer.js';
import { placeOf } from '../../../verify/explore/report/acceptance.js';
import { groupBy } from '../../../verify/explore/requests.js';
import { lastLinesOf, readOutput } from '../../../verify/explore/suite/output.js';
import {
  briefLines,
  COLUMNS,
  cut,
  findingLines,
  halfDoneText,
  type Lines,
  messageLines,
  nameOf,
  oneLine,
  placeText,
  titleOf,
  wrapped,
} from './finding-text.js';

const REPORT_LINES_MAX = 150;
const FEW_LISTED_MAX = 3;
const LISTED_MAX = 30;
const REASONS: Readonly<Record<Untried['reason'], string>> = {
  budget: 'the budget was spent',
  interrupted: 'interrupted',
  'not chosen': 'not among --commands',
  error: 'after the error',
};

export function eventText(event: ExploreEvent): string {
  switch (event.type) {
    case 'baseline':
      return `Run ${event.run} without faults: ${formatCount(event.tests, 'test')} so far`;
    case 'searching':
      return 'Running all tests once, to see whether the command reaches the chosen ones.';
    case 'ordering':
      return 'Running the tests up to the chosen ones, to see which come before them.';
    case 'restoring':
      return listLines(
        'Running the command once more without faults, since these files have changed',
        event.files.map((file) => [oneLine(file)]),
        FEW_LISTED_MAX,
        '',
      ).join('\n');
    case 'changed':
      return listLines(
        'These files have changed, and may hold the results of a run with faults',
        event.files.map((file) => [oneLine(file)]),
        LISTED_MAX,
        '',
      ).join('\n');
    case 'planned': {
      const { firstRun, overlaps, runners, tests, writes } = event.exploration;
      const subject =
        runners.length === 0 ? 'The command' : `${formatCount(tests, 'test')} of ${oneLine(listed(runners))}`;
      const pairs = overlaps === undefined ? '' : ` and ${formatCount(overlaps.pairs, 'pair')} of calls`;
      const found = `${formatCount(writes, 'distinct write')}${pairs}. Trying ${event.mayGrow ? 'at least' : 'about'} ${formatCount(event.faults, 'fault')}`;
      return wrapped(`${subject} passed in ${durationText(firstRun?.durationMs ?? 0)}, with ${found}.`).join(
        '\n',
      );
    }
    case 'progress': {
      const time = formatUptime(Math.max(1000, event.leftMs));
      const left = event.isCutShort
        ? `but the budget ends in ${time}`
        : `${event.isLowerBound ? 'at least' : 'about'} ${time} left`;
      return `${formatNumber(event.done)} of ${formatCount(event.all, 'fault')}, ${formatCount(event.findings, 'finding')}, ${left}`;
    }
    case 'found': {
      const { test } = event.finding;
      return (
        cut(`Found: ${titleOf(event.finding)}`, COLUMNS) + (test === null ? '' : `\n  in ${nameOf(test)}`)
      );
    }
  }
}

/** A long report shows fewer items of each list, and then the later findings in brief. */
export function formatExploration(exploration: Exploration, paint: Paint, listsErrors: boolean): string {
  const { length } = exploration.findings;
  const choices = [
    { whole: length, listed: LISTED_MAX },
    ...Array.from({ length: length + 1 }, (_, fewer) => ({ whole: length - fewer, listed: FEW_LISTED_MAX })),
  ];
  const fits = (limits: Limits): boolean =>
    reportText(exploration, paint, false, limits).split('\n').length <= REPORT_LINES_MAX;
  return reportText(
    exploration,
    paint,
    listsErrors,
    choices.find(fits) ?? { whole: 1, listed: FEW_LISTED_MAX },
  );
}

export function wholeReport(exploration: Exploration): string {
  const all = Number.POSITIVE_INFINITY;
  return reportText(exploration, (_, text) => text, true, { whole: all, listed: all });
}

/** How many findings are shown in full, and how many items of each list. */
interface Limits {
  readonly whole: number;
  readonly listed: number;
}

function reportText(exploration: Exploration, paint: Paint, listsErrors: boolean, limits: Limits): string {
  const { findings, runs, setAside, unconfirmed, untried, unusedAccepted, verdict, warnings } = exploration;
  const list: Lister = (heading, items, countMax = limits.listed) =>
    listLines(heading, items, countMax, ' in report.txt');
  const sections = [
    ...findings.map((finding, at) => [
      paint('red', cut(`${at + 1}. ${titleOf(finding)}`, COLUMNS)),
      ...(at < limits.whole ? findingLines(finding, limits.listed) : briefLines(finding)),
    ]),
    ...(Number.isFinite(limits.whole) ? [] : exploration.undecided).map((one) => [
      cut(`Perhaps ${titleOf(one)}`, COLUMNS),
      ...findingLines(one),
    ]),
    list(
      'To repeat the calls that were left half done',
      (Number.isFinite(limits.whole) ? [] : exploration.halfDone).map((one) => [
        halfDoneText(one),
        `  ${visible(one.repeat)}`,
      ]),
    ),
    list('Seen once, but not confirmed', unconfirmed.map(attemptLines)),
    list(
      'Failed although no fault struck',
      runs.filter((run) => hasFailed(run) && !run.struck).map(attemptLines),
    ),
    list(
      'Only failed with the injected error',
      runs.filter((run) => listsErrors && run.passedOnError).map(attemptLines),
      runs.length,
    ),
    list(
      'Skipped tests',
      setAside.map(({ message, reason, test }) => [
        nameOf(test),
        cut(`  ${[reason, ...messageLines(message).slice(0, 1)].join(': ')}`, COLUMNS - 2),
      ]),
    ),
    list(
      'Accepted, but not seen in this exploration',
      unusedAccepted.map(({ commands, harm, keys, sentFrom }) => [
        oneLine(
          `${harm}: ${commands} on ${keys.join(' ')}${sentFrom ? `, from ${placeOf({ sentFrom })}` : ''}`,
        ),
      ]),
    ),
    list(
      'Writes that were not explored',
      exploration.notCovered.filter(({ writes }) => writes.length > 0).map(gapLines),
    ),
    ...untriedLines(untried, list),
    exploration.omissions.flatMap((omission) => wrapWords(visible(omission), COLUMNS)),
    warnings
      .flatMap((warning) => wrapWords(`Warning: ${visible(warning)}`, COLUMNS))
      .map((line) => paint('yellow', line)),
    verdict === 'fails without faults' ? brokenLines(exploration) : summaryLines(exploration, listsErrors),
  ];
  return sections.flatMap((lines) => (lines.length === 0 ? [] : `${lines.join('\n')}\n`)).join('\n');
}

function attemptLines({ effect, message, note, repeat, request, test }: Attempt): Lines {
  const told = messageLines(message).at(test === null ? -1 : 0);
  return [
    cut(`${effect}: ${request}`, COLUMNS - 2),
    ...(told === undefined ? [] : [cut(`  ${told}`, COLUMNS - 2)]),
    ...(note === null ? [] : wrapped(note, COLUMNS - 4).map((line) => `  ${line}`)),
    `  ${visible(repeat)}`,
  ];
}

function gapLines({ reason, test, writes }: Gap): Lines {
  return [
    cut(`${formatCount(writes.length, 'write')}: ${writes.join('; ')}`, COLUMNS - 2),
    ...(test === null ? [] : [`  in ${nameOf(test)}`]),
    ...wrapped(reason, COLUMNS - 4).map((line) => `  ${line}`),
  ];
}

type Lister = (heading: string, items: readonly Lines[], countMax?: number) => Lines;

function listLines(heading: string, items: readonly Lines[], countMax: number, rest: string): Lines {
  if (items.length === 0) return [];
  const more = items.length > countMax ? [`and ${formatNumber(items.length - countMax)} more${rest}`] : [];
  return [`${heading}:`, ...[...items.slice(0, countMax).flat(), ...more].map((line) => `  ${line}`)];
}

function untriedLines(untried: readonly Untried[], list: Lister): readonly Lines[] {
  return [...groupBy(untried, ({ reason }) => REASONS[reason])].map(([reason, all]) =>
    list(
      `Not tried (${reason})`,
      [...groupBy(all, ({ request }) => request)].map(([request, alike]) => {
        const tests = new Set(alike.flatMap(({ test }) => test ?? [])).size;
        const effects = [...new Set(alike.map(({ effect }) => effect))].join(', ');
        return wrapped(
          `${request}: ${effects}${tests === 0 ? '' : ` (${formatCount(tests, 'test')})`}`,
          COLUMNS - 2,
        );
      }),
    ),
  );
}

function brokenLines({ controlRun, firstRun }: Exploration): Lines {
  const run = firstRun?.exitCode === 0 ? controlRun : firstRun;
  if (run === null) return [];
  const { commands, durationMs, exitCode, output } = run;
  const end =
    exitCode === null
      ? `hung, and was ended after ${durationText(durationMs)}`
      : `exited with code ${exitCode}`;
  const text =
    run === firstRun
      ? `The command fails without faults: it ${end}, after ${formatCount(commands, 'command')} to the cluster. Nothing was explored.`
      : `The command fails without faults when it runs again: it ${end}. Nothing was explored. Does it keep something outside the cluster?`;
  return [
    ...wrapped(text),
    ...lastLinesOf(readOutput(output)).map((line) => cut(`  | ${oneLine(line)}`, COLUMNS)),
    `Output: ${visible(output)}`,
  ];
}

function summaryLines(exploration: Exploration, listsErrors: boolean): Lines {
  const { controlRun, faultsSkipped, faultsStruck, folder, runners, runs, tests, testsStruck, verdict } =
    exploration;
  if (verdict === 'interrupted' && controlRun === null) return ['Interrupted during a run without faults.'];
  const rows = [
    [
      runs.filter(({ passedOnError }) => passedOnError).length,
      `only made a test fail with the injected error${listsErrors ? '' : ' (--errors)'}`,
    ],
    [
      runs.filter(({ outcome }) => outcome === 'never struck').length,
      'missed, because the test sent other requests than before',
    ],
    [faultsSkipped, 'skipped, because similar faults had shown the result (--exhaustive)'],
  ] as const;
  const where =
    runners.length === 0 ? '' : ` in ${formatNumber(testsStruck)} of ${formatCount(tests, 'test')}`;
  const [counts, struck] = [countsText(exploration), `${formatCount(faultsStruck, 'fault')} struck${where}.`];
  return [
    ...(`${counts} ${struck}`.length <= COLUMNS ? [`${counts} ${struck}`] : [counts, struck]),
    ...rows.flatMap(([count, text]) => (count === 0 ? [] : `  ${formatNumber(count)} ${text}`)),
    ...(runners.length === 0 && tests > 0
      ? ['No adapter reported tests, so the whole command counted as one test.']
      : []),
    `report.txt, report.json and the output of each run are in ${visible(folder)}`,
    ...halfDoneLines(exploration),
    ...undecidedLines(exploration),
    ...(exploration.isComplete ? [] : [incompleteText(exploration)]),
    ...(exploration.isComplete && faultsSkipped > 0
      ? ['This was a sample: --exhaustive also tries the faults that were skipped.']
      : []),
  ];
}

/** It says "No findings" only if nothing else is left to look at. */
function countsText({ accepted, findings, halfDone, undecided, untried }: Exploration): string {
  const others = Object.entries({
    'undecided case': undecided,
    'half-done call': halfDone,
    'untried fault': untried,
  }).flatMap(([noun, { length }]) => (length === 0 ? [] : formatCount(length, noun)));
  const found =
    findings.length + others.length === 0 ? 'No findings' : formatCount(findings.length, 'finding');
  return `${[found, ...others].join(', ')}${accepted.length === 0 ? '' : `, besides ${accepted.length} accepted`}.`;
}

/** One line for each function. */
export function halfDoneLines({ halfDone }: Exploration): Lines {
  if (halfDone.length === 0) return [];
  return [
    ...wrapped(
      'An error leaves these calls half done. If that matters, send their writes in one MULTI or script. --atomic fails for them, and --accept accepts them:',
    ),
    ...halfDone.map((one) => `  Half done: ${halfDoneText(one)}`),
  ];
}

/** For each cause: what happened, why that decides nothing, and what to look at. */
export function undecidedLines({ undecided }: Exploration): Lines {
  if (undecided.length === 0) return [];
  return [
    ...wrapped(
      'These failures may be bugs. report.txt has their requests. --strict fails for them, and --accept accepts them:',
    ),
    ...undecided.flatMap((one) => [
      `  Undecided (${one.exemption}): ${oneLine(one.cause)}`,
      ...wrapped(undecidedText(one), COLUMNS - 4).map((line) => `    ${line}`),
    ]),
  ];
}

function undecidedText({
  effect,
  exemption,
  harm,
  place: [frame],
  reason,
  request,
  test,
}: Undecided): string {
  const subject = test === null ? 'the command' : `"${oneLine(test.name)}"`;
  if (exemption === 'stays-closed')
    return `In ${subject}, ${effect} at ${request} closed the connection. ${reason} ${EXEMPTIONS[exemption].check}`;
  const result =
    harm === 'wrong result'
      ? `${subject} failed`
      : harm === 'hung'
        ? `${subject} hung`
        : `the result was "${harm}"`;
  const where = frame === undefined ? 'the code that sends it' : placeText(frame);
  return `After ${effect} at ${request}, ${result}. ${reason} Look at ${where}. ${EXEMPTIONS[exemption].check}`;
}

/** It fits one line, since people and scripts often read only the last one. */
export function incompleteText({ faultsStruck, notCovered, setAside, untried }: Exploration): string {
  if (faultsStruck === 0) return 'Incomplete: nothing was tested.';
  const counts = {
    test: setAside.length,
    write: notCovered.flatMap(({ writes }) => writes).length,
    fault: untried.length,
  };
  const parts = Object.entries(counts).flatMap(([noun, count]) =>
    count === 0 ? [] : formatCount(count, noun),
  );
  return parts.length === 0
    ? 'Incomplete: not everything was explored, so bugs may remain.'
    : `Incomplete: ${listed(parts)} left out, so bugs may remain.`;
}
