/**
 * Whether more steps of a command are expected: pending answers, or nodes that have not received the outcome.
 */
import type { NodeId } from '../../../protocols/consensus/types.js';
import { type CommandTrace, shardsIn } from './command-trace.js';
import type { MessageItem, NoteItem, TraceItem } from './items.js';

const ANSWERS: Readonly<Record<string, readonly string[]>> = {
  prepare: ['promise', 'rejected'],
  accept: ['accepted', 'rejected'],
  forward: ['forwardReply'],
  read: ['readReply'],
  readIndex: ['readIndexResponse'],
  appendEntries: ['appendEntriesResponse'],
};

export function isUnfinished({ items, nodes }: CommandTrace): boolean {
  const followed = nodes.filter(({ presence }) => presence === 'followed').map(({ id }) => id);
  return [undefined, ...shardsIn(items)].some((shard) =>
    isGroupUnfinished(
      items.filter((item) => item.shard === shard),
      followed,
    ),
  );
}

function isGroupUnfinished(items: readonly TraceItem[], followed: readonly NodeId[]): boolean {
  const messages = items.filter((item) => item.type === 'message');
  const notes = items.filter((item) => item.type === 'note');
  // Only the replicas of a shard get its entries. The leader has sent them by the time it applies them.
  const mustApply = (node: NodeId): boolean =>
    items[0]?.shard === undefined ||
    notes.some((note) => note.node === node) ||
    messages.some((message) => isAboutEntry(message) && message.to === node);
  const isOpen = (message: MessageItem): boolean =>
    message.arrival === 'lost' ||
    // The report of a followed node may still be in transit.
    (message.sentMs === null && followed.includes(message.from)) ||
    (followed.includes(message.to) && isUnanswered(message, messages));
  return (
    messages.some(isOpen) ||
    isEntryUnapplied(messages, notes, followed.filter(mustApply)) ||
    isOutcomeUnreported(messages, notes, followed)
  );
}

/** A heartbeat that carries a commit index is answered too, but the trace does not wait for that. */
function isUnanswered(
  { about, arrival, from, message, to }: MessageItem,
  all: readonly MessageItem[],
): boolean {
  const answers = ANSWERS[message.type];
  if (answers === undefined || arrival !== 'received' || about.type === 'commit') return false;
  return !all.some(
    (other) =>
      other.from === to &&
      other.to === from &&
      other.arrival === 'received' &&
      answers.includes(other.message.type) &&
      ballotOf(other.message) === ballotOf(message),
  );
}

function isEntryUnapplied(
  messages: readonly MessageItem[],
  notes: readonly NoteItem[],
  followed: readonly NodeId[],
): boolean {
  const hasEntry = notes.some(({ kind }) => kind === 'proposed') || messages.some(isAboutEntry);
  const hasApplied = (node: NodeId): boolean =>
    notes.some((note) => note.kind === 'applied' && note.node === node);
  return hasEntry && !followed.every(hasApplied);
}

function isAboutEntry({ about }: MessageItem): boolean {
  return about.type === 'entry';
}

/** The proposer announces the chosen value to all other nodes. */
function isOutcomeUnreported(
  messages: readonly MessageItem[],
  notes: readonly NoteItem[],
  followed: readonly NodeId[],
): boolean {
  const proposal = messages.find(({ message }) => message.type === 'prepare' || message.type === 'accept');
  if (proposal === undefined) return false;
  const hasOutcome = (node: NodeId): boolean =>
    node === proposal.from
      ? notes.some(({ kind }) => kind === 'chosen')
      : messages.some(({ message, receivedMs, to }) => {
          return message.type === 'chosen' && to === node && receivedMs !== null;
        });
  return !followed.every(hasOutcome);
}

function ballotOf(message: MessageItem['message']): string | null {
  return 'ballot' in message ? message.ballot : null;
}
