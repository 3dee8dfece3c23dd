/**
 * Plays a scenario from its start, and returns a frame for each step.
 *
 * An explanation describes the correct code, unless it names a bug. So with a bug, the scenario is played twice, and the general
 * explanations end where the two runs first differ.
 */

import { UserError } from '../../../base/errors/user-error.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { formatCount, formatNumber } from '../../../base/text/count.js';
import { toPrintable } from '../../../base/text/printable.js';
import { sabotageOf } from '../bugs/bugs.js';
import { act } from './act.js';
import { ScenarioCluster } from './cluster/scenario-cluster.js';
import { type Frame, fingerprintOf, leaderIn, type NodeView, type Note, type Snapshot } from './frame.js';
import { initialStates } from './language/initial-logs.js';
import {
  type Action,
  type Expectation,
  isAction,
  type Question,
  type Scenario,
  type Statement,
} from './language/scenario.js';
import { badLine } from './language/words.js';

/** Each frame lists them all. One step can only multiply them by a little, so a check after it is early enough. */
const FLIGHTS_MAX = 1000;
/** Each plays the scenario again from its start. */
const REWINDS_MAX = 10;
const DIFFERS = 'From here on, this run differs from that of the correct code.';

/** A step with the lines that follow it. The first has no step. */
type Step = readonly [Statement | null, ...Statement[]];

export interface Played {
  /** The start, and one for each step that was played. */
  readonly frames: readonly Frame[];
  /** The line that could not be played, which ended the run; null if there was none. */
  readonly stop: { readonly line: number; readonly error: UserError } | null;
}

/**
 * `bug` is the name of a planted bug. `pause` is awaited before each step; it may reject to end the run. The step in `newLine` was just
 * typed, and is never skipped.
 */
export async function playScenario(
  scenario: Scenario,
  bug: string | null,
  pause: () => Promise<void> = async () => {},
  newLine: number | null = null,
): Promise<Played> {
  const correct = bug === null ? null : (await playScenario(scenario, null, pause)).frames;
  const actions: Action[] = [];
  let rewinds = 0;
  let cluster = await clusterAfter(actions, scenario, bug, pause);
  const frames: Frame[] = [];
  let differsFrom = Number.POSITIVE_INFINITY;
  const steps = stepsOf(scenario);
  for (const [at, [first, ...others]] of steps.entries()) {
    let line = first?.line ?? 0;
    await pause();
    try {
      // A step that the correct code can play may be impossible only because of the bug. The run continues, so that its harm can show.
      const maySkip = at > differsFrom && correct?.[at] !== undefined && line !== newLine;
      if (first?.type === 'rewind') {
        rewinds += 1;
        checkRewind(first.count, actions.length, rewinds);
        actions.length -= first.count;
        cluster = await clusterAfter(actions, scenario, bug, pause);
      } else if (first !== null && isAction(first)) {
        actions.push(first);
        await act(cluster, first).catch((error) => skip(cluster, error, maySkip));
      }
      checkFlights(cluster);
      const snapshot = cluster.snapshot();
      const notes: Note[] = [...cluster.notes.take()];
      const frame = {
        ...snapshot,
        step: first?.text ?? null,
        line: first?.line ?? null,
        notes,
        explanation: '',
        question: null,
        answered: null,
      };
      if (correct !== null && !looksSame(frame, correct[at])) differsFrom = Math.min(differsFrom, at);
      frame.explanation = explanationIn(others, bug, at < differsFrom) || (at === differsFrom ? DIFFERS : '');
      frames.push(frame);
      for (const statement of others) {
        line = statement.line;
        const found = statement.type === 'expect' ? unexpected(statement, snapshot) : null;
        if (found !== null)
          notes.push({ kind: 'failure', text: `line ${line}: ${statement.text}, but found ${found}` });
      }
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return { frames: withQuestions(frames, steps, differsFrom), stop: { line, error } };
    }
  }
  return { frames: withQuestions(frames, steps, differsFrom), stop: null };
}

/** An answer is that of the correct code, so a question is left out if a bug has changed the run by the end of its step. */
function withQuestions(
  frames: readonly Frame[],
  steps: readonly Step[],
  differsFrom: number,
): readonly Frame[] {
  const questionAfter = (at: number): Question | null =>
    at + 1 < differsFrom
      ? (steps[at]?.find((statement) => statement?.type === 'ask')?.question ?? null)
      : null;
  return frames.map((frame, at) => ({
    ...frame,
    question: questionAfter(at),
    answered: questionAfter(at - 1),
  }));
}

