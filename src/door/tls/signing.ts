/**
 * Signs X.509 certificates (RFC 5280). It is a file of its own in the build, so that all programs share one copy of its library, and only a
 * process that issues a certificate loads it: see `own-certificates.ts`.
 */
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIP } from 'node:net';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';

const COMMON_NAME = '2.5.4.3';
const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2';

/** What a certificate says. */
export interface Claims {
  readonly commonName: string;
  /** Host names and IP addresses. An authority can sign for no other host names, but for any address. */
  readonly names: readonly string[];
  readonly fromMs: number;
  readonly untilMs: number;
}

/**
 * Returns the key and the certificate as one PEM text. Its name constraints make a stolen key useless against other hosts. It has none on
 * IP addresses, because those change, and BoringSSL rejects such an authority. Without a `key`, it makes one.
 */
export function signAuthority(claims: Claims, key?: KeyObject): string {
  const subtrees = claims.names
    .filter((name) => isIP(name) === 0)
    .map((name) => new x509.GeneralSubtree({ base: generalName(name) }));
  return signed(claims, key ?? newKey(), null, [
    extension(
      x509.id_ce_basicConstraints,
      new x509.BasicConstraints({ cA: true, pathLenConstraint: 0 }),
      true,
    ),
    extension(x509.id_ce_keyUsage, new x509.KeyUsage(x509.KeyUsageFlags.keyCertSign), true),
    extension(
      x509.id_ce_nameConstraints,
      new x509.NameConstraints({ permittedSubtrees: new x509.GeneralSubtrees(subtrees) }),
      true,
    ),
  ]);
}

/** `authority` and the result have the form that `signAuthority` returns. */
export function signServer(claims: Claims, authority: string): string {
  return signed(claims, newKey(), authority, [
    extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: false }), true),
    extension(x509.id_ce_keyUsage, new x509.KeyUsage(x509.KeyUsageFlags.digitalSignature), true),
    extension(x509.id_ce_extKeyUsage, new x509.ExtendedKeyUsage([x509.id_kp_serverAuth])),
    extension(x509.id_ce_subjectAltName, new x509.SubjectAlternativeName(claims.names.map(generalName))),
  ]);
}

/** Without an authority, the certificate signs itself. */
function signed(
  claims: Claims,
  privateKey: KeyObject,
  authority: string | null,
  extensions: readonly x509.Extension[],
): string {
  const publicKey = createPublicKey(privateKey);
  const issuer = authority === null ? null : new X509Certificate(authority);
  const value = new x509.AttributeValue({ utf8String: claims.commonName });
  const subject = new x509.Name([
    new x509.RelativeDistinguishedName([new x509.AttributeTypeAndValue({ type: COMMON_NAME, value })]),
  ]);
  const algorithm = new x509.AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA256 });
  const keyIdentifier = new x509.KeyIdentifier(identifierOf(issuer?.publicKey ?? publicKey));
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    // The first byte makes the number positive, and its encoding the shortest.
    serialNumber: Uint8Array.from([1, ...randomBytes(15)]).buffer,
    signature: algorithm,
    issuer: issuer === null ? subject : AsnConvert.parse(issuer.raw, x509.Certificate).tbsCertificate.subject,
    validity: new x509.Validity({
      notBefore: wholeSeconds(claims.fromMs),
      notAfter: wholeSeconds(claims.untilMs),
    }),
    subject,
    subjectPublicKeyInfo: AsnConvert.parse(bytesOf(publicKey), x509.SubjectPublicKeyInfo),
    // Python refuses certificates without the identifiers of their keys.
    extensions: new x509.Extensions([
      ...extensions,
      extension(x509.id_ce_subjectKeyIdentifier, new x509.SubjectKeyIdentifier(identifierOf(publicKey))),
      extension(x509.id_ce_authorityKeyIdentifier, new x509.AuthorityKeyIdentifier({ keyIdentifier })),
    ]),
  });
  const signer = authority === null ? privateKey : createPrivateKey(authority);
  const signatureValue = Uint8Array.from(
    sign('sha256', Buffer.from(AsnConvert.serialize(tbsCertificate)), signer),
  ).buffer;
  const certificate = new x509.Certificate({ tbsCertificate, signatureAlgorithm: algorithm, signatureValue });
  return `${privateKey.export({ type: 'pkcs8', format: 'pem' })}${new X509Certificate(Buffer.from(AsnConvert.serialize(certificate)))}`;
}

function extension(extnID: string, value: object, critical = false): x509.Extension {
  return new x509.Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });
}

function newKey(): KeyObject {
  return generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
}

function generalName(name: string): x509.GeneralName {
  return new x509.GeneralName(isIP(name) ? { iPAddress: name } : { dNSName: name });
}

function bytesOf(key: KeyObject): Buffer {
  return key.export({ type: 'spki', format: 'der' });
}

function identifierOf(key: KeyObject): Buffer {
  return createHash('sha256').update(bytesOf(key)).digest().subarray(0, 20);
}

/** A certificate must not have fractions of a second. */
function wholeSeconds(ms: number): Date {
  return new Date(ms - (ms % 1000));
}
