/** Checks that an etcd member can be reached, and explains why not better than an error of gRPC could. */
import { readFileSync } from 'node:fs';
import { connect as connectPlain, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { errorMessage, systemErrorCode, usageError } from '../../../base/errors/user-error.js';
import type { EtcdAccess } from '../../../contracts/configuration/configuration.js';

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
  [/ALERT_(CERTIFICATE_REQUIRED|BAD_CERTIFICATE|UNKNOWN_CA|HANDSHAKE_FAILURE)/, WANTS_CERTIFICATE],
];

/** Null if a server that speaks HTTP/2, as etcd does, answers at `endpoint`; else why not, as the end of a sentence. */
export function checkEndpoint(
  endpoint: string,
  access: EtcdAccess,
  timeoutMs: number,
): Promise<string | null> {
  const socket = connectTo(new URL(endpoint), access);
  return new Promise((resolve) => {
    const end = (problem: string | null): void => {
      socket.destroy();
      resolve(problem);
    };
    socket.setTimeout(timeoutMs, () => end('it does not answer'));
    socket.once('error', (error) => end(reasonOf(error)));
    socket.once('close', () => end(closedBy(endpoint)));
    socket.once('data', (bytes) => end(problemWith(bytes)));
    socket.write(PREFACE);
  });
}

/** Throws a usage error if a file cannot be read or contains no certificate or key. */
function connectTo({ hostname, port, protocol }: URL, access: EtcdAccess): Socket {
  const host = hostname.replace(/^\[|\]$/g, '');
  const isSecure = protocol === 'https:';
  const address = { host, port: Number(port || (isSecure ? 443 : 80)) };
  if (!isSecure) return connectPlain(address);
  const { caFile, certificateFile, keyFile } = access;
  const files = { ca: read(caFile), cert: read(certificateFile), key: read(keyFile) };
  // TLS would ignore such a file, and then trust no one.
  if (files.ca?.includes('BEGIN CERTIFICATE') === false) {
    throw usageError(
      'BAD_CERTIFICATE',
      `${caFile} contains no certificate.`,
      'It must have one in PEM format: that of the authority which signed the certificates of etcd.',
    );
  }
  try {
    return connectSecurely({
      ...address,
      ...files,
      servername: /[a-z]/i.test(host) && !host.includes(':') ? host : '',
      ALPNProtocols: ['h2'],
    });
  } catch (error) {
    const names = [caFile, certificateFile, keyFile].filter((name) => name !== null).join(', ');
    throw usageError(
      'BAD_CERTIFICATE',
      `${names}: ${errorMessage(error)}.`,
      'Each file must be in PEM format, and the key must belong to the certificate.',
    );
  }
}

function read(file: string | null): Buffer | undefined {
  if (file === null) return undefined;
  try {
    return readFileSync(file);
  } catch (error) {
    throw usageError('BAD_PATH', `Cannot read ${file}: ${errorMessage(error)}.`);
  }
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
