/** Looks for the cause of a finding in the events before it. It names a cause only if the messages show it again and again. */
import { type LabEvent, type MessageEvent, majorityOf } from './reader/events.js';
import { endOf, isReply, isRequest, type VoteRequest } from './reader/reading.js';
import { exchangeOf } from './rules/finding.js';

const REPEATS_MIN = 3;
/** The first part of a stall still has the messages of the time before it. */
const SETTLED_SHARE = 0.75;

export type StallCause =
  | 'later-term-ignored'
  | 'same-append-refused'
  | 'not-committed'
  | 'votes-unused'
  | 'shorter-log-refused'
  | 'free-vote-refused'
  | 'voter-never-stands'
  | 'split-votes'
  | 'unanswered'
  | 'nobody-stands';

/** As of the node's last message. */
interface Standing {
  readonly node: string;
  readonly role: 'leader' | 'candidate' | 'follower' | null;
  readonly term: number | null;
  readonly silentMs: number;
  readonly absence: 'down' | 'paused' | 'cut off' | null;
}

export interface Diagnosis {
  readonly standings: readonly Standing[];
  readonly cause: StallCause | null;
  /** The last instance of the exchange that keeps failing. */
  readonly exchange: readonly MessageEvent[];
}

type Suspicion = readonly [cause: StallCause | null, instances: readonly MessageEvent[]];

export function diagnoseStall(
  events: readonly LabEvent[],
  nodes: readonly string[],
  { atMs, waitedMs }: { readonly atMs: number; readonly waitedMs: number },
): Diagnosis {
  const standings = nodes.map((node) => standingOf(node, events, nodes, atMs));
  const messages = events.filter((event) => 'message' in event);
  const delivered = messages.filter(
    (event) =>
      event.type === 'delivered' &&
      event.atMs >= atMs - SETTLED_SHARE * waitedMs &&
      event.message.reading.kind !== 'client',
  );
  if (delivered.length === 0) {
    const hasElections = messages.some((event) => kindOf(event) === 'requestVote');
    return { standings, cause: hasElections ? 'nobody-stands' : null, exchange: [] };
  }
  const suspicions: Suspicion[] = [
    ...(delivered.some((event) => kindOf(event) === 'append')
      ? ofReplication(delivered, majorityOf(nodes))
      : ofElections(delivered, messages, majorityOf(nodes))),
    ['unanswered', delivered.every(asksForReply) ? delivered : []],
    [null, delivered.filter((event) => answerOf(event) === false)],
  ];
  const [cause, instances] = suspicions.find(([, some]) => some.length >= REPEATS_MIN) ?? [null, []];
  return { standings, cause, exchange: instances.slice(-1).flatMap(exchangeOf) };
}

/** Whether a client got this answer although no follower had confirmed anything since its request. */
export function isAnsweredAlone(
  events: readonly LabEvent[],
  request: MessageEvent,
  answer: MessageEvent,
): boolean {
  const between = events.filter(({ order }) => order >= request.order && order < answer.order);
  const confirms = (event: LabEvent): boolean =>
    event.type === 'delivered' && ['appendReply', 'unread'].includes(kindOf(event));
  return between[0] === request && !between.some(confirms);
}

const kindOf = ({ message }: MessageEvent) => message.reading.kind;
const termOf = ({ message: { reading } }: MessageEvent): number =>
  'term' in reading ? (reading.term ?? 0) : 0;
const answerOf = ({ message: { reading } }: MessageEvent): boolean | null =>
  isReply(reading) ? reading.isYes : null;
const matchIndexOf = ({ message: { reading } }: MessageEvent): number =>
  (isReply(reading) ? reading.matchIndex : null) ?? Number.POSITIVE_INFINITY;
const askedOf = (reply: MessageEvent) => reply.message.answers.at(-1)?.message.reading;
const asksForReply = ({ message: { reading } }: MessageEvent): boolean =>
  isRequest(reading) && (reading.kind !== 'append' || Boolean(reading.entryTerms?.length));
/** The term of a pre-vote is only a wish. */
const hasOwnTerm = (event: MessageEvent): boolean =>
  termOf(event) > 0 && !kindOf(event).startsWith('preVote');

function standingOf(
  node: string,
  events: readonly LabEvent[],
  nodes: readonly string[],
  atMs: number,
): Standing {
  let role: Standing['role'] = null;
  let absence: Standing['absence'] = null;
  let [term, lastMs, isCutOff] = [0, 0, false];
  for (const event of events) {
    if (event.type === 'partitioned') {
      const reaches = (other: string): boolean =>
        event.groups.every((group) => group.includes(node) === group.includes(other));
      isCutOff = nodes.filter(reaches).length < majorityOf(nodes);
    }
    if ('node' in event && event.node === node)
      absence = event.type === 'ended' ? 'down' : event.type === 'paused' ? 'paused' : null;
    if (event.type !== 'sent' || event.message.from !== node || kindOf(event) === 'client') continue;
    lastMs = event.atMs;
    if (!hasOwnTerm(event) || termOf(event) < term) continue;
    if (isRequest(event.message.reading)) role = kindOf(event) === 'requestVote' ? 'candidate' : 'leader';
    else if (termOf(event) > term || (kindOf(event) === 'appendReply' && answerOf(event))) role = 'follower';
    term = termOf(event);
  }
  return {
    node,
    role,
    term: term || null,
    silentMs: atMs - lastMs,
    absence: absence ?? (isCutOff ? 'cut off' : null),
  };
}

