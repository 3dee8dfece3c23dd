/**
 * XXH3 with 64 bits, the seed 0 and the default secret, which is the digest of a value in Redis. The libraries that have it are
 * native or start asynchronously, but a log entry must be applied at once, on every platform.
 */

const SECRET = Buffer.from(
  'b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671fcb79e64eccc0e578825ad07dccff7221' +
    'b8084674f743248ee03590e6813a264c3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8' +
    'a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364eac5ac8334d3ebc3c581a0fffa1363eb' +
    '170ddd51b7f0da49d316552629d4689e2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e',
  'hex',
);
const PRIME32_1 = 0x9e3779b1n;
const PRIME32_2 = 0x85ebca77n;
const PRIME32_3 = 0xc2b2ae3dn;
const PRIME64_1 = 0x9e3779b185ebca87n;
const PRIME64_2 = 0xc2b2ae3d27d4eb4fn;
const PRIME64_3 = 0x165667b19e3779f9n;
const PRIME64_4 = 0x85ebca77c2b2ae63n;
const PRIME64_5 = 0x27d4eb2f165667c5n;
const PRIME_MX1 = 0x165667919e3779f9n;
const PRIME_MX2 = 0x9fb21c651e98df25n;
const FIRST_SUMS = [PRIME32_3, PRIME64_1, PRIME64_2, PRIME64_3, PRIME64_4, PRIME32_2, PRIME64_5, PRIME32_1];
const LANES = 8;
const STRIPE_BYTES = 64;
const BLOCK_STRIPES = 16;
/** Hashed between two pauses: 64 KiB. */
const SLICE_STRIPES = 1024;
const HALF = 2 ** 32;

const wrap = (value: bigint): bigint => BigInt.asUintN(64, value);
const wordAt = (bytes: Buffer, at: number): bigint => bytes.readBigUInt64LE(at);
const halfWordAt = (bytes: Buffer, at: number): bigint => BigInt(bytes.readUInt32LE(at));
const secretPair = (at: number): bigint => wordAt(SECRET, at) ^ wordAt(SECRET, at + 8);
const rotate = (value: bigint, bits: bigint): bigint => wrap(value << bits) | (value >> (64n - bits));

/** Yields whenever its caller may do other work. The input must not change meanwhile. */
export function* xxh3(input: Buffer): Generator<undefined, bigint, undefined> {
  if (input.length <= 3) return hashUpTo3(input);
  if (input.length <= 8) return hashUpTo8(input);
  if (input.length <= 16) return hashUpTo16(input);
  if (input.length <= 128) return hashUpTo128(input);
  return input.length <= 240 ? hashUpTo240(input) : yield* hashLong(input);
}

function hashUpTo3(input: Buffer): bigint {
  const { length } = input;
  const byteAt = (at: number): number => input.readUInt8(at);
  let hash = secretPair(56);
  if (length > 0) {
    const combined = byteAt(length - 1) | (length << 8) | (byteAt(0) << 16) | (byteAt(length >> 1) << 24);
    hash = BigInt(combined >>> 0) ^ halfWordAt(SECRET, 0) ^ halfWordAt(SECRET, 4);
  }
  hash = wrap((hash ^ (hash >> 33n)) * PRIME64_2);
  hash = wrap((hash ^ (hash >> 29n)) * PRIME64_3);
  return hash ^ (hash >> 32n);
}

function hashUpTo8(input: Buffer): bigint {
  let hash = ((halfWordAt(input, 0) << 32n) | halfWordAt(input, input.length - 4)) ^ secretPair(8);
  hash = wrap((hash ^ rotate(hash, 49n) ^ rotate(hash, 24n)) * PRIME_MX2);
  hash = wrap((hash ^ ((hash >> 35n) + BigInt(input.length))) * PRIME_MX2);
  return hash ^ (hash >> 28n);
}

function hashUpTo16(input: Buffer): bigint {
  const low = wordAt(input, 0) ^ secretPair(24);
  const high = wordAt(input, input.length - 8) ^ secretPair(40);
  const swapped = input.readBigUInt64BE(0) ^ SECRET.readBigUInt64BE(24) ^ SECRET.readBigUInt64BE(32);
  return avalanche(BigInt(input.length) + swapped + high + foldedProduct(low, high));
}

