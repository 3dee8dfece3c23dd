/** The collections, scripts and locks in what 925ddaf8 and later releases have stored. A change needs new fixtures of those. */
import { createHash } from 'node:crypto';
import { STRUCTURES_DATABASE as DATABASE, EXPIRY_MS, PHASES, type Phase, withClient } from './sample-keys.js';

const LEASE_MS = 86_400_000;

const scriptOf = (phase: Phase): string => `return '${phase}'`;

/** `@` is the phase. */
const WRITES = [
  'HSET @:hash name Ada born 1815 gone 1',
  'HDEL @:hash gone',
  `PEXPIREAT @:hash ${EXPIRY_MS}`,
  'RPUSH @:list a b c b',
  'LPOP @:list',
  'SADD @:set only',
  'ZADD @:scores 1.5 low +inf high',
  'XADD @:stream 1-1 job first',
  'XADD @:stream 2-1 job second',
  'XGROUP CREATE @:stream workers 0',
  'XREADGROUP GROUP workers ada COUNT 1 STREAMS @:stream >',
];

const READS: Readonly<Record<string, unknown>> = {
  'HMGET @:hash name born gone': ['Ada', '1815', null],
  'PEXPIRETIME @:hash': EXPIRY_MS,
  'LRANGE @:list 0 -1': ['b', 'c', 'b'],
  'SMEMBERS @:set': ['only'],
  'ZRANGE @:scores 0 -1 WITHSCORES': ['low', '1.5', 'high', 'inf'],
  'XRANGE @:stream - +': [
    ['1-1', ['job', 'first']],
    ['2-1', ['job', 'second']],
  ],
  'XPENDING @:stream workers': [1, '1-1', '1-1', [['ada', '1']]],
  'GET @:scripted': 'by a script',
};

const wordsOf = (line: string, phase: Phase) => line.replace('@', phase).split(' ') as [string, ...string[]];

export function writeSampleStructures(home: string, phase: Phase): Promise<void> {
  return withClient(home, async (client) => {
    await client.select(DATABASE);
    for (const line of WRITES) await client.call(...wordsOf(line, phase));
    await client.eval("redis.call('SET', KEYS[1], 'by a script')", 1, `${phase}:scripted`);
    await client.script('LOAD', scriptOf(phase));
    const token = await client.call('LOCK', 'ACQUIRE', phase, 'holder', LEASE_MS);
    await client.set(`${phase}:token`, String(token));
  });
}

/** What `readCollections` must find. */
export const SAMPLE_COLLECTIONS = PHASES.map(() => Object.values(READS));

export function readCollections(home: string): Promise<unknown> {
  return withClient(home, async (client) => {
    await client.select(DATABASE);
    const read = (phase: Phase) => Object.keys(READS).map((line) => client.call(...wordsOf(line, phase)));
    return Promise.all(PHASES.map((phase) => Promise.all(read(phase))));
  });
}

/** For each phase: what its cached script returns, the token that its lock was granted with, and the token of a renewal. */
export function readScriptsAndLocks(home: string) {
  return withClient(home, async (client) => {
    await client.select(DATABASE);
    return Promise.all(
      PHASES.map(async (phase) => ({
        phase,
        returned: await client.evalsha(createHash('sha1').update(scriptOf(phase)).digest('hex'), 0),
        granted: await client.get(`${phase}:token`),
        renewed: String(await client.call('LOCK', 'RENEW', phase, 'holder')),
      })),
    );
  });
}

/** What 39aee077 and later releases have also stored. A pipeline of them becomes a run in the log. */
export const VISITORS = Array.from({ length: 20 }, (_, number) => `visitor ${number}`);

export function writeVisitors(home: string, phase: Phase): Promise<void> {
  return withClient(home, async (client) => {
    await client.select(DATABASE);
    await client.pipeline(VISITORS.map((name) => ['pfadd', `${phase}:visitors`, name])).exec();
  });
}

export function countVisitors(home: string): Promise<readonly number[]> {
  return withClient(home, async (client) => {
    await client.select(DATABASE);
    return Promise.all(PHASES.map((phase) => client.pfcount(`${phase}:visitors`)));
  });
}

/** The stored fault of a command has struck twice, so it has one strike left. */
export const COMMAND_FAULT = 'fault command STRLEN error BUSY --times 3';

/** Sends that command twice, and returns whether each was refused. */
export function meetCommandFault(home: string): Promise<readonly boolean[]> {
  return withClient(home, async (client) => {
    const outcomes = await Promise.allSettled([client.strlen('a'), client.strlen('b')]);
    return outcomes.map(({ status }) => status === 'rejected');
  });
}

/** Since 176a9502, another fault has counted so many matches that its journal is in the second segment. */
export const LONG_FAULT = 'fault command LLEN silence --skip 100000';
export const LONG_FAULT_MATCHES = 26_000;
