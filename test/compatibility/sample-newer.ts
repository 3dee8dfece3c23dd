/** What c14345d1 and later releases have also stored, with the commands of Redis 7.4 and 8. A change needs new fixtures of those. */
import { EXPIRY_MS, PHASES, type Phase, STRUCTURES_DATABASE, withClient } from './sample-keys.js';

/** On etcd, a hash with these is stored in parts. */
const LONG_FIELDS = Array.from({ length: 80 }, (_, at) => `${at} ${String(at).padStart(100, '0')}`);
/** On etcd, so many keys with one time need a second lease. */
const TWINS = Array.from({ length: 150 }, (_, at) => `@:twin:${at}`);

/** `@` is the phase. */
const WRITES = [
  'HSET @:fields kept 1 timed 2 persisted 3 expired 4 taken 5',
  `HPEXPIREAT @:fields ${EXPIRY_MS} FIELDS 2 timed persisted`,
  'HPERSIST @:fields FIELDS 1 persisted',
  'HPEXPIRE @:fields 1 FIELDS 1 expired',
  'HGETDEL @:fields FIELDS 1 taken',
  `HSETEX @:all-timed PXAT ${EXPIRY_MS} FIELDS 1 only 1`,
  'HSETEX @:all-expired PX 1 FIELDS 1 only 1',
  ...LONG_FIELDS.map((pair) => `HSET @:long-fields ${pair}`),
  `HPEXPIREAT @:long-fields ${EXPIRY_MS} FIELDS 1 7`,
  ...TWINS.map((key) => `SET ${key} twin PXAT ${EXPIRY_MS}`),
  'GEOADD {@}:places 13.405 52.52 Berlin 13.0645 52.3906 Potsdam 2.3522 48.8566 Paris',
  `MSETEX 2 {@}:pair:a 1 {@}:pair:b 2 PXAT ${EXPIRY_MS}`,
  // A log has the command, so a later release searches again.
  'GEOSEARCHSTORE {@}:pair:near {@}:places FROMMEMBER Berlin BYRADIUS 100 km STOREDIST',
  'XGROUP CREATE @:polled workers $ MKSTREAM',
  // These find nothing, and only note their consumers.
  'XREADGROUP GROUP workers reader STREAMS @:polled >',
  'XAUTOCLAIM @:polled workers claimer 0 0',
  "EVAL redis.call('HINCRBY',KEYS[1],19.99,1) 1 @:prices",
];

const READS: Readonly<Record<string, unknown>> = {
  'HMGET @:fields kept timed persisted expired taken': ['1', '2', '3', null, null],
  'HPEXPIRETIME @:fields FIELDS 3 kept timed persisted': [-1, EXPIRY_MS, -1],
  'HPEXPIRETIME @:all-timed FIELDS 1 only': [EXPIRY_MS],
  'EXISTS @:all-expired': 0,
  'HLEN @:long-fields': LONG_FIELDS.length,
  'HPEXPIRETIME @:long-fields FIELDS 2 7 8': [EXPIRY_MS, -1],
  [`PEXPIRETIME ${TWINS.at(0)}`]: EXPIRY_MS,
  [`PEXPIRETIME ${TWINS.at(-1)}`]: EXPIRY_MS,
  'GEOSEARCH {@}:places FROMLONLAT 2 49 BYRADIUS 2000 km ASC': ['Paris', 'Potsdam', 'Berlin'],
  'ZRANGE {@}:pair:near 0 -1 WITHSCORES': ['Berlin', '0', 'Potsdam', '27.198911848516083'],
  'PEXPIRETIME {@}:pair:b': EXPIRY_MS,
  'XINFO CONSUMERS @:polled workers': ['claimer', 'reader'],
  'HKEYS @:prices': ['19.99'],
};

/** Under Paxos, no command has two keys. */
const isPossibleUnder = (engine: string) => (line: string) => engine !== 'paxos' || !line.includes(':pair:');

/** Only c14345d1 has stored the consumers that found nothing. Later releases keep them in memory, and on etcd for a few seconds. */
function readsOf(storedName: string): readonly string[] {
  const [release, engine = ''] = storedName.split('-');
  const isStored = (line: string): boolean => release === 'c14345d1' || !line.startsWith('XINFO');
  return Object.keys(READS).filter(isPossibleUnder(engine)).filter(isStored);
}

const wordsOf = (line: string, phase: Phase) =>
  line.replaceAll('@', phase).split(' ') as [string, ...string[]];

export function writeNewerSamples(home: string, phase: Phase, engine: string): Promise<void> {
  return withClient(home, async (client) => {
    await client.select(STRUCTURES_DATABASE);
    for (const line of WRITES.filter(isPossibleUnder(engine))) await client.call(...wordsOf(line, phase));
  });
}

/** What `readNewerSamples` must find. `storedName` is a name such as `c14345d1-raft`. */
export function newerSamples(storedName: string): readonly unknown[] {
  const lines = readsOf(storedName);
  return PHASES.map(() => lines.map((line) => READS[line]));
}

export function readNewerSamples(home: string, storedName: string): Promise<unknown> {
  return withClient(home, async (client) => {
    await client.select(STRUCTURES_DATABASE);
    const read = async (line: string, phase: Phase): Promise<unknown> => {
      const reply = await client.call(...wordsOf(line, phase));
      // Only the names of consumers do not depend on the time.
      return line.startsWith('XINFO') ? (reply as string[][]).map(([, name]) => name) : reply;
    };
    const lines = readsOf(storedName);
    return Promise.all(PHASES.map((phase) => Promise.all(lines.map((line) => read(line, phase)))));
  });
}
