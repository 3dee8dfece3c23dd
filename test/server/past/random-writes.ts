/** Random requests of all types, in several databases, for the tests of the past. */
import type { Random } from '../../../src/base/random/random.js';
import { ReplyDecoder } from '../../../src/base/resp/reply-decoder.js';
import { SCRIPTS, STRINGS, TRANSACTIONS } from '../../process/redis-comparison/random/any-type.js';
import { FAMILIES } from '../../process/redis-comparison/random/families.js';
import { HASH_TAG, randomScript } from '../../process/redis-comparison/random/random-script.js';

export interface Request {
  readonly database: number;
  /** One command, or those from MULTI to EXEC. */
  readonly commands: readonly string[][];
}

const DATABASES = [0, 0, 1, 15];
const LINES_OF_FAMILY = 12;
/** These depend on the lines around them, or could block. */
const LEFT_OUT = /^(SELECT|WATCH|UNWATCH|SCRIPT|EVALSHA|B[LRZ])| BLOCK | DISCARD$/i;

/** Some keys get one of `ttlsMs`. Others live for days or for a millisecond. */
export function randomRequests(random: Random, families: number, ttlsMs: readonly number[]): Request[] {
  return Array.from({ length: families }, () => {
    const family = random.pick([...FAMILIES, STRINGS, TRANSACTIONS, SCRIPTS]);
    const database = random.pick(DATABASES);
    const { lines } = randomScript(family, random, LINES_OF_FAMILY);
    const own = lines.slice(0, LINES_OF_FAMILY).filter(({ source }) => !LEFT_OUT.test(source));
    const key = HASH_TAG + random.pick(family.words.key);
    const [other, ttlMs] = [String(random.pick(DATABASES)), String(random.pick(ttlsMs))];
    const general = random.pick([
      ...Array.from({ length: 6 }, () => ['PEXPIRE', key, ttlMs]),
      ...Array.from({ length: 6 }, () => ['HSETEX', `${HASH_TAG}e1`, 'PX', ttlMs, 'FIELDS', '1', other, '1']),
      ['MOVE', key, other],
      ['COPY', key, key, 'DB', other, 'REPLACE'],
      ['SWAPDB', String(database), other],
      random.pick([['FLUSHDB'], ['FLUSHDB'], ['FLUSHALL']]),
    ]);
    const wrapped = random.pick([
      [general],
      [['MULTI'], general, ['SET', 'beside', ttlMs], ['EXEC']],
      [['EVAL', 'return redis.pcall(unpack(ARGV))', '0', ...general]],
    ]);
    return [...own.map(({ bytes }) => commandsIn(bytes)), wrapped].map((commands) => ({
      database,
      commands,
    }));
  }).flat();
}

function commandsIn(bytes: Buffer): string[][] {
  const decoder = new ReplyDecoder({ replyBytesMax: 1 << 28, depthMax: 2 });
  decoder.push(bytes);
  const commands: string[][] = [];
  for (let next = decoder.next(); next !== undefined; next = decoder.next()) commands.push(next as string[]);
  return commands;
}
