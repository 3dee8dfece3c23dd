/**
 * How the endpoint hands the socket of a client to a node, so that no request passes through the endpoint.
 *
 * 1. The endpoint connects to the node and greets it, as it does for a relay. So the node refuses, counts and lists the client as any other.
 * 2. Once the greeting is answered and the client has sent its first bytes, the endpoint sends those and the socket over a `Channel`.
 * 3. The node moves the session to that socket. The first connection remains as its _lifeline_: when one side closes that, the other one ends
 *    the client's connection too. Only the node writes to it, one `Signal` at a time.
 *
 * With TLS, the first bytes begin the handshake, and the node completes it. The endpoint does so only for a client that it has to relay.
 *
 * The endpoint keeps a copy of the socket, because a paused node cannot close its own. While the node may still run requests, the endpoint
 * must never read from that copy.
 */

import type { Link } from '../../base/host/link.js';

export interface Handover {
  /** The endpoint's end of the lifeline, as `host:port`. */
  readonly address: string;
  /** See `liveness/generations.ts`. It tells the lifeline from a later connection with the same address. */
  readonly generation: number;
  /** What the endpoint has read from the socket, one character per byte. */
  readonly first: string;
}

/** The endpoint's way to pass sockets to one process of a node. */
export interface Channel {
  readonly isOpen: boolean;
  /** The endpoint's own copy of the socket stays open. */
  send(handover: Handover, socket: Link): void;
}

/** A node reports requests at most once in this time. */
export const REPORT_MS = 100;

/** Each signal is one byte. Any other byte is the last one, and tells the age of the client's last reply. */
export const Signal = {
  /** A client of the endpoint has sent requests, so the node is worth checking. */
  requests: 255,
  /** The last byte if the client has closed its side first. */
  clientLeft: 254,
} as const;

const AGE_STEP_MS = 100;

/** It rounds down, so that a client never gets too little time to read. */
export function signalOfAge(ageMs: number): number {
  return Math.min(Math.floor(ageMs / AGE_STEP_MS), Signal.clientLeft - 1);
}

export function ageMsOf(signal: number): number {
  return signal * AGE_STEP_MS;
}
