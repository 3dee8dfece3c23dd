/** A table of ballots in words: a row for each phase of a ballot, with the reasons for what happened. Screens and pages only lay it out. */
import { listed } from '../../../base/text/count.js';
import { isLaterBallot } from '../proposal.js';
import { UNSEEN, valueWords } from './acceptor.js';
import type { BallotAnswer, BallotRequest, Obstacle, Vote } from './ballot-fact.js';
import { type BallotTable, type Round, roundIn } from './ballot-table.js';

export interface BallotCell {
  readonly kind: 'yes' | 'no' | 'absent' | 'unknown';
  /** The same answer in ever fewer words. The last has at most four letters. */
  readonly texts: readonly [long: string, medium: string, short: string];
}

export interface BallotRow {
  readonly ballot: string;
  readonly proposer: string;
  /** As in `prepare` or `accept "A"`. */
  readonly request: string;
  /** In the order of the nodes. */
  readonly cells: readonly BallotCell[];
  /** Null while the answers decide nothing. */
  readonly result: 'chosen' | 'majority' | 'refused' | null;
  /** Sentences without their period. */
  readonly reasons: readonly string[];
}

type Shorten = (value: string) => string;

const OBSTACLES: Readonly<Record<Obstacle, string>> = { 'cut off': 'cut', down: 'down', 'no link': 'away' };
const UNKNOWN: BallotCell = { kind: 'unknown', texts: [UNSEEN, UNSEEN, UNSEEN] };
const NO_VOTER: BallotCell = { kind: 'absent', texts: ['no vote', 'no vote', '-'] };

/** The oldest first. `shorten` cuts long values. */
export function ballotRows(
  table: BallotTable,
  nodes: readonly string[],
  shorten: Shorten = (value) => value,
): readonly BallotRow[] {
  const say: Say = (value) => valueWords(value === null ? null : shorten(value));
  const rounds = withRemembered(table);
  return rounds.map((round) => {
    const { ballot, phase, request } = round;
    const proposed = request === null ? UNSEEN : say(request.value);
    return {
      ballot,
      proposer: proposerOf(ballot),
      request: phase === 'prepare' ? phase : `${phase} ${proposed}`,
      cells: nodes.map((node) => cellOf(round, node, say)),
      result: resultOf(round, table),
      reasons: [
        ...refusalsIn(round),
        ...(phase === 'prepare' ? adoptionAfter(round, table, say) : acceptReasons(round, table, say)),
      ],
    };
  });
}

type Say = (value: string | null) => string;

function proposerOf(ballot: string): string {
  return ballot.slice(ballot.indexOf('.') + 1);
}

