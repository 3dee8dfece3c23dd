/**
 * What a write costs, in counts that do not depend on the speed of the machine. A change that makes each write more
 * expensive fails here, even if no one notices it in a benchmark.
 */

import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { VerbatimReply } from '../../src/base/resp/reply.js';
import { connectToNode } from '../connect-to-node.js';
import { Cluster } from './cluster.js';

const PRELOAD = fileURLToPath(new URL('count-allocations.js', import.meta.url));
const ANSWER_MS_MAX = 20_000;
const WARM_UP_WRITES = 20_000;
const VALUE = 'v'.repeat(256);
const KEYS = 1000;

interface Costs {
  readonly fsyncs: number;
  readonly messages: number;
  readonly wireBytes: number;
  readonly socketWrites: number;
  readonly allocatedBytes: number;
}

/**
 * About a fifth above what was measured while other tests kept the machine busy; up to three times as high for the counts
 * of many clients, because fewer writes share a batch on an overloaded machine. Lower them when writes become cheaper.
 */
const MOST: readonly (Costs & { readonly clients: number; readonly writes: number })[] = [
  {
    clients: 1,
    writes: 2000,
    fsyncs: 3.1,
    messages: 7.2,
    wireBytes: 1100,
    socketWrites: 8.2,
    allocatedBytes: 75_000,
  },
  {
    clients: 16,
    writes: 10_000,
    fsyncs: 0.75,
    messages: 1.1,
    wireBytes: 680,
    socketWrites: 2,
    allocatedBytes: 11_800,
  },
  {
    clients: 256,
    writes: 40_000,
    fsyncs: 0.3,
    messages: 0.5,
    wireBytes: 630,
    socketWrites: 1.4,
    allocatedBytes: 7700,
  },
];

let cluster: Cluster;
let folder: string;
let leader: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'conclave-allocations-'));
});

afterAll(() => rmSync(folder, { recursive: true }));

/** The nodes inherit the environment of the command that starts them, which here is this process. */
async function startCounted(): Promise<Cluster> {
  const before = process.env.CONCLAVE_NODE_OPTIONS ?? '';
  process.env.ALLOCATIONS_FOLDER = folder;
  process.env.CONCLAVE_NODE_OPTIONS = `${before} --import=${PRELOAD}`;
  try {
    return await Cluster.up({ nodes: 3 });
  } finally {
    process.env.CONCLAVE_NODE_OPTIONS = before;
    delete process.env.ALLOCATIONS_FOLDER;
  }
}

/** Each client waits for the reply before it writes again. */
async function write(clients: number, writes: number): Promise<void> {
  let left = writes;
  await Promise.all(
    Array.from({ length: clients }, async () => {
      const connection = await connectToNode(cluster.member(leader), {
        password: null,
        isVisible: true,
        timeoutMs: ANSWER_MS_MAX,
      });
      while (left > 0) {
        left -= 1;
        const key = `key:${String(left % KEYS).padStart(12, '0')}`;
        expect(String(Object(await connection.call(['SET', key, VALUE], ANSWER_MS_MAX)).text)).toBe('OK');
      }
      connection.close();
    }),
  );
}

/** Bytes that all nodes together have allocated on the JavaScript heap since they started. */
async function allocatedBytes(): Promise<number> {
  const files = cluster.ids.map((id) => ({ id, file: join(folder, String(cluster.pid(id))) }));
  let total = 0;
  for (const { file, id } of files) {
    rmSync(file, { force: true });
    process.kill(cluster.pid(id)!, 'SIGUSR2');
    await expect.poll(() => existsSync(file)).toBe(true);
    total += Number(readFileSync(file, 'utf8'));
  }
  return total;
}

async function countersOf(id: string): Promise<Record<string, number>> {
  const connection = await connectToNode(cluster.member(id), { password: null, timeoutMs: ANSWER_MS_MAX });
  const { text } = (await connection.call(['INFO'], ANSWER_MS_MAX)) as VerbatimReply;
  connection.close();
  return Object.fromEntries(
    Array.from(text.matchAll(/^(\w+):(\d+)\r$/gm), ([, name, value]) => [name, Number(value)]),
  );
}

/** What all nodes together have done since they started. */
async function totals(): Promise<Costs> {
  const counters = await Promise.all(cluster.ids.map(countersOf));
  const sum = (name: string): number =>
    counters.reduce((total, node) => total + (node[name] ?? Number.NaN), 0);
  return {
    fsyncs: sum('fsyncs'),
    messages: sum('peer_messages_sent'),
    wireBytes: sum('peer_bytes_sent'),
    socketWrites: sum('peer_writes') + sum('total_writes_processed'),
    allocatedBytes: await allocatedBytes(),
  };
}

it('a write costs no more than before', async () => {
  cluster = await startCounted();
  leader = (await cluster.leader()).id;
  await write(64, WARM_UP_WRITES);
  const exceeded: string[] = [];
  for (const { clients, writes, ...most } of MOST) {
    const before = await totals();
    await write(clients, writes);
    const after = await totals();
    for (const name of Object.keys(most) as (keyof Costs)[]) {
      const perWrite = (after[name] - before[name]) / writes;
      if (!(perWrite <= most[name]))
        exceeded.push(`${name} with ${clients} clients: ${perWrite} > ${most[name]}`);
    }
  }
  expect(exceeded).toEqual([]);
});
