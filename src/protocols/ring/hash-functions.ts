/** The hash functions by name: how each one hashes keys, and which tokens it gives to a node. */
import { checkKey, describe } from './check-key.js';
import { crc32 } from './hashes/crc32.js';
import { md5Head, md5Words } from './hashes/md5.js';
import { murmur3 } from './hashes/murmur3.js';
import { utf8Bytes } from './hashes/utf8.js';
import { xxhash32 } from './hashes/xxhash32.js';
import type { Key, WeightedNode } from './placement.js';
import { RingError } from './ring-error.js';
import { totalWeight } from './weighted-node.js';

export const HASH_NAMES = ['murmur3', 'xxhash32', 'ketama', 'crc32'] as const;

export type HashName = (typeof HASH_NAMES)[number];

export interface HashFunction {
  /** The default number of tokens for a node of weight 1. */
  readonly virtualNodes: number;
  /** The number of tokens of a node must be a multiple of this. */
  readonly virtualNodesStep: number;
  /** 0 to 2^32 - 1. */
  hashKey(key: Key): number;
  /** The number of tokens of each node. */
  tokenCounts(nodes: readonly WeightedNode[], virtualNodes: number): readonly number[];
  /** Fills `tokens` with tokens of the node, unsorted. */
  writeTokens(name: string, tokens: Uint32Array): void;
}

const VIRTUAL_NODES = 150;

const HASH_FUNCTIONS: Readonly<Record<HashName, HashFunction>> = {
  murmur3: framed(murmur3),
  xxhash32: framed(xxhash32),
  ketama: {
    virtualNodes: 160,
    virtualNodesStep: 4,
    hashKey: (key) => md5Head(checkKey(key)),
    tokenCounts: ketamaCounts,
    writeTokens: writeKetamaTokens,
  },
  crc32: {
    virtualNodes: VIRTUAL_NODES,
    virtualNodesStep: 1,
    hashKey: (key) => crc32(checkKey(key)),
    tokenCounts: countsByWeight,
    writeTokens: writeTextbookTokens,
  },
};

/** Throws `UNKNOWN_HASH`. */
export function hashFunction(name: string): HashFunction {
  const known = HASH_NAMES.find((candidate) => candidate === name);
  if (known !== undefined) return HASH_FUNCTIONS[known];
  throw new RingError('UNKNOWN_HASH', `Unknown hash ${describe(name)}. Hashes: ${HASH_NAMES.join(', ')}.`);
}

function framed(hash: (key: Key) => number): HashFunction {
  return {
    virtualNodes: VIRTUAL_NODES,
    virtualNodesStep: 1,
    // Wrapped in a function, so that a second argument from the caller cannot become a seed.
    hashKey: (key) => hash(checkKey(key)),
    tokenCounts: countsByWeight,
    writeTokens: (name, tokens) => writeFramedTokens(hash, name, tokens),
  };
}

function countsByWeight(nodes: readonly WeightedNode[], virtualNodes: number): readonly number[] {
  return nodes.map(({ weight }) => Math.max(1, Math.round(virtualNodes * weight)));
}

const INDEX_BYTES = 4;

/**
 * The label of a virtual node is its number in four bytes, followed by the node's name. Because the number
 * has a fixed length, different pairs of name and number always have different labels. The number comes first
 * because a 32-bit hash may reach the same state after reading two different names; every number after that
 * would collide as well.
 */
function writeFramedTokens(hash: (key: Key) => number, name: string, tokens: Uint32Array): void {
  const encodedName = utf8Bytes(name);
  const label = new Uint8Array(INDEX_BYTES + encodedName.length);
  label.set(encodedName, INDEX_BYTES);
  for (let index = 0; index < tokens.length; index += 1) {
    label[0] = index;
    label[1] = index >>> 8;
    label[2] = index >>> 16;
    label[3] = index >>> 24;
    tokens[index] = hash(label);
  }
}

/** The textbook label `NODE#i`. It is unique even if names contain `#`: the number follows the last one. */
function writeTextbookTokens(name: string, tokens: Uint32Array): void {
  for (let index = 0; index < tokens.length; index += 1) tokens[index] = crc32(`${name}#${index}`);
}

const TOKENS_PER_DIGEST = 4;

/** The same tokens as libketama: four from each MD5 digest of `NODE-i`. The number follows the last `-`. */
function writeKetamaTokens(name: string, tokens: Uint32Array): void {
  for (let at = 0; at < tokens.length; at += TOKENS_PER_DIGEST) {
    const digest = md5Words(`${name}-${at / TOKENS_PER_DIGEST}`);
    for (let word = 0; word < TOKENS_PER_DIGEST; word += 1) tokens[at + word] = digest[word] ?? 0;
  }
}

/**
 * libketama distributes a fixed average number of digests per node in proportion to the weights, rounded
 * down. The count of one node therefore depends on the weights of all, and a node with a very low weight gets
 * no tokens. The order of the operations matters for the rounding.
 */
function ketamaCounts(nodes: readonly WeightedNode[], virtualNodes: number): readonly number[] {
  const total = totalWeight(nodes);
  const digests = virtualNodes / TOKENS_PER_DIGEST;
  return nodes.map(({ weight }) => Math.floor((weight / total) * digests * nodes.length) * TOKENS_PER_DIGEST);
}
