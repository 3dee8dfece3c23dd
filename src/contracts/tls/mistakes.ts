/** What applications get wrong about TLS, as far as a server can see it. `run` and `dev` tell their user. */
import type { TLSSocket } from 'node:tls';

/** A client that has not finished its handshake by then is closed. */
export const HANDSHAKE_MS_MAX = 10_000;

/** What `fault certificate` can get wrong on purpose. */
export const CERTIFICATE_FAULTS = ['expired', 'wrong-name', 'unknown-authority'] as const;
export type CertificateFault = (typeof CERTIFICATE_FAULTS)[number];

/** `closed handshake` is how Node.js rejects a certificate, but any client that gives up looks the same. */
export const TLS_MISTAKES = [
  'plain text',
  'unwanted TLS',
  'rejected certificate',
  'closed handshake',
  'client certificate',
  'old protocol',
] as const;
export type TlsMistake = (typeof TLS_MISTAKES)[number];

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
