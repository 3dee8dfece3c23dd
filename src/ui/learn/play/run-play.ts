/** Runs `conclave play`: on the screen, or as a transcript. */
import { constants } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import { usageError } from '../../../base/errors/user-error.js';
import { withSource } from '../../../base/errors/wrong-value.js';
import { toText } from '../../../base/text/binary-text.js';
import { formatCount } from '../../../base/text/count.js';
import { toPrintable } from '../../../base/text/printable.js';
import { type Line, printedLines } from '../../../base/text/span.js';
import type { OwnEngineName } from '../../../contracts/report/engines.js';
import { engineOf } from '../../../verify/sim/bugs/bugs.js';
import type { PlantedBug } from '../../../verify/sim/bugs/planted-bug.js';
import { type Frame, isProblem, type Note } from '../../../verify/sim/scenario/frame.js';
import { emptyScenario } from '../../../verify/sim/scenario/language/scenario.js';
import { playScenario } from '../../../verify/sim/scenario/play-scenario.js';
import type { CommandContext } from '../../cli/command-context.js';
import { EXIT_REFUSED } from '../../cli/error-report.js';
import type { ChooseOutput } from '../../cli/output-file.js';
import { findBug } from '../../cli/sim/find-bug.js';
import { isTerminal } from '../../dashboard/plain/print-dashboard.js';
import { checkPageFile, scenarioPage } from './page/scenario-page.js';
import { PlaySession } from './play-session.js';
import { findScenario, type NamedScenario, shippedScenarios } from './scenario-files.js';
import { LEGENDS, noteText, transcriptLines, wrapped } from './transcript.js';

/** Not that of the terminal, so that a transcript is the same everywhere. */
const WIDTH = 80;
/** Each step repeats all requests and messages, so the JSON grows with the square of the steps. */
const JSON_MEGABYTES_MAX = 100;
const NAME_COLUMNS = 17;

interface PlayRequest {
  readonly name: string | undefined;
  readonly bug?: string | undefined;
  readonly engine?: OwnEngineName | undefined;
  readonly nodes?: number | undefined;
  readonly html?: string | undefined;
  readonly chooseOutput: ChooseOutput;
  readonly text: boolean;
  readonly isJson: boolean;
}

export async function runPlay(request: PlayRequest, context: CommandContext): Promise<void> {
  const bug = request.bug === undefined ? null : findBug(request.bug);
  if (request.html !== undefined) checkPageFile(request.html, request.name);
  const isText = request.isJson || request.text || !context.ownsTerminal || !isTerminal(process);
  const chosen = chosenScenario(request, bug, isText);
  if (chosen !== null && bug !== null) checkBug(bug, chosen);
  if (chosen !== null && (isText || request.html !== undefined))
    await playThrough(chosen, bug?.name ?? null, request, context);
  else if (!isText) await showOnScreen(chosen, bug?.name ?? null, context);
  else printList(request.isJson, context);
}

/** Null: the user has yet to choose. */
function chosenScenario(request: PlayRequest, bug: PlantedBug | null, isText: boolean): NamedScenario | null {
  const { engine, name, nodes } = request;
  if (name !== undefined && (engine ?? nodes) !== undefined)
    throw usageError(
      'USAGE',
      'A scenario has its own engine and nodes.',
      'Leave out either its name, or --engine and --nodes.',
    );
  if (name !== undefined) return findScenario(name);
  if ((engine ?? nodes ?? bug) === null) return null;
  if (isText)
    throw usageError(
      'USAGE',
      'An empty cluster has no steps to print.',
      'Open it on a terminal, or name a scenario. List them: conclave play',
    );
  return emptyCluster(engine ?? (bug && engineOf(bug)) ?? 'raft', nodes);
}

function emptyCluster(engine: OwnEngineName, nodes?: number): NamedScenario {
  return {
    name: engine,
    scenario: {
      ...emptyScenario(engine, nodes),
      title: `An empty cluster with ${engine === 'raft' ? 'Raft' : 'Paxos'}`,
    },
  };
}

function checkBug(bug: PlantedBug, { name, scenario }: NamedScenario): void {
  const hint = `To see it, run: conclave sim --bug ${bug.name}`;
  if ((bug.shardRules ?? bug.workload) !== undefined)
    throw usageError(
      'USAGE',
      `The bug ${bug.name} needs clients or shards that scenarios do not have.`,
      hint,
    );
  if ((engineOf(bug) ?? scenario.engine) === scenario.engine) return;
  const own = scenario.exposes.length === 0 ? hint : `Choices: ${scenario.exposes.join(', ')}.`;
  throw usageError(
    'WRONG_ENGINE',
    `The bug ${bug.name} is in ${engineOf(bug)}, but ${name} uses ${scenario.engine}.`,
    own,
  );
}

async function showOnScreen(
  chosen: NamedScenario | null,
  bug: string | null,
  context: CommandContext,
): Promise<void> {
  const session = new PlaySession([...shippedScenarios(), emptyCluster('raft'), emptyCluster('paxos')], bug);
  const { openPlayScreen } = await import('./play-screen.js');
  const endedBy = await context.interruptible(async (signal) => {
    if (chosen !== null) await session.open(chosen);
    return openPlayScreen(session, signal);
  });
  const problems = session.seenProblems;
  context.write(problemsText(problems));
  if (endedBy !== null) context.setExitCode(128 + constants.signals[endedBy]);
  else if (problems.length > 0) context.setExitCode(EXIT_REFUSED);
}

