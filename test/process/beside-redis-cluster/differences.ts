/** Every intended difference between the replies of Redis Cluster and those of conclave. All others are bugs. */

export interface Difference {
  /** The lines where it may occur. */
  readonly line: RegExp;
  /** Words of `docs/internals/redis-compatibility.md` that give the reason. Null if two runs of Redis differ in this too. */
  readonly manual: string | null;
  /** Removes the difference from a reply of either side. */
  without(reply: string): string;
}

export const DIFFERENCES: readonly Difference[] = [
  {
    line: /^(KEYS|SCAN) /,
    manual: null,
    without: (reply) => reply.split(' ').sort().join(' '),
  },
];
