/**
 * The authority of a cluster and the certificate that it signs. A start issues them, and whichever process finds the certificate past half
 * of its life renews it. Applications read the authority only once, so it stays whatever becomes of the machine's names and addresses.
 */

import { createRequire } from 'node:module';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { attempt } from '../../base/errors/user-error.js';
import { builtFile } from '../../base/system/built-file.js';
import { parseCertificate, parsePrivateKey } from '../../base/system/late-crypto.js';
import { listed } from '../../base/text/count.js';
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
/** The names that the authority may sign for. Only that of 0.14.0 lists addresses, and any other may sign for all. */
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

export interface CertificateNames {
  /** Those that follow from the settings. */
  readonly chosen: readonly string[];
  /** Those that the machine has at present. No authority is replaced for them. */
  readonly found: readonly string[];
  /** Host names that a later start may choose. */
  readonly foreseen: readonly string[];
}

export class OwnCertificates {
  private readonly folder: string;

  constructor(
    private readonly files: CertificateFiles,
    clusterFolder: string,
  ) {
    this.folder = join(clusterFolder, TLS_FOLDER);
  }

  /** Issues what is missing, damaged, due, or for other names. The folder must exist. Returns what the user must know, if anything. */
  arrange({ chosen, foreseen, found }: CertificateNames, withAddresses: boolean): string | undefined {
    const isNamed = (name: string): boolean => withAddresses || isIP(name) === 0;
    const isKept =
      this.lasts(this.read(AUTHORITY_FILE), SERVER_MS) &&
      chosen.filter(isNamed).every((name) => this.permits(name));
    const isReplaced = !isKept && this.read(CA_FILE) !== '';
    if (!isKept) {
      const hosts = [...new Set([...chosen, ...found, ...foreseen])].filter((name) => isIP(name) === 0);
      this.save(AUTHORITY_FILE, this.newAuthority(hosts));
      this.save(NAMES_FILE, JSON.stringify(hosts));
    }
    this.publishAuthority();
    const names = [...new Set([...chosen, ...found])].filter(isNamed);
    this.arrangeServer(names.filter((name) => this.permits(name)));
    if (isReplaced)
      return 'The cluster has a new authority for TLS. Restart your applications, and replace any copy of $REDIS_CA_FILE.';
    const missing = names.filter((name) => !this.permits(name));
    if (missing.length === 0) return undefined;
    return `The certificate lacks ${listed(missing)}, because applications would reject that under the authority that they have read. For a new authority, delete ${join(this.folder, AUTHORITY_FILE)}, and start again.`;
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

  private arrangeServer(wanted: readonly string[]): void {
    const authority = this.read(AUTHORITY_FILE);
    const server = this.read(SERVER_FILE);
    const isFit =
      this.lasts(server, SERVER_MS / 2) &&
      parseCertificate(server).verify(parseCertificate(authority).publicKey) &&
      namesIn(server).length === wanted.length &&
      wanted.every((name) => covers(server, name));
    if (!isFit) this.save(SERVER_FILE, signing().signServer(this.claims(wanted), authority));
  }

  /** The authority of 0.14.0 is published without its constraints on addresses. With the same name and key, either form accepts the server. */
  private publishAuthority(): void {
    const [authority, published, names] = [this.read(AUTHORITY_FILE), this.read(CA_FILE), this.permitted()];
    const own = parseCertificate(authority);
    if (!names.some(isIP)) {
      if (published !== String(own)) this.save(CA_FILE, String(own));
    } else if (
      published === String(own) ||
      !attempt(() => parseCertificate(published).verify(own.publicKey))
    ) {
      const commonName = own.subject.slice('CN='.length);
      const claims = { commonName, names, fromMs: +own.validFromDate, untilMs: +own.validToDate };
      this.save(
        CA_FILE,
        String(parseCertificate(signing().signAuthority(claims, parsePrivateKey(authority)))),
      );
    }
  }

  private permits(name: string): boolean {
    const names = this.permitted();
    return names.includes(name) || (isIP(name) !== 0 && !names.some(isIP));
  }

  private permitted(): readonly string[] {
    return [tryParseJson(this.read(NAMES_FILE))].flat().filter((name) => typeof name === 'string');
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
  const entries = parseCertificate(certificate).subjectAltName?.split(', ') ?? [];
  return entries.map((name) => name.slice(name.indexOf(':') + 1));
}

function signing(): typeof Signing {
  const file = builtFile('node', 'signing.cjs');
  return createRequire(file)(file);
}
