/** Starts the process that computes the past of a cluster, and passes questions to it. */
import type { Backend } from '../../../api/backend.js';
import { type Past, type PastOptions, requirePast } from '../../../api/past.js';
import type { ClusterRecord } from '../../registry/cluster-record.js';
import type { Home } from '../../registry/home.js';

export async function openPast(
  _home: Home,
  _record: () => ClusterRecord,
  backend: Backend,
  _options: PastOptions,
): Promise<Past> {
  requirePast(backend);
  throw new Error('The past cannot be read yet.');
}
