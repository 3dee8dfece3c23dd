/** Gives a move a connection to Redis, which ends with its work. Only a move with a URL loads this file, and ioredis with it. */
import { UserError } from '../../../base/errors/user-error.js';
import type { RedisSide, SideConnection } from '../move/move-side.js';
import type { Send } from './redis-connection.js';
import { RedisConnection } from './redis-connection.js';
import { RedisRefusal } from './redis-errors.js';
import { RedisSource } from './redis-source.js';

/** Aborting `signal` ends all operations. */
export async function withRedis<T>(
  { address, certificates }: RedisSide,
  timeoutMs: number,
  signal: AbortSignal,
  work: (connection: SideConnection) => Promise<T>,
): Promise<T> {
  const connection = new RedisConnection(address, certificates, timeoutMs);
  const abort = (): void => connection.close();
  signal.addEventListener('abort', abort, { once: true });
  try {
    signal.throwIfAborted();
    await connection.open();
    const send = sendWithDatabases(connection);
    await send(['SELECT', '0']);
    // A command on several keys needs them in one slot.
    return await work({
      send,
      source: new RedisSource(connection),
      traits: { hasTransactions: !connection.isCluster, hasSlots: connection.hasShards },
    });
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    signal.removeEventListener('abort', abort);
    connection.close();
  }
}

/** The database of a URL stands in for database 0. */
function sendWithDatabases({ address, isCluster, send }: RedisConnection): Send {
  return async (command) => {
    if (command[0] !== 'SELECT') return send(command);
    const database = address.database ?? Number(command[1]);
    const missing = new UserError(
      'NOT_SUPPORTED',
      `"${address.name}" has no database ${database}.`,
      'To move only database 0, end the URL with /0.',
    );
    if (isCluster && database !== 0) throw missing;
    if (isCluster) return null;
    return send(['SELECT', String(database)]).catch((error: unknown) => {
      throw error instanceof RedisRefusal && error.reply.code === 'ERR' ? missing : error;
    });
  };
}
