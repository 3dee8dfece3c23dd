/** The alarms of etcd. Every status holds those of all members; a user who may not read the status has to ask for them. */
import { METHODS, type MemberStatus, NO_SPACE } from '../../../contracts/etcd/messages.js';
import type { EtcdClient } from '../client/etcd-client.js';

const ANSWER_MS_MAX = 2000;

export interface Alarm {
  readonly memberId: bigint;
  readonly name: string;
}

/** They look like `memberID:123 alarm:NOSPACE`. An id of 0 is left out. */
export function alarmsIn({ errors }: MemberStatus): readonly Alarm[] {
  return errors.flatMap((error) => {
    const [, member = 0, name] = /^(?:memberID:(\d+)\s+)?alarm:(\w+)/.exec(error) ?? [];
    return name === undefined ? [] : { memberId: BigInt(member), name };
  });
}

/** Null if etcd does not tell them. etcd writes an entry to its log for each request, so ask seldom. */
export async function listAlarms(client: Pick<EtcdClient, 'ask'>): Promise<readonly Alarm[] | null> {
  const answer = await client.ask(METHODS.alarms, {}, { timeoutMs: ANSWER_MS_MAX });
  if ('type' in answer) return null;
  return answer.alarms.map(({ memberId, type }) => ({
    memberId,
    name: type === NO_SPACE ? 'NOSPACE' : 'CORRUPT',
  }));
}
