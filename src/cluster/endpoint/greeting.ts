/** The greeting of a client that is relayed: commands that the endpoint sends ahead of its requests. The client never sees the replies. */

import { encodeRequest } from '../../base/resp/encode-request.js';
import { TOO_MANY_CLIENTS } from '../../base/resp/error-code.js';
import type { Greeting } from '../../door/handover/handover.js';

const LINE_FEED = 10;
const REFUSALS = [`-${TOO_MANY_CLIENTS}`, '-DENIED '];

/** The generation comes first, so that a node runs nothing of a connection that is fenced. The proof spares it the lookup of the endpoint's user. */
export function greetingRequests(
  { endpoint: { host, isStandalone, port }, hasShards }: Greeting,
  generation: number | null,
  proof: string | undefined,
): readonly Buffer[] {
  return [
    generation !== null && ['ENDPOINT', 'GENERATION', String(generation)],
    proof !== undefined && ['ENDPOINT', 'PROOF', proof],
    hasShards && ['SHARD', 'DEFAULT', 'ALL'],
    ['ENDPOINT', isStandalone ? 'STANDALONE' : 'CLUSTER', String(port), ...(host ? [host] : [])],
  ].flatMap((words) => (words ? [encodeRequest(words)] : []));
}

/** Each reply is one line. */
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
