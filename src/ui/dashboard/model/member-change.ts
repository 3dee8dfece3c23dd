/** Which nodes have joined or left between two lists of members. */
import { listed } from '../../../base/text/count.js';

export interface MemberChange {
  readonly joined: readonly string[];
  readonly left: readonly string[];
}

export function memberChangeBetween(before: readonly string[], after: readonly string[]): MemberChange {
  return {
    joined: after.filter((id) => !before.includes(id)),
    left: before.filter((id) => !after.includes(id)),
  };
}

/** Such as `n4 joined, n2 left`. */
export function memberChangeText({ joined, left }: MemberChange): string {
  const clause = (ids: readonly string[], verb: string): readonly string[] =>
    ids.length === 0 ? [] : [`${listed(ids)} ${verb}`];
  return [...clause(joined, 'joined'), ...clause(left, 'left')].join(', ');
}