function hashUpTo128(input: Buffer): bigint {
  let sum = BigInt(input.length) * PRIME64_1;
  for (let at = 0; 2 * at < input.length; at += 16)
    sum += mix(input, at, 2 * at) + mix(input, input.length - at - 16, 2 * at + 16);
  return avalanche(sum);
}

function hashUpTo240(input: Buffer): bigint {
  let sum = BigInt(input.length) * PRIME64_1;
  for (let at = 0; at < 128; at += 16) sum += mix(input, at, at);
  sum = avalanche(sum);
  for (let at = 128; at + 16 <= input.length; at += 16) sum += mix(input, at, at - 125);
  return avalanche(sum + mix(input, input.length - 16, 119));
}

function* hashLong(input: Buffer): Generator<undefined, bigint, undefined> {
  const sums = Buffer.alloc(STRIPE_BYTES);
  for (const [lane, sum] of FIRST_SUMS.entries()) sums.writeBigUInt64LE(sum, 8 * lane);
  const [sumWords, inputWords, secretWords] = [viewOf(sums), viewOf(input), viewOf(SECRET)];
  const stripes = Math.floor((input.length - 1) / STRIPE_BYTES);
  for (let stripe = 0; stripe < stripes; stripe += 1) {
    accumulate(sumWords, inputWords, stripe * STRIPE_BYTES, secretWords, 8 * (stripe % BLOCK_STRIPES));
    if (stripe % BLOCK_STRIPES === BLOCK_STRIPES - 1) scramble(sumWords, secretWords);
    if (stripe % SLICE_STRIPES === SLICE_STRIPES - 1) yield;
  }
  accumulate(
    sumWords,
    inputWords,
    input.length - STRIPE_BYTES,
    secretWords,
    SECRET.length - STRIPE_BYTES - 7,
  );
  let sum = BigInt(input.length) * PRIME64_1;
  for (let at = 0; at < STRIPE_BYTES; at += 16) sum += mix(sums, at, 11 + at);
  return avalanche(sum);
}

/** Nearly all time is spent here, so it works on halves of words: a `bigint` would be allocated for each step. */
function accumulate(
  sums: DataView,
  input: DataView,
  start: number,
  secret: DataView,
  secretStart: number,
): void {
  for (let at = 0; at < 8 * LANES; at += 8) {
    const left = input.getInt32(start + at, true) ^ secret.getInt32(secretStart + at, true);
    const right = input.getInt32(start + at + 4, true) ^ secret.getInt32(secretStart + at + 4, true);
    const productLow = Math.imul(left, right) >>> 0;
    // The error of the rounded product is far below 2^31, so this is its exact upper half.
    const productHigh = Math.floor(((left >>> 0) * (right >>> 0) - productLow) / HALF + 0.5);
    const neighbor = start + (at ^ 8);
    const low = sums.getUint32(at, true) + productLow + input.getUint32(neighbor, true);
    const high = sums.getUint32(at + 4, true) + productHigh + input.getUint32(neighbor + 4, true);
    sums.setUint32(at, low, true);
    sums.setUint32(at + 4, high + Math.floor(low / HALF), true);
  }
}

function scramble(sums: DataView, secret: DataView): void {
  for (let at = 0; at < 8 * LANES; at += 8) {
    const sum = sums.getBigUint64(at, true);
    const key = secret.getBigUint64(SECRET.length - STRIPE_BYTES + at, true);
    sums.setBigUint64(at, (sum ^ (sum >> 47n) ^ key) * PRIME32_1, true);
  }
}

function viewOf(bytes: Buffer): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Mixes 16 bytes with as many of the secret. */
function mix(input: Buffer, at: number, secretAt: number): bigint {
  return foldedProduct(
    wordAt(input, at) ^ wordAt(SECRET, secretAt),
    wordAt(input, at + 8) ^ wordAt(SECRET, secretAt + 8),
  );
}

function foldedProduct(left: bigint, right: bigint): bigint {
  const product = left * right;
  return wrap(product) ^ (product >> 64n);
}

function avalanche(sum: bigint): bigint {
  const value = wrap(sum);
  const hash = wrap((value ^ (value >> 37n)) * PRIME_MX1);
  return hash ^ (hash >> 32n);
}
