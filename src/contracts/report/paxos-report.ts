/**
 * The status of a Paxos node: `PAXOS STATUS`, in the order of the reply. Its counters start at 0 when
 * the node does.
 */
import {
  type Described,
  flag,
  inInfo,
  listOf,
  named,
  nothing,
  number,
  oneOf,
  optionalList,
  text,
  textOrNull,
} from './fields.js';
import { PROCESS_FIELDS, type ProcessReport } from './process-report.js';

export const PAXOS_FIELDS = {
  id: inInfo(text),
  engine: oneOf(['paxos']),
  leader: nothing,
  /** All members. Each is a proposer, and those with a vote are acceptors. */
  nodes: inInfo(listOf(text)),
  /** The acceptors. */
  voters: inInfo(listOf(text)),
  /** Not empty while a change of the voters is in progress: the voters before it. */
  votersOutgoing: optionalList(text),
  /** How often the members have changed. */
  configurationVersion: inInfo(number),
  /** While the voters change: how many registers their new majority has for certain, out of about `toScan`. */
  scanned: inInfo(number),
  toScan: inInfo(number),
  /**
   * Why its acceptor may have forgotten promises, and does not count until it has recovered; null if it is
   * whole.
   */
  recovering: textOrNull,
  /** The highest ballot counter that the node has used or seen. */
  ballotCounter: inInfo(number),
  /** How often collections of tombstones have made its proposer forget what it knew. */
  age: inInfo(number),
  /** Registers in its acceptor, including tombstones. */
  registers: inInfo(number),
  /** Keys that exist, as far as its acceptor knows. */
  keys: number,
  /** Tombstones that it has yet to collect. */
  tombstones: inInfo(number),
  /** Requests that are running or waiting here. */
  requests: inInfo(number),
  /** Registers whose next round needs no prepare here. */
  prepared: inInfo(number),
  lastLogIndex: number,
  /** As a proposer: requests whose change was chosen, and requests that ended without a result. */
  chosen: inInfo(number),
  unanswered: inInfo(number),
  rounds: inInfo(number),
  roundsWithoutPrepare: inInfo(number),
  /** Rounds that lost to another ballot. */
  conflicts: inInfo(number),
  /** As an acceptor. */
  promises: inInfo(number),
  acceptances: inInfo(number),
  rejections: inInfo(number),
  /** Values that other proposers reported as chosen. */
  learned: inInfo(number),
  /** Tombstones that it has collected. */
  collected: inInfo(number),
  ...PROCESS_FIELDS,
};

export type PaxosReport = Described<typeof PAXOS_FIELDS>;

/** The part that the engine provides. */
export type PaxosStatus = Omit<PaxosReport, keyof ProcessReport>;

/** What one acceptor has promised and accepted for a key: an item of `PAXOS REGISTER`. Ballots are texts. */
export const REGISTER_FIELDS = {
  node: text,
  hasAnswered: named('answered', flag),
  promised: textOrNull,
  accepted: textOrNull,
  isChosen: named('chosen', flag),
  isTombstone: named('tombstone', flag),
  /** One character per byte. */
  value: textOrNull,
};

export type HeldRegister = Described<typeof REGISTER_FIELDS>;

const add = (left: number, right: number): number => left + right;
const highest = (left: number, right: number): number => Math.max(left, right);

/**
 * The figures shown for a Paxos cluster, which has no roles, terms or indexes, and how to combine those of
 * two nodes.
 */
const FIGURES = {
  ballotCounter: highest,
  keys: highest,
  chosen: add,
  unanswered: add,
  rounds: add,
  roundsWithoutPrepare: add,
  conflicts: add,
  promises: add,
  acceptances: add,
  rejections: add,
  tombstones: add,
  collected: add,
} as const satisfies Partial<Record<keyof PaxosStatus, typeof add>>;

type Figure = keyof typeof FIGURES;
export type PaxosFigures = Pick<PaxosStatus, Figure>;

/** Only the figures of a report. */
export function figuresOf(report: PaxosFigures): PaxosFigures {
  return eachFigure((name) => report[name]);
}

/**
 * For the whole cluster: the work of proposers and acceptors is added up; ballots and keys use the highest
 * value.
 */
export function sumOfFigures(all: readonly PaxosFigures[]): PaxosFigures | null {
  if (all.length === 0) return null;
  return eachFigure((name) => all.map((one) => one[name]).reduce(FIGURES[name]));
}

/** How many rounds a chosen request took, as in `1.02`; null if none was chosen. */
export function roundsPerOperation({ chosen, rounds }: PaxosFigures): string | null {
  return chosen === 0 ? null : (rounds / chosen).toFixed(2);
}

function eachFigure(figureOf: (name: Figure) => number): PaxosFigures {
  const names = Object.keys(FIGURES) as readonly Figure[];
  return Object.fromEntries(names.map((name) => [name, figureOf(name)])) as PaxosFigures;
}
