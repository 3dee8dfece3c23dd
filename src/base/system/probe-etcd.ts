/** Tries to connect to a member of etcd, and explains a failure better than an error of gRPC could. */
import { X509Certificate } from 'node:crypto';
import { connect as connectPlain, type Socket } from 'node:net';
import { connect as connectSecurely, type SecureContextOptions } from 'node:tls';
import { systemErrorCode } from '../errors/user-error.js';

/** What a client of HTTP/2 sends first: the preface, and an empty frame of settings (RFC 9113, section 3.4). */
const PREFACE = Buffer.concat([
  Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
  Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]),
]);
/** The place of a frame's type, and the type of the settings, with which a server answers. */
const TYPE_OFFSET = 3;
const SETTINGS_TYPE = 4;

const NOT_TRUSTED =
  'its certificate is not signed by an authority that you trust. Give the one that signed it with --cacert';
const WANTS_CERTIFICATE =
  'it accepts only clients with a certificate that it trusts. Give yours with --cert and --key';

const REASONS: readonly (readonly [code: RegExp, reason: string])[] = [
  [/^ECONNREFUSED$/, 'nothing listens there'],
  [/^(ENOTFOUND|EAI_AGAIN)$/, 'there is no host of this name'],
  [/^(EHOSTUNREACH|ENETUNREACH|ETIMEDOUT)$/, 'the host cannot be reached'],
  [/^CERT_HAS_EXPIRED$/, 'its certificate has expired'],
  [/^CERT_NOT_YET_VALID$/, 'its certificate is not valid yet. Check the clock of this machine'],
  [/^ERR_TLS_CERT_ALTNAME_INVALID$/, 'its certificate is for another host name'],
  [/SELF_SIGNED|UNABLE_TO_|CERT_SIGNATURE_FAILURE|CERT_UNTRUSTED/, NOT_TRUSTED],
  [/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/, 'it does not use TLS. Use http:// instead of https://'],
  [/ALERT_(CERTIFICATE_\w+|BAD_CERTIFICATE|UNKNOWN_CA|HANDSHAKE_FAILURE)/, WANTS_CERTIFICATE],
];

/** Null if a server that speaks HTTP/2, as etcd does, answers at `endpoint`; else why not, as the end of a sentence. */
export function probeEtcd(
  endpoint: string,
  certificates: SecureContextOptions,
  timeoutMs: number,
): Promise<string | null> {
  const socket = connectTo(new URL(endpoint), certificates);
  let isSecured = false;
  socket.once('secureConnect', () => {
    isSecured = true;
  });
  return new Promise((resolve) => {
    const end = (problem: string | null): void => {
      socket.destroy();
      // A server that rejects a client may reset the connection before its alert is read.
      const isRejected = problem === WANTS_CERTIFICATE || (isSecured && problem !== null);
      resolve((isRejected && describeInvalidity(certificates, Date.now())) || problem);
    };
    socket.setTimeout(timeoutMs, () => end('it does not answer'));
    socket.once('error', (error) => end(reasonOf(error)));
    socket.once('close', () => end(closedBy(endpoint)));
    socket.once('data', (bytes: Buffer) => end(problemWith(bytes)));
    socket.write(PREFACE);
  });
}

/** Null unless there is a client certificate that is not valid at this time. */
export function describeInvalidity({ cert }: SecureContextOptions, wallMs: number): string | null {
  if (!Buffer.isBuffer(cert) || cert.length === 0) return null;
  const { validFrom, validTo } = new X509Certificate(cert);
  if (wallMs > Date.parse(validTo))
    return `the client certificate expired on ${validTo}. Renew the file given with --cert`;
  return wallMs < Date.parse(validFrom)
    ? `the client certificate is not valid before ${validFrom}. Check the clock of this machine`
    : null;
}

export function isAboutCertificate(reason: string): boolean {
  return reason.includes('certificate');
}

function connectTo({ hostname, port, protocol }: URL, certificates: SecureContextOptions): Socket {
  const host = hostname.replace(/^\[|\]$/g, '');
  const isSecure = protocol === 'https:';
  const address = { host, port: Number(port || (isSecure ? 443 : 80)) };
  if (!isSecure) return connectPlain(address);
  const servername = /[a-z]/i.test(host) && !host.includes(':') ? host : '';
  return connectSecurely({ ...address, ...certificates, servername, ALPNProtocols: ['h2'] });
}

function reasonOf(error: Error): string {
  const code = systemErrorCode(error) ?? '';
  return REASONS.find(([pattern]) => pattern.test(code))?.[1] ?? error.message;
}

/** A server with TLS closes a connection without. */
function closedBy(endpoint: string): string {
  return endpoint.startsWith('http:')
    ? 'it closes the connection. If it uses TLS, its URL starts with https://'
    : 'it closes the connection';
}

function problemWith(bytes: Buffer): string | null {
  if (bytes[TYPE_OFFSET] === SETTINGS_TYPE) return null;
  return bytes.includes('HTTPS')
    ? 'it uses TLS. Use https:// instead of http://'
    : 'another program than etcd answers there';
}
