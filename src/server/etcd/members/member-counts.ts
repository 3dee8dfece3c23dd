/** Counts for WAIT the followers of a local etcd that show the writes to reads. A member has an entry in its log before it applies it. */

import { METHODS } from '../../../contracts/etcd/messages.js';
import type { CountGoal, ReplicaCount } from '../../replica/contract/engine.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { ANSWER_MS_MAX } from './member-status.js';

export function countMembers(client: EtcdClient, goal: CountGoal): ReplicaCount {
  /** The endpoints that are being asked, or that show the writes. */
  const members = new Set<string>();
  /** It covers every write that was answered before the count began; 0 until a majority has confirmed it. */
  let revision = 0;
  /** One of the members that show the writes may be the leader. */
  let count = -1;
  const ask = async (endpoint: string): Promise<void> => {
    members.add(endpoint);
    if (revision === 0) {
      const read = await client.ask(METHODS.range, { key: client.checkedKey }, { timeoutMs: ANSWER_MS_MAX });
      if (!('type' in read)) revision ||= read.header?.revision ?? 0;
    }
    const status = await client.askAt(endpoint, METHODS.status, {}, ANSWER_MS_MAX);
    if ('type' in status || revision === 0 || (status.header?.revision ?? 0) < revision)
      members.delete(endpoint);
    else count += 1;
  };
  return {
    now: () => {
      for (const { connection } of client.endpoints.all)
        if (!members.has(connection.endpoint)) void ask(connection.endpoint);
      return Math.max(0, count);
    },
    isConfirmed: () => count >= goal.readable,
    end: () => undefined,
  };
}
