/** The text of trace items: a short label for the arrow, and a detail. One character per byte. */

import { peerMessageLabel } from '../peer-message.js';
import type { MessageItem, NoteItem, TraceItem } from './items.js';

export interface ItemText {
  /** Short enough for an arrow between two lanes. */
  readonly label: string;
  /** What the label leaves out; null if nothing. */
  readonly detail: string | null;
  /** The part of the detail that a diagram shows beside the label: the value that a promise carries. */
  readonly carried?: string;
}

/** How the texts say that a node has stored something. */
interface Storage {
  /** As in `13 on disk`. */
  readonly label: string;
  /** As in `a majority has entry 13 on disk`. */
  readonly place: string;
  /** As in `entry 13 is synced to this node's disk`. */
  readonly detail: string;
}

const SYNCED: Storage = { label: 'on disk', place: 'on disk', detail: "synced to this node's disk" };
const WRITTEN: Storage = {
  label: 'written',
  place: 'in its log',
  detail: "written to this node's log, and may not be synced",
};

/** For `waitsForDisk`, see `CommandTrace`. */
export function itemText(item: TraceItem, waitsForDisk: boolean): ItemText {
  const storage = waitsForDisk ? SYNCED : WRITTEN;
  return item.type === 'note'
    ? noteText(item, storage)
    : (purposeText(item) ?? messageText(item.message, storage));
}

function noteText({ ballot, formerLeader, index, kind, majoritiesOf }: NoteItem, storage: Storage): ItemText {
  switch (kind) {
    case 'proposed':
      return {
        label: `entry ${index}`,
        detail:
          majoritiesOf === null
            ? `the leader appended the command as entry ${index}`
            : `from entry ${index} on, decisions need ${majorityText(majoritiesOf)}`,
      };
    case 'durable':
      return { label: `${index} ${storage.label}`, detail: `entry ${index} is ${storage.detail}` };
    case 'committed':
      return {
        label: `committed ${index}`,
        detail: `${majoritiesOf === null ? 'a majority' : majorityText(majoritiesOf)} has entry ${index} ${storage.place}`,
      };
    case 'applied':
      return { label: `applied ${index}`, detail: null };
    case 'survived':
      return {
        label: 'was done',
        detail: `${formerLeader} never answered, but the next leader has kept the entry, and the reply is stored with it`,
      };
    case 'sentAgain':
      return {
        label: 'not done',
        detail: `the write was lost when ${formerLeader} ceased to lead, so it goes to the next leader`,
      };
    case 'leased':
      return {
        label: 'lease',
        detail: 'this node has a read lease, so it need not ask the others',
      };
    case 'readConfirmed':
      return { label: `read index ${index}`, detail: `the read is answered once entry ${index} is applied` };
    case 'prepared':
      return { label: 'no prepare', detail: `${ballot} was already promised along with the previous accept` };
    case 'promiseDurable':
      return { label: `promise ${storage.label}`, detail: `the promise for ${ballot} is ${storage.detail}` };
    case 'acceptanceDurable':
      return {
        label: `accept ${storage.label}`,
        detail: `the value proposed with ${ballot} is ${storage.detail}`,
      };
    case 'chosen':
      return { label: `chosen ${ballot}`, detail: 'a majority has accepted the value' };
  }
}

/** Such as `a majority of n1, n2, n4 and one of n1, n2, n3`. */
function majorityText(sets: NonNullable<NoteItem['majoritiesOf']>): string {
  return `a majority of ${sets.map((voters) => voters.join(', ')).join(' and one of ')}`;
}

type Message = MessageItem['message'];

/** A message that a trace shows for a side effect is named after that effect. */
function purposeText({ about, message }: MessageItem): ItemText | null {
  if (message.type === 'chosen' && about.type === 'ballot') return plain(`chosen ${about.ballot}`);
  if (message.type === 'appendEntries' && about.type === 'commit')
    return plain(`commit ${message.commitIndex}`);
  if (about.type !== 'round') return null;
  return message.type === 'appendEntries'
    ? { label: 'still leader?', detail: `heartbeat round ${message.readRound}, to confirm reads` }
    : { label: 'yes', detail: 'still follows this leader' };
}

export function messageText(message: Message, storage: Storage = SYNCED): ItemText {
  switch (message.type) {
    case 'request':
      if (!message.isInquiry) return plain(message.command.join(' '));
      return {
        label: 'was it done?',
        detail: `${message.command.join(' ')} got no reply, so a new entry looks up its stored reply, or else cancels it`,
      };
    case 'reply':
    case 'forwardReply':
      return replyText(message.reply ?? 'not the leader');
    case 'read':
      return { label: 'read', detail: 'to a node that has a replica of the shard' };
    case 'readReply':
      return replyText(message.reply ?? 'no replica');
    case 'readIndexResponse':
      return plain(message.refused === null ? `read index ${message.index}` : `refused: ${message.refused}`);
    case 'listKeys':
      return plain('list keys');
    case 'keysListed':
      return plain('key list');
    case 'inspectRegister':
      return plain('inspect key');
    case 'registerInspected':
      return plain('key state');
    default: {
      const text = { label: peerMessageLabel(message), detail: detailOf(message, storage) };
      if (message.type !== 'promise' || message.accepted === null) return text;
      return {
        ...text,
        carried: `accepted ${valueText(message.accepted.value)} with ${message.accepted.ballot}`,
      };
    }
  }
}

function detailOf(message: Message, storage: Storage): string | null {
  switch (message.type) {
    case 'forward':
      return 'to the leader';
    case 'appendEntries':
      return `term ${message.term}`;
    case 'appendEntriesResponse':
      return message.success
        ? `has all entries through ${message.matchIndex} ${storage.place}, term ${message.term}`
        : 'its log differs at the preceding entry';
    case 'readIndex':
      return 'which entry must be applied before the read?';
    case 'promise':
      return message.accepted === null
        ? 'nothing accepted yet'
        : `has accepted ${valueText(message.accepted.value)} with ${message.accepted.ballot}`;
    case 'accept':
      return `${valueText(message.value)}${message.next === null ? '' : `, with a prepare for ${message.next}`}`;
    case 'rejected':
      return message.promised === null
        ? 'the request is older than the cleanup of a deleted key'
        : `already promised ${message.promised}`;
    default:
      return null;
  }
}

/** The label of an error is its code. */
function replyText(reply: string): ItemText {
  const [code] = /(?<=^error )[A-Z]+(?= )/.exec(reply) ?? [];
  return code === undefined ? plain(reply) : { label: code, detail: reply };
}

function valueText(value: string | null): string {
  return value === null ? "the key's absence" : JSON.stringify(value);
}

function plain(label: string): ItemText {
  return { label, detail: null };
}
