/** The sentences below a row of the table of ballots. They need only the words of classic Paxos. */
import { listed } from '../../../base/text/count.js';
import type { BallotRequest, Vote } from './ballot-fact.js';
import { type BallotTable, type Round, roundIn } from './ballot-table.js';
import { counterOf, isLaterBallot, proposerOf } from './ballot-text.js';
import { isMajority, nodesWith, resultOf } from './round-result.js';

export type Say = (value: string | null) => string;

export interface Reason {
  readonly text: string;
  /** Another ballot that the text names, and one whose origin it gives. */
  readonly mentions?: string;
  readonly explains?: string;
}

interface Context {
  readonly table: BallotTable;
  readonly nodes: readonly string[];
  readonly say: Say;
}

/** Ballots that are further apart than this look like a mistake. */
const JUMP_MIN = 1000;
/** Every reason for a jump begins with these words. */
export const JUMP_WORDS = 'ballots skip ahead';
export const ANY_JUMP = `${JUMP_WORDS} when other keys are used, and when a node restarts`;

export function isJump(ballot: string, earlier: readonly string[]): boolean {
  return earlier.length > 0 && earlier.every((each) => counterOf(ballot) - counterOf(each) > JUMP_MIN);
}

export function reasonsFor(round: Round, context: Context): readonly Reason[] {
  const isPrepare = round.phase === 'prepare';
  return [
    ...jumpTo(round, context.table),
    ...(isPrepare ? [] : [...skippedPrepare(round, context.table), ...proposal(round, context)]),
    ...refusals(round, context.table),
    ...missingAnswers(round),
    ...(isPrepare ? adoption(round, context) : nextPromise(round, context.table)),
  ];
}

/** The columns show who they are. */
function named(nodes: readonly string[]): string {
  return nodes.length > 3 ? `${nodes.length} acceptors` : listed(nodes);
}

function jumpTo(round: Round, { floors, rounds }: BallotTable): readonly Reason[] {
  const { ballot } = round;
  const earlier = rounds.slice(0, rounds.indexOf(round)).map((each) => each.ballot);
  const isCrossed = (floor: string): boolean =>
    !isLaterBallot(floor, ballot) &&
    (earlier.length > 0 ? earlier.every((each) => isLaterBallot(floor, each)) : floor === ballot);
  const floor = floors.findLast(isCrossed);
  if (floor !== undefined)
    return [{ text: `${JUMP_WORDS}: ${proposerOf(floor)} restarted, and must never use a ballot twice` }];
  return isJump(ballot, earlier) ? [{ text: ANY_JUMP }] : [];
}

function refusals(round: Round, { floors, rounds }: BallotTable): readonly Reason[] {
  const causes = Object.values(round.answers).flatMap((one) =>
    one.type === 'refusal' ? [one.promised] : [],
  );
  return [...new Set(causes)].map((promised) => {
    const nodes = nodesWith(round, (answer) => answer.type === 'refusal' && answer.promised === promised);
    const refused = `${named(nodes)} refused:`;
    if (promised === null)
      return { text: `${refused} the request is older than the cleanup of a deleted key` };
    if (proposerOf(promised) === '')
      return { text: `${refused} the ballot is older than a change of the members` };
    const they = nodes.length === 1 ? 'it' : 'they';
    if (floors.includes(promised) && !rounds.some(({ ballot }) => ballot === promised))
      return {
        text: `${refused} when ${nodes.join() === proposerOf(promised) ? 'it' : proposerOf(promised)} restarted, ${they} ruled out all ballots below ${promised}`,
        explains: promised,
      };
    const text = `${refused} ${they} had promised ${promised}, a higher ballot than ${round.ballot}`;
    return { text, mentions: promised };
  });
}

