/** The certificate that a server presents now. It follows the files, so a renewal needs no restart. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SecureContextOptions } from 'node:tls';
import { attempt, errorMessage } from '../../base/errors/user-error.js';
import { FileChanges } from '../../base/system/file-changes.js';
import { replaceFile } from '../../base/system/replace-file.js';
import type { CertificateFault } from '../../contracts/faults/certificate-rule.js';
import type { TlsSettings } from '../../contracts/settings/cluster-settings.js';
import { type GivenCertificates, readGivenCertificates } from './given-certificates.js';
import { type CertificateFiles, OwnCertificates, SERVER_FILE, TLS_FOLDER } from './own-certificates.js';

/** Files that have not changed are read again this often, since a certificate may have become due or valid. */
const READ_MS = 60_000;
/** While files are new, nothing shows whether they have changed again. Reading them for each handshake would double its cost. */
const SETTLE_MS = 100;

const REAL_FILES: CertificateFiles = {
  readText: (file) => readFileSync(file, 'utf8'),
  save: (file, text) => replaceFile(file, text, { mode: 0o600, keepsOwner: true }),
  wallMs: () => Date.now(),
};

export class PresentedCertificate {
  private readonly own: OwnCertificates;
  private readonly changes: FileChanges;
  /** Without a certificate, only conclave's own programs can connect. */
  private options: SecureContextOptions = {};
  private given: GivenCertificates | undefined;
  private fault: CertificateFault | undefined;
  private readMs = Number.NEGATIVE_INFINITY;
  private problem = '';

  constructor(
    private readonly settings: TlsSettings,
    clusterFolder: string,
    private readonly log: (message: string) => void,
  ) {
    const {
      tlsCaCertFile,
      tlsCertFile = join(clusterFolder, TLS_FOLDER, SERVER_FILE),
      tlsKeyFile,
    } = settings;
    this.own = new OwnCertificates(REAL_FILES, clusterFolder);
    this.changes = new FileChanges([tlsCertFile, tlsKeyFile ?? [], tlsCaCertFile ?? []].flat());
    // The files may be spoiled before the first client comes.
    this.given = attempt(() => readGivenCertificates(settings, Date.now()));
  }

  /** Returns the same object until something changes. Files that do not fit, as in the midst of a renewal, leave the earlier ones in force. */
  now(fault: CertificateFault | undefined): SecureContextOptions {
    const ageMs = Math.abs(Date.now() - this.readMs);
    const isRecent = ageMs < SETTLE_MS && this.problem === '';
    if (fault === this.fault && (isRecent || (!this.changes.mayHaveChanged() && ageMs < READ_MS)))
      return this.options;
    this.readMs = Date.now();
    this.fault = fault;
    const former = this.problem;
    this.problem = '';
    this.reporting(former, () => {
      this.given = readGivenCertificates(this.settings, this.readMs);
    });
    this.reporting(former, () => {
      const { given } = this;
      if (given === undefined) return;
      const pair = fault === undefined ? (given.cert ?? this.own.current()) : this.own.faulty(fault);
      const options = { ...given, cert: pair, key: fault === undefined ? (given.key ?? pair) : pair };
      if (JSON.stringify(options) !== JSON.stringify(this.options)) this.options = options;
    });
    return this.options;
  }

  private reporting(former: string, step: () => void): void {
    try {
      step();
    } catch (error) {
      if (this.problem !== '') return;
      this.problem = errorMessage(error);
      if (this.problem !== former && Object(error).code !== 'ENOENT')
        this.log(`cannot use a new certificate: ${this.problem}`);
    }
  }
}
