/** What applications get wrong about TLS, as far as a server can see it. `run` and `dev` tell their user. */
import type { TLSSocket } from 'node:tls';

/** A client that has not finished its handshake by then is closed. */
export const HANDSHAKE_MS_MAX = 10_000;

export type TlsMistake =
  'plain text' | 'unwanted TLS' | 'rejected certificate' | 'client certificate' | 'old protocol';

/** Null if the failed handshake says nothing about an application, as with garbage. */
export function mistakeBehind(error: Error, link: TLSSocket): TlsMistake | null {
  const { code = '', syscall } = error as NodeJS.ErrnoException;
  if (code === 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE' || link.authorizationError)
    return 'client certificate';
  if (code === 'ERR_SSL_UNSUPPORTED_PROTOCOL') return 'old protocol';
  // A client in Node.js sends no alert, and only closes the connection. The code is the same if the server has closed it at a bound.
  const hasLeft = code === 'ECONNRESET' && (link.readableEnded || syscall !== undefined);
  return hasLeft || /ALERT_.*(CERTIFICATE|UNKNOWN_CA)/.test(code) ? 'rejected certificate' : null;
}