/** The actions have been played before, so their notes are dropped, and one that is impossible was skipped then too. */
async function clusterAfter(
  actions: readonly Action[],
  scenario: Scenario,
  bug: string | null,
  pause: () => Promise<void>,
): Promise<ScenarioCluster> {
  const cluster = new ScenarioCluster(
    scenario.engine,
    scenario.nodeCount,
    sabotageOf(bug),
    initialStates(scenario),
    scenario.hasLeases,
  );
  await cluster.rest();
  for (const action of actions) {
    await pause();
    // A node that goes down keeps the view that was last taken of it.
    cluster.snapshot();
    await act(cluster, action).catch((error) => skip(cluster, error, true));
    cluster.notes.take();
  }
  return cluster;
}

function checkRewind(count: number, played: number, rewinds: number): void {
  if (count > played)
    throw badLine(
      `Cannot undo ${formatCount(count, 'step')} of ${played}.`,
      'Count only the steps that are not undone yet.',
    );
  if (rewinds > REWINDS_MAX)
    throw badLine(`A scenario may rewind at most ${REWINDS_MAX} times.`, 'Split it into several files.');
}

function stepsOf({ statements }: Scenario): readonly Step[] {
  const steps: [Statement | null, ...Statement[]][] = [[null]];
  for (const statement of statements) {
    if (isAction(statement)) steps.push([statement]);
    else steps.at(-1)?.push(statement);
  }
  return steps;
}

function checkFlights({ flights }: ScenarioCluster): void {
  if (flights.length <= FLIGHTS_MAX) return;
  throw badLine(
    `This step leaves ${formatNumber(flights.length)} messages in flight; a scenario may have at most ${formatNumber(FLIGHTS_MAX)}.`,
    'Use settle, deliver or drop before it.',
  );
}

function skip(cluster: ScenarioCluster, error: unknown, maySkip: boolean): void {
  if (!maySkip || !(error instanceof UserError)) throw error;
  cluster.notes.add('event', `skipped. ${error.message}`);
}

function explanationIn(statements: readonly Statement[], bug: string | null, isLikeCorrect: boolean): string {
  const explanations = statements.filter((statement) => statement.type === 'explain');
  const own = explanations.filter((each) => bug !== null && each.bug === bug);
  const shown = own.length > 0 ? own : explanations.filter((each) => isLikeCorrect && each.bug === null);
  return shown.map(({ prose }) => prose).join(' ');
}

function looksSame(one: Frame, other: Frame | undefined): boolean {
  const lookOf = ({ messages, nodes, requests }: Frame): string =>
    fingerprintOf(nodes) + JSON.stringify([messages, requests]);
  return other !== undefined && lookOf(one) === lookOf(other);
}

/** What was found instead; null if the expectation holds. Throws a usage error if it names a node that does not exist. */
function unexpected(expectation: Expectation, snapshot: Snapshot): string | null {
  const found = observed(expectation, snapshot) ?? 'none';
  return found === expectation.wanted ? null : toPrintable(found);
}

function observed({ key, node: id, subject }: Expectation, snapshot: Snapshot): BinaryString | null {
  const { chosen, nodes, requests } = snapshot;
  const node = id === null ? mostAdvanced(nodes) : nodes.find((each) => each.id === id);
  if (node === undefined)
    throw badLine(`There is no node ${id}.`, `Choices: ${nodes.map((each) => each.id).join(', ')}.`);
  const { raft } = node;
  const register = node.registers.find((each) => each.key === key);
  switch (subject) {
    case 'leader':
      return leaderIn(nodes);
    case 'role':
      return node.isUp ? (raft?.role ?? null) : 'down';
    case 'term':
      return String(raft?.term);
    case 'vote':
      return raft?.votedFor ?? null;
    case 'commit':
      return String(raft?.commitIndex);
    case 'log':
      return raft?.log.join(' ') || null;
    case 'voters':
      return node.voters.join(' ');
    case 'value':
      return (raft?.values ?? chosen).find(([each]) => each === key)?.[1] ?? null;
    case 'reply':
      return requests.at(-1)?.reply ?? 'no request';
    case 'promised':
      return register?.promisedForKey ?? null;
    case 'accepted':
      return register?.value ?? null;
  }
}

function mostAdvanced(nodes: readonly NodeView[]): NodeView | undefined {
  return nodes.toSorted((one, other) => (other.raft?.commitIndex ?? 0) - (one.raft?.commitIndex ?? 0))[0];
}
