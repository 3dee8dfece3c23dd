/** Finds the user's certificates that have expired or cannot be used. */
import { readGivenCertificates } from '../../../door/tls/given-certificates.js';
import { readableRecords } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { type Problem, problemOfError } from './findings.js';

export function findBadCertificates(home: Home): readonly Problem[] {
  return readableRecords(home).flatMap((record) => {
    try {
      readGivenCertificates(record, home.machine.wallMs());
      return [];
    } catch (error) {
      return problemOfError(error, record.name);
    }
  });
}
