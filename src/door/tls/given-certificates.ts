/** Reads and checks the certificate, the key and the authority that a user has given. A start and a running server use the same checks. */
import { type UserError, usageError } from '../../base/errors/user-error.js';
import { readUserFile } from '../../base/input/user-file.js';
import { parseCertificate, parsePrivateKey } from '../../base/system/late-crypto.js';
import type { TlsSettings } from '../../contracts/settings/cluster-settings.js';

/** In the form of PEM, and under the names of Node's options. */
export interface GivenCertificates {
  readonly cert?: string;
  readonly key?: string;
  /** Signs the certificates of clients. */
  readonly ca?: string;
}

const CODE = 'BAD_CERTIFICATE';

/** Throws `BAD_CERTIFICATE`. */
export function readGivenCertificates(
  { tlsCaCertFile, tlsCertFile, tlsKeyFile }: TlsSettings,
  nowMs: number,
): GivenCertificates {
  const authority = tlsCaCertFile === undefined ? {} : { ca: readAuthorities(tlsCaCertFile, nowMs) };
  if (tlsCertFile === undefined || tlsKeyFile === undefined) return authority;
  const [cert, key] = [read(tlsCertFile), read(tlsKeyFile)];
  const problem = problemOf(tlsCertFile, cert, nowMs);
  if (problem !== null) throw problem;
  if (/^-----BEGIN ENCRYPTED |^Proc-Type: 4,ENCRYPTED/m.test(key))
    throw usageError(
      CODE,
      `The key in ${tlsKeyFile} has a passphrase.`,
      'Make a copy without it: openssl pkey -in FILE -out COPY',
    );
  if (!parseCertificate(cert).checkPrivateKey(parsed(tlsKeyFile, 'private key', () => parsePrivateKey(key))))
    throw usageError(
      CODE,
      `The key in ${tlsKeyFile} does not belong to the certificate in ${tlsCertFile}.`,
      "Give the key with which it was requested. In a chain, the server's own certificate comes first.",
    );
  const given = { ...authority, cert, key };
  // OpenSSL has rules of its own, such as the least size of a key.
  parsed(tlsCertFile, 'usable certificate', () =>
    process.getBuiltinModule('node:tls').createSecureContext(given),
  );
  return given;
}

/** A bundle may keep authorities that have expired, as long as one has not. */
function readAuthorities(file: string, nowMs: number): string {
  const text = read(file);
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [text];
  const problems = blocks.map((block) => problemOf(file, block, nowMs));
  if (problems.includes(null)) return text;
  throw problems[0];
}

function problemOf(file: string, text: string, nowMs: number): UserError | null {
  const { validFromDate, validToDate } = parsed(file, 'certificate', () => parseCertificate(text));
  if (+validToDate < nowMs)
    return usageError(
      CODE,
      `The certificate in ${file} expired at ${validToDate.toISOString()}.`,
      'Renew it.',
    );
  if (+validFromDate <= nowMs) return null;
  const message = `The certificate in ${file} is not valid before ${validFromDate.toISOString()}.`;
  return usageError(CODE, message, 'Check the clock of this machine.');
}

function parsed<Result>(file: string, content: string, parse: () => Result): Result {
  try {
    return parse();
  } catch (error) {
    const reason = Object(error).reason ?? 'it cannot be read';
    throw usageError(
      CODE,
      `${file} has no ${content} in the form of PEM: ${reason}.`,
      'Such a file has a line that begins with -----BEGIN.',
    );
  }
}

function read(file: string): string {
  return readUserFile(file, CODE);
}
