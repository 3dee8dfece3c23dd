/** The password that clients of a cluster need. */
import { type LinkTarget, linkTlsOf } from '../../../base/host/link.js';
import type { ClusterRecord } from './cluster-record.js';

/** As a client sends it, one character per byte; null if the cluster has no password. */
export function clientPassword({ password }: ClusterRecord): string | null {
  return password ? Buffer.from(password, 'utf8').toString('latin1') : null;
}

/** What a tool gets in with; see `ConnectOptions`. */
export function credentialsOf(record: ClusterRecord): {
  password: string | null;
  secret: string;
  tls: LinkTarget['tls'];
} {
  return { password: clientPassword(record), secret: record.clusterSecret, tls: linkTlsOf(record) };
}
