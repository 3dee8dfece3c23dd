/** Which other members this node can send to. A connected node that is not a member replicates and decides nothing. */
import type { MemberAddress } from '../../../../protocols/consensus/types.js';
import type { NodeInformation } from '../context/server-context.js';

export function connectedMembers(information: NodeInformation): readonly MemberAddress[] {
  const connected = information.peers().filter((peer) => peer.connected);
  return information.members().filter(({ id }) => connected.some((peer) => peer.id === id));
}
