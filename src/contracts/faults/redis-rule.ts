/** The failures of Redis that nodes imitate for the connections of applications. */

export type RedisRule =
  /** The connections that were open when it began are left with a replica, or are closed. The master knows no scripts. */
  | { readonly type: 'failover'; readonly closes: boolean }
  /** Commands that need data get LOADING. `closes`: the connections that were open when it began are closed. */
  | { readonly type: 'loading'; readonly forMs: number; readonly closes: boolean }
  /** A connection closes instead of getting UNKNOWNOUTCOME. */
  | { readonly type: 'close-unknown' };

/** As shown in the status of a node. */
export function describeRedisRule({ type }: RedisRule): string {
  switch (type) {
    case 'failover':
      return 'clients have had a failover';
    case 'loading':
      return 'clients get LOADING';
    case 'close-unknown':
      return 'clients are closed if an outcome is unknown';
  }
}

/**
 * An eviction is a PEXPIREAT with this time, long before 1970. Every engine deletes the key for it, and keyspace
 * notifications recognize it.
 */
export const EVICTION_TIME = '-435610346356';
