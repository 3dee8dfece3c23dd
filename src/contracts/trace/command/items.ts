/** The items of a trace: messages between two lanes, and notes on a single lane. */

import type { NodeId } from '../../../protocols/consensus/types.js';
import type { ShardId } from '../../shards/slots.js';
import type { TracedMessage } from '../steps.js';

/** The lane of the client. */
export const CLIENT = 'client';

/** What the client sends and receives. */
type ClientMessage =
  | { readonly type: 'request'; readonly command: readonly string[]; readonly isInquiry?: true }
  | { readonly type: 'reply'; readonly reply: string };

/**
 * - `received`: the receiver reported it.
 * - `notSent`: the sender dropped it, because there was no connection.
 * - `lost`: it was sent, but the receiver, which reports its steps, never reported it.
 * - `unknown`: it was sent to a node that does not report its steps.
 */
export type Arrival = 'received' | 'notSent' | 'lost' | 'unknown';

interface Item {
  /** Present if it happened in the group of a shard. */
  readonly shard?: ShardId;
}

export interface MessageItem extends Item {
  readonly type: 'message';
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: TracedMessage | ClientMessage;
  /** The part of the message that belongs to the command, such as one of several entries. */
  readonly about: About;
  /** Null: the sender does not report its steps. */
  readonly sentMs: number | null;
  readonly receivedMs: number | null;
  readonly arrival: Arrival;
}

/** Why a message is part of the trace. */
export type About =
  | { readonly type: 'itself' }
  /** It contains or acknowledges the command's entry. */
  | { readonly type: 'entry'; readonly index: number }
  /** It announces that the entry is committed. */
  | { readonly type: 'commit'; readonly index: number }
  /** It asks or confirms whether the leader still leads. */
  | { readonly type: 'round'; readonly round: number }
  /** It contains the command's ballot, perhaps among others. */
  | { readonly type: 'ballot'; readonly ballot: string };

export type NoteKind =
  | 'proposed'
  | 'durable'
  | 'committed'
  | 'applied'
  | 'survived'
  | 'sentAgain'
  | 'leased'
  | 'readConfirmed'
  | 'prepared'
  | 'promiseDurable'
  | 'acceptanceDurable'
  | 'chosen';

export interface NoteItem extends Item {
  readonly type: 'note';
  readonly node: NodeId;
  readonly kind: NoteKind;
  /** Log index; null if the note is not about an entry. */
  readonly index: number | null;
  readonly ballot: string | null;
  /** If the entry changes the members: the sets of voters of which a majority each has to have it. */
  readonly majoritiesOf: readonly (readonly NodeId[])[] | null;
  /** For a write that has outlived its leader. */
  readonly formerLeader?: NodeId;
  readonly atMs: number;
}

export type TraceItem = MessageItem | NoteItem;

/** The time by which items are sorted. */
export function startOf(item: TraceItem): number {
  return item.type === 'note' ? item.atMs : (item.sentMs ?? item.receivedMs ?? 0);
}
