/** The report of a run, as text. */

import { stripVTControlCharacters } from 'node:util';
import { formatCount, formatNumber, listed } from '../../../base/text/count.js';
import { durationText } from '../../../base/text/duration.js';
import { visible } from '../../../base/text/printable.js';
import type { DiagramStyle } from '../../../base/text/sequence-diagram.js';
import { cut } from '../../../base/text/span.js';
import { formatTable } from '../../../base/text/table.js';
import { wrapText, wrapWords } from '../../../base/text/text-width.js';
import type { Tone } from '../../../base/text/tones.js';
import type { Stage } from '../../../verify/lab/catalog.js';
import { FOLDER_VARIABLE } from '../../../verify/lab/plan.js';
import type { LabReport, StageResult } from '../../../verify/lab/report.js';
import type { ReportedFinding } from '../../../verify/lab/reported-finding.js';
import { countsOf } from '../../../verify/lab/scores.js';
import { TIMELINE_FILE } from '../../../verify/lab/timeline.js';
import { EVENTS_FILE } from '../../../verify/lab/workbench.js';
import { drawEvidence, quoteEvidence } from './evidence-diagram.js';
import { explain } from './explanations.js';
import { FAULT_TEXTS, RULE_TEXTS } from './rule-texts.js';
import { DOUBTS, reasonOf, retryCommand, timeAdvice } from './test-texts.js';

const STAGE_TITLES: Readonly<Record<Stage, string>> = {
  starts: 'starts',
  elects: 'elects a leader',
  serves: 'serves clients',
  survives: 'survives faults',
};

const RESULT_TONES: Readonly<Record<StageResult, Tone>> = {
  passed: 'good',
  failed: 'bad',
  skipped: 'change',
  interrupted: 'change',
  'not reached': 'quiet',
};

const SHARED_NODES = `New nodes remembered an earlier test, so all tests had to use the same nodes, and may depend on each other. Keep a node's files in the folder that $${FOLDER_VARIABLE} names.`;

/** The lines of a paragraph. An empty one is left out. */
type Paragraph = readonly string[];

/** Ends with a line break. */
export function formatReport(report: LabReport, style: DiagramStyle): string {
  const { finding, folder, isRecordingCut, plan, stages, tests } = report;
  const failed = tests.find(({ name }) => name === finding?.test);
  const paragraphs = [
    stages.flatMap(({ name, result }, at) => [
      `${at + 1}. ${STAGE_TITLES[name].padEnd(17)}${stageText(name, result, report, style)}`,
      ...testLines(name, report, style),
    ]),
    report.sharesNodes ? wrap(SHARED_NODES, style.width) : [],
    ...(finding === null
      ? summaryOf(report, style)
      : [...findingParagraphs(finding, report, style), ...overviewOf(report, style)]),
    [
      ...(finding === null ? [] : [`To follow the whole run, read ${TIMELINE_FILE} in this folder.`]),
      `Messages and logs: ${visible(folder)}`,
      ...(isRecordingCut
        ? [`${EVENTS_FILE} lacks the end of the run: it was too large, or the disk is full.`]
        : []),
    ],
    failed === undefined
      ? []
      : [
          `To try ${countsOf(tests).failed > 1 ? failed.name : 'this test'} again:`,
          `  ${visible(retryCommand(failed, plan))}`,
        ],
  ];
  return paragraphs.flatMap((lines) => (lines.length === 0 ? [] : `${lines.join('\n')}\n`)).join('\n');
}

function stageText(stage: Stage, result: StageResult, { tests }: LabReport, { paint }: DiagramStyle): string {
  const { all, chosen, passed } = countsOf(tests.filter((test) => test.stage === stage));
  return result === 'passed' && passed < all
    ? paint('change', `${passed} of ${all} tests passed${chosen < all ? `, ${all - chosen} left out` : ''}`)
    : paint(RESULT_TONES[result], result);
}

