/** Checks that an etcd member can be reached with the files that the user has named. */

import { readFileSync } from 'node:fs';
import { errorMessage, usageError } from '../../../base/errors/user-error.js';
import { probeEtcd } from '../../../base/system/probe-etcd.js';
import type { EtcdAccess } from '../../../contracts/configuration/configuration.js';

/** Like `probeEtcd`. Throws a usage error if a file cannot be read or contains no certificate or key. */
export function checkEndpoint(
  endpoint: string,
  access: EtcdAccess,
  timeoutMs: number,
): Promise<string | null> {
  if (new URL(endpoint).protocol !== 'https:') return probeEtcd(endpoint, {}, timeoutMs);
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
    return probeEtcd(endpoint, files, timeoutMs);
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
