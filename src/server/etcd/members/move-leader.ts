/** Makes a member the leader of etcd. Only the present leader can do that. */

import { ErrorReply, OK, type Reply } from '../../../base/resp/reply.js';
import { METHODS } from '../../../contracts/etcd/messages.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { transferFailed } from '../error-replies.js';
import { leaderAmong } from './describe-gateway.js';
import type { Members } from './members.js';

export async function moveLeader(
  members: Members,
  client: Pick<EtcdClient, 'askAt'>,
  target: NodeId,
  timeoutMs: number,
): Promise<Reply> {
  await members.ask();
  const id = members.idOf(target);
  if (id === null) return new ErrorReply(`ERR ${target} is not a member of etcd`);
  const leader = leaderAmong(members.reports);
  if (leader === target) return OK;
  const endpoint = members.reports.find(({ name }) => name === leader)?.endpoint;
  if (endpoint === undefined)
    return new ErrorReply('CLUSTERDOWN etcd has no leader that this node can reach; nothing was done');
  const answer = await client.askAt(endpoint, METHODS.moveLeader, { target: id }, timeoutMs);
  return 'type' in answer ? transferFailed(target, answer) : OK;
}
