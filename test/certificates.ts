/**
 * Makes X.509 certificates as in RFC 5280, section 4.1. It does not run `openssl`, because that is LibreSSL on macOS, and the two
 * differ in their options and in what they put into a certificate.
 */
import { generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { join } from 'node:path';

const DAY_MS = 86_400_000;
/** Of DER (X.690). The last four have their meaning only within a certificate. */
const TAG = {
  boolean: 0x01,
  integer: 0x02,
  bits: 0x03,
  octets: 0x04,
  identifier: 0x06,
  text: 0x0c,
  time: 0x17,
  sequence: 0x30,
  set: 0x31,
  dnsName: 0x82,
  ipAddress: 0x87,
  version: 0xa0,
  extensions: 0xa3,
} as const;
/** Object identifiers, already encoded. */
const IDENTIFIER = {
  commonName: '550403',
  subjectAltName: '551d11',
  basicConstraints: '551d13',
  ecdsaWithSha256: '2a8648ce3d040302',
} as const;
const VERSION_3 = 2;
const TRUE = 0xff;

export interface Certified {
  readonly name: string;
  /** Both are in PEM. */
  readonly certificate: string;
  readonly key: string;
}

interface CertificateOptions {
  /** An IPv4 address or a DNS name. */
  readonly host?: string;
  /** Without one, the certificate is its own authority. */
  readonly issuer?: Certified;
  /** From now until it expires. It is negative for one that has expired. */
  readonly days?: number;
  /** Whether it may sign others. By default, only one without an issuer may. */
  readonly isAuthority?: boolean;
}

export function certify(
  name: string,
  { days = 1, host = '127.0.0.1', issuer, isAuthority = issuer === undefined }: CertificateOptions = {},
): Certified {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const algorithm = sequence(identifier('ecdsaWithSha256'));
  const address = isIPv4(host)
    ? element(TAG.ipAddress, Buffer.from(host.split('.').map(Number)))
    : element(TAG.dnsName, Buffer.from(host));
  const authority = isAuthority ? [element(TAG.boolean, Buffer.of(TRUE))] : [];
  const content = sequence(
    element(TAG.version, element(TAG.integer, Buffer.of(VERSION_3))),
    // The first byte keeps the serial number positive.
    element(TAG.integer, Buffer.of(1), randomBytes(8)),
    algorithm,
    distinguishedName(issuer?.name ?? name),
    sequence(timeIn(Math.min(days, 0) - 1), timeIn(days)),
    distinguishedName(name),
    publicKey.export({ type: 'spki', format: 'der' }),
    element(
      TAG.extensions,
      sequence(extension('basicConstraints', ...authority), extension('subjectAltName', address)),
    ),
  );
  const signature = element(TAG.bits, Buffer.of(0), sign('sha256', content, issuer?.key ?? privateKey));
  const lines = sequence(content, algorithm, signature)
    .toString('base64')
    .replace(/.{1,64}/g, '$&\n');
  return {
    name,
    certificate: `-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n`,
    key: String(privateKey.export({ type: 'pkcs8', format: 'pem' })),
  };
}

/** Returns the paths of the two files. */
export function saveCertified(
  folder: string,
  { certificate, key, name }: Certified,
): readonly [certificate: string, key: string] {
  const files = [join(folder, `${name}.pem`), join(folder, `${name}.key`)] as const;
  writeFileSync(files[0], certificate);
  writeFileSync(files[1], key, { mode: 0o600 });
  return files;
}

function distinguishedName(name: string): Buffer {
  return sequence(element(TAG.set, sequence(identifier('commonName'), element(TAG.text, Buffer.from(name)))));
}

function extension(name: keyof typeof IDENTIFIER, ...parts: readonly Buffer[]): Buffer {
  return sequence(identifier(name), element(TAG.octets, sequence(...parts)));
}

function timeIn(days: number): Buffer {
  const digits = new Date(Date.now() + days * DAY_MS).toISOString().replace(/\D/g, '');
  return element(TAG.time, Buffer.from(`${digits.slice(2, 14)}Z`));
}

function identifier(name: keyof typeof IDENTIFIER): Buffer {
  return element(TAG.identifier, Buffer.from(IDENTIFIER[name], 'hex'));
}

function sequence(...parts: readonly Buffer[]): Buffer {
  return element(TAG.sequence, ...parts);
}

/** A length of 128 or more follows a byte that says how many bytes it has. */
function element(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const bytes = length < 0x100 ? [length] : [length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(tag, ...(length < 0x80 ? [] : [0x80 + bytes.length]), ...bytes), content]);
}
