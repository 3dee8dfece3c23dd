/** Gives a move a connection to Redis, which ends with its work. Only a move with a URL loads this file, and ioredis with it. */
import { UserError } from '../../../base/errors/user-error.js';
import { type ClockMemory, measuredOnce } from '../backup/clocks.js';
import type { RedisSide, SideConnection } from '../move/move-side.js';
import { RedisConnection } from './redis-connection.js';
import { RedisRefusal } from './redis-errors.js';
import type { Send } from './redis-server.js';
import { RedisSource } from './redis-source.js';

/** Aborting `signal` ends all operations. */
export async function withRedis<T>(
  { address, certificates }: RedisSide,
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
      source: new RedisSource(connection, clocks),
      traits: {
        hasTransactions: !connection.isCluster,
        hasSlots: connection.isCluster || connection.hasShards,
      },
      valueBytesMax: () => valueBytesMaxOf(send),
    });
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    signal.removeEventListener('abort', abort);
    connection.close();
  }
}

async function valueBytesMaxOf(send: Send): Promise<number> {
  const setting = await send(['CONFIG', 'GET', 'proto-max-bulk-len']).catch((error: unknown) => {
    // A move does not need the right to use CONFIG.
    if (error instanceof RedisRefusal) return null;
    throw error;
  });
  return (Array.isArray(setting) && Number(setting[1])) || Number.MAX_SAFE_INTEGER;
}

function sendWithDatabases(connection: RedisConnection): Send {
  const { address } = connection;
  return async (command) => {
    if (command[0] !== 'SELECT') return connection.send(command);
    const number = Number(command[1]);
    // A cluster of Valkey can have several databases, and each of its masters has its own connection.
    const selected = await Promise.all(connection.servers.map((server) => connection.select(server, number)));
    if (!selected.includes(false)) return null;
    throw new UserError(
      'NOT_SUPPORTED',
      `"${address.name}" has no database ${address.database ?? number}.`,
      'To move only database 0, end the URL with /0.',
    );
  };
}
