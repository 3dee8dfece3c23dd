/**
 * Compares the ring with rings from npm: lookups, building, adding a node, memory, balance and movement.
 * Goals: at least 20 times as many lookups as `hashring`, 1,000 nodes built within 150 ms, and one node added
 * within 5 ms.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import ConsistentHash from 'consistent-hash';
import HashRing from 'hashring';
import { measure as measureCalls } from 'mitata';
import NodeHashRing from 'node-hashring';
import { compact, milliseconds, percent, sizeText } from '../../src/base/text/figures.js';
import { formatTable } from '../../src/base/text/table.js';
import { HASH_NAMES, Ring } from '../../src/protocols/ring/index.js';

const VIRTUAL_NODES = 150;
/**
 * The size of the `consistent-hash` ring. It is as large as its hash allows, because 1,000 nodes do not fit
 * into the default of 100,003 places.
 */
const CONSISTENT_HASH_PLACES = 2 ** 29;
const ROUNDS = 9;
const GARBAGE_PAUSE_MS = 50;
const BALANCE_KEYS = 500_000;

/** If two nodes claim the same token, node-hashring sometimes returns no node at all. */
const NO_NODE = 'no node';

interface Subject {
  get(key: string): string;
  /** Adds a node in place, or returns a new ring. */
  add(name: string): Subject;
}

interface Library {
  readonly name: string;
  build(names: readonly string[]): Subject;
}

/**
 * hashring requires a cache; a cache for a single key comes closest to none. It gets four tokens from each
 * digest, so its default of 40 digests is 160 tokens.
 */
function hashring(cacheSize: number): Library['build'] {
  return (names) => {
    const ring = new HashRing(names, 'md5', { 'max cache size': cacheSize });
    return mutable(
      (key) => ring.get(key),
      (name) => ring.add(name),
    );
  };
}

/** A ring that is changed in place. */
function mutable(get: Subject['get'], add: (name: string) => unknown): Subject {
  const subject: Subject = {
    get,
    add: (name) => {
      add(name);
      return subject;
    },
  };
  return subject;
}

const LIBRARIES: readonly Library[] = [
  ...HASH_NAMES.map((hash) => ({
    name: `conclave/ring ${hash}`,
    build: (names: readonly string[]) => subjectOf(Ring.of(names, { hash })),
  })),
  { name: 'hashring', build: hashring(5000) },
  { name: 'hashring, no cache', build: hashring(1) },
  {
    name: 'consistent-hash',
    build: (names) => {
      const ring = new ConsistentHash({ range: CONSISTENT_HASH_PLACES, controlPoints: VIRTUAL_NODES });
      for (const name of names) ring.add(name);
      // The ring sorts its tokens on the first lookup.
      ring.get('');
      return mutable(
        (key) => ring.get(key),
        (name) => [ring.add(name), ring.get('')],
      );
    },
  },
  {
    name: 'node-hashring',
    build: (names) => {
      const ring = new NodeHashRing(names, VIRTUAL_NODES);
      return mutable(
        (key) => ring.findNode(key) ?? NO_NODE,
        (name) => ring.addNode(name),
      );
    },
  },
];

function subjectOf(ring: Ring): Subject {
  return { get: (key) => ring.lookup(key), add: (name) => subjectOf(ring.add(name)) };
}

const namesOf = (length: number): string[] => Array.from({ length }, (_, index) => `n${index + 1}`);
const keysOf = (length: number): string[] => Array.from({ length }, (_, index) => `user:${index}`);

setFlagsFromString('--expose_gc');
const collectGarbage: () => void = runInNewContext('gc');

