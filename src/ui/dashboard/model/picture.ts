/** What a picture of the cluster shows at one moment, without places or signs. The terminal and the page of `play` both draw it. */
import { OLD_LEADER } from '../../../contracts/report/role-name.js';
import type { Acceptor } from '../../../contracts/trace/ballots/acceptor.js';
import { type PeerMessage, peerMessageLabel } from '../../../contracts/trace/peer-message.js';
import { acceptorOf } from './ballots.js';
import {
  type ClusterState,
  faultSubjects,
  isIsolated,
  isOldLeader,
  isPresent,
  isUnknown,
  ledReport,
  type NodeState,
  paxosReport,
  raftReport,
  roleOf,
  votesIn,
} from './cluster-state.js';
import { hasSlowTimer, timeoutLeft } from './election-timer.js';
import { type Flight, flightAt } from './flight.js';
import { type LinkState, linkMatrix } from './links.js';

export interface Moment {
  /** By the clock of the observations. */
  readonly timeMs: number;
  /** Each message is shown for at least this long. */
  readonly visibleMs: number;
  /** As in a scenario, where time passes only if a step says so. A full timer tells nothing then. */
  readonly isStill?: boolean;
}

export interface Votes {
  readonly granted: number;
  readonly refused: number;
  readonly all: number;
}

export interface PictureNode {
  readonly id: string;
  /** It runs and answers. Only then does it have an outline, and any of the facts after `problem`. */
  readonly isAlive: boolean;
  /** Why it takes no part; null if it does. */
  readonly problem: 'paused' | 'crashed' | 'stopped' | 'isolated' | 'no answer' | null;
  /** The subjects of its own faults, such as `disk`. */
  readonly faults: readonly string[];
  /** Such as `leader` or `acceptor`; null if it is not known. */
  readonly role: string | null;
  readonly term: number | null;
  /** The share of its election timeout that is left; null if there is nothing to watch. */
  readonly timer: number | null;
  /** Null unless it asks for votes. */
  readonly votes: Votes | null;
  /** Under Paxos, what it holds of the key that was used last. */
  readonly register: Acceptor | null;
  /** Under Paxos, the counter of its ballots. */
  readonly ballot: number | null;
}

/** One direction of a link that is not as it should be. */
export interface FaultyLink {
  readonly from: string;
  readonly to: string;
  readonly state: LinkState;
  readonly word: string;
}

/** All messages on their way from one node to another, which share an arrow. */
export interface Arrow {
  readonly from: string;
  readonly to: string;
  /** The message whose place the arrow shows. */
  readonly first: Flight;
  /** What the messages are, from the longest wording to the shortest. */
  readonly labels: readonly string[];
  /** Whether it goes to the node that runs the exchange, which is a leader, a candidate or a proposer. */
  readonly isInbound: boolean;
}

export interface ClusterPicture {
  readonly nodes: readonly PictureNode[];
  /** A healthy link is left out, and so is one to a node that shows its problem itself. */
  readonly links: readonly FaultyLink[];
  /** News comes before repetitions. */
  readonly arrows: readonly Arrow[];
}

const LINK_WORDS: Readonly<Partial<Record<LinkState, string>>> = {
  cut: 'cut',
  slow: 'slow',
  lossy: 'lossy',
  lost: 'no link',
};

const INBOUND: ReadonlySet<PeerMessage['type']> = new Set<PeerMessage['type']>([
  'requestVoteResponse',
  'appendEntriesResponse',
  'installSnapshotResponse',
  'readIndex',
  'forward',
  'promise',
  'accepted',
  'rejected',
]);

/** More messages than these on one arrow are counted instead of named, and so are several of a kind. */
const NAMED_MAX = 3;

export function pictureOf(state: ClusterState, moment: Moment): ClusterPicture {
  const arrows = arrowsOf(flightsAt(state, moment), state);
  const links = linkMatrix(state)
    .flat()
    .flatMap(({ from, state: condition, to }) => {
      const word = LINK_WORDS[condition];
      return word === undefined ? [] : { from, to, state: condition, word };
    });
  return { nodes: state.nodes.map((node) => nodeOf(node, state, arrows, moment)), links, arrows };
}

