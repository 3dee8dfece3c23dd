/**
 * The writes with ids that f474347d and later releases have stored under Raft. Each goes through every node, so snapshots and logs have the
 * receipts of clients and of forwarding nodes. A change needs new fixtures of those releases.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import { PHASES, type Phase, STRUCTURES_DATABASE, withClient } from './sample-keys.js';
import { readJson } from './stored-folder.js';

/** Every stored cluster has at least so many nodes. */
const NODES = [0, 1, 2];
/** `@` is the counter of the phase. The entry of a script carries its reply, and the last command fails. */
const WRITES = ['INCR @', "EVAL return{redis.call('INCR',KEYS[1]),'kept'} 1 @", 'LPUSH @ item'];
/** Two of `WRITES`, a transaction, a write without an id, and `conclave incr`. */
const INCREMENTS_PER_NODE = 5;

export interface IdentifiedWrite {
  /** The id and the command, as they follow `RAFT ONCE` and `RAFT OUTCOME`. */
  readonly words: readonly string[];
  /** An error is its message. */
  readonly reply: unknown;
}

const counterOf = (phase: Phase): string => `${phase}:identified`;
const fileOf = (home: string, phase: Phase): string => join(home, `${phase}-writes.json`);

function call(client: Redis, verb: 'ONCE' | 'OUTCOME', words: readonly string[]): Promise<unknown> {
  return client.call('RAFT', verb, ...words).catch((error: Error) => error.message);
}

/** `run` runs a command of the release. */
export async function writeIdentifiedSamples(
  home: string,
  phase: Phase,
  run: (line: string) => Promise<unknown>,
): Promise<void> {
  const { members } = readJson(join(home, 'clusters/default/cluster.json'));
  const writes: IdentifiedWrite[] = [];
  for (const at of NODES) {
    writes.push(...(await withClient(home, (client) => writeThrough(client, counterOf(phase)), at)));
    await run(`incr ${counterOf(phase)} --db ${STRUCTURES_DATABASE} --at ${members[at].id}`);
  }
  writeFileSync(fileOf(home, phase), JSON.stringify(writes));
}

async function writeThrough(client: Redis, counter: string): Promise<readonly IdentifiedWrite[]> {
  // The sender never gives up its first number, so the cluster keeps all of its receipts.
  const first = Date.now() * 1000;
  let number = first;
  const identified = (line: string): string[] =>
    `${first} ${number++} ${first} ${line.replace('@', counter)}`.split(' ');
  await client.select(STRUCTURES_DATABASE);
  const writes: IdentifiedWrite[] = [];
  for (const words of WRITES.map(identified))
    writes.push({ words, reply: await call(client, 'ONCE', words) });
  await client.call('MULTI');
  await client.incr(counter);
  await client.call('RAFT', 'ONCE', ...identified('EXEC'));
  // This write was never sent, so the inquiry leaves a receipt that cancels it.
  await call(client, 'OUTCOME', identified('INCR @'));
  await client.incr(counter);
  return writes;
}

/** What `readIdentifiedCounters` must find. */
export const IDENTIFIED_COUNTERS = PHASES.map(() => String(NODES.length * INCREMENTS_PER_NODE));

export function readIdentifiedCounters(home: string): Promise<readonly (string | null)[]> {
  return withClient(home, async (client) => {
    await client.select(STRUCTURES_DATABASE);
    return Promise.all(PHASES.map((phase) => client.get(counterOf(phase))));
  });
}

/** The stored writes, each with the answer that an inquiry about it gets now. */
export function inquireAboutSamples(
  home: string,
): Promise<readonly (IdentifiedWrite & { answer: unknown })[]> {
  const writes: readonly IdentifiedWrite[] = PHASES.flatMap((phase) => readJson(fileOf(home, phase)));
  return withClient(home, async (client) => {
    await client.select(STRUCTURES_DATABASE);
    const inquire = async (write: IdentifiedWrite) => {
      const answer = await call(client, 'OUTCOME', write.words);
      const [found] = Array.isArray(answer) ? answer : [answer];
      return { ...write, answer: found instanceof Error ? found.message : found };
    };
    return Promise.all(writes.map(inquire));
  });
}
