/** A summary of the keys at the end of a test, and how it differs between two runs, apart from IDs and times. */
import { flatReply } from '../../../base/resp/flat-reply.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { replyText } from '../../../base/resp/reply-text.js';
import { formatCount } from '../../../base/text/count.js';
import { toPrintable } from '../../../base/text/printable.js';
import type { Keys } from '../../../cluster/api/keys.js';
import { shapeOf } from '../../../contracts/recording/key-shape.js';
import { type RecordedRequest, SCRIPT_PREFIX } from '../../../contracts/recording/recording.js';
import type { DataChange } from '../exploration.js';
import type { Shaper } from '../key-shaper.js';
import { groupBy, isIdempotent } from '../requests.js';

interface Fact {
  readonly key: BinaryString;
  /** A field or member; null for the key as a whole. */
  readonly part: BinaryString | null;
  readonly value: string;
}

export type StoredData = readonly Fact[];

const BATCH_KEYS = 100;
/** These two only shorten what a finding shows. */
const VALUE_BYTES_MAX = 30;
const CHANGES_MAX = 4;
/** Longer numbers are mostly times. */
const COUNTER = /^-?\d{1,9}(?:\.\d{1,6})?$/;
/** For each type: the command that counts, and what it counts. */
const SIZES: Readonly<Record<string, readonly [command: string, noun: string]>> = {
  list: ['LLEN', 'element'],
  set: ['SCARD', 'member'],
  zset: ['ZCARD', 'member'],
  hash: ['HLEN', 'field'],
  stream: ['XLEN', 'message'],
};

/** Scripts write keys that they do not name, so it reads all keys. */
export async function readData(keys: Keys): Promise<StoredData> {
  const all = await keys.scan('', Number.POSITIVE_INFINITY);
  return (await mapInBatches(all, (key) => factsOf(keys, key))).flat();
}

/** If all keys were read at once, the last requests could time out while they wait for their turn. */
export async function mapInBatches<Result>(
  names: readonly BinaryString[],
  read: (key: BinaryString) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let at = 0; at < names.length; at += BATCH_KEYS)
    results.push(...(await Promise.all(names.slice(at, at + BATCH_KEYS).map(read))));
  return results;
}

async function factsOf(keys: Keys, key: BinaryString): Promise<readonly Fact[]> {
  const type = replyText(await keys.send(['TYPE', key]));
  if (type === 'none') return [];
  const [command, noun] = SIZES[type] ?? [];
  if (command === undefined || noun === undefined) {
    const start = replyText(await keys.send(['GETRANGE', key, '0', String(10 * VALUE_BYTES_MAX)]));
    const shown = COUNTER.test(start) ? start : shapeOf(start).join('*').slice(0, VALUE_BYTES_MAX);
    return [{ key, part: null, value: toPrintable(shown) }];
  }
  const size = Number(await keys.send([command, key]));
  const facts: Fact[] = [{ key, part: null, value: formatCount(size, noun) }];
  if (type !== 'hash' && type !== 'zset') return facts;
  const reply = flatReply(
    await keys.send(type === 'hash' ? ['HGETALL', key] : ['ZRANGE', key, '0', '-1', 'WITHSCORES']),
  );
  const words = Array.isArray(reply) ? reply.flat().map(replyText) : [];
  for (let at = 0; at < words.length; at += 2) {
    const [part = '', value = ''] = words.slice(at, at + 2);
    if (COUNTER.test(value) || /^[a-z]{1,20}$/.test(value)) facts.push({ key, part, value });
  }
  return facts;
}

/** A test that fails early leaves much undone, so only the keys of `write` count. For a script, they come first. */
export function changesBetween(
  usual: StoredData,
  now: StoredData,
  write: RecordedRequest,
  shaper: Shaper,
): readonly DataChange[] {
  const [usualKeys, keys] = [new Set(usual.map(({ key }) => key)), new Set(now.map(({ key }) => key))];
  const nameOf = (key: BinaryString): string =>
    toPrintable(usualKeys.has(key) && keys.has(key) ? key : shaper(key).join('*'));
  const labelOf = ({ key, part }: Fact): string =>
    part === null ? nameOf(key) : `${nameOf(key)} ${toPrintable(shapeOf(part).join('*'))}`;
  const rankOf = ({ key }: Fact): number => {
    const writers = write.commands.filter((command) => command.keys.map(nameOf).includes(nameOf(key)));
    return writers.length === 0 ? 2 : writers.every(isIdempotent) ? 1 : 0;
  };
  const isScript = write.commands.some(({ name }) => name.startsWith(SCRIPT_PREFIX));
  const [before, after] = [groupBy(usual, labelOf), groupBy(now, labelOf)];
  return [...new Map([...before, ...after])]
    .filter(([label, [{ part }]]) => part === null || before.get(label)?.length === after.get(label)?.length)
    .filter(([, [fact]]) => isScript || rankOf(fact) < 2)
    .sort(([, [one]], [, [other]]) => rankOf(one) - rankOf(other))
    .map(([key]) => changeOf(key, before.get(key) ?? [], after.get(key) ?? []))
    .filter(({ withFault, withoutFault }) => withFault !== withoutFault)
    .slice(0, CHANGES_MAX);
}

function changeOf(key: string, before: readonly Fact[], after: readonly Fact[]): DataChange {
  const isCounted = before.length !== after.length && before.length + after.length > 1;
  const textOf = (facts: readonly Fact[]): string =>
    isCounted
      ? formatCount(facts.length, 'key')
      : [...new Set(facts.map(({ value }) => value))].sort().join(' and ') || 'missing';
  return { key, withFault: textOf(after), withoutFault: textOf(before) };
}