/** Lists the findings by their titles, unless the one that was shown is all there is to say. */
function overviewOf({ isInterrupted, plan, tests }: LabReport, { width }: DiagramStyle): Paragraph[] {
  const found = tests.flatMap(({ finding, ...test }) =>
    finding === null ? [] : { ...test, title: explain(finding, plan.nodes).title },
  );
  const isSteady = found.every(({ failures, tries }) => failures === tries);
  const lines = [...new Set(found.map(({ title }) => title))].flatMap((title) => {
    const names = found
      .filter((test) => test.title === title)
      .map(({ failures, name, tries }) =>
        failures === tries ? name : `${name} (in ${failures} of ${tries} tries)`,
      );
    return [`  ${title}`, ...wrap(names.join(', '), width - 4).map((line) => `    ${line}`)];
  });
  const { chosen, failed, passed } = countsOf(tests);
  const notes = [
    found.some(({ result }) => result === 'passed')
      ? 'A finding that came by chance counts only against the tests that repeat it.'
      : '',
    found.length > 1 ? 'report.json has the finding of each test.' : '',
  ];
  return [
    found.length > 1 || !isSteady
      ? ['The findings, with the tests that had them:', ...lines, ...wrap(notes.join(' ').trim(), width)]
      : [],
    plan.keepsGoing && !plan.isInteractive
      ? [
          `Of ${chosen} chosen tests, ${passed} passed and ${failed} failed.${isInterrupted ? ` ${DOUBTS.interrupted}` : ''}`,
        ]
      : [],
  ];
}

/** The tests of a stage, grouped by their results. */
function testLines(stage: Stage, { plan, tests }: LabReport, { paint, width }: DiagramStyle): Paragraph {
  const shown = tests.filter((test) => test.stage === stage && test.obstacle !== 'not-chosen');
  return (['passed', 'failed', 'not reached'] as const).flatMap((result) => {
    const alike = shown.filter((test) => test.result === result);
    return [...new Set(alike.map((test) => reasonOf(test, plan)))].flatMap((reason) => {
      const names = alike.filter((test) => reasonOf(test, plan) === reason).map(({ name }) => name);
      const [first = '', ...rest] = wrap(
        `${result}${reason === null ? '' : ` (${reason})`}: ${names.join(', ')}`,
        width - 5,
      );
      return [
        `   ${first.replace(result, paint(RESULT_TONES[result], result))}`,
        ...rest.map((line) => `     ${line}`),
      ];
    });
  });
}

function findingParagraphs(finding: ReportedFinding, report: LabReport, style: DiagramStyle): Paragraph[] {
  const { paint, width } = style;
  const { advice, lesson, lines = [], section, title, what } = explain(finding, report.plan.nodes);
  const { fault, stderr } = finding;
  const heading =
    section === undefined ? `${title}.` : `Broken rule: ${title} (Raft paper, section ${section}).`;
  const during = fault === null ? '' : `The last fault: lab was ${FAULT_TEXTS[fault]}.`;
  const quoted = (line: string): string =>
    visible(stripVTControlCharacters(line).replace(/\t/g, '  ').replace(/\r$/, ''));
  return [
    wrap(heading, width).map((line) => paint('bad', line)),
    [
      ...wrap(what, width),
      ...lines.flatMap((line) => wrapText(quoted(line), width - 2)).map((line) => `  ${line}`),
    ],
    drawEvidence(finding, style),
    quoteEvidence(finding, width),
    wrap(during, width),
    stderr.lines.length === 0
      ? []
      : [
          `The last lines of ${stderr.node} on stderr:`,
          ...stderr.lines.slice(0, -1).map((line) => `  ${cut(quoted(line), width - 2, '…')}`),
          // The last line mostly has the error.
          ...wrapText(quoted(stderr.lines.at(-1) ?? ''), width - 2).map((line) => `  ${line}`),
        ],
    [
      ...wrap(advice, width),
      ...(lesson === undefined ? [] : [`To see how it should work: conclave play ${lesson}`]),
    ],
    wrap(unreadText(report), width),
  ];
}