/** The cells show what the acceptors have said, which is more than the proposer has heard. */
function missingAnswers(round: Round): readonly Reason[] {
  const { ballot, course, phase, request } = round;
  if (course === undefined || request === null) return [];
  if (isMajority(request, (node) => course.counted.includes(node) && round.answers[node]?.type !== 'refusal'))
    return [];
  const proposer = proposerOf(ballot);
  const noun = phase === 'prepare' ? 'promise' : 'answer';
  return (course.isOpen ? (['in flight', 'cut off', 'lost'] as const) : (['lost'] as const)).flatMap(
    (fate) => {
      const nodes = nodesWith(round, ({ type }, node) => type !== 'refusal' && course.fates[node] === fate);
      if (nodes.length === 0) return [];
      const [plural, is, was] = nodes.length === 1 ? ['', 'is', 'was'] : ['s', 'are', 'were'];
      const predicate = {
        'in flight': `${is} still in flight to ${proposer}`,
        'cut off': `cannot reach ${proposer}`,
        lost: `${was} lost on the way to ${proposer}`,
      }[fate];
      return [{ text: `the ${noun}${plural} of ${named(nodes)} ${predicate}` }];
    },
  );
}

/** What the proposer has made of the promises. It says so itself, since a promise may come too late to count. */
function adoption(prepare: Round, context: Context): readonly Reason[] {
  const { say, table } = context;
  const proposer = proposerOf(prepare.ballot);
  const votes = Object.values(prepare.answers)
    .flatMap((answer) => (answer.type === 'promise' && answer.carried !== null ? [answer.carried] : []))
    .sort((one, other) => (isLaterBallot(one.ballot, other.ballot) ? -1 : 1));
  const [highest] = votes;
  const words = (vote: Vote): string => (vote.value === null ? absenceWords(vote, table) : say(vote.value));
  const reported = (vote: Vote, more = ''): Reason => ({
    text: `${carriers(prepare, vote)} had accepted ${words(vote)} in ${vote.ballot}${more}`,
    mentions: vote.ballot,
  });
  const request = roundIn(table, prepare.ballot, 'accept')?.request ?? null;
  // A row that was made from what the acceptors remember does not tell what its proposer had found.
  if (request === null || request.electorates.length === 0)
    return votes.filter((vote, at) => vote.ballot !== votes[at - 1]?.ballot).map((vote) => reported(vote));
  const { adopted, purpose } = request;
  const isMissed =
    highest !== undefined && (adopted === null || isLaterBallot(highest.ballot, adopted.ballot));
  const missed = isMissed ? [reported(highest, `, but ${proposer} went on without that`)] : [];
  if (adopted === null) {
    const conclusion =
      request.value === null || purpose === 'read'
        ? 'the key does not exist'
        : `${proposer} is free to propose its own`;
    return isMissed ? missed : [{ text: `no promise reported a value, so ${conclusion}` }];
  }
  const hasRival = votes.some(({ ballot }) => isLaterBallot(adopted.ballot, ballot));
  const why = whyAdopted(prepare, adopted, hasRival && !isMissed, context);
  return [{ text: `${proposer} must adopt ${words(adopted)}: ${why}`, mentions: adopted.ballot }, ...missed];
}

function whyAdopted(prepare: Round, adopted: Vote, hasRival: boolean, { nodes, table }: Context): string {
  const accept = roundIn(table, adopted.ballot, 'accept');
  const isChosen = accept !== undefined && resultOf(accept, table, nodes) === 'chosen';
  if (hasRival) return `its ballot ${adopted.ballot} is the highest one reported`;
  const who = carriers(prepare, adopted);
  const accepted = `${who === '' ? 'it was accepted' : `${who} had accepted it`} in ${adopted.ballot}`;
  // A ballot whose row was dropped has only the votes that these promises report.
  const voters = nodesWith(
    prepare,
    (answer) => answer.type === 'promise' && answer.carried?.ballot === adopted.ballot,
  );
  if (isMajority(prepare.request ?? { electorates: [nodes] }, (node) => voters.includes(node)))
    return `the promises show that it was chosen in ${adopted.ballot}`;
  return isChosen ? `${accepted}, where it was chosen` : `${accepted}, so it may already be chosen`;
}

