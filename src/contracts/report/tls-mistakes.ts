/** What applications get wrong about TLS. `run` and `dev` tell their user. */

/** A client that has not finished its handshake by then is closed. */
export const HANDSHAKE_MS_MAX = 10_000;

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
