/** The other side broke the protocol: nothing after this on the connection can be understood. */
import { ErrorReply } from './reply.js';

export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';

  /** `detail` is the text of Redis if it has one, as in `invalid bulk length`. `isTooLarge`: a request is valid, but exceeds the limit. */
  constructor(
    readonly detail: string,
    readonly isTooLarge = false,
  ) {
    super(`Protocol error: ${detail}`);
  }

  /** Sent to the client before its connection is closed. */
  get reply(): ErrorReply {
    return new ErrorReply(`ERR ${this.message}`);
  }
}

/** The detail for a client that begins a handshake on a port without TLS. */
export const UNWANTED_TLS = 'this port does not speak TLS';

/** The first byte of a TLS handshake is a control character, with which no request begins. */
export function beginsTls(bytes: Uint8Array, at = 0): boolean {
  return bytes[at] === 0x16;
}
