/** The text of trace items: a short label for the arrow, and a detail. One character per byte. */
import type { MessageItem, NoteItem, TraceItem } from './items.js';

export interface ItemText {
  /** Short enough for an arrow between two lanes. */
  readonly label: string;
  /** What the label leaves out; null if nothing. */
  readonly detail: string | null;
}

export function itemText(item: TraceItem): ItemText {
  return item.type === 'note' ? noteText(item) : messageText(item);
}

function noteText({ ballot, index, kind, majoritiesOf }: NoteItem): ItemText {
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
      return { label: `${index} on disk`, detail: `entry ${index} is synced to this node's disk` };
    case 'committed':
      return {
        label: `committed ${index}`,
        detail: `${majoritiesOf === null ? 'a majority' : majorityText(majoritiesOf)} has entry ${index} on disk`,
      };
    case 'applied':
      return { label: `applied ${index}`, detail: null };
    case 'readConfirmed':
      return { label: `read index ${index}`, detail: `the read is answered once entry ${index} is applied` };
    case 'prepared':
      return { label: 'no prepare', detail: `${ballot} was already promised along with the previous accept` };
    case 'promiseDurable':
      return { label: 'promise on disk', detail: `the promise for ${ballot} is synced to this node's disk` };
    case 'acceptanceDurable':
      return {
        label: 'accept on disk',
        detail: `the value proposed with ${ballot} is synced to this node's disk`,
      };
    case 'chosen':
      return { label: `chosen ${ballot}`, detail: 'a majority has accepted the value' };
  }
}

/** Such as `a majority of n1, n2, n4 and one of n1, n2, n3`. */
function majorityText(sets: NonNullable<NoteItem['majoritiesOf']>): string {
  return `a majority of ${sets.map((voters) => voters.join(', ')).join(' and one of ')}`;
}

function messageText({ about, message }: MessageItem): ItemText {
  switch (message.type) {
    case 'request':
      return plain(message.command.join(' '));
    case 'reply':
      return replyText(message.reply);
    case 'forward':
      return { label: 'forward', detail: 'to the leader' };
    case 'forwardReply':
      return replyText(message.reply ?? 'not the leader');
    case 'appendEntries':
    case 'appendEntriesResponse':
      return logText(message, about);
    case 'readIndex':
      return { label: 'read index?', detail: 'which entry must be applied before the read?' };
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
    default:
      return registerText(message, about);
  }
}

type Message = MessageItem['message'];
type MessageOf<Type extends Message['type']> = Extract<Message, { readonly type: Type }>;

function logText(
  message: MessageOf<'appendEntries' | 'appendEntriesResponse'>,
  about: MessageItem['about'],
): ItemText {
  if (message.type === 'appendEntriesResponse') {
    if (about.type === 'round') return { label: 'yes', detail: 'still follows this leader' };
    return message.success
      ? {
          label: `ack ${message.matchIndex}`,
          detail: `has all entries through ${message.matchIndex} on disk, term ${message.term}`,
        }
      : { label: 'no match', detail: 'its log differs at the preceding entry' };
  }
  if (about.type === 'commit') return { label: `commit ${message.commitIndex}`, detail: null };
  if (about.type === 'round')
    return { label: 'still leader?', detail: `heartbeat round ${message.readRound}, to confirm reads` };
  const { firstIndex, lastIndex, term } = message;
  const range = firstIndex === lastIndex ? `${firstIndex}` : `${firstIndex}-${lastIndex}`;
  return { label: `append ${range}`, detail: `term ${term}` };
}

function registerText(
  message: MessageOf<'prepare' | 'promise' | 'accept' | 'accepted' | 'rejected' | 'chosen'>,
  about: MessageItem['about'],
): ItemText {
  switch (message.type) {
    case 'chosen':
      return plain(`chosen ${about.type === 'ballot' ? about.ballot : ''}`);
    case 'promise': {
      const { accepted, ballot } = message;
      const state =
        accepted === null
          ? 'nothing accepted yet'
          : `has accepted ${valueText(accepted.value)} with ${accepted.ballot}`;
      return { label: `promise ${ballot}`, detail: state };
    }
    case 'accept': {
      const next = message.next === null ? '' : `, with a prepare for ${message.next}`;
      return { label: `accept ${message.ballot}`, detail: `${valueText(message.value)}${next}` };
    }
    case 'rejected': {
      const why =
        message.promised === null ? "the proposer's age is outdated" : `already promised ${message.promised}`;
      return { label: `rejected ${message.ballot}`, detail: why };
    }
    default:
      return plain(`${message.type} ${message.ballot}`);
  }
}

/** The label of an error is its code. */
function replyText(reply: string): ItemText {
  const [code] = /(?<=^error )[A-Z]+(?= )/.exec(reply) ?? [];
  return code === undefined ? plain(reply) : { label: code, detail: reply };
}

function valueText(value: string | null): string {
  return value === null ? 'a tombstone' : JSON.stringify(value);
}

function plain(label: string): ItemText {
  return { label, detail: null };
}
