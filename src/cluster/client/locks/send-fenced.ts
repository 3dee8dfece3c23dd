/** Runs a command in a transaction with FENCE, so that a former holder of a lock writes nothing. */

import { UserError } from '../../../base/errors/user-error.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { toPrintable } from '../../../base/text/printable.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import { ClientError } from '../../api/client-error.js';
import type { Fence } from '../../api/locks.js';
import { Attempt, resultOf } from '../failover.js';
import { LostWrite } from '../identified-writes.js';
import type { NodeConnection } from '../node-connection.js';
import { clusterError, refusedBy } from '../translate-errors.js';
import type { ConnectionPool } from './connection-pool.js';

/** See `Keys.fenced`. Another node is tried only if the command certainly had no effect. */
export function sendFenced(
  pool: ConnectionPool,
  fence: Fence,
  command: readonly BinaryString[],
): Promise<Reply> {
  const { patienceMs = 0, timeoutMs } = pool.options;
  const { host, members } = pool;
  const attempt = new Attempt({ host, members: () => members, timeoutMs });
  return pool.scope(undefined, async (over) => {
    for (const address of members) {
      const askedMs = host.nowMs();
      // A node that hangs leaves time for the others.
      const shareMs = Math.ceil(attempt.remainingMs() / (attempt.left.length + 1));
      try {
        return await pool.lend(address, shareMs, over, async (connection) => {
          invariant(!connection.isInTransaction, 'a connection was lent in the middle of a transaction');
          const transaction = [['MULTI'], ['FENCE', fence.name, String(fence.token)], command];
          await pool.writes.prepare(connection, attempt);
          await prepare(connection, fence, transaction, shareMs);
          const result = await pool.writes.carryOut({
            connection,
            command: ['EXEC'],
            transaction,
            isBound: true,
            attempt,
            send: (words) => resultOf(connection, words, attempt.remainingMs()),
            abandon: () => connection.close(),
          });
          if (result instanceof ClientError) throw result;
          const replies = checked(result, connection, fence, 'EXEC');
          return checked(Array.isArray(replies) ? replies.at(-1) : replies, connection, fence, command[0]);
        });
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        // The next node could not report a missing quorum in time.
        if (error.code === 'NO_QUORUM' && attempt.remainingMs() < patienceMs) throw error;
        attempt.refused(address, error, error instanceof LostWrite ? 0 : host.nowMs() - askedMs);
      }
    }
    throw new ClientError('UNREACHABLE', 'no nodes left to try', 'see `conclave status`');
  });
}

/** Each step waits for its answer: after a refused MULTI or FENCE, the command would run without a fence. */
async function prepare(
  connection: NodeConnection,
  fence: Fence,
  transaction: readonly (readonly BinaryString[])[],
  timeoutMs: number,
): Promise<void> {
  for (const step of transaction) {
    const reply = await connection.call(step, timeoutMs).catch((error: unknown) => {
      if (!(error instanceof ClientError) || error.code === 'TOO_LARGE') throw error;
      throw new ClientError(
        'UNREACHABLE',
        `${connection.address.id} did not answer`,
        'see `conclave status`',
      );
    });
    checked(reply, connection, fence, step[0]);
  }
}

function checked(reply: Reply, { address }: NodeConnection, { name, token }: Fence, command = ''): Reply {
  if (!(reply instanceof ErrorReply)) return reply;
  if (reply.code === 'CROSSSLOT') {
    throw new UserError(
      'CROSSSLOT',
      `Nothing was written: with shards, the lock ${toPrintable(name)} can only fence keys in its own slot.`,
      'Give the lock and the keys the same hash tag, as in the lock {price} and the keys price and {price}:date.',
    );
  }
  if (reply.code !== 'FENCED') throw clusterError(reply, address) ?? refusedBy(reply, command);
  throw new UserError(
    'FENCED',
    `Nothing was written: ${token} is not the token of the holder of the lock ${toPrintable(name)}.`,
    'Acquire the lock again, and read again what you have read under it.',
  );
}
