/**
 * Every intended difference between the replies of Redis 8 and Valkey 9 and those of a node, with its reason. All others
 * are bugs.
 */
import { comparableCommands } from './command-info.js';

export interface Answers {
  /** The title of the script. */
  readonly title: string;
  /** The line of the script. */
  readonly line: string;
  /** The reply of Redis or of Valkey. */
  readonly redis: string;
  readonly conclave: string;
}

export interface IntendedDifference {
  /** The script lines where it may occur. */
  readonly line: RegExp;
  /** The titles of the only scripts where it may occur. */
  readonly title?: RegExp;
  readonly why: string;
  /** Removes the difference from a reply, after which both replies must be equal. */
  readonly without?: (answer: string) => string;
  /** The reply of a node, if it is completely different from that of Redis. */
  readonly conclave?: RegExp;
  /** The reply of Redis, if only some of its replies may differ. */
  readonly redis?: RegExp;
  /** How far apart two integer replies may be. */
  readonly tolerance?: number;
  /** The node would have other data afterwards, so a random script loses the line if `line` and `redis` match. */
  readonly divertsData?: true;
  /** It depends on timing, so it may not occur. */
  readonly isRare?: true;
}

const NO_CLUSTER = /^-ERR This instance has cluster support disabled\r\n$/;
const POSITIVE = /^:[1-9]\d*\r\n$/;
/** The fields of CLIENT LIST that identify a connection, or measure time or buffers. */
const VARYING_CLIENT_FIELDS =
  /\b(id|l?addr|fd|age|idle|qbuf(-free)?|(argv|multi|tot)-mem|rbs|rbp|obl|oll|omem|events)=\S*/g;