/** Whether the picture changes enough to need frames of its own. The heartbeats of a fast cluster are too many to be seen moving. */
export function isMoving(state: ClusterState, moment: Moment): boolean {
  return state.nodes.some(hasSlowTimer) || flightsAt(state, moment).some(({ sent }) => !sent.isRepetition);
}

/** News comes first. */
function flightsAt(state: ClusterState, { timeMs, visibleMs }: Moment): readonly Flight[] {
  const flights = state.traffic.messages.flatMap((sent) => flightAt(sent, state, timeMs, visibleMs) ?? []);
  const rank = ({ sent }: Flight): number => (sent.isRepetition ? 1 : 0);
  return flights.sort((one, other) => rank(one) - rank(other));
}

function arrowsOf(flights: readonly Flight[], { nodes }: ClusterState): readonly Arrow[] {
  const ids = new Set(nodes.map(({ id }) => id));
  const byWay = new Map<string, readonly [Flight, ...Flight[]]>();
  for (const flight of flights) {
    const { from, isRepetition, to } = flight.sent;
    if (from === to || !ids.has(from) || !ids.has(to)) continue;
    const ahead = byWay.get(`${from} ${to}`);
    if (ahead === undefined) byWay.set(`${from} ${to}`, [flight]);
    else if (!isRepetition) byWay.set(`${from} ${to}`, [...ahead, flight]);
  }
  return [...byWay.values()].map((shared) => {
    const [first] = shared;
    const { from, message, to } = first.sent;
    // A message that was sent again is no news.
    const labels = labelsOf([...new Set(shared.map(({ sent }) => peerMessageLabel(sent.message)))]);
    return { from, to, first, labels, isInbound: INBOUND.has(message.type) };
  });
}

function labelsOf(all: readonly string[]): readonly string[] {
  // A name is a label without its term, ballot or indexes.
  const names = all.map((label) => label.replace(/ t?\d[^?]*/, ''));
  const more = all.length > 1 ? ` +${all.length - 1}` : '';
  const isListed = all.length <= NAMED_MAX && new Set(names).size === names.length;
  const listed = isListed ? [all.join(', '), names.join(', ')] : [];
  const counted = [`${all[0]}${more}`, `${names[0]}${more}`];
  return [...new Set(all.length > 1 ? [...listed, ...counted] : counted)];
}

function nodeOf(node: NodeState, state: ClusterState, arrows: readonly Arrow[], moment: Moment): PictureNode {
  const isAlive = isPresent(node);
  const report = isAlive && !isUnknown(node, 'role') ? ledReport(node) : null;
  const { votesGranted = [], votesRefused = [] } = raftReport(node) ?? {};
  const isCounting = report !== null && report.role !== 'leader' && votesGranted.length > 0;
  const left = timeoutLeft(state, node, moment.timeMs);
  return {
    id: node.id,
    isAlive,
    problem: problemOf(node, state),
    faults: faultSubjects(node),
    role: isOldLeader(node, state) ? OLD_LEADER : isAlive ? wordOfRole(node, arrows) : null,
    term: report?.term ?? null,
    timer: left === 1 && moment.isStill ? null : left,
    votes: isCounting
      ? { granted: votesGranted.length, refused: votesRefused.length, all: votesIn(state)[0]?.all ?? 0 }
      : null,
    register: isAlive ? (acceptorOf(state, node.id) ?? null) : null,
    ballot: isAlive ? (paxosReport(node)?.ballotCounter ?? null) : null,
  };
}

function wordOfRole(node: NodeState, arrows: readonly Arrow[]): string | null {
  if (isUnknown(node, 'role')) return null;
  const role = roleOf(node);
  // A removed node may still lead or campaign, which matters more.
  if (role !== undefined) return role === 'follower' ? (node.standing ?? role) : role;
  const runsExchange = ({ from, isInbound, to }: Arrow): boolean => (isInbound ? to : from) === node.id;
  return node.standing ?? ((node.isProposing ?? arrows.some(runsExchange)) ? 'proposer' : 'acceptor');
}

function problemOf(node: NodeState, state: ClusterState): PictureNode['problem'] {
  const { process } = node;
  if (process === 'paused' || process === 'crashed' || process === 'stopped') return process;
  if (!isPresent(node)) return 'no answer';
  return !node.showsRole && isIsolated(node, state) ? 'isolated' : null;
}
