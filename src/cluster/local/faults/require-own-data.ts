/** Refuses faults that conclave cannot inject, because the nodes leave their data to another program. */

import { UserError } from '../../../base/errors/user-error.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { clusterOption } from '../../api/clusters.js';
import type { ClusterRecord } from '../registry/cluster-record.js';

/** Throws `NOT_SUPPORTED`. */
export function requireOwnData({ engine, name }: ClusterRecord): void {
  if (ENGINES[engine].hasOwnData) return;
  const option = clusterOption(name);
  throw new UserError(
    'NOT_SUPPORTED',
    `The links, disks and clocks of "${name}" are those of ${engine}, which conclave cannot disturb.`,
    `Kill or pause nodes instead, or disturb their clients: conclave node pause leader${option} ; conclave fault client leader cut${option}`,
  );
}
