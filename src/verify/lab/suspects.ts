/**
 * Harm often shows at another node, or in another role, than the one that has caused it. This looks through the events before a finding
 * for the step that went wrong. It returns only what the messages show.
 */
import { type LabEvent, type MessageEvent, majorityOf } from './reader/events.js';
import { type Append, type Body, endOf } from './reader/reading.js';
import { exchangeOf, type Finding } from './rules/finding.js';

export type Suspect = { readonly node: string; readonly evidence: readonly MessageEvent[] } & (
  | {
      /** A follower has reported more than it had been sent. With `isLogEnd`, it may have meant that as a mere hint. */
      readonly kind: 'high-match';
      readonly follower: string;
      readonly leader: string;
      readonly reported: number;
      readonly sent: number;
      readonly isLogEnd: boolean;
    }
  /** A node had the wrong commit index already when it began to lead. `heard` is the highest that leaders had sent it. */
  | { readonly kind: 'early-commit'; readonly heard: number | null }
  /** A node has acknowledged a write, or shown its value, although its entry had reached neither a majority nor the next leader. */
  | {
      readonly kind: 'stranded-write';
      readonly write: Body;
      readonly action: 'answered' | 'answered-later' | 'shown';
    }
  /** A new leader has answered before it had an entry of its own term. */
  | { readonly kind: 'early-answer' }
  /** A node was restarted after it had acknowledged the write. */
  | { readonly kind: 'restarted' }
);

/** Each write among the last calls takes a pass over all messages. */
const CALLS_MAX = 100;

type Sent = MessageEvent & { readonly message: { readonly reading: Append } };

const isAppend = (event: MessageEvent): event is Sent => event.message.reading.kind === 'append';
const bodyOf = ({ message: { reading } }: MessageEvent): Body =>
  reading.kind === 'client' ? reading.body : {};
const highest = (numbers: readonly (number | null)[]): number =>
  numbers.reduce<number>((most, one) => Math.max(most, one ?? most), Number.NEGATIVE_INFINITY);
const furthest = (events: readonly MessageEvent[]): number =>
  highest(events.filter(isAppend).map(({ message }) => endOf(message.reading)));

/** The evidence of the finding must be in order. */
export function suspectOf(
  finding: Finding,
  events: readonly LabEvent[],
  nodes: readonly string[],
): Suspect | null {
  const messages = events.filter((event) => 'message' in event).filter(({ type }) => type !== 'dropped');
  const { evidence, node } = finding;
  if (node === null) return null;
  switch (finding.kind) {
    case 'commit-by-majority':
    case 'commit-own-term':
      return earlyCommit(messages, node, finding) ?? highMatch(messages, node, finding.index);
    case 'crash':
      return highMatch(messages, node, null);
    case 'linearizable':
      return (
        strandedWrite(messages, evidence, majorityOf(nodes)) ??
        strandedWrite(messages, callsAt(messages, node, evidence), majorityOf(nodes)) ??
        restartedWriter(events, evidence) ??
        earlyAnswer(messages, evidence)
      );
    default:
      return null;
  }
}

/** What the node has sent as a leader, in the last term that it led before the event with this order. */
function lastTermOf(
  messages: readonly MessageEvent[],
  node: string,
  before = Number.POSITIVE_INFINITY,
): Sent[] {
  const appends = messages.filter(isAppend).filter(({ message }) => message.from === node);
  const term = appends.findLast(({ order, type }) => type === 'sent' && order < before)?.message.reading.term;
  return appends.filter(({ message }) => message.reading.term === term);
}

/** `index`: what the leader has wrongly committed. After a crash, only its last replies count, and only if they go beyond all that it has sent. */
function highMatch(messages: readonly MessageEvent[], leader: string, index: number | null): Suspect | null {
  const appends = lastTermOf(messages, leader);
  const acks = messages.flatMap((event) => {
    const { answers, reading } = event.message;
    const isAck = event.type === 'delivered' && reading.kind === 'appendReply' && reading.isYes;
    return isAck && reading.matchIndex !== null && Number.isFinite(furthest(answers))
      ? { event, reading, reported: reading.matchIndex, excess: reading.matchIndex - furthest(answers) }
      : [];
  });
  // Some programs always report the next index.
  const habit = (acks[0]?.excess ?? 0) > 0 ? 1 : 0;
  for (const { event, reading, reported } of acks.filter(({ excess }) => excess > habit).reverse()) {
    const { answers, from: follower } = event.message;
    const isSurvived = appends.some(
      ({ message, order, type }) => type === 'sent' && message.to === follower && order > event.order,
    );
    if (index === null && isSurvived) continue;
    if (!appends.some((append) => answers.includes(append))) continue;
    const sent = furthest(
      appends.filter(({ message, type }) => type === 'delivered' && message.to === follower),
    );
    if (reported - habit <= sent || reported - habit < (index ?? furthest(appends) + 1)) continue;
    const isLogEnd = reading.isLogEnd === true;
    const node = isLogEnd ? leader : follower;
    return {
      kind: 'high-match',
      node,
      follower,
      leader,
      reported,
      sent,
      isLogEnd,
      evidence: exchangeOf(event),
    };
  }
  return null;
}

