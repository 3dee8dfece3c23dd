/** Collections of each type with a given number of elements, and commands on them for redis-benchmark. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, writeSync } from 'node:fs';
import { encodeRequest } from '../../../src/base/resp/encode-request.js';

const ELEMENTS_PER_COMMAND = 100;
const WRITE_BYTES = 1 << 20;
/** redis-benchmark replaces its placeholder with a random number of 12 digits. */
const RANDOM = 'element:__rand_int__';
export const element = (number: number): string => `element:${String(number).padStart(12, '0')}`;

export interface CollectionType {
  readonly name: string;
  /** The command that adds elements, and the arguments for one of them. */
  readonly adds: string;
  element(number: number): readonly string[];
  /** Adds an element to the key `growing`. */
  readonly write: string;
  /** A write that keeps the size. */
  change(key: string, size: number): string;
}

export const COLLECTION_TYPES: readonly CollectionType[] = [
  {
    name: 'hash',
    adds: 'HSET',
    element: (number) => [element(number), 'value'],
    write: `HSET growing ${RANDOM} value`,
    change: (key) => `HSET ${key} ${RANDOM} other`,
  },
  {
    name: 'list',
    adds: 'RPUSH',
    element: (number) => [element(number)],
    write: `LPUSH growing ${RANDOM}`,
    change: (key) => `RPOPLPUSH ${key} ${key}`,
  },
  {
    name: 'set',
    adds: 'SADD',
    element: (number) => [element(number)],
    write: `SADD growing ${RANDOM}`,
    change: (key) => `SADD ${key} ${RANDOM}`,
  },
  {
    name: 'zset',
    adds: 'ZADD',
    element: (number) => [String((number * 7919) % 1_000_003), element(number)],
    write: `ZADD growing __rand_int__ ${RANDOM}`,
    change: (key) => `ZADD ${key} __rand_int__ ${RANDOM}`,
  },
  {
    name: 'stream',
    adds: 'XADD',
    element: (number) => ['*', 'field', element(number)],
    write: `XADD growing * field ${RANDOM}`,
    change: (key, size) => `XADD ${key} MAXLEN ${size} * field ${RANDOM}`,
  },
];

export function* fillCommands(type: CollectionType, key: string, size: number): Iterable<string[]> {
  const step = type.adds === 'XADD' ? 1 : ELEMENTS_PER_COMMAND;
  for (let first = 0; first < size; first += step) {
    const command = [type.adds, key];
    for (let number = first; number < Math.min(first + step, size); number += 1)
      command.push(...type.element(number));
    yield command;
  }
}

/** A file lets another process send the commands, while this one is free to measure. */
export function writeCommands(file: string, commands: Iterable<readonly string[]>): void {
  const descriptor = openSync(file, 'w');
  let pieces: Buffer[] = [];
  let bytes = 0;
  for (const command of commands) {
    const piece = Buffer.from(encodeRequest(command));
    pieces.push(piece);
    bytes += piece.length;
    if (bytes < WRITE_BYTES) continue;
    writeSync(descriptor, Buffer.concat(pieces));
    [pieces, bytes] = [[], 0];
  }
  writeSync(descriptor, Buffer.concat(pieces));
  closeSync(descriptor);
}

/** Throws if a command fails. */
export async function sendCommands(file: string, port: number): Promise<void> {
  const descriptor = openSync(file, 'r');
  const child = spawn('redis-cli', ['-p', String(port), '--pipe'], {
    stdio: [descriptor, 'ignore', 'inherit'],
  });
  const [code] = await once(child, 'exit');
  closeSync(descriptor);
  if (code !== 0) throw new Error(`redis-cli --pipe ended with code ${code}`);
}
