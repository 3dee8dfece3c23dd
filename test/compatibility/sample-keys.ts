/** The keys in every stored cluster and backup. A change needs new fixtures of all releases. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { readJson } from './stored-folder.js';

type Key = readonly [database: number, key: string, value: string, expiresAtMs: number];

const DATABASES = [0, 3, 15];
const ALL_BYTES = String.fromCharCode(...Array(256).keys());
const NEVER = -1;
export const EXPIRY_MS = Date.UTC(2100, 0);
/** Has the keys of `sample-structures.ts`. */
export const STRUCTURES_DATABASE = 7;

/** `early` keys end up in a snapshot, `late` ones in the log after it. */
export const PHASES = ['early', 'late'] as const;
export type Phase = (typeof PHASES)[number];

const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');

export const SAMPLE_KEYS: readonly Key[] = DATABASES.flatMap((database) =>
  PHASES.flatMap((phase): Key[] => [
    [database, `${phase} \0\xff\r\n`, ALL_BYTES, NEVER],
    [database, `${phase} counter`, String(40 + database), NEVER],
    [database, `${phase} empty`, '', NEVER],
    [database, `${phase} lease`, 'held', EXPIRY_MS],
  ]),
);

export function writeSampleKeys(home: string, phase: Phase): Promise<void> {
  return withClient(home, async (client) => {
    for (const database of DATABASES) {
      await client.select(database);
      await client.set(bytesOf(`${phase} \0\xff\r\n`), bytesOf(ALL_BYTES));
      await client.set(`${phase} counter`, 40);
      await client.incrby(`${phase} counter`, database);
      await client.set(`${phase} empty`, '');
      await client.set(`${phase} lease`, 'held', 'PXAT', EXPIRY_MS);
      await client.set(`${phase} expired`, 'gone', 'PX', 1);
      await (phase === 'early' ? client.set('deleted', 'gone') : client.del('deleted'));
    }
  });
}

/** In the order of `SAMPLE_KEYS`. */
export function readAllKeys(home: string): Promise<readonly Key[]> {
  return withClient(home, async (client) => {
    const keys: Key[] = [];
    for (let database = 0; database < 16; database += 1) {
      if (database === STRUCTURES_DATABASE) continue;
      await client.select(database);
      for (const key of (await client.keysBuffer('*')).sort(Buffer.compare)) {
        const [value, expiresAtMs] = await Promise.all([client.getBuffer(key), client.pexpiretime(key)]);
        keys.push([database, key.toString('latin1'), String(value?.toString('latin1')), expiresAtMs]);
      }
    }
    return keys;
  });
}

/** The certificate that the applications of the default cluster trust. */
export function storedAuthority(home: string): string {
  return readFileSync(join(home, 'clusters/default/.tls/ca.pem'), 'utf8');
}

/** Connects to a node of the default cluster. `at` is its position among the members. */
export async function withClient<T>(home: string, use: (client: Redis) => Promise<T>, at = 0): Promise<T> {
  const { members, password, sharding, tls } = readJson(join(home, 'clusters/default/cluster.json'));
  // The views of the releases were recorded in RESP2.
  const client = new Redis({
    host: members[at].host,
    port: members[at].clientPort,
    password,
    protocol: 2,
    ...(tls && { tls: { ca: storedAuthority(home) } }),
  });
  try {
    if (sharding !== undefined) await client.call('SHARD', 'SELECT', 'ALL');
    return await use(client);
  } finally {
    client.disconnect();
  }
}
