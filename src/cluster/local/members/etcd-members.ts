/**
 * Changes the members of etcd in a local cluster, by the JSON interface of etcd itself. Its members have no password, and listen on
 * the loopback interface.
 */

import { errorMessage, UserError } from '../../../base/errors/user-error.js';
import { clusterOption } from '../../api/clusters.js';
import type { Patience } from '../../api/control.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import { clientUrl, etcdMembersOf, peerUrl } from '../registry/etcd-settings.js';
import type { Home } from '../registry/home.js';

/** etcd answers a change of its members only once that is committed. */
const CHANGE_MS_MAX = 5000;

interface EtcdMember {
  readonly ID: string;
  readonly peerURLs: readonly string[];
}

/**
 * Removes the node's member and adds a new one at the same address: etcd must not mistake a member without data for one that
 * still has what it acknowledged. The others need a majority. Repeats what etcd refuses for the moment.
 */
export async function renewEtcdMember(
  home: Home,
  record: ClusterRecord,
  id: string,
  options: Patience,
): Promise<void> {
  const peerURLs = record.members.filter((member) => member.id === id).map(peerUrl);
  await home.machine.poll(options, async (deadline) => {
    const failure = await renew(record, id, peerURLs);
    if (failure === null) return true;
    if (deadline.isOver) {
      throw new UserError(
        'CHANGE_REFUSED',
        `etcd refused to replace the member of ${id}: ${failure}.`,
        `See: conclave status${clusterOption(record)}`,
      );
    }
    return undefined;
  });
}

/** Null if it is done, else why not. */
async function renew(record: ClusterRecord, id: string, peerURLs: readonly string[]): Promise<string | null> {
  const others = etcdMembersOf(record)
    .filter((member) => member.id !== id)
    .map(clientUrl);
  let failure = 'no other member answers';
  for (const url of others) {
    try {
      const { members = [] } = (await call(url, 'list', {})) as { readonly members?: readonly EtcdMember[] };
      for (const { ID } of members.filter((member) => member.peerURLs.join() === peerURLs.join())) {
        await call(url, 'remove', { ID });
      }
      await call(url, 'add', { peerURLs });
      return null;
    } catch (error) {
      failure = errorMessage(error);
    }
  }
  return failure;
}

/** Rejects with the error of etcd, or because it does not answer. */
async function call(url: string, action: string, request: object): Promise<unknown> {
  const response = await fetch(`${url}/v3/cluster/member/${action}`, {
    method: 'POST',
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(CHANGE_MS_MAX),
  });
  const answer = (await response.json()) as { readonly error?: string; readonly message?: string };
  if (response.ok) return answer;
  // Since etcd 3.6, the text is only in `message`.
  throw new Error(answer.message ?? answer.error ?? `status ${response.status}`);
}