/** A page takes the place of the transcript, unless --text or --json asks for that too. */
async function playThrough(
  named: NamedScenario,
  bug: string | null,
  { chooseOutput, html, isJson, text }: PlayRequest,
  context: CommandContext,
): Promise<void> {
  const { name, scenario } = named;
  const page = html === undefined ? null : await chooseOutput(html, 'a page of "conclave play"');
  const { frames, stop } = await context.interruptible((signal) =>
    playScenario(scenario, bug, () => setImmediate(undefined, { signal })),
  );
  const problems = frames.flatMap(({ notes }) => notes.filter(isProblem));
  const print = (lines: readonly Line[]): void =>
    context.write(`${printedLines(lines, context.paint).join('\n')}\n`);
  if (!isJson && (text || html === undefined))
    print([...headingLines(named, bug), ...transcriptLines(frames, WIDTH)]);
  else if (!isJson) context.write(problemsText(problems));
  if (stop !== null) throw withSource(`${name}, line ${stop.line}`, stop.error);
  if (page !== null) {
    await page.write(scenarioPage(named, bug, frames));
    context.writeMessage(`Saved ${html}. Open it in a browser, and step with the arrow keys.\n`);
  }
  if (problems.length > 0) context.setExitCode(EXIT_REFUSED);
  if (isJson) {
    const { engine, source, title } = scenario;
    context.writeJson({
      name,
      title,
      source,
      engine,
      bug,
      passed: problems.length === 0,
      problems,
      steps: stepsToJson(frames),
      replaced: page?.replaced,
    });
    return;
  }
  const checked = formatCount(
    scenario.statements.filter(({ type }) => type === 'expect').length,
    'expectation',
  );
  if (problems.length > 0)
    print([[{ text: `Failed: ${formatCount(problems.length, 'problem')}.`, colour: 'red' }]]);
  else print([[{ text: `Passed: all invariants and ${checked}.`, colour: 'green' }]]);
}

function problemsText(problems: readonly Note[]): string {
  return problems.map((note) => `${wrapped(noteText(note), WIDTH).join('\n')}\n`).join('');
}

function headingLines({ name, scenario }: NamedScenario, bug: string | null): readonly Line[] {
  const { engine, source, title } = scenario;
  const heading = `${title ?? name}${source === null ? '' : ` (${source})`}${bug === null ? '' : `, with the bug ${bug}`}`;
  return [
    ...wrapped(heading, WIDTH).map((text): Line => [{ text, bold: true }]),
    ...wrapped(LEGENDS[engine], WIDTH).map((text): Line => [{ text, dim: true }]),
  ];
}

function printList(isJson: boolean, context: CommandContext): void {
  const shipped = shippedScenarios();
  if (isJson) {
    context.writeJson(
      shipped.map(({ name, scenario: { engine, exposes, source, title } }) => ({
        name,
        title,
        source,
        engine,
        exposes,
      })),
    );
    return;
  }
  const rows = shipped.flatMap(({ name, scenario: { exposes, title } }) => [
    `${context.paint('bold', name.padEnd(NAME_COLUMNS))}${title}`,
    ...exposes.slice(0, 1).map((bug) => context.paint('dim', `${' '.repeat(NAME_COLUMNS)}--bug ${bug}`)),
  ]);
  context.write(
    `${rows.join('\n')}\n\nPlay one: conclave play NAME. An empty cluster: conclave play --engine raft\n`,
  );
}

function stepsToJson(frames: readonly Frame[]): readonly unknown[] {
  let length = 0;
  return frames.map((frame) => {
    const step = frameToJson(frame);
    length += JSON.stringify(step).length;
    if (length <= JSON_MEGABYTES_MAX * 1e6) return step;
    throw usageError(
      'BAD_SCENARIO',
      `The steps up to line ${frame.line} take more than ${JSON_MEGABYTES_MAX} MB as JSON.`,
      'Use --text, or split the scenario into several files.',
    );
  });
}

function frameToJson(frame: Frame): unknown {
  const { answered, explanation, line, messages, nodes, notes, question, requests, step } = frame;
  const text = (bytes: string): string => toText(bytes) ?? toPrintable(bytes);
  return {
    line,
    step,
    notes,
    explanation,
    question: question && { text: question.prompt, choices: question.choices },
    answer: answered && {
      index: answered.answer,
      text: answered.choices[answered.answer],
      explanation: answered.reason,
    },
    nodes: nodes.map(({ id, isUp, joint, membership, raft, registers, voters }) => ({
      id,
      running: isUp,
      voters,
      joint,
      membership,
      ...(raft === null
        ? {
            registers: registers.map(({ accepted, key, promised, promisedForKey, value }) => ({
              key: text(key),
              promised: promisedForKey,
              refusesBelow: promised,
              accepted,
              value: value && text(value),
            })),
          }
        : { ...raft, values: Object.fromEntries(raft.values.map((pair) => pair.map(text))) }),
    })),
    messages: messages.map(({ from, kind, label, to }) => ({ from, to, kind, label })),
    requests: requests.map((request) => ({ ...request, reply: text(request.reply) })),
  };
}
