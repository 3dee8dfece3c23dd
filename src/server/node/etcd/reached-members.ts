/** A gateway has no peers, so it reports the members of etcd in their place. */
import type { ProcessReport } from '../../../contracts/report/process-report.js';
import type { Engine } from '../../replica/contract/engine.js';

/** The other members of etcd, as a gateway reaches them; null for a node with peers of its own. */
export function reachedMembers(engine: Engine): ProcessReport['peers'] | null {
  if (engine.kind !== 'etcd') return null;
  const { etcdMembers, id } = engine.status();
  return etcdMembers
    .filter(({ name }) => name !== id)
    .map(({ name, reachable }) => ({ id: name, connected: reachable, sending: 'ok', receiving: 'ok' }));
}
