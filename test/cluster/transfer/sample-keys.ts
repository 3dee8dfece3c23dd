/** Keys of all types with their awkward cases, and what clients can see of them. */
import { flatReply } from '../../../src/base/resp/flat-reply.js';
import type { BinaryString, Reply } from '../../../src/base/resp/reply.js';

export type Send = (command: readonly BinaryString[]) => Promise<Reply>;

const LATER_MS = '4102444800123';
/** Takes several parts. */
const LARGE_SIZE = 1500;
const PADDING = 'x'.repeat(100);

const large = (words: (number: number) => string): string =>
  Array.from({ length: LARGE_SIZE }, (_, number) => words(number)).join(' ');

const SAMPLE_LINES: readonly string[] = [
  'SET string \0\xff',
  'HSET hash z 1 a 2 \xff\0 \r\n empty ',
  `PEXPIREAT hash ${LATER_MS}`,
  'RPUSH list\xfe b a b ',
  'SADD integers 3 1 2',
  'SADD set a \xff',
  'ZADD zset -inf low 0.1 tenth 1e300 high inf top 1700000000000123 \xff',
  ...['1-1', '2-0', '3-0', '4-0', '5-0'].map((id) => `XADD stream ${id} field \xff field again`),
  'XGROUP CREATE stream workers 0',
  'XGROUP CREATE stream idle $',
  'XGROUP CREATE stream late 0',
  'XGROUP CREATECONSUMER stream idle nobody',
  'XREADGROUP GROUP workers ada COUNT 4 STREAMS stream >',
  'XREADGROUP GROUP late bob COUNT 1 STREAMS stream >',
  'XCLAIM stream workers eve 0 2-0 IDLE 3600000 RETRYCOUNT 7',
  // Two entries stay pending although they are gone.
  'XDEL stream 3-0',
  'XTRIM stream MINID 2',
  `PEXPIREAT stream ${LATER_MS}`,
  'XGROUP CREATE empty:stream group $ MKSTREAM',
  'XADD emptied:stream MAXLEN 0 9-9 a b',
  `ZADD large:zset ${large((number) => `${number / 7} ${number}${PADDING}`)}`,
  `HSET large:hash ${large((number) => `f${number} ${PADDING}`)}`,
  `RPUSH large:list ${large((number) => `${number}${PADDING}`)}`,
  `PEXPIREAT large:list ${LATER_MS}`,
  `SADD large:set ${large((number) => `${number}${PADDING}`)}`,
];

const VIEWS: readonly string[] = [
  'GET string',
  'HGETALL hash',
  'PEXPIRETIME hash',
  'LRANGE list\xfe 0 -1',
  'SMEMBERS integers',
  'SMISMEMBER set a \xff b',
  'ZRANGE zset 0 -1 WITHSCORES',
  'ZRANGE large:zset 0 -1 WITHSCORES',
  ...['stream', 'empty:stream', 'emptied:stream'].flatMap((key) => [
    `XRANGE ${key} - +`,
    `XINFO GROUPS ${key}`,
  ]),
  'XPENDING stream workers',
  'XPENDING stream late',
  'PEXPIRETIME stream',
  'HLEN large:hash',
  'HGET large:hash f1499',
  'LRANGE large:list 0 -1',
  'PEXPIRETIME large:list',
  'SCARD large:set',
];

export const SAMPLE_KEY_COUNT = 13;

export async function fillSample(send: Send): Promise<void> {
  for (const line of SAMPLE_LINES) await send(line.split(' '));
}

/** Equal on two servers if the sample has arrived. */
export async function viewSample(send: Send): Promise<readonly unknown[]> {
  const ask = async (line: string): Promise<Reply[]> => flatReply(await send(line.split(' '))) as Reply[];
  const views = await Promise.all(
    VIEWS.map(async (line) => withScoreValues(line.split(' '), await ask(line))),
  );
  const [[id, consumer, , deliveries] = []] = (await ask(
    'XPENDING stream workers IDLE 3600000 - + 9',
  )) as Reply[][];
  const states = await Promise.all(['stream', 'emptied:stream'].map((key) => ask(`XINFO STREAM ${key}`)));
  // What comes before the last id describes the layout.
  return [
    ...views,
    [id, consumer, deliveries],
    ...states.map((state) => state.slice(state.indexOf('last-generated-id'))),
  ];
}

/** Redis 7.0 spells the same score with more digits. */
export function withScoreValues<Item>(
  command: readonly string[],
  reply: readonly Item[],
): readonly (Item | number)[] {
  if (command.at(-1) !== 'WITHSCORES') return reply;
  return reply.map((item, at) => (at % 2 === 0 ? item : Number(String(item).replace('inf', 'Infinity'))));
}
