/**
 * The heading `log`: the logs with which Raft nodes start, and the rules that such logs obey in every run of Raft.
 *
 * Each election is judged on its own. Nothing searches for a whole run that leads to the logs, so some impossible logs may pass.
 */
import { listed } from '../../../../base/text/count.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import type { HardState, NodeId, Term } from '../../../../protocols/consensus/types.js';
import type { LogHeading, Scenario } from './scenario.js';
import { badLine, choose, NODE_NAMES, type Words } from './words.js';

export const LOG_USAGE = 'log NODES TERM...|none [--term TERM]';
const ENTRIES_MAX = 50;
const TERM_MAX = 1000;

/** What a node has on its disk before it first starts. */
export interface InitialState extends HardState {
  readonly node: NodeId;
  readonly log: readonly Term[];
}

/** Returns a heading for each node that the line names. */
export function readLogs(words: Words, line: number): readonly LogHeading[] {
  const flag = words.flag('--term');
  const term = flag === null ? null : words.number(flag, 0, TERM_MAX);
  const [nodes = '', ...terms] = words.rest('a node');
  const names = nodes.split(',').map((name) => choose(name, 'a node', NODE_NAMES));
  if (terms.length === 0) throw badLine('This line needs the terms of the entries.', `Write: ${LOG_USAGE}`);
  if (terms.length > ENTRIES_MAX)
    throw badLine(
      `A log may start with at most ${ENTRIES_MAX} entries, not ${terms.length}.`,
      'Add further entries with put.',
    );
  const log =
    terms.join().toLowerCase() === 'none' ? [] : terms.map((word) => words.number(word, 1, TERM_MAX));
  const at = log.findIndex((each, index) => each < (log[index - 1] ?? 0));
  if (at >= 0)
    throw badLine(
      `Entry ${at + 1} has term ${log[at]}, after an entry of term ${log[at - 1]}.`,
      'The terms in a log never decrease. Put them in order.',
    );
  if (term !== null && term < lastTermOf(log))
    throw badLine(
      `A node in term ${term} cannot have an entry of term ${lastTermOf(log)}.`,
      'Raise --term, or leave it out.',
    );
  return names.map((node) => ({ node, log, term, line }));
}

/** Empty if the scenario has no heading `log`. */
export function initialStates({ logs, nodeCount }: Scenario): readonly InitialState[] {
  const [newest] = logs.toSorted((one, other) => compareLogs(other.log, one.log));
  if (newest === undefined) return [];
  const newestTerm = lastTermOf(newest.log);
  return NODE_NAMES.slice(0, nodeCount).map((node) => {
    const own = logs.find((each) => each.node === node);
    const currentTerm = own?.term ?? newestTerm;
    // Without these votes, the newest term could get a second leader.
    const votedFor = currentTerm === newestTerm && newestTerm > 0 ? newest.node : null;
    return { node, log: own?.log ?? [], currentTerm, votedFor };
  });
}

/** Throws a usage error if the heading does not fit the cluster or the logs above it. */
export function checkLog(heading: LogHeading, { engine, logs, nodeCount }: Scenario): void {
  const { log, node } = heading;
  if (!ENGINES[engine].hasSharedLog)
    throw badLine('"log" needs the engine raft.', 'Paxos has no log. Remove this line.');
  const number = NODE_NAMES.indexOf(node) + 1;
  if (number > nodeCount) throw badLine(`There is no node ${node}.`, `Add the heading: nodes ${number}`);
  for (const other of logs.slice(0, logs.indexOf(heading))) {
    const term = log.find(
      (each) => other.log.includes(each) && before(log, each).join() !== before(other.log, each).join(),
    );
    if (term === undefined) continue;
    throw badLine(
      `${other.node} and ${node} both have entries of term ${term}, but differ before them.`,
      'All entries of a term come from one leader, and follow its log (Raft, section 5.3). Make the earlier entries equal.',
    );
  }
}

/** Throws a usage error if the log has an entry of a term whose leader cannot have been elected. */
export function checkElections({ log }: LogHeading, scenario: Scenario): void {
  const states = initialStates(scenario);
  for (const term of new Set(log)) {
    const opposed = states.filter((voter) => !mayHaveVoted(voter, term, before(log, term), states));
    if (2 * opposed.length < states.length) continue;
    const reasons = opposed.map(({ currentTerm, node }) =>
      currentTerm < term ? `${node} is still in term ${currentTerm}` : `${node} had a more up-to-date log`,
    );
    throw badLine(
      `No majority can have elected the leader of term ${term}: ${listed(reasons)}.`,
      'Change these nodes, so that a majority could have voted for it (Raft, section 5.4.1).',
    );
  }
}

function mayHaveVoted(
  voter: InitialState,
  term: Term,
  candidateLog: readonly Term[],
  states: readonly InitialState[],
): boolean {
  if (voter.currentTerm < term) return false;
  const older = before(voter.log, term);
  if (compareLogs(older, candidateLog) <= 0) return true;
  // A later leader may have sent these entries after the vote, as in Figure 8c. That leader need not have left an entry of its own.
  for (let later = term + 1; later <= voter.currentTerm; later += 1) {
    const holder = states.find(({ log }) => log.includes(later));
    if (holder === undefined || holder.log[older.length - 1] === older.at(-1)) return true;
  }
  return false;
}

/** Positive if `one` is more up to date. */
function compareLogs(one: readonly Term[], other: readonly Term[]): number {
  return lastTermOf(one) - lastTermOf(other) || one.length - other.length;
}

function before(log: readonly Term[], term: Term): readonly Term[] {
  return log.filter((each) => each < term);
}

function lastTermOf(log: readonly Term[]): Term {
  return log.at(-1) ?? 0;
}
