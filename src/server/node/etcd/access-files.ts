/** The password and the certificates of a gateway, from files that may be renewed while it runs. */
import { statSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { errorMessage } from '../../../base/errors/user-error.js';
import { readPasswordFile } from '../../../base/input/password-file.js';
import type { EtcdAccess as NamedFiles } from '../../../contracts/configuration/configuration.js';
import type { Certificates, EtcdAccess } from '../../etcd/client/access.js';
import { FatalError } from '../process/fatal-error.js';
import { readNeeded, saveLines, unreadable } from './gateway-files.js';

/** Permissions of the group and of others. */
const NOT_THE_OWNER = 0o077;

export class AccessFiles implements EtcdAccess {
  readonly endpoints: readonly string[];
  readonly prefix: string;
  readonly user: string | null;
  password: string | null;
  certificates: Certificates;
  fileProblem: string | null = null;

  /** Throws a `FatalError` that names the file if one cannot be used. */
  constructor(private readonly files: NamedFiles) {
    this.endpoints = files.endpoints;
    this.prefix = files.prefix;
    this.user = files.user;
    this.password = files.passwordFile === null ? null : readPrivatePassword(files.passwordFile);
    this.certificates = readCertificates(files, {});
  }

  /** A certificate and its key are not replaced at the same instant, so the last usable ones stay until both fit. */
  renewCertificates(): void {
    try {
      this.certificates = readCertificates(this.files, this.certificates);
      this.fileProblem = null;
    } catch (error) {
      this.fileProblem = errorMessage(error);
    }
  }

  /** `passwordFile` is conclave's private copy of the user's file. This reads the original again, and updates the copy. */
  renewPassword(): void {
    const { passwordFile, passwordSource } = this.files;
    if (passwordFile === null) return;
    const source = passwordSource ?? passwordFile;
    try {
      // Reading a pipe would block the gateway.
      if (!statSync(source).isFile()) return;
      const password = readPasswordFile(source);
      if (password === this.password) return;
      this.password = password;
      saveLines(passwordFile, [password]);
    } catch {
      // The user may have deleted the file. The rejection by etcd is reported in any case.
    }
  }
}

/** Returns `known` itself if the files have not changed. */
function readCertificates(
  { caFile, certificateFile, keyFile }: NamedFiles,
  known: Certificates,
): Certificates {
  const files = [caFile, certificateFile, keyFile];
  const [ca, cert, key] = files.map((file) => (file === null ? null : readNeeded(file)));
  const certificates = { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) };
  if (isDeepStrictEqual(certificates, known)) return known;
  try {
    if (ca?.length === 0) throw new Error(`${caFile} is empty`);
    createSecureContext(certificates);
  } catch (error) {
    const names = files.filter((file) => file !== null).join(', ');
    const reason = errorMessage(error);
    throw new FatalError(
      'BAD_CONFIGURATION',
      `Cannot use ${names} to connect to etcd: ${reason}. Each file must be in PEM format, and the key must belong to the certificate.`,
    );
  }
  return certificates;
}

function readPrivatePassword(file: string): string {
  try {
    if ((statSync(file).mode & NOT_THE_OWNER) === 0) return readPasswordFile(file);
  } catch (error) {
    throw unreadable(file, error);
  }
  throw new FatalError(
    'BAD_CONFIGURATION',
    `Other users may read the password for etcd in ${file}. Run: chmod 600 ${file}`,
  );
}