function summaryOf(report: LabReport, { paint, width }: DiagramStyle): Paragraph[] {
  const { history, rules, verdict } = report;
  const isRead = rules.some(({ checks }) => checks > 0);
  const rows = rules.map(({ checks, name }) => [
    RULE_TEXTS[name].title,
    RULE_TEXTS[name].section,
    checks === 0 ? 'not checked' : formatNumber(checks),
  ]);
  const table = formatTable(
    [{ title: 'RULE' }, { title: 'SECTION' }, { title: 'CHECKS', alignRight: true }],
    rows,
  );
  const answers = history.isUndecided
    ? 'The history was too hard to check.'
    : history.answered === 0
      ? ''
      : `The answers to ${formatCount(history.answered, 'request')} are linearizable.`;
  const unchecked = rules.filter(({ checks }) => checks === 0).length;
  const found = isRead
    ? `No rule was broken${unchecked === 0 ? '' : `, but ${unchecked} of ${rules.length} could not be checked`}.`
    : "No rule of Raft was checked, since no message was read as one of Raft's.";
  const { all, passed } = countsOf(report.tests);
  const label = verdict === 'Ok' && passed < all ? `Ok for ${passed} of ${all} tests` : verdict;
  const [first = '', ...rest] = wrap(
    [`${label}:`, found, answers, ...reservationsOf(report)].filter(Boolean).join(' '),
    width,
  );
  return [
    isRead ? table.trimEnd().split('\n') : [],
    wrap([faultsText(report), limitsText(report)].filter(Boolean).join(' '), width),
    // Elections need none of the fields of a log.
    verdict === 'Ok' && history.answered === 0 && !report.plan.isInteractive
      ? []
      : wrap(unreadText(report), width),
    [first.replace(label, paint(label === 'Ok' ? 'good' : 'change', label)), ...rest],
  ];
}

function reservationsOf(report: LabReport): string[] {
  const { doubt, plan, tests } = report;
  const open = tests.filter(
    ({ obstacle }) => obstacle === 'time' || obstacle === 'missed' || obstacle === 'refused',
  );
  return [
    doubt === null ? '' : DOUBTS[doubt],
    doubt === null && (plan.repeat ?? 1) > 1 && plan.only !== undefined
      ? `${listed(plan.only)} passed ${plan.repeat} times.`
      : '',
    plan.only === undefined ? '' : 'The other tests were not tried: to run them, leave out --only.',
    open.length === 0
      ? ''
      : `${formatCount(open.length, 'test')} ${open.length === 1 ? 'was' : 'were'} not reached.`,
    timeAdvice(report),
  ];
}

function faultsText({ electionMs, faults, heartbeatMs, plan }: LabReport): string {
  if (plan.isInteractive)
    return 'Only your own requests and faults were tried. For the whole test, run lab without --dash.';
  const sum = (isAimed: boolean): number =>
    faults.reduce((total, one) => total + (one.isAimed === isAimed ? one.completed : 0), 0);
  const timers = [
    ...(electionMs === null ? [] : [`an election timeout of about ${durationText(electionMs)}`]),
    ...(heartbeatMs === null ? [] : [`a heartbeat every ${durationText(heartbeatMs)}`]),
  ];
  const scale = timers.length === 0 ? '' : `, for ${listed(timers)}`;
  return faults.length === 0
    ? 'No faults were injected, so nothing shows that it survives any.'
    : `lab injected ${sum(true)} aimed and ${sum(false)} random faults${scale}.`;
}

function unreadText({ missingFields, unread }: LabReport): string {
  const types = listed(unread.map((type) => `"${cut(type, 30, '…')}"`));
  return [
    ...(unread.length === 0
      ? []
      : [
          `Messages of the type ${types} could not be read. If they are Raft's, name their fields with --fields, first of all the term, as in: --fields term=NAME.`,
        ]),
    ...(missingFields.length === 0
      ? []
      : [
          `lab found no ${listed(missingFields)} in the messages, so it cannot check every rule. If you call them differently, name each of them, as in: --fields ${missingFields[0]}=NAME`,
        ]),
  ].join(' ');
}

function limitsText({ plan, verdict }: LabReport): string {
  if (verdict !== 'Ok' || plan.isInteractive || plan.only !== undefined) return '';
  const noKills = 'No node was killed, so storage was not tested: for that, add --faults all.';
  return [
    ...(plan.faults.includes('kill') ? [] : [noKills]),
    ...(plan.nodes < 5
      ? ['Some bugs show only with --nodes 5, and a wrong majority only with --nodes 4.']
      : []),
  ].join(' ');
}

function wrap(text: string, width: number): Paragraph {
  if (text === '') return [];
  // A number stays on the line of its unit.
  const joined = visible(text)
    .replaceAll('\n', ' ')
    .replace(/(?<=\d) (?=m?s\b)/g, '\u00a0');
  return wrapWords(joined, width).map((line) => line.replaceAll('\u00a0', ' '));
}