function ofReplication(delivered: readonly MessageEvent[], majority: number): Suspicion[] {
  const last = delivered.findLast((event) => kindOf(event) === 'append');
  if (last?.message.reading.kind !== 'append') return [];
  const { leaderCommit, term } = last.message.reading;
  const got = delivered.filter(
    ({ atMs, message }) => message.to === last.message.from && atMs < last.message.sentMs,
  );
  const replies = got.flatMap((reply) => {
    const asked = askedOf(reply);
    return asked?.kind === 'append' && asked.term === term && asked.prevLogIndex !== null
      ? { reply, asked, from: reply.message.from }
      : [];
  });
  const latest = new Map(replies.map((one) => [one.from, one]));
  const stuck = [...latest.values()]
    .filter(({ reply }) => answerOf(reply) === false && termOf(reply) <= term)
    .map(({ from }) => replies.filter((one) => one.from === from))
    .filter((all) =>
      all.every(
        ({ asked, reply }) => answerOf(reply) === false && asked.prevLogIndex === all[0]?.asked.prevLogIndex,
      ),
    );
  const isCommitStill = replies.every(({ asked }) => asked.leaderCommit === leaderCommit);
  const uncommitted = replies.filter(
    ({ asked, reply }) =>
      answerOf(reply) &&
      leaderCommit !== null &&
      // A follower that reports too little is not the leader's fault.
      Math.min(endOf(asked) ?? leaderCommit, matchIndexOf(reply)) > leaderCommit &&
      (asked.entryTerms?.at(-1) ?? asked.prevLogTerm) === term,
  );
  const isHeld = new Set(uncommitted.map(({ from }) => from)).size + 1 >= majority;
  return [
    // A leader may ignore a candidate on purpose (section 6).
    ['later-term-ignored', got.filter((event) => kindOf(event).startsWith('append') && termOf(event) > term)],
    ['not-committed', isHeld && isCommitStill ? uncommitted.map(({ reply }) => reply) : []],
    ['same-append-refused', stuck.flat().map(({ reply }) => reply)],
  ];
}

function ofElections(
  delivered: readonly MessageEvent[],
  all: readonly MessageEvent[],
  majority: number,
): Suspicion[] {
  const ballotOf = (event: MessageEvent): string => `${event.message.from} ${termOf(event)}`;
  const isGrant = (event: MessageEvent): boolean => kindOf(event) === 'vote' && answerOf(event) === true;
  const spent = new Set(
    all.filter((event) => kindOf(event) === 'requestVote' || isGrant(event)).map(ballotOf),
  );
  // Without a leader no log changes, so any request of this time describes its sender's.
  const logs = new Map<string, VoteRequest>();
  for (const { message } of delivered)
    if ('lastLogTerm' in message.reading) logs.set(message.from, message.reading);
  const grants = delivered.filter(isGrant);
  const wins = grants.filter((one) => {
    const same = grants.filter(
      (other) => other.message.to === one.message.to && termOf(other) === termOf(one),
    );
    return new Set([one.message.to, ...same.map(({ message }) => message.from)]).size >= majority;
  });
  const causeOf = (refusal: MessageEvent): StallCause | null => {
    const [asked, own] = [askedOf(refusal), logs.get(refusal.message.from)];
    if (asked === undefined || !('lastLogTerm' in asked) || termOf(refusal) > asked.term) return null;
    if (own === undefined) return 'voter-never-stands';
    if (asked.kind === 'requestVote' && spent.has(`${refusal.message.from} ${asked.term}`))
      return 'split-votes';
    const newer = (asked.lastLogTerm ?? 0) - (own.lastLogTerm ?? 0);
    const longer = (asked.lastLogIndex ?? 0) - (own.lastLogIndex ?? 0);
    if (newer > 0 && longer < 0) return 'shorter-log-refused';
    return asked.kind === 'requestVote' && (newer || longer) >= 0 ? 'free-vote-refused' : null;
  };
  const refusals = delivered.filter((event) => answerOf(event) === false);
  const causes = ['free-vote-refused', 'shorter-log-refused', 'voter-never-stands', 'split-votes'] as const;
  // What could not be read may be the messages of a leader.
  if (delivered.some((event) => kindOf(event) === 'unread')) return [];
  return [
    ['votes-unused', wins],
    ...causes.map((cause): Suspicion => [cause, refusals.filter((one) => causeOf(one) === cause)]),
  ];
}
