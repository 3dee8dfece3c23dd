/** Turns recorded events into those that the rules understand: it reads each message, and finds the request that a reply answers. */

import { unwrap } from './envelope.js';
import type { LabEvent, Message, MessageEvent, RecordedEvent } from './events.js';
import { Forwarding, OmittedFields } from './habits.js';
import { OpenRequests } from './open-requests.js';
import { type Body, type FieldNames, isReply, isRequest, REPLY_KINDS } from './reading.js';
import { readBody, typeOf } from './spellings.js';

const TEXT_LENGTH_MAX = 80;
const QUOTE_LENGTH_MAX = 600;

const shortened = (text: string, most: number): string =>
  text.length > most ? `${text.slice(0, most)}…` : text;

const idOf = (value: unknown): string | null =>
  value === undefined || value === null ? null : String(value);

type Understood = Pick<Message, 'reading' | 'answers'>;

const ofClient = (body: Body): Understood => ({ reading: { kind: 'client', body }, answers: [] });

export class Reader {
  private nodes: readonly string[] = [];
  private fields: FieldNames = {};
  private order = 0;
  private readonly omitted = new OmittedFields();
  private readonly forwarding = new Forwarding();
  private readonly inFlight = new Map<number, { readonly message: Message; readonly msgId: string | null }>();
  /** By receiver, then by sender. */
  private readonly requests = new Map<string, Map<string, OpenRequests>>();
  /** The program's replies to pre-votes differ from its votes. */
  private marksPreVotes = false;

  read(recorded: RecordedEvent): LabEvent {
    this.order += 1;
    const { order } = this;
    const { atMs } = recorded;
    switch (recorded.type) {
      case 'sent': {
        const { from, id, to } = recorded;
        const isBetweenNodes = this.nodes.includes(from) && this.nodes.includes(to);
        const body = isBetweenNodes ? unwrap(recorded.body) : recorded.body;
        const understood = isBetweenNodes ? this.understand(from, to, body) : ofClient(body);
        const message = {
          id,
          from,
          to,
          type: typeOf(body),
          quote: quoteOf(recorded.body),
          sentMs: atMs,
          firstDelivery: null,
          ...understood,
        };
        this.inFlight.set(id, { message, msgId: idOf(body.msg_id) });
        return { type: 'sent', atMs, order, message };
      }
      case 'delivered':
      case 'dropped': {
        const sent = this.inFlight.get(recorded.id);
        if (sent === undefined) throw new Error(`The message ${recorded.id} is not in flight.`);
        if (!recorded.isCopy) this.inFlight.delete(recorded.id);
        const event = { type: recorded.type, atMs, order, message: sent.message };
        if (event.type === 'delivered') this.noteDelivery(event, sent.msgId);
        return event;
      }
      case 'began':
        ({ nodes: this.nodes, fields: this.fields } = recorded);
        return { ...recorded, order };
      default:
        if (recorded.type === 'ended') this.requests.delete(recorded.node);
        return { ...recorded, order };
    }
  }

  private noteDelivery(delivery: MessageEvent, msgId: string | null): void {
    const { message } = delivery;
    message.firstDelivery ??= delivery.order;
    this.forwarding.onDelivery(message);
    if (isRequest(message.reading))
      this.openAt(message.to, message.from).add(delivery, message.reading, msgId);
  }

  private understand(from: string, to: string, written: Body): Understood {
    const body = this.omitted.restore(written);
    const reading = readBody(body, from, this.fields);
    if (['client', 'unread', 'reply'].includes(reading.kind) && this.forwarding.recognizes(from, to, body))
      return ofClient(body);
    if (reading.kind !== 'reply' && !isReply(reading)) return { reading, answers: [] };
    this.marksPreVotes ||= reading.kind === 'preVoteReply';
    const mayBePreVote = reading.kind === 'vote' && !this.marksPreVotes;
    const own = mayBePreVote ? ['vote', 'preVoteReply'] : [reading.kind];
    const kinds = reading.kind === 'reply' ? Object.values(REPLY_KINDS) : own;
    const answers = this.openAt(from, to).answer(kinds, reading, idOf(body.in_reply_to));
    const answered = new Set(
      answers.flatMap(({ message: { reading: one } }) => (isRequest(one) ? REPLY_KINDS[one.kind] : [])),
    );
    const [kind = reading.kind] = answered;
    if (kind === 'reply' || answered.size > 1)
      return { reading: { kind: 'unread', isBulky: false }, answers: [] };
    const asked = answers[0]?.message.reading;
    const exact =
      reading.kind === 'reply' && asked && isRequest(asked)
        ? readBody(body, from, this.fields, asked.kind)
        : reading;
    return { reading: { ...('isYes' in exact ? exact : reading), kind }, answers };
  }

  private openAt(receiver: string, sender: string): OpenRequests {
    const bySender = this.requests.get(receiver) ?? new Map<string, OpenRequests>();
    const open = bySender.get(sender) ?? new OpenRequests();
    this.requests.set(receiver, bySender.set(sender, open));
    return open;
  }
}

/** A body in the program's own words. Long lists and texts are shortened, so that the fields after them still show. */
function quoteOf(body: Body): string {
  let valuesLeft = QUOTE_LENGTH_MAX;
  const text = JSON.stringify(body, (_, value: unknown) => {
    valuesLeft -= 1;
    if (valuesLeft < 0) return undefined;
    if (typeof value === 'string') return shortened(value, TEXT_LENGTH_MAX);
    const isLong = Array.isArray(value) && value.length > 1 && typeof value[0] === 'object';
    return isLong ? [value[0], `… ${value.length - 1} more`] : value;
  });
  return shortened(text, QUOTE_LENGTH_MAX);
}
