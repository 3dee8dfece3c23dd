/**
 * Every intended difference between the replies of Redis 7.0 and those of a node, with its reason. All others
 * are bugs.
 */
import { comparableCommands } from './command-info.js';

export interface Answers {
  /** The line of the script. */
  readonly line: string;
  readonly redis: string;
  readonly conclave: string;
}

export interface IntendedDifference {
  /** The script lines where it may occur. */
  readonly line: RegExp;
  readonly why: string;
  /** Removes the difference from a reply, after which both replies must be equal. */
  readonly without?: (answer: string) => string;
  /** The reply of a node, if it is completely different from that of Redis. */
  readonly conclave?: RegExp;
  /** It depends on timing, so it may not occur. */
  readonly isRare?: true;
}

export const INTENDED_DIFFERENCES: readonly IntendedDifference[] = [
  {
    line: /^(KEYS|SCAN|COMMAND LIST|CONFIG GET) /,
    why: 'keys are listed in the order of their hashes, which is the same on all nodes, and tables in the order of the source',
    without: (answer) => answer.split('\r\n').sort().join('\r\n'),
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
    line: /^(HELLO|EXEC)/,
    why: 'a follower is the replica of a cluster',
    without: asReplica,
  },
  {
    line: /^EXEC$/,
    why: 'if HELLO changes the protocol inside MULTI, the whole reply of EXEC uses the new one',
    without: (answer) =>
      asReplica(answer)
        .replace(/(%7|\*14)\r\n/g, '')
        .replace(/proto\r\n:\r\n/g, ''),
  },
  {
    line: /^(WAIT|EXEC)/,
    why: 'followers have replicated the write',
    without: (answer) => answer.replace(/:\d+\r\n/g, ':\r\n'),
  },
  {
    line: /^(READONLY|READWRITE)$/,
    why: 'a node is part of a cluster, where these commands are allowed',
    conclave: /^\+OK\r\n$/,
  },
  {
    line: /^CLUSTER /,
    why: 'a node is part of a cluster, where these commands are supported',
    conclave: /^[$=:]/,
  },
  {
    line: / HELP$/,
    why: 'HELP lists the supported subcommands with our own descriptions',
    conclave: /^\*\d+\r\n\+[A-Z]+ <subcommand> /,
  },
  {
    line: /^(ACL|BGREWRITEAOF|BGSAVE|DEBUG|LASTSAVE|LOLWUT|MEMORY|REPLICAOF)/,
    why: 'the command is not supported; the error is that of Redis for unknown commands',
    conclave: /^-ERR unknown (sub)?command '/,
  },
  {
    line: /^SAVE$/,
    why: 'every acknowledged write is already on disk',
    conclave: /^-NOTSUPPORTED SAVE /,
  },
  {
    line: /^CLIENT TRACKING ON$/,
    why: 'nodes do not track what clients cache',
    conclave: /^-NOTSUPPORTED client-side caching /,
  },
  {
    line: /^CLIENT (LIST|INFO)/,
    why: 'addresses and sizes differ; the fields and their order are the same',
    without: (answer) => answer.replace(/^[$=]\d+/, '').replace(/=[^ \r\n]*/g, '='),
  },
  {
    line: /^COMMAND INFO /,
    why: 'key specifications have no notes, and only the supported subcommands are listed, in a fixed order',
    without: comparableCommands,
  },
  {
    line: /^CONFIG GET (maxmemory\*y|latency-\*)$/,
    why: 'only settings that apply to conclave are shown',
    conclave: /^[*%]\d+\r\n/,
  },
  {
    line: /^CONFIG GET maxmemory maxmemory(-policy)?$/,
    why: 'memory is limited by default',
    conclave: /maxmemory\r\n\$\d+\r\n[1-9]\d+\r\n/,
  },
  {
    line: /^CONFIG GET (appendonly|proto-max-bulk-len)$/,
    why: 'the values are those of conclave: every write is synced, and a value may have up to 16 MiB',
    without: (answer) => answer.replace(/\$\d+\r\n(yes|no|\d+)\r\n/g, ''),
  },
  {
    line: /^SET(RANGE|BIT) k \d{8,9} /,
    why: 'a value may have up to 16 MiB, not 512',
    conclave:
      /^-ERR (string exceeds maximum allowed size \(proto-max-bulk-len\)|bit offset is not an integer or out of range)\r\n$/,
  },
  {
    line: /^CONFIG SET /,
    why: 'settings cannot be changed; setting the current value succeeds, and other values are not validated',
    conclave: /^(\+OK\r\n$|-ERR CONFIG SET failed .* - can't set immutable config\r\n$)/,
  },
  {
    line: /^LATENCY DOCTOR$/,
    why: 'the advice names the tools of conclave',
    conclave: /conclave trace/,
  },
  {
    line: /^(INFO keyspace|EXEC)$/i,
    why: 'conclave computes the average time to live on request, Redis only periodically',
    without: (answer) => answer.replace(/avg_ttl=\d+/g, 'avg_ttl=').replace(/^[$=]\d+/, ''),
  },
  {
    line: /^PEXPIRETIME k$/,
    why: 'times after the year 287396 are rounded to the nearest double',
    without: (answer) => String(Number(answer.slice(1))),
  },
  {
    line: /^OBJECT IDLETIME /,
    why: 'idle times of keys are not tracked',
    isRare: true,
    without: (answer) => answer.replace(/^:\d+/, ':'),
  },
  {
    line: /^TTL \w$/,
    why: 'the two servers do not receive the command at the same moment',
    isRare: true,
    without: (answer) => String(Math.ceil(Number(answer.slice(1)) / 100)),
  },
  {
    line: /^\(after the last line\)$/,
    why: 'a client that closes only its own side still receives replies',
    conclave: /^:\d+\r\n<closed>$/,
  },
  {
    line: /^raw: (POST|Host:) /,
    why: 'the reply to an HTTP request explains why the connection is closed',
    conclave: /^-ERR Protocol error: this port speaks RESP, not HTTP\r\n$/,
  },
  {
    line: /^SET k \w+ IFEQ \w+$/,
    why: 'SET with IFEQ is an extension of conclave',
    conclave: /^(\+OK|\$-1|_)\r\n$/,
  },
];

/** The intended difference that explains two different replies, or null. */
export function intendedDifference(
  { line, redis, conclave }: Answers,
  further: readonly IntendedDifference[],
): IntendedDifference | null {
  return (
    [...further, ...INTENDED_DIFFERENCES].find((intended) => {
      if (!intended.line.test(line)) return false;
      const isSame = intended.without?.(redis) === intended.without?.(conclave);
      return isSame && (intended.conclave?.test(conclave) ?? true);
    }) ?? null
  );
}

function asReplica(answer: string): string {
  return withoutNumbers(answer).replaceAll('standalone', 'cluster').replaceAll('master', 'replica');
}

/** Removes numbers, and the lengths of bulk strings that contain them. */
function withoutNumbers(answer: string): string {
  return answer.replace(/([$:])\d+(?=\r\n)/g, '$1').replace(/\r\n\d+(?=\r\n)/g, '\r\n');
}
