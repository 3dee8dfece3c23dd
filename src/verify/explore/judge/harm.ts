/** The harm that one fault has done in one test, and the usual remedies. The suites in test/commands/fixtures try most of them. */
import type { BinaryString } from '../../../base/resp/reply.js';
import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import type { Exemption } from '../exemptions.js';
import type { Behaviour, Frame, HarmKind } from '../exploration.js';
import type { Fault } from '../plan/faults.js';
import type { Requests } from '../requests.js';
import type { TestRun } from '../suite/suite-run.js';

/** A trial, seen from the request that its fault has struck. */
export interface Strike {
  readonly fault: Fault;
  readonly run: TestRun;
  readonly struck: RecordedRequest;
  /** The requests after its batch. */
  readonly later: Requests;
  /** The requests of the test in each comparable run without faults. */
  readonly usual: readonly Requests[];
}

export interface Harm {
  /** The write that did the harm. It may be another one of the struck batch or operation. */
  readonly write: RecordedRequest;
  /** The next sending of `write` that was carried out. */
  readonly repeat: RecordedRequest | undefined;
  /** The writes that came again, and may have changed data again. */
  readonly resent: Requests;
  readonly kind: HarmKind;
  /** The rule that leaves the harm undecided, if one does. */
  readonly doubt: Exemption | null;
  readonly struck: RecordedRequest;
  readonly remedy: keyof typeof REMEDIES;
  /** What the client library did, if that alone is the cause. Without places, a resend cannot be told from a retry of the application. */
  readonly client: Behaviour | 'may have resent' | null;
  /** The line that the harms of one cause have in common, if it is known. */
  readonly origin: Frame | undefined;
  /** Whether the run has looked for places, so that another one would tell no more. */
  readonly isLocated: boolean;
  readonly window?: {
    readonly key: BinaryString;
    /** With `write`, this request forms the window. */
    readonly partner: RecordedRequest;
    /** The requests to show, in the order in which they took effect. */
    readonly story: readonly RecordedRequest[];
  };
}

export const REMEDIES = {
  together:
    'Give the key its time to live in the same request: with SET and EX, or with both commands in one MULTI or script.',
  renew:
    'Read and write in one script, during which no key expires. Or send the write in one MULTI with EXPIRE and its option NX.',
  reread:
    'Read the key once, or in one MULTI or script. Or treat a second read that finds nothing like a key that was missing from the start.',
  move: 'Take and store the value in one request: with LMOVE between lists, or else in one script.',
  owner: 'Renew and delete the lock in a script that first compares its value with your own.',
  atomic:
    'Let Redis make the change in one request, such as HINCRBY or a script. Or WATCH the key before the read, and retry if EXEC fails.',
  overlap:
    'Make the write depend on what the call has read: with a condition such as XX, with WATCH, or in one script. Or let both calls take a lock.',
  getdel:
    'Read and delete the key in one request, with GETDEL. If the value decides whether to delete it, use a script.',
  once: 'Choose an ID for the operation before the first try. In one script, store that ID with SET NX, and write only if it was new. Most job queues do this for a job with an ID.',
  reserve:
    'Move the element to a list of this worker with LMOVE, and do not let the client resend that. After an error, look in that list before you take another.',
  token:
    'Store a token that only this caller has. If the key is taken, compare it with your own token, which means that your first try succeeded.',
  reply:
    'The repeat gets another reply than the first try. In one script, store the reply under an ID of the operation, and give a repeat the stored reply.',
  unchanged:
    'If that other write is a retry, the first try has changed its input. Let each try work on a copy.',
  retry: 'If the application catches this error, pass it on, or make the write safe to repeat and try again.',
  handler:
    'Fix the line that crashes. It must expect any error of the client, and a call that has failed without a result. Or catch only the errors that it can handle.',
  wake: 'If the error ends a thread or a loop, catch it there. Then reconnect and continue, or pass it on to whoever waits.',
  reconnect:
    'After READONLY, close the connection, and send the refused write on a new one. ioredis has reconnectOnError for that. In node-redis, call destroy() and then connect().',
  reopen:
    'After a connection has closed, open a new one. In ioredis and node-redis, retryStrategy and reconnectStrategy must return a delay.',
  script:
    'A server forgets its scripts in a restart or a failover. After NOSCRIPT, send the text of the script with EVAL.',
  timeout:
    'Give the client a timeout for replies that closes the connection: socketTimeout in ioredis, socket_timeout in redis-py, read_timeout in Ruby. In node-redis, set socket.socketTimeout, a shorter pingInterval to keep idle connections open, and a socket.reconnectStrategy that returns a delay.',
  resend:
    'Make these writes safe to repeat, or get an error instead: with maxRetriesPerRequest: 0 in ioredis, retry=Retry(NoBackoff(), 0) in redis-py, or reconnect_attempts: 0 in Ruby.',
} as const;
