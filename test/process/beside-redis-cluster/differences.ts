/** Every intended difference between the replies of Redis Cluster and those of conclave. All others are bugs. */

export interface Difference {
  /** The lines where it may occur. */
  readonly line: RegExp;
  /** Words of `docs/internals/redis-compatibility.md` that give the reason. Null if two runs of Redis differ in this too. */
  readonly manual: string | null;
  /** Removes the difference from a reply of either side. */
  without(reply: string): string;
}

const sorted = (parts: readonly string[]): string =>
  parts
    .map((part) => part.trim())
    .sort()
    .join(' ');
const withoutOffsets = (reply: string): string => reply.replace(/(?<=offset[:=]|offset :)\d+/g, '');

/** The fields of INFO and CLUSTER INFO that clients go by. */
const STATE_FIELD =
  /^(\S*#|(=txt:|\$)?cluster_(state|slots_|known|size|\w+epoch)|role|connected_slaves|slave\d|master_(host|port|link_status|sync|failover)|slave_(read_only|repl))/;

export const DIFFERENCES: readonly Difference[] = [
  {
    line: /^(KEYS|SCAN|CLUSTER GETKEYSINSLOT) /,
    manual: null,
    without: (reply) => sorted(reply.split(' ')),
  },
  {
    line: /^ROLE$/,
    manual: null,
    without: (reply) => sorted(reply.replace(/ [:$]\d+(?= |$)/g, '').split('*3')),
  },
  {
    line: /^CLUSTER (NODES|REPLICAS)/,
    manual: null,
    without: (reply) =>
      sorted(reply.replace(/ \d+ \d+ \d+(?= (dis)?connected)/g, '').split(/\$?(?=<n\d+> 127)/)),
  },
  {
    line: /^CLUSTER (SLOTS|SHARDS)$/,
    manual: null,
    without: (reply) =>
      sorted(
        withoutOffsets(reply)
          .split(/(?=\*\d :\d+ :\d+ \*4|[*%]\d \$slots)/)
          .map((group) => group.split(/(?=\*4 \$127|[*%]\d+ \$id)/))
          .map(([slots, master, ...replicas]) => `${slots}${master?.trim() ?? ''} ${sorted(replicas)}`),
      ),
  },
  {
    line: /^(INFO replication|CLUSTER INFO)$/,
    manual: 'lack the counters of a cluster bus and of a replication stream',
    without: (reply) => {
      const fields = withoutOffsets(reply).split(' ');
      const kept = fields.filter((field) => STATE_FIELD.test(field));
      return sorted(kept.map((field) => field.replace(/(?<=epoch:|^slave)\d+|,lag=.*/g, '')));
    },
  },
  {
    line: /^INFO keyspace$/,
    manual: null,
    without: (reply) => reply.replace(/,avg_ttl=.*/, ''),
  },
  {
    line: /^CLUSTER (NODES|REPLICAS)/,
    manual: null,
    // Redis calls a dead node connected whenever it is trying to reach it again.
    without: (reply) => reply.replace(/(?<=,fail \S+) (dis)?connected/g, ''),
  },
  {
    line: /^CLUSTER NODES$/,
    manual: 'stays a replica, because it keeps its vote',
    without: (reply) => reply.replace(/(master|slave),fail \S+/g, 'fail'),
  },
  {
    line: /^WAIT /,
    manual: null,
    without: (reply) => reply.replace(/^:\d+$/, 'a count'),
  },
  {
    line: /^HELLO/,
    manual: null,
    without: (reply) => reply.replace(/(\$version|\$id) \S+|\$modules.*/g, '$1'),
  },
  {
    line: /^SELECT 1$/,
    manual: 'as in Valkey 9',
    without: (reply) => reply.replace('-ERR SELECT is not allowed in cluster mode', '+OK'),
  },
];
