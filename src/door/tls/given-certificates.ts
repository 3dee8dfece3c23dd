/** Reads and checks the certificate, the key and the authority that a user has given. A start and a running server use the same checks. */
import type { X509Certificate } from 'node:crypto';
import { attempt, type UserError, usageError } from '../../base/errors/user-error.js';
import { readNamedFile } from '../../base/input/read-failure.js';
import { decodeText } from '../../base/input/text-encoding.js';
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
const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----((?:(?!-----).)*)-----END \1-----/gs;
/** What `openssl x509 -addtrust clientAuth` appends to a certificate. */
const TRUSTED_FOR_CLIENTS = Buffer.from('300c300a06082b06010505070302', 'hex');

/** Throws `BAD_CERTIFICATE`. */
export function readGivenCertificates(
  { tlsCaCertFile, tlsCertFile, tlsKeyFile }: TlsSettings,
  nowMs: number,
): GivenCertificates {
  const authority = tlsCaCertFile === undefined ? {} : { ca: readAuthorities(tlsCaCertFile, nowMs) };
  if (tlsCertFile === undefined || tlsKeyFile === undefined) return authority;
  const [cert, key] = [readChain(tlsCertFile, nowMs), blocksIn(tlsKeyFile).join('')];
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

/** A chain may end with an authority that has expired, since clients often know a newer one. Its first two links have to hold. */
function readChain(file: string, nowMs: number): string {
  const blocks = certificatesIn(file);
  const [own, ...others] = blocks.map(({ certificate }) => certificate) as [
    X509Certificate,
    ...X509Certificate[],
  ];
  requireOneValid(file, [own], nowMs);
  const issuers = others.filter((other) => own.checkIssued(other));
  if (issuers.length > 0) requireOneValid(file, issuers, nowMs, "The issuer's certificate");
  return blocks.map(({ text }) => text).join('');
}

/** A bundle may keep authorities that have expired, as long as one has not. A certificate that signs itself lets in only its own key. */
function readAuthorities(file: string, nowMs: number): string {
  const blocks = certificatesIn(file).filter(({ certificate }) => certificate.ca || signsItself(certificate));
  if (blocks.length === 0)
    throw usageError(
      CODE,
      `${file} has no certificate of an authority.`,
      'Give the certificate that has signed those of your clients.',
    );
  const valid = requireOneValid(
    file,
    blocks.map(({ certificate }) => certificate),
    nowMs,
  );
  // OpenSSL ends a chain at an intermediate authority only if it is marked as trusted. A server of Node.js ignores `allowPartialTrustChain`.
  const lacksRoot = (one: X509Certificate): boolean => !valid.some((other) => one.checkIssued(other));
  return blocks
    .filter(({ certificate }) => valid.includes(certificate))
    .map(({ certificate, text }) =>
      lacksRoot(certificate) && !text.includes('BEGIN TRUSTED') ? asTrusted(certificate) : text,
    )
    .join('');
}

function signsItself({ issuer, subject }: X509Certificate): boolean {
  return issuer === subject;
}

function asTrusted({ raw }: X509Certificate): string {
  const lines = Buffer.concat([raw, TRUSTED_FOR_CLIENTS])
    .toString('base64')
    .replaceAll(/.{64}(?!$)/g, '$&\n');
  return blockOf('TRUSTED CERTIFICATE', lines);
}

/** Returns those that are valid now. */
function requireOneValid(
  file: string,
  all: readonly X509Certificate[],
  nowMs: number,
  what = 'The certificate',
): readonly X509Certificate[] {
  const problems = all.map((certificate) => problemOf(`${what} in ${file}`, certificate, nowMs));
  if (!problems.includes(null)) throw problems[0];
  return all.filter((_, at) => problems[at] === null);
}

function problemOf(
  what: string,
  { validFromDate, validToDate }: X509Certificate,
  nowMs: number,
): UserError | null {
  if (+validToDate < nowMs)
    return usageError(CODE, `${what} expired at ${validToDate.toISOString()}.`, 'Renew it.');
  if (+validFromDate <= nowMs) return null;
  const message = `${what} is not valid before ${validFromDate.toISOString()}.`;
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
      `Such a file has a line that begins with -----BEGIN. To convert DER: openssl ${content === 'private key' ? 'pkey' : 'x509'} -inform DER -in FILE -out COPY`,
    );
  }
}

/** There is at least one. */
function certificatesIn(file: string): readonly { certificate: X509Certificate; text: string }[] {
  const blocks = blocksIn(file).filter((block) => block.endsWith('CERTIFICATE-----\n'));
  return (blocks.length > 0 ? blocks : ['']).map((text) => ({
    certificate: parsed(file, text === '' ? 'certificate' : 'usable certificate', () =>
      parseCertificate(text),
    ),
    text,
  }));
}

/** OpenSSL passes over a block that is indented or does not begin a line, without a word. So each one is written anew. */
function blocksIn(file: string): readonly string[] {
  const bytes = readNamedFile(file, CODE);
  const text = attempt(() => decodeText(bytes, file)) ?? bytes.toString('latin1');
  const blocks = [...text.matchAll(BLOCK)].map(([, label = '', body = '']) => blockOf(label, body));
  if (blocks.length * 2 >= (text.match(/-----(BEGIN|END) /g)?.length ?? 0)) return blocks;
  throw usageError(
    CODE,
    `A certificate or key in ${file} is cut off.`,
    'Each needs its -----BEGIN and its -----END.',
  );
}

function blockOf(label: string, body: string): string {
  const lines = body
    .trim()
    .split('\n')
    .map((line) => line.trim());
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`;
}
