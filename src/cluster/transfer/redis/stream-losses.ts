/** Finds the state that streams have gained in Redis 8 and that conclave lacks, in the replies with which a stream is read. */
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { fieldsOf } from '../../../contracts/archive/collection-parts.js';
import type { Loss } from '../move/live-keys.js';
import { RedisRefusal } from './redis-errors.js';
import type { Send } from './redis-server.js';

const SETTINGS = ['idmp-duration', 'idmp-maxsize'];
/** Of both settings, unless the server has another. */
const DEFAULT = '100';

/** `send` reaches the server that has answered. */
export async function lossesIn(
  [name, subcommand]: readonly BinaryString[],
  reply: Reply,
  send: Send,
): Promise<readonly Loss[]> {
  if (name === 'XPENDING')
    return (reply as readonly Reply[][]).some(([, , idleMs]) => idleMs === -1) ? ['XNACK'] : [];
  if (name !== 'XINFO' || subcommand !== 'STREAM') return [];
  const field = fieldsOf(reply);
  const losses: Loss[] = Number(field('iids-tracked')) > 0 ? ['IDMP'] : [];
  for (const setting of SETTINGS) {
    const value = field(setting);
    if (!['-1', DEFAULT].includes(value) && value !== (await defaultOf(setting, send)))
      losses.push('XCFGSET');
  }
  return losses;
}

async function defaultOf(setting: string, send: Send): Promise<string> {
  try {
    return fieldsOf(await send(['CONFIG', 'GET', `stream-${setting}`]))(`stream-${setting}`);
  } catch (error) {
    // A move does not need the right to use CONFIG.
    if (error instanceof RedisRefusal) return DEFAULT;
    throw error;
  }
}
