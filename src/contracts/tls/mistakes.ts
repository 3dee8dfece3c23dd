/** Recognizes the mistakes of applications, as far as a server can see them. */

import type { TLSSocket } from 'node:tls';
import type { CertificateFault } from '../faults/certificate-rule.js';
import type { TlsMistake } from '../report/tls-mistakes.js';

/** Null if the failed handshake says nothing about an application, as with garbage, or if a client was right to reject the `fault`. */
export function mistakeBehind(error: Error, link: TLSSocket, fault?: CertificateFault): TlsMistake | null {
  const { code = '', syscall } = error as NodeJS.ErrnoException;
  if (code === 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE' || link.authorizationError)
    return 'client certificate';
  if (code === 'ERR_SSL_UNSUPPORTED_PROTOCOL') return 'old protocol';
  if (fault !== undefined) return null;
  if (/ALERT_.*(CERTIFICATE|UNKNOWN_CA)/.test(code)) return 'rejected certificate';
  // The code is the same if the server has closed the connection at a bound.
  const hasLeft = code === 'ECONNRESET' && (link.readableEnded || syscall !== undefined);
  return hasLeft ? 'closed handshake' : null;
}

/** Editors and port scanners probe new ports, mostly by HTTP. They are not the user's application. */
export function beginsRedisRequest(first: Buffer): boolean {
  return /^(\*|[a-z]+\b(?!.* (HTTP|RTSP)\/))/i.test(first.toString('latin1', 0, 1024));
}
