/**
 * How the endpoint hands the socket of a client to a node, so that no request passes through the endpoint.
 *
 * 1. Once the client has sent its first bytes, the endpoint sends those, its greeting and the socket over their _channel_ (`sender.ts`).
 * 2. The node goes on with the admission (`receiver.ts`). So it runs the handshake of TLS, and refuses, counts and lists the client as any other.
 * 3. When the node has closed the socket, it tells the endpoint how the connection has ended.
 *
 * The endpoint keeps a copy of the socket, because a paused node cannot close its own. While the node may still run requests, the endpoint
 * must never read from that copy. If the channel closes, each side ends the connections that have passed through it.
 *
 * Only processes of the same release have a channel: see `partners/partner.ts`.
 */

import type { Link } from '../../base/host/link.js';

/** What a node must know of a client of the endpoint. */
export interface Greeting {
  /** `host` is where a client from beyond loopback has reached the endpoint. A standalone one shows one Redis without cluster support. */
  readonly endpoint: Readonly<{ isStandalone: boolean; port: number; host: string | undefined }>;
  /** With shards, the clients of the endpoint see one server with all keys, and get no `MOVED`. */
  readonly hasShards: boolean;
}

export interface Handover extends Greeting {
  /** See `liveness/generations.ts`. */
  readonly generation: number;
  /** What the endpoint has read from the socket, one character per byte. */
  readonly first: string;
  /** The node's address for the connection that has stood in for the client while that was silent. */
  readonly replaces?: string | undefined;
}

/**
 * - `declined`: the node has read and run nothing, because its port is closed or the socket did not arrive.
 * - `reset`: the client is to get a reset, which only the last copy of a socket can send.
 * - `left`: the client had closed its side.
 * - Otherwise the node has ended the connection, this long after its last reply.
 */
export type Ending =
  'declined' | 'reset' | 'left' | { readonly replyAgeMs: number; readonly mayBeLeaving: boolean };

/** All that is known of a connection if its node has said nothing. */
export const UNEXPLAINED: Ending = { replyAgeMs: 0, mayBeLeaving: true };

/** Hand-overs are numbered from 1. Node.js drops a message whose socket finds no free descriptor, so `sent` repeats the latest number. */
export type ToNode =
  | { readonly type: 'socket'; readonly number: number; readonly handover: Handover }
  | { readonly type: 'sent'; readonly number: number }
  | { readonly type: 'giveUp' };

/** `requests`: clients have sent some, so the node is worth checking. */
export type ToEndpoint =
  | { readonly type: 'requests' }
  | { readonly type: 'ended'; readonly endings: readonly (readonly [number: number, ending: Ending])[] };

/** One side of a channel. It keeps the order, and nothing leaves until the other process has acknowledged the socket before. */
export interface Channel<Message> {
  readonly isOpen: boolean;
  /** This side's copy of `socket` stays open. `left` is called once the message has left, or has failed. */
  send(message: Message, socket?: Link, left?: () => void): void;
}
