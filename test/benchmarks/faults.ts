/**
 * Compares what applications notice of delays and throttled links with what the protocol requires. Goals: within a few
 * milliseconds, and within 10 % of the speed.
 */
import { Redis } from 'ioredis';
import type { MemberAddress } from '../../src/contracts/configuration/configuration.js';
import { BenchmarkCluster, median } from './harness.js';

const DELAY_MS = 100;
const CALLS = 20;
const CLIENTS = [1, 64];
const VALUE_BYTES = 64 * 1024;
const VALUES = 160;
const WRITERS = [16, 32];
const SPEED_MB = 1;

type Call = (client: Redis, number: number) => Promise<unknown>;

const set: Call = (client, number) => client.set(`key:${number}`, 'value');
const get: Call = (client, number) => client.get(`key:${number}`);

await BenchmarkCluster.run(async (cluster) => {
  await cluster.conclave('up', '--nodes', '3');
  const withFault = async (words: readonly string[], work: () => Promise<void>): Promise<void> => {
    await cluster.conclave('fault', ...words);
    await work();
    await cluster.conclave('fault', 'heal');
  };
  const { id } = await cluster.leader();
  const leader = cluster.members.find((member) => member.id === id);
  const follower = cluster.members.find((member) => member.id !== id);
  if (leader === undefined || follower === undefined) throw new Error('no node');

  /** Each message of the protocol on the way to the answer takes the delay once. */
  const cases: readonly (readonly [string, MemberAddress, Call, messages: number])[] = [
    ['SET on the leader (append, answer)', leader, set, 2],
    ['GET on the leader (heartbeat, answer)', leader, get, 2],
    ['SET on a follower (forward, append, answer, commit)', follower, set, 4],
    ['GET on a follower (question, heartbeat, answer, answer)', follower, get, 4],
  ];
  for (const clients of CLIENTS) {
    const before: (readonly number[])[] = [];
    for (const [, member, call] of cases) before.push(await latencies(member, clients, call));
    const report = async (name: string, at: number, expectedMs: number): Promise<void> => {
      const [, member, call] = cases[at] ?? [name, leader, set];
      const after = await latencies(member, clients, call);
      const [usual, delayed] = [before[at] ?? [], after].map(spread);
      console.log(`${clients} clients, ${name}: ${delayed}, expected ${expectedMs} more than ${usual}`);
    };
    await withFault(['delay', `${DELAY_MS}ms`], async () => {
      for (const [at, [name, , , messages]] of cases.entries()) await report(name, at, messages * DELAY_MS);
    });
    await withFault(['client', id, 'delay', `${DELAY_MS}ms`], () => report('SET, late replies', 0, DELAY_MS));
  }
  await withFault(['throttle', `${SPEED_MB}MB/s`], async () => {
    for (const writers of WRITERS) {
      const speed = await writeSpeed(leader, writers);
      console.log(`throttle ${SPEED_MB}MB/s, ${writers} writers: replicated ${speed.toFixed(3)} MB/s`);
    }
  });
});

/** In megabytes per second. */
async function writeSpeed(member: MemberAddress, writers: number): Promise<number> {
  const value = Buffer.alloc(VALUE_BYTES, 'x');
  const client = connect(member);
  await client.ping();
  const startedMs = performance.now();
  const write = async (_: unknown, writer: number): Promise<void> => {
    for (let number = 0; number < VALUES / writers; number += 1) await client.set(`long:${writer}`, value);
  };
  await Promise.all(Array.from({ length: writers }, write));
  client.disconnect();
  return (VALUES * VALUE_BYTES) / 1000 / (performance.now() - startedMs);
}

function connect({ clientPort, host }: MemberAddress): Redis {
  return new Redis({ host, port: clientPort, maxRetriesPerRequest: 0 });
}

/** Of sequential calls by several clients at the same time, in milliseconds. */
async function latencies(member: MemberAddress, clients: number, call: Call): Promise<readonly number[]> {
  const results: number[] = [];
  const run = async (_: unknown, client: number): Promise<void> => {
    const connection = connect(member);
    await connection.ping();
    for (let number = 0; number < CALLS; number += 1) {
      const startedMs = performance.now();
      await call(connection, client * CALLS + number);
      results.push(performance.now() - startedMs);
    }
    connection.disconnect();
  };
  await Promise.all(Array.from({ length: clients }, run));
  return results;
}

/** The median, and the range without the slowest and fastest twentieth. */
function spread(latenciesMs: readonly number[]): string {
  const sorted = [...latenciesMs].sort((one, other) => one - other);
  const [least, most] = [0.05, 0.95].map((share) => sorted[Math.floor(share * sorted.length)]?.toFixed(1));
  return `${median(sorted).toFixed(1)} ms (${least} to ${most})`;
}
