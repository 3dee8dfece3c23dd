/** What a single message does not tell, but the earlier messages of its program do. */
import type { Message } from './events.js';
import type { Body } from './reading.js';

/** Go's `omitempty` and protobuf leave out what is false, so a refusal has no `success` at all. */
export class OmittedFields {
  /** A program that writes its zeros does so in its first election. */
  private writesZeros = false;
  private readonly switches = new Map<unknown, Record<string, false>>();

  restore(body: Body): Body {
    this.writesZeros ||= /:(0|-1|false|null)[,}]/.test(
      JSON.stringify(body, (_, value) => (Array.isArray(value) ? [] : value)),
    );
    if (this.writesZeros) return body;
    for (const [name, value] of Object.entries(body))
      if (value === true) this.switches.set(body.type, { ...this.switches.get(body.type), [name]: false });
    return { ...this.switches.get(body.type), ...body };
  }
}

/** Also within a text that holds JSON. */
const CLIENT_REQUEST = /"(read|write|cas|key|c\d+)\\?"/i;

/** Recognizes forwarding by its way: a client's request goes from a follower to its leader, and an answer comes back. */
export class Forwarding {
  private readonly leaders = new Map<string, string>();
  private readonly types = new Set<string>();
  /** Those that have also come without a request. An acknowledgement may repeat its entries, and is no forwarding. */
  private readonly otherTypes = new Set<string>();
  private readonly unanswered = new Set<string>();

  onDelivery({ from, reading, to }: Message): void {
    if (reading.kind !== 'append') return;
    this.leaders.set(to, from);
    this.leaders.delete(from);
  }

  /** Call it for each message that is not clearly one of Raft's. */
  recognizes(from: string, to: string, body: Body): boolean {
    const type = String(body.type);
    if (this.unanswered.delete(`${to} ${from} ${body.in_reply_to}`)) return true;
    if ([...this.types].some((known) => type !== known && type.startsWith(known))) return true;
    if (this.leaders.get(from) !== to && !this.types.has(type)) return false;
    if (body.in_reply_to || !CLIENT_REQUEST.test(JSON.stringify(body))) this.otherTypes.add(type);
    if (this.otherTypes.has(type)) return false;
    this.types.add(type);
    if (body.msg_id) this.unanswered.add(`${from} ${to} ${body.msg_id}`);
    return true;
  }
}
