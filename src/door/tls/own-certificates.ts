/**
 * The authority of a cluster and the certificate that it signs. A start issues them, and whichever process finds the certificate past half
 * of its life renews it. The authority stays for as long as it covers the names, so that applications go on trusting it.
 */

import { createRequire } from 'node:module';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { attempt } from '../../base/errors/user-error.js';
import { builtFile } from '../../base/system/built-file.js';
import { parseCertificate, parsePrivateKey } from '../../base/system/late-crypto.js';
import { tryParseJson } from '../../base/text/json.js';
import type { CertificateFault } from '../../contracts/faults/certificate-rule.js';
import type * as Signing from './signing.js';

/** In the folder of the cluster. No node can have this name. */
export const TLS_FOLDER = '.tls';
/** The certificate of the authority, which applications trust. */
export const CA_FILE = 'ca.pem';
/** These two have a key and its certificate, so that one rename replaces both. */
export const SERVER_FILE = 'server.pem';
const AUTHORITY_FILE = 'authority.pem';
/** The names that the authority may sign for. */
const NAMES_FILE = 'names.json';

const DAY_MS = 86_400_000;
/** The most that all clients accept. */
const SERVER_MS = 397 * DAY_MS;
const AUTHORITY_MS = 20 * 365 * DAY_MS;

/** The manager's machine is one, and a server has the real files. */
export interface CertificateFiles {
  readText(file: string): string | null;
  save(file: string, text: string, options: { readonly isPublic: boolean }): void;
  wallMs(): number;
}

export class OwnCertificates {
  private readonly folder: string;

  constructor(
    private readonly files: CertificateFiles,
    clusterFolder: string,
  ) {
    this.folder = join(clusterFolder, TLS_FOLDER);
  }

  /** Issues what is missing, damaged, due, or for other names. The folder must exist. */
  arrange(names: readonly string[], withAddresses: boolean): void {
    const permitted = [tryParseJson(this.read(NAMES_FILE))].flat();
    let authority = this.read(AUTHORITY_FILE);
    if (!this.lasts(authority, SERVER_MS) || !names.every((name) => permitted.includes(name))) {
      authority = this.newAuthority(names);
      this.save(AUTHORITY_FILE, authority);
      this.save(NAMES_FILE, JSON.stringify(names));
    }
    const trusted = parseCertificate(authority);
    if (this.read(CA_FILE) !== String(trusted)) this.save(CA_FILE, String(trusted));
    const wanted = names.filter((name) => withAddresses || isIP(name) === 0);
    const server = this.read(SERVER_FILE);
    const isFit =
      this.lasts(server, SERVER_MS / 2) &&
      parseCertificate(server).verify(trusted.publicKey) &&
      namesIn(server).length === wanted.length &&
      wanted.every((name) => covers(server, name));
    if (!isFit) this.save(SERVER_FILE, signing().signServer(this.claims(wanted), authority));
  }

  /** The key and the certificate to present. Throws if the files are lost. */
  current(): string {
    const server = this.read(SERVER_FILE);
    if (this.lasts(server, SERVER_MS / 2)) return server;
    const renewed = signing().signServer(this.claims(namesIn(server)), this.read(AUTHORITY_FILE));
    // On a full disk, this process still presents it.
    attempt(() => this.save(SERVER_FILE, renewed));
    return renewed;
  }

  /** A key and a certificate with only this one fault. It is never stored. */
  faulty(fault: CertificateFault): string {
    const names = namesIn(this.read(SERVER_FILE));
    const claims = this.claims(fault === 'wrong-name' ? ['other.localhost'] : names);
    const authority =
      fault === 'unknown-authority' ? this.newAuthority(names, 'an unknown') : this.read(AUTHORITY_FILE);
    const past = { fromMs: claims.fromMs - SERVER_MS, untilMs: claims.fromMs };
    return signing().signServer({ ...claims, ...(fault === 'expired' && past) }, authority);
  }

  private newAuthority(names: readonly string[], whose = "conclave's"): string {
    const { fromMs } = this.claims(names);
    // Clients look an authority up by its name, and may trust those of several clusters.
    const commonName = `${whose} authority ${this.files.wallMs()}`;
    return signing().signAuthority({ commonName, names, fromMs, untilMs: fromMs + AUTHORITY_MS });
  }

  /** It begins a day early, for clients whose clocks are behind. */
  private claims(names: readonly string[]): Signing.Claims {
    const fromMs = this.files.wallMs() - DAY_MS;
    return { commonName: 'conclave', names, fromMs, untilMs: fromMs + SERVER_MS };
  }

  private lasts(pair: string, forMs: number): boolean {
    const nowMs = this.files.wallMs();
    try {
      const certificate = parseCertificate(pair);
      const isValid = +certificate.validFromDate <= nowMs && +certificate.validToDate > nowMs + forMs;
      return isValid && certificate.checkPrivateKey(parsePrivateKey(pair));
    } catch {
      return false;
    }
  }

  private read(name: string): string {
    return this.files.readText(join(this.folder, name)) ?? '';
  }

  private save(name: string, text: string): void {
    this.files.save(join(this.folder, name), text, { isPublic: name === CA_FILE });
  }
}

/** Whether a client that connects to this host name or IP address accepts the certificate. */
export function covers(certificate: string, host: string): boolean {
  const parsed = parseCertificate(certificate);
  return (isIP(host) === 0 ? parsed.checkHost(host) : parsed.checkIP(host)) !== undefined;
}

/** Only for conclave's certificates, whose names need no quotes. */
function namesIn(certificate: string): readonly string[] {
  const listed = parseCertificate(certificate).subjectAltName?.split(', ') ?? [];
  return listed.map((name) => name.slice(name.indexOf(':') + 1));
}

function signing(): typeof Signing {
  const file = builtFile('node', 'signing.cjs');
  return createRequire(file)(file);
}