export const INTENDED_DIFFERENCES: readonly IntendedDifference[] = [
  {
    line: /^(KEYS|SCAN|COMMAND LIST) /,
    why: 'keys are listed in the order of their hashes, which is the same on all nodes, and commands in a fixed order',
    without: (answer) => answer.split('\r\n').sort().join('\r\n'),
  },
  {
    line: /^CONFIG GET /,
    why: 'settings are listed in a fixed order, and by Redis in one that changes with each start',
    isRare: true,
    conclave: /^[*%]/,
    without: (answer) => answer.charAt(0) + settingsIn(answer).join(),
  },
  {
    line: /^SCAN 0( COUNT 1)?$/,
    why: 'a cursor is a hash, and a page has exactly COUNT keys',
    conclave: /^\*2\r\n\$\d+\r\n\d+\r\n\*(1|10)\r\n/,
  },
  {
    line: /^(TIME|CLIENT ID|COMMAND COUNT)$/,
    why: 'the number is different on each server',
    without: withoutNumbers,
  },
  {
    line: /^(HELLO( |$)|EXEC$)/,
    why: 'a follower is the replica of a cluster, numbers its connections itself, and has its own version and no modules',
    without: asReplica,
  },
  {
    line: /^EXEC$/,
    title: /^HELLO inside MULTI changes the protocol version$/,
    why: 'if HELLO changes the protocol inside MULTI, the whole reply of EXEC uses the new one',
    without: (answer) => asReplica(answer).replace(/(%7|\*14)\r\n/g, ''),
  },
  {
    line: /^(WAIT |EXEC$)/,
    title: /^WAIT/,
    why: 'up to two followers have replicated the write',
    without: (answer) => answer.replace(/:[0-2]\r\n/g, ':\r\n'),
  },
  {
    line: /^(ASKING|READONLY|READWRITE)$/,
    redis: NO_CLUSTER,
    why: 'a node is part of a cluster, where these commands are allowed',
    conclave: /^\+OK\r\n$/,
  },
  {
    line: /^CLUSTER (INFO|MYID|KEYSLOT a)$/,
    why: 'a node is part of a cluster, where these commands are supported',
    redis: NO_CLUSTER,
    conclave: /^([$=]\d+\r\n(txt:)?cluster_state:ok\r\n|\$40\r\n[0-9a-f]{40}\r\n$|:15495\r\n$)/,
  },
  {
    line: /^[A-Z]+ HELP$/,
    redis: /^\*\d+\r\n\+[A-Z]+ <subcommand> /,
    why: 'HELP lists the supported subcommands with our own descriptions',
    conclave: /^\*\d+\r\n\+[A-Z]+ <subcommand> /,
  },
  {
    line: /^(ACL (CAT|GETUSER|LIST)|BGREWRITEAOF|BGSAVE|DEBUG|LASTSAVE|LOLWUT|MEMORY PURGE|REPLICAOF)( |$)/,
    why: 'the command is not supported; the error is that of Redis for unknown commands',
    conclave: /^-ERR unknown (sub)?command '/,
  },
  {
    line: /^SAVE$/,
    why: 'every acknowledged write is already on disk',
    conclave: /^-NOTSUPPORTED SAVE /,
  },
  {
    line: /^(\d: )?CLIENT (LIST|INFO)/,
    why: 'ids, addresses, times and the sizes of buffers differ, and each rival has fields of its own',
    without: (answer) =>
      answer
        .replace(/^([$=])\d+/, '$1')
        .replace(VARYING_CLIENT_FIELDS, '$1=')
        .replace(/ (capa|tot-net-in|tot-net-out|tot-cmds)=\S*/g, ''),
  },
  {
    line: /^COMMAND INFO /,
    why: 'key specifications have no notes, and only the supported subcommands are listed, in a fixed order',
    without: comparableCommands,
  },
  {
    line: /^(WAIT 0|CLIENT PAUSE) 9223372036854775807|^EXEC$/,
    title: /WAIT|PAUSE/,
    why: 'a timeout may have any length, as in earlier releases',
    redis: /-ERR timeout is out of range/,
    conclave: /^(\+OK|:\d|\*2\r\n:\d\r\n:\d)\r\n$/,
  },
  {
    line: /^CONFIG GET maxmemory maxmemory(-policy)?$/,
    why: 'memory is limited by default',
    without: (answer) =>
      answer.charAt(0) +
      settingsIn(answer)
        .join()
        .replace(/maxmemory=\d+/, ''),
    conclave: /maxmemory\r\n\$\d+\r\n[1-9]\d+\r\n/,
  },
  {
    line: /^CONFIG GET (appendonly|proto-max-bulk-len)$/,
    why: 'the values are those of conclave: every write is synced, and a value may have up to 16 MiB',
    without: (answer) => answer.replace(/\$\d+\r\n(yes|no|\d+)\r\n/g, ''),
    conclave: /\r\n(yes|16777216)\r\n$/,
  },
  {
    line: /^SET(RANGE|BIT) k \d{8,9} /,
    redis: /^:/,
    why: 'a value may have up to 16 MiB, not 512',
    conclave:
      /^-ERR (string exceeds maximum allowed size \(proto-max-bulk-len\)|bit offset is not an integer or out of range)\r\n$/,
  },
  {
    line: /^CONFIG SET databases 16$/,
    why: 'setting the current value succeeds, also where Redis allows no change',
    conclave: /^\+OK\r\n$/,
  },
  {
    line: /^LATENCY DOCTOR$/,
    why: 'the advice names the tools of conclave',
    conclave: /conclave trace/,
  },
  {
    line: /^(INFO keyspace|EXEC$)/i,
    redis: /# Keyspace/,
    why: 'conclave computes the average time to live on request, Redis only periodically, and the rivals disagree on what follows',
    without: (answer) =>
      answer.replace(/avg_ttl=.*/g, 'avg_ttl=').replace(/^([$=])\d+(?=\r\n.*# Keyspace)/m, '$1'),
  },
  {
    line: /^PEXPIRETIME k$/,
    why: 'times after the year 287396 are rounded to the nearest double',
    conclave: /^:\d{16,}\r\n$/,
    tolerance: 0,
  },
  {
    line: /^OBJECT IDLETIME /,
    why: 'idle times of keys are not tracked',
    isRare: true,
    redis: POSITIVE,
    conclave: /^:0\r\n$/,
  },
  {
    line: /^TTL \w$/,
    why: 'the two servers do not receive the command at the same moment',
    isRare: true,
    redis: POSITIVE,
    conclave: POSITIVE,
    tolerance: 10,
  },
  {
    line: /^\(after the last line\)$/,
    title: /^WAIT by a client that disconnects$/,
    why: 'a client that closes only its own side still receives replies',
    conclave: /^:\d+\r\n<closed>$/,
  },
  {
    line: /^raw: (POST|Host:) /,
    redis: /^<closed>$/,
    why: 'the reply to an HTTP request explains why the connection is closed',
    conclave: /^-ERR Protocol error: this port speaks RESP, not HTTP\r\n$/,
  },
  {
    line: /^SCAN (""|-1|"\\x00")/,
    why: 'an empty or negative cursor is accepted, as in earlier releases',
    redis: /^-ERR invalid cursor/,
    conclave: /^\*2/,
  },
  {
    line: /^SORT spaced$/,
    why: 'a number may be empty, begin with spaces or end at a zero byte, as in earlier releases',
    conclave: /^\*5\r\n\$0\r\n.*2.*3.* 7.*8/s,
  },
  {
    line: /^SCAN " 0"$/,
    why: 'a cursor cannot begin with a space',
    conclave: /^-ERR invalid cursor/,
  },
];

/** The intended difference that explains two different replies, or null. */
export function intendedDifference(
  { title, line, redis, conclave }: Answers,
  further: readonly IntendedDifference[],
): IntendedDifference | null {
  return (
    [...further, ...INTENDED_DIFFERENCES].find((intended) => {
      if (!intended.line.test(line) || intended.title?.test(title) === false) return false;
      if (intended.redis?.test(redis) === false || intended.conclave?.test(conclave) === false) return false;
      const { tolerance, without } = intended;
      const isNear =
        tolerance === undefined || Math.abs(Number(redis.slice(1)) - Number(conclave.slice(1))) <= tolerance;
      return isNear && without?.(redis) === without?.(conclave);
    }) ?? null
  );
}

/** Removes the version, the id, the mode, the role and the modules from replies to HELLO. */
function asReplica(answer: string): string {
  return answer
    .replace(/version\r\n\$\d+\r\n[\d.]+/g, '')
    .replace(/modules\r\n\*(0|1.*?args\r\n\*0)/gs, '')
    .replace(
      /id\r\n:\d+\r\n\$4\r\nmode\r\n\$\d+\r\n(standalone|cluster)\r\n\$4\r\nrole\r\n\$\d\r\n(master|replica)\r\n/g,
      '',
    );
}

/** The reply to CONFIG GET as `name=value`, sorted. */
function settingsIn(answer: string): readonly string[] {
  const pairs = answer.matchAll(/\$\d+\r\n(.*)\r\n\$\d+\r\n(.*)\r\n/g);
  return Array.from(pairs, ([, name, value]) => `${name}=${value}`).sort();
}

/** Removes numbers, and the lengths of bulk strings that contain them. */
function withoutNumbers(answer: string): string {
  return answer.replace(/([$:])\d+(?=\r\n)/g, '$1').replace(/\r\n\d+(?=\r\n)/g, '\r\n');
}
