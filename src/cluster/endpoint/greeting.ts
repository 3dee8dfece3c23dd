/** What the endpoint tells a node ahead of the requests of a client. The client never sees the replies. */

import { encodeRequest } from '../../base/resp/encode-request.js';
import { TOO_MANY_CLIENTS } from '../../base/resp/error-code.js';

const LINE_FEED = 10;
const REFUSALS = [`-${TOO_MANY_CLIENTS}`, '-DENIED '];

export interface GreetingSettings {
  readonly port: number;
  /** Its clients see one Redis without cluster support. */
  readonly standalone: boolean;
  isLoopback(host: string): boolean;
}

/**
 * With shards, the clients of the endpoint see one server with all keys: it selects all shards for them, which also ends `MOVED`.
 * `host` is the address to which the client has connected.
 */
export function greetingOf(
  { isLoopback, port, standalone }: GreetingSettings,
  hasShards: boolean,
  host: string | undefined,
): readonly Buffer[] {
  const kind = ['ENDPOINT', standalone ? 'STANDALONE' : 'CLUSTER', String(port)];
  return [
    ...(hasShards ? [['SHARD', 'DEFAULT', 'ALL']] : []),
    host === undefined || isLoopback(host) ? kind : [...kind, host],
  ].map((words) => encodeRequest(words));
}

/** It comes first, so that a node runs nothing of a connection that is fenced. */
export function withGeneration(greeting: readonly Buffer[], generation: number | null): readonly Buffer[] {
  return generation === null
    ? greeting
    : [encodeRequest(['ENDPOINT', 'GENERATION', String(generation)]), ...greeting];
}

/** The node then need not look up the endpoint's user. */
export function withProof(greeting: readonly Buffer[], proof: string | undefined): readonly Buffer[] {
  return proof === undefined ? greeting : [encodeRequest(['ENDPOINT', 'PROOF', proof]), ...greeting];
}

/** Each reply is one line. During an upgrade, it may be the error of a node that does not know the command yet. */
export class GreetingReplies {
  private line = '';

  constructor(private linesLeft: number) {}

  get isDone(): boolean {
    return this.linesLeft === 0;
  }

  /** The part of the node's bytes that is for the client. That includes the error with which a node refuses the connection. */
  strip(received: Buffer): Buffer {
    let rest = received;
    while (this.linesLeft > 0 && rest.length > 0) {
      const end = rest.indexOf(LINE_FEED) + 1 || rest.length;
      this.line += rest.toString('latin1', 0, end);
      rest = rest.subarray(end);
      if (!this.line.endsWith('\n')) break;
      if (REFUSALS.some((start) => this.line.startsWith(start))) return Buffer.from(this.line, 'latin1');
      this.line = '';
      this.linesLeft -= 1;
    }
    return rest;
  }
}