function earlyCommit(
  messages: readonly MessageEvent[],
  node: string,
  { index }: { readonly index: number },
): Suspect | null {
  const [first] = lastTermOf(messages, node);
  if (first?.message.reading.leaderCommit !== index) return null;
  const got = messages
    .filter(isAppend)
    .filter(({ message, type }) => type === 'delivered' && message.to === node);
  const heard = highest(got.map(({ message }) => message.reading.leaderCommit));
  return {
    kind: 'early-commit',
    node,
    heard: Number.isFinite(heard) ? heard : null,
    evidence: got.slice(-1),
  };
}

/** A node that has applied a stale entry lacks the right one of that index, which may be for another key. */
function callsAt(
  messages: readonly MessageEvent[],
  node: string,
  evidence: readonly MessageEvent[],
): MessageEvent[] {
  const end = evidence.at(-1)?.order ?? 0;
  return messages
    .filter(
      ({ message: { from, reading, to }, order, type }) =>
        type === 'sent' && reading.kind === 'client' && order <= end && (from === node || to === node),
    )
    .slice(-CALLS_MAX);
}

function strandedWrite(
  messages: readonly MessageEvent[],
  evidence: readonly MessageEvent[],
  majority: number,
): Suspect | null {
  for (const request of evidence.filter((event) => bodyOf(event).type === 'write')) {
    const [write, leader] = [bodyOf(request), request.message.to];
    const appends = lastTermOf(messages, leader, request.order);
    const term = appends[0]?.message.reading.term ?? Number.POSITIVE_INFINITY;
    const later = messages.filter(isAppend).filter(({ message }) => message.reading.term > term);
    const [successor] = later;
    if (successor === undefined || successor.order < request.order) continue;
    const reached = appends.filter(
      ({ message, order, type }) =>
        type === 'delivered' && message.id > request.message.id && order < successor.order,
    );
    const holders = new Set([leader, ...reached.map(({ message }) => message.to)]);
    if (holders.size >= majority || holders.has(successor.message.from)) continue;
    const answer = evidence.find((event) => {
      const { in_reply_to: id, type, value } = bodyOf(event);
      const showsIt = type === 'write_ok' ? id === write.msg_id : type === 'read_ok' && value === write.value;
      return showsIt && holders.has(event.message.from);
    });
    if (answer === undefined) continue;
    const node = answer.message.from;
    const news = later.filter(
      ({ message, order, type }) => type === 'delivered' && message.to === node && order < answer.order,
    );
    const action =
      bodyOf(answer).type === 'read_ok' ? 'shown' : news.length > 0 ? 'answered-later' : 'answered';
    return {
      kind: 'stranded-write',
      node,
      write,
      action,
      evidence: [
        request,
        ...evidence.filter(
          (event) =>
            bodyOf(event).msg_id === bodyOf(answer).in_reply_to && event.message.from === answer.message.to,
        ),
        ...(action === 'shown' ? news.slice(0, 1) : news.slice(-1)),
        answer,
      ],
    };
  }
  return null;
}

function restartedWriter(events: readonly LabEvent[], evidence: readonly MessageEvent[]): Suspect | null {
  const answer = evidence.findLast((event) => bodyOf(event).type === 'write_ok');
  if (answer === undefined) return null;
  const node = answer.message.from;
  const killed = events.flatMap((event) =>
    event.type === 'ended' && event.order > answer.order ? event.node : [],
  );
  return killed.length > 0 && killed.every((one) => one === node)
    ? { kind: 'restarted', node, evidence: [] }
    : null;
}

function earlyAnswer(messages: readonly MessageEvent[], evidence: readonly MessageEvent[]): Suspect | null {
  const answer = evidence.at(-1);
  if (answer === undefined) return null;
  const node = answer.message.from;
  const appends = lastTermOf(messages, node, answer.order).filter(({ order }) => order < answer.order);
  const term = highest(
    messages
      .filter(isAppend)
      .map(({ message, order }) => (order < answer.order ? message.reading.term : null)),
  );
  const isNew = appends[0]?.message.reading.term === term && appends[0].order > (evidence[0]?.order ?? 0);
  const isInherited = ({ message: { reading } }: Sent): boolean =>
    reading.entryTerms?.every((own) => own !== null && own < term) === true;
  return isNew && appends.every(isInherited) ? { kind: 'early-answer', node, evidence: [] } : null;
}
