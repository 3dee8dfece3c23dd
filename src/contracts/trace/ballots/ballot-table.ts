/**
 * Lamport's table of ballots ("The Part-Time Parliament", Figure 1) for the keys that were used last, as immutable data. The facts of
 * different nodes may arrive in any order, twice or never, and a table holds only what they say.
 */
import { toPrintable } from '../../../base/text/printable.js';
import type { Acceptor } from './acceptor.js';
import type {
  AnswerFact,
  BallotAnswer,
  BallotFact,
  BallotRequest,
  HeldFact,
  Obstacle,
  Phase,
  RequestFact,
} from './ballot-fact.js';
import { isLaterBallot } from './ballot-text.js';

export const KEYS_MAX = 8;
export const ROUNDS_MAX = 24;
const FLOORS_MAX = 16;
/** Under load, all nodes report a sample at about the same moment. The first of them decides which key is shown. */
const SAME_SAMPLE_MS = 1000;

/** Why a message has had no effect so far. An acceptor ignores requests while it recovers, and those for other members. */
export type Fate = Obstacle | 'in flight' | 'lost' | 'ignored';

/** What has become of the messages of a round. */
export interface Course {
  /** By acceptor: of the request while that has no answer, and then of the promise or acceptance until it arrives. */
  readonly fates: Readonly<Record<string, Fate>>;
  /** The acceptors whose promise or acceptance has reached the proposer before it left the ballot. */
  readonly counted: readonly string[];
  /** Whether the proposer is still waiting for answers. */
  readonly isOpen: boolean;
}

/** One phase of one ballot. */
export interface Round {
  readonly ballot: string;
  readonly phase: Phase;
  /** Null if the proposer's report was not seen. */
  readonly request: BallotRequest | null;
  readonly answers: Readonly<Record<string, BallotAnswer>>;
  /** Only a scenario knows it. */
  readonly course?: Course;
}

interface SeenAcceptor extends Acceptor {
  readonly timeMs: number;
  /** The newest ballot that it has called chosen. */
  readonly chosen: string | null;
}

export interface BallotTable {
  /** As in the facts. */
  readonly key: string;
  /** Those that were not seen are missing. */
  readonly acceptors: Readonly<Record<string, SeenAcceptor>>;
  /** The oldest first. */
  readonly rounds: readonly Round[];
  /** The highest ballot that was named by the rounds that have made room for newer ones; null if none has. */
  readonly droppedUpTo: string | null;
  /** The ballots that come from restarts. They hold for all keys, so all tables have the same. */
  readonly floors: readonly string[];
  /** When its latest use was reported as a sample; null if it was reported in full. */
  readonly sampledMs: number | null;
}

/** The key that was used last comes first. */
export type BallotTables = readonly BallotTable[];

/** Returns `tables` itself if the fact is no news. */
export function tablesAfter(tables: BallotTables, fact: BallotFact): BallotTables {
  const after = withFact(tables, fact);
  const known = tables[0]?.floors ?? [];
  if (fact.floor === undefined || known.includes(fact.floor)) return after;
  const floors = [...known, fact.floor].slice(-FLOORS_MAX);
  return after.map((table) => ({ ...table, floors }));
}

function withFact(tables: BallotTables, fact: BallotFact): BallotTables {
  const known = tables.find(({ key }) => key === fact.key);
  const [shown] = tables;
  const empty = { acceptors: {}, rounds: [], droppedUpTo: null, sampledMs: null };
  const before = known ?? { key: fact.key, ...empty, floors: shown?.floors ?? [] };
  const table = trimmed(tableAfter(before, fact));
  if (shown === undefined || takesOver(fact, before, shown)) {
    const sampledMs = fact.isSample ? fact.timeMs : null;
    if (table === shown && sampledMs === shown.sampledMs) return tables;
    return [{ ...table, sampledMs }, ...tables.filter((each) => each !== known)].slice(0, KEYS_MAX);
  }
  if (table === before) return tables;
  if (known !== undefined) return tables.map((each) => (each === known ? table : each));
  return [shown, table, ...tables.slice(1, KEYS_MAX - 1)];
}

/** The key of a table as people read it. */
export function keyWords(key: string): string {
  const database = key.charCodeAt(0);
  return `${toPrintable(key.slice(1))}${database === 0 ? '' : ` (database ${database})`}`;
}

/** Puts the table of a key first. */
export function withKeyShown(tables: BallotTables, key: string): BallotTables {
  const table = tables.find((each) => each.key === key);
  return table === undefined ? tables : [table, ...tables.filter((each) => each !== table)];
}

/** A node that has started again may have lost what it held before `timeMs`. */
export function withoutAcceptor(tables: BallotTables, node: string, timeMs: number): BallotTables {
  const isOutdated = ({ acceptors }: BallotTable): boolean => (acceptors[node]?.timeMs ?? timeMs) < timeMs;
  if (!tables.some(isOutdated)) return tables;
  return tables.map((table) => {
    const { [node]: _, ...acceptors } = table.acceptors;
    return isOutdated(table) ? { ...table, acceptors } : table;
  });
}

/** Whether the fact makes its key the one that was used last. `table` is that of its key, without the fact. */
function takesOver(fact: BallotFact, table: BallotTable, shown: BallotTable): boolean {
  if (fact.type === 'answer') return false;
  if (fact.type === 'held') {
    // Each node raises its counter to every ballot that it sees, so the later use has the higher ballot.
    const { promised } = fact;
    const isHigher = ({ promised: other }: Acceptor): boolean =>
      other !== null && (promised === null || isLaterBallot(other, promised));
    return fact.isLastUsed && !Object.values(shown.acceptors).some(isHigher);
  }
  if (fact.isBackground || roundIn(table, fact.ballot, fact.phase)?.request) return false;
  return !fact.isSample || shown.sampledMs === null || fact.timeMs - shown.sampledMs >= SAME_SAMPLE_MS;
}

