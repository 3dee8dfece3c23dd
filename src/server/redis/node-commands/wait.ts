/**
 * WAIT replicas timeout: how many followers of the leader have every write that was answered before. Outside a transaction
 * or a script, it counts only those that show the writes to reads.
 * WAITAOF local replicas timeout: whether a majority has synced those writes, and how many followers have.
 */

import type { Cancel } from '../../../base/host/scheduler.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { majorityOf } from '../../../protocols/consensus/quorum.js';
import type { Configuration, NodeId } from '../../../protocols/consensus/types.js';
import type { Answer, ReplicaCounter } from '../../replica/contract/engine.js';
import { UNBLOCKED } from '../../replica/services/blocking/waiting-room.js';
import { leastCounts } from '../../replica/shared/shard-choices.js';
import { type Integer, parseInteger } from '../../store/commands/integers.js';
import { NOT_AN_INTEGER } from '../../store/errors.js';
import type { WritingClient } from '../context/catch-up.js';
import type { NodeBehaviour } from '../context/node-command.js';
import { NO_REPLY } from '../context/request.js';
import type { ServerContext, Uses } from '../context/server-context.js';
import { NOT_SYNCED, syncedCounts } from '../context/synced-counts.js';
import { isOnReadOnlyReplica, isRedirected, type ScopedClient } from '../shards/shard-scope.js';
import { Topology } from '../shards/topology.js';
import { timeoutOf } from './timeout-argument.js';

type Caller = Uses<'blocked' | 'inputEnded' | 'interceptor' | 'isExecuting', keyof Server> &
  WritingClient &
  ScopedClient;
type Server = Pick<ServerContext, 'configuration' | 'engine' | 'unsupported'>;

const POLL_MS = 5;
const ON_REPLICA = new ErrorReply(
  'ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica is configured to be writable (which is not the default) writes to replicas are just local and are not propagated.',
);
const AOF_ON_REPLICA = new ErrorReply(
  'ERR WAITAOF cannot be used with replica instances. Please also note that writes to replicas are just local and are not propagated.',
);
const BAD_LOCAL = new ErrorReply('ERR value is out of range, value must between 0 and 1');
const BAD_REPLICAS = new ErrorReply('ERR value is out of range, must be positive');
const NEVER_SYNCS = 'A temporary cluster never syncs, so both counts are 0. Add --sync.';

interface Wait {
  readonly needsSync: boolean;
  /** The count that ends the wait. */
  readonly wanted: Integer;
  readonly timeoutMs: number;
}

export const wait: NodeBehaviour<Caller> = {
  inTransaction: true,
  run: (client, words, answer) => {
    const { server } = client;
    const { kind, replicaCounts } = server.engine;
    const parsed = parseWait(words);
    if (client.interceptor?.failures.isOnReplica || isOnReadOnlyReplica(client))
      answer(words[0] === 'WAIT' ? ON_REPLICA : AOF_ON_REPLICA);
    else if (parsed instanceof ErrorReply) answer(parsed);
    else if (
      replicaCounts === null ||
      (parsed.needsSync && (server.configuration.skipsSync || kind === 'etcd'))
    )
      answer(replyAtOnce(server, parsed));
    else answerByCount(client, replicaCounts, parsed, answer);
  },
};

/** As in Redis, a script gets the counts of this moment, which do not cover its own writes. */
export function waitInScript(server: Server, words: readonly BinaryString[]): Reply {
  const parsed = parseWait(words);
  return parsed instanceof ErrorReply ? parsed : replyAtOnce(server, parsed);
}

function parseWait(words: readonly BinaryString[]): Wait | ErrorReply {
  const needsSync = words[0] === 'WAITAOF';
  const local = needsSync ? parseInteger(words[1] ?? '') : 0;
  if (local !== 0 && local !== 1) return local === null ? NOT_AN_INTEGER : BAD_LOCAL;
  const replicas = parseInteger(words.at(-2) ?? '');
  if (needsSync && (replicas === null || replicas < 0)) return BAD_REPLICAS;
  if (replicas === null) return NOT_AN_INTEGER;
  const timeoutMs = timeoutOf(words.at(-1) ?? '');
  if (timeoutMs instanceof ErrorReply) return timeoutMs;
  return { needsSync, wanted: local === 0 && replicas === 0 ? NOT_SYNCED : replicas, timeoutMs };
}

