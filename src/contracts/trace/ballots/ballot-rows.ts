/** A table of ballots in words: a row for each phase of a ballot, with the reasons for what happened. Screens and pages only lay it out. */
import { UNSEEN, valueWords } from './acceptor.js';
import type { BallotAnswer, Vote } from './ballot-fact.js';
import { reasonsFor, type Say } from './ballot-reasons.js';
import type { BallotTable, Fate, Round } from './ballot-table.js';
import { isLaterBallot, proposerOf } from './ballot-text.js';
import { type RoundResult, resultOf } from './round-result.js';

export interface BallotCell {
  readonly kind: 'yes' | 'no' | 'absent' | 'unknown';
  /** The same answer in ever fewer words. The last has at most four letters. */
  readonly texts: readonly [long: string, medium: string, short: string];
  /** The ballot that only the long text names. */
  readonly mentions?: string | undefined;
}

export interface BallotRow {
  readonly ballot: string;
  readonly proposer: string;
  /** As in `prepare`, `accept "A"` or `accept "A" (read)`. */
  readonly request: string;
  /** In the order of the nodes. */
  readonly cells: readonly BallotCell[];
  /** Null while the answers decide nothing. */
  readonly result: RoundResult | null;
  /** Sentences without their period. */
  readonly reasons: readonly string[];
  /** The other ballots that the reasons name, and those whose origin a reason gives. */
  readonly mentions: readonly string[];
  readonly explains: readonly string[];
}

type Shorten = (value: string) => string;

const ABSENCES: Readonly<Record<Fate, string>> = {
  'cut off': 'cut',
  down: 'down',
  'no link': 'away',
  'in flight': 'sent',
  lost: 'lost',
  ignored: 'mute',
};
const UNKNOWN: BallotCell = { kind: 'unknown', texts: [UNSEEN, UNSEEN, UNSEEN] };
const NO_VOTER: BallotCell = { kind: 'absent', texts: ['no vote', 'no vote', '-'] };

/** The oldest first. `shorten` cuts long values. */
export function ballotRows(
  seen: BallotTable,
  nodes: readonly string[],
  shorten: Shorten = (value) => value,
): readonly BallotRow[] {
  const say: Say = (value) => valueWords(value === null ? null : shorten(value));
  const table = { ...seen, rounds: withRemembered(seen) };
  return table.rounds.map((round) => {
    const reasons = reasonsFor(round, { table, nodes, say });
    return {
      ballot: round.ballot,
      proposer: proposerOf(round.ballot),
      request: requestWords(round, say),
      cells: nodes.map((node) => cellOf(round, node, say)),
      result: resultOf(round, table, nodes),
      reasons: reasons.map(({ text }) => text),
      mentions: reasons.flatMap((each) => each.mentions ?? []),
      explains: reasons.flatMap((each) => each.explains ?? []),
    };
  });
}

function requestWords({ phase, request }: Round, say: Say): string {
  const mark = request?.purpose === 'read' ? ' (read)' : '';
  if (phase === 'prepare') return `prepare${mark}`;
  if (request === null) return `accept ${UNSEEN}`;
  const isDeletion = request.value === null && (request.adopted?.value ?? null) !== null;
  return `accept ${isDeletion ? 'deletion' : say(request.value)}${mark}`;
}

function votesIn(answer: BallotAnswer): readonly Vote[] {
  return answer.type === 'promise' && answer.carried !== null ? [answer.carried] : [];
}

/** Adds the votes that were not seen, but that the acceptors remember or have reported with a promise. */
function withRemembered({ acceptors, droppedUpTo, rounds: seen }: BallotTable): readonly Round[] {
  const rounds = [...seen];
  const held = Object.entries(acceptors).flatMap(([node, { accepted: ballot, value }]) =>
    ballot === null ? [] : [{ node, ballot, value }],
  );
  const reported = seen.flatMap(({ answers }) =>
    Object.entries(answers).flatMap(([node, answer]) => votesIn(answer).map((vote) => ({ node, ...vote }))),
  );
  for (const { ballot, node, value } of [...held, ...reported]) {
    const known = rounds.findLast((round) => round.ballot === ballot && round.phase === 'accept');
    if (known?.answers[node]?.type === 'accepted' || (known?.request && known.request.value !== value))
      continue;
    // A row that the table has dropped would come back with only some of its answers.
    if (known === undefined && droppedUpTo !== null && !isLaterBallot(ballot, droppedUpTo)) continue;
    const round: Round = {
      ...known,
      ballot,
      phase: 'accept',
      request: known?.request ?? { value, adopted: null, next: null, electorates: [], obstacles: {} },
      answers: { ...known?.answers, [node]: { type: 'accepted', isNextPromised: false } },
    };
    const later = known ?? rounds.find((each) => isLaterBallot(each.ballot, ballot));
    rounds.splice(later === undefined ? rounds.length : rounds.indexOf(later), known ? 1 : 0, round);
  }
  return rounds;
}

function cellOf({ answers, course, request }: Round, node: string, say: Say): BallotCell {
  const answer = answers[node];
  if (answer !== undefined) return answerCell(answer, say);
  const voters = request?.electorates.flat() ?? [];
  if (voters.length > 0 && !voters.includes(node)) return NO_VOTER;
  const absence = course?.fates[node] ?? request?.obstacles[node];
  return absence === undefined ? UNKNOWN : { kind: 'absent', texts: [absence, absence, ABSENCES[absence]] };
}

function answerCell(answer: BallotAnswer, say: Say): BallotCell {
  if (answer.type === 'accepted') return { kind: 'yes', texts: ['accepted', 'accepted', 'yes'] };
  if (answer.type === 'refusal') {
    const isPromise = answer.promised !== null && proposerOf(answer.promised) !== '';
    return {
      kind: 'no',
      texts: [isPromise ? `REFUSED, promised ${answer.promised}` : 'REFUSED', 'REFUSED', 'NO'],
    };
  }
  const { carried } = answer;
  const long = carried === null ? 'promised' : `promised, had ${say(carried.value)} in ${carried.ballot}`;
  return { kind: 'yes', texts: [long, 'promised', 'yes'], mentions: carried?.ballot };
}
