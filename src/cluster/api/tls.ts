/** The settings for TLS, which depend on each other. */
import { usageError } from '../../base/errors/user-error.js';
import type { TlsSettings } from '../../contracts/settings/cluster-settings.js';
import { CLUSTER_SETTINGS, type ClusterSettings } from '../../contracts/settings/cluster-settings.js';

const FILE_KEYS = ['tls-cert-file', 'tls-key-file', 'tls-ca-cert-file'] as const;
export const TLS_KEYS = ['tls', ...FILE_KEYS, 'tls-ip-addresses'] as const;
export const TLS_FIELDS = TLS_KEYS.map((key) => CLUSTER_SETTINGS[key].field);

/** How applications reach a cluster with TLS. */
export interface TlsAddress {
  /** The certificate names `localhost`, and not the address of the cluster. */
  readonly needsLocalhost: boolean;
  /** The authority to trust. Left out if the certificate is the user's own. */
  readonly caFile?: string | undefined;
}

/**
 * What a cluster has after these choices. Each of the files turns TLS on, and turning it off forgets them. Every field is present, so that
 * the result replaces all earlier ones when it is spread. Throws usage errors.
 */
export function tlsAfter(before: TlsSettings, chosen: ClusterSettings): TlsSettings {
  const { tls, 'tls-ca-cert-file': authority, 'tls-cert-file': certificate, 'tls-key-file': key } = chosen;
  if ((certificate === undefined) !== (key === undefined))
    throw usageError(
      'USAGE',
      'Your own certificate needs both --tls-cert-file and --tls-key-file.',
      'One file that has both can be given twice.',
    );
  const isAsked =
    certificate !== undefined || authority !== undefined || chosen['tls-ip-addresses'] === false;
  const kept = (tls ?? (isAsked || before.tls)) ? before : null;
  const after: TlsSettings = {
    tls: kept ? true : undefined,
    tlsCertFile: kept ? (certificate ?? kept.tlsCertFile) : undefined,
    tlsKeyFile: kept ? (key ?? kept.tlsKeyFile) : undefined,
    tlsCaCertFile: kept ? (authority ?? kept.tlsCaCertFile) : undefined,
    tlsIpAddresses: kept && (chosen['tls-ip-addresses'] ?? kept.tlsIpAddresses) === false ? false : undefined,
  };
  if (after.tlsCertFile !== undefined && after.tlsIpAddresses === false)
    throw usageError(
      'USAGE',
      "--no-tls-ip-addresses changes conclave's certificate, but the cluster would present your own.",
      'Use only one of the two. A start with --no-tls forgets both.',
    );
  return after;
}

export function schemeOf(hasTls: unknown): 'redis' | 'rediss' {
  return hasTls ? 'rediss' : 'redis';
}

/**
 * A client that rejects the certificate may end before a busy node has seen its connection close. Once the nodes have answered a later
 * request, they have reported that.
 */
export async function awaitMistakes(cluster: {
  readonly tls?: TlsAddress | undefined;
  describe(): Promise<unknown>;
}): Promise<void> {
  // A note is not worth an error.
  if (cluster.tls !== undefined) await cluster.describe().catch(() => undefined);
}