function replyOf({ needsSync }: Wait, count: number): Reply {
  if (!needsSync) return count;
  return count === NOT_SYNCED ? [0, 0] : [1, count];
}

function replyAtOnce({ configuration, engine, unsupported }: Server, parsed: Wait): Reply {
  const { skipsSync, sync } = configuration;
  if (parsed.needsSync && skipsSync)
    unsupported.report({ kind: 'ignored', command: 'WAITAOF', reason: NEVER_SYNCS });
  if (parsed.needsSync && (skipsSync || sync === false)) return replyOf(parsed, NOT_SYNCED);
  return replyOf(parsed, engine.replicaCounts?.known() ?? otherVoters(engine.configuration));
}

/**
 * Under Paxos, a majority has accepted every answered write, and nothing copies it to further nodes. While the voters
 * change, that may be the smaller one of two majorities.
 */
function otherVoters({ voters, votersOutgoing }: Configuration): number {
  const sets = [voters, votersOutgoing].filter((set) => set.length > 0);
  return Math.min(...sets.map((set) => majorityOf(set.length))) - 1;
}

function answerByCount(client: Caller, ofAll: ReplicaCounter, parsed: Wait, answer: Answer): void {
  const { configuration, engine } = client.server;
  const { needsSync, timeoutMs, wanted } = parsed;
  // With shards, it is about those that the connection has written to.
  const written = [...client.writtenShards];
  const ofWrites = written.length === 0 ? ofAll : leastCounts(written);
  const counts =
    needsSync && configuration.sync === false
      ? syncedCounts(engine, ofWrites, client.server.scheduler)
      : ofWrites;
  const groups = written.length === 0 ? (engine.shards?.all ?? [engine.status()]) : written;
  const known = counts.known();
  const canAsk = groups.some(
    ({ leader }) => leader !== null && leader !== client.server.configuration.nodeId,
  );
  // With a timeout of 0, it waits until the client disconnects, which may have happened already.
  const longestMs = client.inputEnded
    ? client.server.configuration.limits.requestTimeoutMs
    : Number.POSITIVE_INFINITY;
  const isDone = known >= wanted && !canAsk && readableOf(parsed, known) === 0;
  if (client.isExecuting || isDone) answer(replyOf(parsed, known));
  else poll(client, counts, { ...parsed, timeoutMs: timeoutMs || longestMs }, answer);
}

/** A client that asks for none still gets a count, so the followers that have the writes are asked for a moment. */
function readableOf({ needsSync, wanted }: Wait, known: number): number {
  if (needsSync) return 0;
  return wanted > 0 ? Number(wanted) : known;
}

/** A client that waits for all replicas of its master then reads from them, so a follower that is not listed cannot take their place. */
function awaitedReplicas(client: Caller, count: number): readonly NodeId[] {
  if (!isRedirected(client)) return [];
  const topology = new Topology(client.server);
  const listed = topology.replicasOf(topology.self.id).filter(({ id }) => topology.isReachable(id));
  return listed.length <= count ? listed.map(({ id }) => id) : [];
}

function poll(client: Caller, counts: ReplicaCounter, parsed: Wait, answer: Answer): void {
  const { timeoutMs, wanted } = parsed;
  const { configuration, scheduler } = client.server;
  const deadlineMs = scheduler.nowMs() + timeoutMs;
  // A lost leader must not block a client that already has enough replicas.
  const askedUntilMs = scheduler.nowMs() + configuration.electionTimeoutMs;
  let cancel: Cancel | undefined;
  const readable = readableOf(parsed, counts.known());
  const replicas = counts.follow({
    readable,
    needed: awaitedReplicas(client, readable),
    changed: () => look(),
  });
  const end = (reason: 'TIMEOUT' | 'ERROR' | 'LEFT'): void => {
    cancel?.();
    client.blocked = null;
    replicas.end();
    if (reason === 'LEFT' && replicas.now() < wanted) answer(NO_REPLY);
    else answer(reason === 'ERROR' ? UNBLOCKED : replyOf(parsed, replicas.now()));
  };
  const look = (): void => {
    cancel?.();
    const [nowMs, count] = [scheduler.nowMs(), replicas.now()];
    const isAsking = !replicas.isConfirmed() && nowMs < askedUntilMs;
    if (nowMs >= deadlineMs || (count >= wanted && !isAsking)) end('TIMEOUT');
    else cancel = scheduler.after(isAsking ? 1 : POLL_MS, look);
  };
  client.blocked = end;
  look();
}