function tableAfter(table: BallotTable, fact: BallotFact): BallotTable {
  switch (fact.type) {
    case 'request':
      return withRequest(table, fact);
    case 'answer':
      return withAnswer(table, fact);
    case 'held':
      return withHeld(table, fact);
    default:
      // Nodes of a later release may report more.
      return table;
  }
}

function trimmed(table: BallotTable): BallotTable {
  const [oldest, ...rounds] = table.rounds;
  if (oldest === undefined || rounds.length < ROUNDS_MAX) return table;
  const named = oldest.request?.next ?? oldest.ballot;
  const droppedUpTo =
    table.droppedUpTo !== null && isLaterBallot(table.droppedUpTo, named) ? table.droppedUpTo : named;
  return { ...table, rounds, droppedUpTo };
}

export function roundIn({ rounds }: BallotTable, ballot: string, phase: Phase): Round | undefined {
  return rounds.findLast((round) => round.ballot === ballot && round.phase === phase);
}

function withRequest(table: BallotTable, fact: RequestFact): BallotTable {
  const {
    adopted,
    ballot,
    electorates,
    isUnchanged,
    next,
    obstacles,
    phase,
    purpose,
    skipsPrepare,
    timeMs,
    value,
  } = fact;
  const { answers = {}, request = null } = roundIn(table, ballot, phase) ?? {};
  if (request !== null && request.value === value) return table;
  const asked = {
    ballot,
    phase,
    request: { value, adopted, next, electorates, obstacles, purpose, isUnchanged, skipsPrepare },
  };
  // Only a bug gives a ballot a second value. The votes for the first must not count for it.
  if (request !== null) return { ...table, rounds: [...table.rounds, { ...asked, answers: {} }] };
  return withRound(table, { ...asked, answers }, Object.keys(answers), timeMs);
}

function withAnswer(table: BallotTable, fact: AnswerFact): BallotTable {
  const { answer, ballot, node, timeMs } = fact;
  const phase = fact.phase ?? refusedPhase(table, fact);
  if (phase === null) return table;
  const { answers = {}, request = null } = roundIn(table, ballot, phase) ?? {};
  // A repeated request may be refused after it was granted, which takes nothing back.
  if (answers[node] !== undefined && (answers[node].type !== 'refusal' || answer.type === 'refusal'))
    return table;
  return withRound(
    table,
    { ballot, phase, request, answers: { ...answers, [node]: answer } },
    [node],
    timeMs,
  );
}

/** Null if the refusal is known, or could belong to either phase. */
function refusedPhase({ rounds }: BallotTable, { ballot, node }: AnswerFact): Phase | null {
  const own = rounds.filter((round) => round.ballot === ballot);
  if (own.some(({ answers }) => answers[node]?.type === 'refusal')) return null;
  const [open, other] = own.filter(({ answers }) => answers[node] === undefined);
  return open === undefined || other !== undefined ? null : open.phase;
}

/** The answers of `nodes` also tell what these hold. */
function withRound(table: BallotTable, round: Round, nodes: readonly string[], timeMs: number): BallotTable {
  const known = roundIn(table, round.ballot, round.phase);
  const accept = round.phase === 'prepare' ? roundIn(table, round.ballot, 'accept') : undefined;
  const later = known ?? accept;
  const place = later === undefined ? table.rounds.length : table.rounds.indexOf(later);
  const rounds = table.rounds.toSpliced(place, known === undefined ? 0 : 1, round);
  const acceptors = { ...table.acceptors };
  for (const node of nodes) {
    const told = acceptorAfter(round, round.answers[node], acceptors[node]);
    if (told !== null) acceptors[node] = furthest(acceptors[node], told, timeMs);
  }
  return { ...table, rounds, acceptors };
}

/** Null if the answer does not tell all that the acceptor holds. */
function acceptorAfter(
  { ballot, request }: Round,
  answer: BallotAnswer | undefined,
  known?: Acceptor,
): Acceptor | null {
  if (answer?.type === 'refusal') return known === undefined ? null : { ...known, promised: answer.promised };
  if (answer?.type === 'promise')
    return {
      promised: ballot,
      accepted: answer.carried?.ballot ?? null,
      value: answer.carried?.value ?? null,
    };
  if (answer?.type !== 'accepted' || request === null) return null;
  const promised = answer.isNextPromised ? request.next : ballot;
  return { promised, accepted: ballot, value: request.value };
}

/** An acceptor never goes back, so an answer that says so is an old one. */
function furthest(known: SeenAcceptor | undefined, told: Acceptor, timeMs: number): SeenAcceptor {
  if (known === undefined) return { ...told, timeMs, chosen: null };
  const isBehind = (field: 'accepted' | 'promised'): boolean => {
    const [old, now] = [known[field], told[field]];
    return old !== null && (now === null || isLaterBallot(old, now));
  };
  const { accepted, value } = isBehind('accepted') ? known : told;
  const { promised } = isBehind('promised') ? known : told;
  return { promised, accepted, value, timeMs: Math.max(timeMs, known.timeMs), chosen: known.chosen };
}

function withHeld(table: BallotTable, fact: HeldFact): BallotTable {
  const { accepted, isChosen, node, promised, timeMs, value } = fact;
  const known = table.acceptors[node];
  if (known !== undefined && known.timeMs > timeMs) return table;
  const held = { promised, accepted, value, timeMs, chosen: isChosen ? accepted : null };
  return { ...table, acceptors: { ...table.acceptors, [node]: held } };
}
