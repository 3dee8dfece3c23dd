/** Files keep the roles apart from the members, as the names of the learners and of the proxy. Only this file knows that. */

import type { MemberRole } from '../../api/backend.js';

interface Named {
  readonly id: string;
}

export interface StoredRoles {
  /** The members without a vote, including the proxy. */
  readonly learners?: readonly string[];
  readonly proxy?: string | undefined;
}

export function withRoles<Stored extends Named>(
  members: readonly Stored[],
  { learners = [], proxy }: StoredRoles,
): readonly (Stored & { readonly role: MemberRole })[] {
  return members.map((member) => ({
    ...member,
    role: member.id === proxy ? 'proxy' : learners.includes(member.id) ? 'learner' : 'voter',
  }));
}

export function storedMembers<Member extends Named & { readonly role: MemberRole }>(
  members: readonly Member[],
): Required<StoredRoles> & { readonly members: readonly Omit<Member, 'role'>[] } {
  return {
    members: members.map(({ role: _, ...member }) => member),
    learners: members.filter(({ role }) => role !== 'voter').map(({ id }) => id),
    proxy: members.find(({ role }) => role === 'proxy')?.id,
  };
}