/** The pauses are needed because the memory of typed arrays is released shortly after they are collected. */
async function heldBytes(): Promise<number> {
  for (let round = 0; round < 5; round += 1) {
    collectGarbage();
    await sleep(GARBAGE_PAUSE_MS);
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

/** The median time in milliseconds. The first round is a warm-up and does not count. */
function medianMs(rounds: number, work: (round: number) => unknown): number {
  const times = Array.from({ length: rounds + 1 }, (_, round) => {
    const startedMs = performance.now();
    work(round);
    return performance.now() - startedMs;
  });
  return times.slice(1).sort((one, other) => one - other)[Math.floor(rounds / 2)] ?? Number.NaN;
}

async function lookupsPerSecond(subject: Subject, keys: readonly string[]): Promise<number> {
  let lengths = 0;
  const all = (): number => {
    for (const key of keys) lengths += subject.get(key).length;
    return lengths;
  };
  const { p50 } = await measureCalls(all, { min_cpu_time: 1e9 });
  return keys.length / (p50 / 1e9);
}

function deviation(subject: Subject, names: readonly string[]): number {
  const counts = new Map<string, number>(names.map((name) => [name, 0]));
  for (const key of keysOf(BALANCE_KEYS))
    counts.set(subject.get(key), (counts.get(subject.get(key)) ?? 0) + 1);
  const mean = BALANCE_KEYS / names.length;
  const squares = [...counts.values()].map((each) => (each / mean - 1) ** 2);
  return Math.sqrt(squares.reduce((sum, square) => sum + square, 0) / names.length);
}

function moved(library: Library, names: readonly string[]): number {
  const keys = keysOf(BALANCE_KEYS);
  const subject = library.build(names);
  const before = keys.map((key) => subject.get(key));
  const after = subject.add('another');
  return keys.filter((key, index) => after.get(key) !== before[index]).length / keys.length;
}

async function measure(library: Library): Promise<Figures> {
  const [ten, thousand] = [namesOf(10), namesOf(1000)];
  const small = library.build(ten);
  const buildMs = medianMs(ROUNDS, () => library.build(thousand));
  const beforeBytes = await heldBytes();
  let large = library.build(thousand);
  const tableBytes = (await heldBytes()) - beforeBytes;
  const lookupsOfMany = await lookupsPerSecond(large, keysOf(100_000));
  const addMs = medianMs(ROUNDS, (round) => {
    large = large.add(`another${round}`);
  });
  return {
    hot: await lookupsPerSecond(small, keysOf(1000)),
    cold: await lookupsPerSecond(small, keysOf(100_000)),
    ofMany: lookupsOfMany,
    buildMs,
    addMs,
    tableBytes,
    deviation: deviation(small, ten),
    moved: moved(library, ten),
  };
}

interface Figures {
  /** Lookups per second with 1,000 repeated keys, with 100,000 keys, and with 100,000 keys on 1,000 nodes. */
  readonly hot: number;
  readonly cold: number;
  readonly ofMany: number;
  readonly buildMs: number;
  readonly addMs: number;
  readonly tableBytes: number;
  readonly deviation: number;
  readonly moved: number;
}

const rows: string[][] = [];
const measured = new Map<string, Figures>();
for (const library of LIBRARIES) {
  const figures = await measure(library);
  measured.set(library.name, figures);
  rows.push([
    library.name,
    ...[figures.hot, figures.cold, figures.ofMany].map(compact),
    milliseconds(figures.buildMs),
    milliseconds(figures.addMs),
    sizeText(figures.tableBytes),
    percent(figures.deviation),
    percent(figures.moved),
  ]);
}
const titles = [
  'LIBRARY',
  'HOT/S',
  'COLD/S',
  'COLD/S, 1,000 NODES',
  'BUILD',
  'ADD',
  'MEMORY',
  'STD DEV',
  'MOVED',
];
const columns = titles.map((title, index) => ({ title, alignRight: index > 0 }));
console.log(
  'Lookups: 10 nodes, 1,000 keys (hot) or 100,000 keys (cold). Build, add and memory: 1,000 nodes.',
);
console.log('Balance and movement: 10 nodes, then one is added. At least 9.1 % of the keys have to move.\n');
console.log(formatTable(columns, rows));
const ours = measured.get('conclave/ring murmur3');
for (const name of ['hashring', 'hashring, no cache']) {
  const theirs = measured.get(name);
  if (ours === undefined || theirs === undefined) continue;
  const [hot, cold] = [ours.hot / theirs.hot, ours.cold / theirs.cold];
  console.log(`lookups compared to ${name}: ${hot.toFixed(1)} times (hot), ${cold.toFixed(1)} times (cold)`);
}
