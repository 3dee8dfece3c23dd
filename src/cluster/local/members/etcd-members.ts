/** Changes the members of etcd in a local cluster, by the JSON interface of etcd itself. */

import { errorMessage, UserError } from '../../../base/errors/user-error.js';
import type { EtcdPlace, MemberList } from '../../../base/process/call-etcd.js';
import { etcdUrlsOf, socketOf } from '../../../contracts/configuration/etcd-sockets.js';
import { clusterOption } from '../../api/clusters.js';
import type { Patience } from '../../api/control.js';
import type { ClusterRecord, MemberAddress } from '../registry/cluster-record.js';
import { etcdMembersOf, peerUrl } from '../registry/etcd-settings.js';
import type { Home } from '../registry/home.js';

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
    const failure = await renew(home, record, id, peerURLs);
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
async function renew(
  home: Home,
  record: ClusterRecord,
  id: string,
  peerURLs: readonly string[],
): Promise<string | null> {
  let failure = 'no other member answers';
  for (const other of etcdMembersOf(record).filter((member) => member.id !== id)) {
    const place = placeOf(home, record, other);
    try {
      const { members = [] } = await home.machine.callEtcd<MemberList>(place, 'cluster/member/list');
      for (const { ID } of members.filter(
        (member) => member.name === id || member.peerURLs.join() === peerURLs.join(),
      )) {
        await home.machine.callEtcd(place, 'cluster/member/remove', { ID });
      }
      await home.machine.callEtcd(place, 'cluster/member/add', { peerURLs });
      return null;
    } catch (error) {
      failure = errorMessage(error);
    }
  }
  return failure;
}

function placeOf(home: Home, record: ClusterRecord, { id }: MemberAddress): EtcdPlace {
  return { folder: home.etcdSocketsFolder(record.name), socket: socketOf(etcdUrlsOf(id).client) };
}
