/** WAIT replicas timeout: how many followers of the leader have every write that was answered before. */

import { ErrorReply } from '../../../../base/resp/reply.js';
import { majorityOf } from '../../../../protocols/consensus/quorum.js';
import type { Configuration } from '../../../../protocols/consensus/types.js';
import type { Answer, ReplicaCount, ReplicaCounter } from '../../../replica/contract/engine.js';
import { leastCounts } from '../../../replica/engines/shards/keyless/least-counts.js';
import { UNBLOCKED } from '../../../replica/services/blocking/waiting-room.js';
import { type Integer, parseInteger } from '../../../store/commands/integers.js';
import { NOT_AN_INTEGER } from '../../../store/errors.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { Client } from '../context/server-context.js';
import { timeoutOf } from './timeout-argument.js';

const POLL_MS = 5;
const ON_REPLICA = new ErrorReply(
  'ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica is configured to be writable (which is not the default) writes to replicas are just local and are not propagated.',
);

export const wait: NodeBehaviour = {
  inTransaction: true,
  run: (client, [, replicas = '', timeout = ''], answer) => {
    const wanted = parseInteger(replicas);
    const timeoutMs = timeoutOf(timeout);
    const { engine } = client.server;
    if (client.interceptor?.failures.isOnReplica) answer(ON_REPLICA);
    else if (wanted === null) answer(NOT_AN_INTEGER);
    else if (timeoutMs instanceof ErrorReply) answer(timeoutMs);
    else if (engine.replicaCounts === null) answer(otherVoters(engine.configuration));
    else answerByRaft(client, engine.replicaCounts, wanted, timeoutMs, answer);
  },
};

/**
 * Under Paxos, a majority has accepted every answered write, and nothing copies it to further nodes. While the voters
 * change, that may be the smaller one of two majorities. A gateway to etcd knows no more than that a majority has it.
 */
function otherVoters({ voters, votersOutgoing }: Configuration): number {
  const sets = [voters, votersOutgoing].filter((set) => set.length > 0);
  return Math.min(...sets.map((set) => majorityOf(set.length))) - 1;
}

function answerByRaft(
  client: Client,
  ofAll: ReplicaCounter,
  wanted: Integer,
  timeoutMs: number,
  answer: Answer,
): void {
  const { engine } = client.server;
  // With shards, it is about those that the connection has written to.
  const written = [...client.writtenShards];
  const counts = written.length === 0 ? ofAll : leastCounts(written);
  const groups = written.length === 0 ? (engine.shards?.all ?? [engine.status()]) : written;
  const known = counts.known();
  const canAsk = groups.some(
    ({ leader }) => leader !== null && leader !== client.server.configuration.nodeId,
  );
  // With a timeout of 0, it waits until the client disconnects, which may have happened already.
  const longestMs = client.inputEnded
    ? client.server.configuration.limits.requestTimeoutMs
    : Number.POSITIVE_INFINITY;
  if (client.isExecuting || (known >= wanted && !canAsk)) answer(known);
  else poll(client, counts.follow(), wanted, timeoutMs === 0 ? longestMs : timeoutMs, answer);
}

function poll(
  client: Client,
  replicas: ReplicaCount,
  wanted: Integer,
  timeoutMs: number,
  answer: Answer,
): void {
  const deadlineMs = performance.now() + timeoutMs;
  // A lost leader must not block a client that already has enough replicas.
  const askedUntilMs = performance.now() + client.server.configuration.electionTimeoutMs;
  let timer: NodeJS.Timeout | null = null;
  const end = (reason: 'TIMEOUT' | 'ERROR'): void => {
    if (timer !== null) clearTimeout(timer);
    client.blocked = null;
    replicas.end();
    answer(reason === 'ERROR' ? UNBLOCKED : replicas.now());
  };
  const look = (): void => {
    const nowMs = performance.now();
    const isAsking = !replicas.isFromLeader() && nowMs < askedUntilMs;
    if (nowMs >= deadlineMs || (replicas.now() >= wanted && !isAsking)) end('TIMEOUT');
    else timer = setTimeout(look, isAsking ? 1 : POLL_MS);
  };
  client.blocked = end;
  look();
}