function carriers(prepare: Round, { ballot }: Vote): string {
  return named(
    nodesWith(prepare, (answer) => answer.type === 'promise' && answer.carried?.ballot === ballot),
  );
}

/** A read of a missing key leaves the same vote as a deletion, so only the row of the vote can tell them apart. */
function absenceWords({ ballot }: Vote, table: BallotTable): string {
  const before = roundIn(table, ballot, 'accept')?.request?.adopted?.value ?? null;
  return before === null ? "the key's absence" : 'the deletion';
}

function skippedPrepare({ ballot, request }: Round, table: BallotTable): readonly Reason[] {
  // If the request does not say so, the accept that carried the prepare does.
  const isSkipped = request?.skipsPrepare ?? table.rounds.some((round) => round.request?.next === ballot);
  return isSkipped ? [{ text: `no prepare is needed: a majority had promised ${ballot} in advance` }] : [];
}

/** How the proposer has got from the value that it found to the one that it sends. */
function proposal({ ballot, request }: Round, { say }: Context): readonly Reason[] {
  const text =
    request === null || request.electorates.length === 0
      ? null
      : proposalText(proposerOf(ballot), request, say);
  return text === null ? [] : [{ text }];
}

function proposalText(proposer: string, request: BallotRequest, say: Say): string | null {
  const { adopted, purpose, value } = request;
  const found = adopted?.value ?? null;
  // Equal texts may stand for different values, since they are cut short and leave out the time to live.
  if (request.isUnchanged ?? found === value) return unchangedText(proposer, request, say);
  if (purpose === 'read' || purpose === 'expiry')
    return value === null
      ? `${proposer} finds that ${say(found)} has expired, and proposes to delete the key`
      : `${proposer} finds that fields of the value have expired, and proposes to delete them`;
  if (found === null)
    return adopted === null
      ? null
      : `${proposer} applies its command, and proposes to create the key with ${say(value)}`;
  const applies = `${proposer} applies its command to ${say(found)}`;
  if (value === null) return `${applies}, and proposes to delete the key`;
  if (say(found) === say(value)) return `${applies}, and proposes a change that is not shown`;
  return `${applies}, and proposes ${say(value)} as the key's next version`;
}

function unchangedText(proposer: string, { purpose, value }: BallotRequest, say: Say): string | null {
  const again = `${proposer} proposes ${value === null ? 'that the key stays absent' : `${say(value)} again`}`;
  switch (purpose) {
    case 'read':
      return `a read changes nothing, so ${again}`;
    case 'write':
      return `this write has nothing to change, so ${again}`;
    case 'expiry':
      return `a check for expiry finds nothing to delete, so ${again}`;
    case 'upkeep':
      return value === null
        ? `no client asked: ${proposer} cleans up, so that the acceptors can forget the key`
        : `no client asked: the members change, so ${again}`;
    default:
      return null;
  }
}

function nextPromise(accept: Round, table: BallotTable): readonly Reason[] {
  const { ballot, request } = accept;
  const next = request?.next ?? null;
  const promisers = nodesWith(accept, (answer) => answer.type === 'accepted' && answer.isNextPromised);
  if (request === null || next === null || promisers.length === 0) return [];
  // A run of writes would repeat this in every row. It matters where that ballot is seen without a row of its own.
  const isCited = table.rounds.some(
    (round) => nodesWith(round, (answer) => answer.type === 'refusal' && answer.promised === next).length > 0,
  );
  const isHeld = Object.values(table.acceptors).some(({ promised }) => promised === next);
  const hasRow = roundIn(table, next, 'accept') !== undefined;
  if (hasRow || !(isCited || isHeld || accept === table.rounds.at(-1))) return [];
  const proposer = proposerOf(ballot);
  const what = isMajority(request, (node) => promisers.includes(node))
    ? `so ${proposer} can skip its next prepare`
    : `the next ballot of ${proposer}`;
  return [{ text: `${named(promisers)} also promised ${next}, ${what}`, explains: next }];
}
