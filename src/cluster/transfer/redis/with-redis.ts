/** Gives a move a connection to Redis, which ends with its work. Only a move with a URL loads this file, and ioredis with it. */
import { UserError } from '../../../base/errors/user-error.js';
import { type ClockMemory, measuredOnce } from '../backup/clocks.js';
import type { KeyChoice } from '../move/live-keys.js';
import type { RedisSide, SideConnection } from '../move/move-side.js';
import { RedisConnection } from './redis-connection.js';
import type { Send } from './redis-server.js';
import { RedisSource } from './redis-source.js';

/** See `RedisSource` for `copied`. Aborting `signal` ends all operations. */
export async function withRedis<T>(
  { address, certificates }: RedisSide,
  copied: KeyChoice | null,
  clockMemory: ClockMemory,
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
    const clocks = measuredOnce(() => connection.measureClocks(), clockMemory);
    // A command on several keys needs them in one slot.
    return await work({
      send,
      clocks,
      source: new RedisSource(connection, copied, clocks),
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

function sendWithDatabases(connection: RedisConnection): Send {
  const { address } = connection;
  return async (command) => {
    if (command[0] !== 'SELECT') return connection.send(command);
    const number = Number(command[1]);
    if (await connection.select(connection.ownerOf(''), number)) return null;
    throw new UserError(
      'NOT_SUPPORTED',
      `"${address.name}" has no database ${address.database ?? number}.`,
      'To move only database 0, end the URL with /0.',
    );
  };
}
