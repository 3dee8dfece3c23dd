/** The command that attaches a cluster again, with another user or password. */
import { shellWord } from '../../../base/text/shell-word.js';
import { clusterOption } from '../../api/clusters.js';
import { PREFIX } from '../processes/etcd-settings.js';
import type { ClusterRecord } from './cluster-record.js';

/** Null for clusters that are not attached. Words in capitals are for the reader to fill in. */
export function attachCommand({ attached, name }: ClusterRecord): string | null {
  if (attached === undefined) return null;
  const { caFile, certificateFile, endpoints, keyFile, prefix, user } = attached.access;
  const options: readonly (readonly [flag: string, value: string | null])[] = [
    ['--etcd', endpoints.join()],
    ['--cacert', caFile],
    ['--cert', certificateFile],
    ['--key', keyFile],
    ['--prefix', prefix === PREFIX ? null : prefix],
    ['--user', user ?? 'USER'],
  ];
  return [
    'conclave attach',
    ...options.flatMap(([flag, value]) => (value === null ? [] : [flag, shellWord(value)])),
    '--password-file FILE',
    ...(attached.isGatewayKept ? ['--gateway'] : []),
  ]
    .join(' ')
    .concat(clusterOption(name));
}
