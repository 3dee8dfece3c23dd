/** Makes a member the leader of etcd. Only the present leader can do that. */

import { ErrorReply, OK } from '../../../base/resp/reply.js';
import { METHODS } from '../../../contracts/etcd/messages.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Answer } from '../../replica/contract/engine.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { transferFailed } from '../error-replies.js';
import { leaderAmong } from './describe-gateway.js';
import type { Members } from './members.js';

export function moveLeader(
  members: Members,
  client: Pick<EtcdClient, 'callAt'>,
  target: NodeId,
  timeoutMs: number,
  answer: Answer,
): void {
  members.ask(() => {
    const id = members.idOf(target);
    const leader = leaderAmong(members.reports);
    const endpoint = members.reports.find(({ name }) => name === leader)?.endpoint;
    if (id === null) answer(new ErrorReply(`ERR ${target} is not a member of etcd`));
    else if (leader === target) answer(OK);
    else if (endpoint === undefined) {
      answer(new ErrorReply('CLUSTERDOWN etcd has no leader that this node can reach; nothing was done'));
    } else {
      client.callAt(
        endpoint,
        METHODS.moveLeader,
        { target: id },
        timeoutMs,
        () => answer(OK),
        (failure) => answer(transferFailed(target, failure)),
      );
    }
  });
}