/** Adds the votes that were not seen, but that the acceptors remember. Each remembers only its newest. */
function withRemembered({ acceptors, rounds: seen }: BallotTable): readonly Round[] {
  const rounds = [...seen];
  for (const [node, { accepted: ballot, value }] of Object.entries(acceptors)) {
    if (ballot === null) continue;
    const known = rounds.findLast((round) => round.ballot === ballot && round.phase === 'accept');
    if (known?.answers[node]?.type === 'accepted' || (known?.request && known.request.value !== value))
      continue;
    const round: Round = {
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

function cellOf({ answers, request }: Round, node: string, say: Say): BallotCell {
  const answer = answers[node];
  if (answer !== undefined) return answerCell(answer, say);
  const obstacle = request?.obstacles[node];
  if (obstacle !== undefined) return { kind: 'absent', texts: [obstacle, obstacle, OBSTACLES[obstacle]] };
  const voters = request?.electorates.flat() ?? [];
  return voters.length === 0 || voters.includes(node) ? UNKNOWN : NO_VOTER;
}

function answerCell(answer: BallotAnswer, say: Say): BallotCell {
  if (answer.type === 'accepted') return { kind: 'yes', texts: ['accepted', 'accepted', 'yes'] };
  if (answer.type === 'refusal') {
    const long = answer.promised === null ? 'REFUSED' : `REFUSED, promised ${answer.promised}`;
    return { kind: 'no', texts: [long, 'REFUSED', 'NO'] };
  }
  const { carried } = answer;
  const long = carried === null ? 'promised' : `promised, had ${say(carried.value)} in ${carried.ballot}`;
  return { kind: 'yes', texts: [long, 'promised', 'yes'] };
}

function resultOf({ answers, ballot, phase, request }: Round, table: BallotTable): BallotRow['result'] {
  const isGranted = (node: string): boolean => (answers[node]?.type ?? 'refusal') !== 'refusal';
  if (request !== null && isMajority(request, isGranted)) return phase === 'accept' ? 'chosen' : 'majority';
  // An acceptor calls a ballot chosen only after its proposer has counted a majority.
  if (phase === 'accept' && Object.values(table.acceptors).some(({ chosen }) => chosen === ballot))
    return 'chosen';
  return Object.values(answers).some(({ type }) => type === 'refusal') ? 'refused' : null;
}

/** False if the voters are not known. */
function isMajority({ electorates }: BallotRequest, counts: (node: string) => boolean): boolean {
  return electorates.length > 0 && electorates.every((all) => all.filter(counts).length > all.length / 2);
}

/** The nodes whose answers fit, in the order of their names. */
function nodesWith({ answers }: Round, fits: (answer: BallotAnswer) => boolean): readonly string[] {
  return Object.entries(answers)
    .flatMap(([node, answer]) => (fits(answer) ? [node] : []))
    .sort((one, other) => one.length - other.length || (one < other ? -1 : 1));
}

/** The columns show who they are. */
function named(nodes: readonly string[]): string {
  return nodes.length > 3 ? `${nodes.length} acceptors` : listed(nodes);
}

function refusalsIn(round: Round): readonly string[] {
  const causes = Object.values(round.answers).flatMap((one) =>
    one.type === 'refusal' ? [one.promised] : [],
  );
  return [...new Set(causes)].map((promised) => {
    const nodes = nodesWith(round, (answer) => answer.type === 'refusal' && answer.promised === promised);
    const why =
      promised === null
        ? 'the request is older than the cleanup of a deleted key'
        : `${nodes.length === 1 ? 'it' : 'they'} had promised ${promised}, a higher ballot than ${round.ballot}`;
    return `${named(nodes)} refused: ${why}`;
  });
}

/** What the proposer has made of the promises. It says so itself, since a promise may come too late to count. */
function adoptionAfter(prepare: Round, table: BallotTable, say: Say): readonly string[] {
  const proposer = proposerOf(prepare.ballot);
  const carriers = ({ ballot }: Vote): string =>
    named(nodesWith(prepare, (answer) => answer.type === 'promise' && answer.carried?.ballot === ballot));
  const votes = Object.values(prepare.answers)
    .flatMap((answer) => (answer.type === 'promise' && answer.carried !== null ? [answer.carried] : []))
    .sort((one, other) => (isLaterBallot(one.ballot, other.ballot) ? -1 : 1));
  const [highest] = votes;
  const reported = (vote: Vote): string =>
    `${carriers(vote)} had accepted ${say(vote.value)} in ${vote.ballot}`;
  const request = roundIn(table, prepare.ballot, 'accept')?.request ?? null;
  if (request === null) return highest === undefined ? [] : [reported(highest)];
  const { adopted } = request;
  const isMissed =
    highest !== undefined && (adopted === null || isLaterBallot(highest.ballot, adopted.ballot));
  const missed = isMissed ? [`${reported(highest)}, but ${proposer} went on without that`] : [];
  if (adopted === null)
    return isMissed ? missed : [`no promise reported a value, so ${proposer} is free to propose its own`];
  const who = carriers(adopted);
  const hasRival = votes.some(({ ballot }) => isLaterBallot(adopted.ballot, ballot));
  const why =
    hasRival && !isMissed
      ? `its ballot ${adopted.ballot} is the highest that the promises report`
      : `${who === '' ? 'it was accepted' : `${who} had accepted it`} in ${adopted.ballot}, so it may already be chosen`;
  return [`${proposer} must adopt ${say(adopted.value)}: ${why}`, ...missed];
}

function acceptReasons(accept: Round, table: BallotTable, say: Say): readonly string[] {
  const { ballot, request } = accept;
  if (request === null) return [];
  const { adopted, next, value } = request;
  const proposer = proposerOf(ballot);
  const reasons: string[] = [];
  if (adopted !== null && adopted.value !== value && roundIn(table, ballot, 'prepare') !== undefined)
    reasons.push(`the client's command turned the adopted ${say(adopted.value)} into ${say(value)}`);
  const promisers = nodesWith(accept, (answer) => answer.type === 'accepted' && answer.isNextPromised);
  // A run of writes would repeat this in every row. It matters where that ballot is seen without a row of its own.
  const isCited = table.rounds.some(
    (round) => nodesWith(round, (answer) => answer.type === 'refusal' && answer.promised === next).length > 0,
  );
  if (next !== null && promisers.length > 0 && (isCited || accept === table.rounds.at(-1))) {
    const what = isMajority(request, (node) => promisers.includes(node))
      ? `so ${proposer} can skip its next prepare`
      : `the next ballot of ${proposer}`;
    reasons.push(`${named(promisers)} also promised ${next}, ${what}`);
  }
  return reasons;
}
