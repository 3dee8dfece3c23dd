/** What the explorer knows of a recorded request: how it behaves when it is repeated, and what to call it. */

import { describedWrite } from '../../base/resp/catalog/catalog.js';
import { isIdempotentWrite, type WriteEffect } from '../../base/resp/catalog/traits.js';
import type { BinaryString } from '../../base/resp/reply.js';
import { toPrintable } from '../../base/text/printable.js';
import {
  type NotedCommand,
  type RecordedRequest,
  SCRIPT_PREFIX,
  type SentRequest,
} from '../../contracts/recording/recording.js';
import type { Shaper } from './key-shaper.js';

export type Requests = readonly RecordedRequest[];
type Request = Pick<SentRequest, 'commands' | 'isTransaction'>;

const SHA_DIGITS = 8;

/** Whether the catalogue gives the command one of these effects. A script has none. */
export function hasEffect({ name }: NotedCommand, ...effects: readonly WriteEffect[]): boolean {
  return effects.some((effect) => effect === describedWrite(name)?.effect);
}

/** Whether it changes data whenever it is carried out. */
export function adds(command: NotedCommand): boolean {
  return hasEffect(command, 'adds', 'pushes') || hasOption(command, 'INCR');
}

export function pushes(command: NotedCommand): boolean {
  return hasEffect(command, 'pushes');
}

/** Whether it removes what it answers with, and keeps it nowhere else. */
export function takes(command: NotedCommand): boolean {
  return hasEffect(command, 'takes');
}

/** Whether it hands an element to a worker, and keeps a copy. */
export function reserves(command: NotedCommand): boolean {
  return hasEffect(command, 'reserves');
}

/** Whether only the first of several clients succeeds with it. */
export function claims(command: NotedCommand): boolean {
  return hasEffect(command, 'claims') || hasOption(command, 'NX');
}

/** Whether a repeat leaves the data as the first sending left it. Its reply may still differ. */
export function isIdempotent(command: NotedCommand): boolean {
  const write = describedWrite(command.name);
  return write !== undefined && isIdempotentWrite(write) && !adds(command);
}

export function isUnsafe({ commands, isWrite }: RecordedRequest): boolean {
  return isWrite && commands.some((command) => !isIdempotent(command) || claims(command));
}

function hasOption({ name, words }: NotedCommand, option: 'INCR' | 'NX'): boolean {
  const options = describedWrite(name)?.optionsIn?.([name, ...words]) ?? [];
  return options.some((word) => word.toUpperCase() === option);
}

export function wasCarriedOut({ answer }: RecordedRequest): boolean {
  return answer !== null && answer.how !== 'refused';
}

/** Whether it was carried out, and its reply says that it found or did something. */
export function hasResult(request: RecordedRequest): boolean {
  return wasCarriedOut(request) && !/^(?:nil|0|\[0?\]|0 fields)$/.test(request.answer?.text ?? '');
}

export function isScript({ commands }: Request): boolean {
  return commands.some(({ name }) => name.startsWith(SCRIPT_PREFIX));
}

/** Whether it sets a string only if that is missing, which is how locks are taken. */
export function claimsKey({ commands, isTransaction }: Request): boolean {
  return (
    !isTransaction && commands.some((one) => claims(one) && describedWrite(one.name)?.group === 'string')
  );
}

export function commandsOn({ commands }: Request, key: BinaryString): readonly NotedCommand[] {
  return commands.filter(({ keys }) => keys.includes(key));
}

export function isSameBatch(one: RecordedRequest, other: RecordedRequest): boolean {
  return one.connection === other.connection && one.batch === other.batch;
}

export function shortName(name: string): string {
  return name.startsWith(SCRIPT_PREFIX) ? name.slice(0, SCRIPT_PREFIX.length + SHA_DIGITS) : name;
}

/** Without keys, such as `SET NX` or `MULTI HSET RPUSH`. The same code often sets a time to live only sometimes, so that is left out. */
export function commandsOf({ commands, isTransaction }: Request): string {
  const main = withoutExpiry(commands);
  const names = (main.length > 0 ? main : commands).map(
    (one) => toPrintable(shortName(one.name)) + (hasOption(one, 'NX') ? ' NX' : ''),
  );
  return [...(isTransaction ? ['MULTI'] : []), ...new Set(names.sort())].join(' ');
}

/** Whether it is a single command that deletes keys. */
export function onlyDeletes({ commands, isTransaction }: Request): boolean {
  return !isTransaction && commands.some((command) => hasEffect(command, 'deletes'));
}

function withoutExpiry(commands: readonly NotedCommand[]): readonly NotedCommand[] {
  return commands.filter((command) => !hasEffect(command, 'expires'));
}

/** Any code may send a single INCR. But a script, or a transaction of several commands, tells which code has sent it. */
export function isCompound(request: Request): boolean {
  return withoutExpiry(request.commands).length > 1 || isScript(request);
}

export function mainKeyOf({ commands }: Request): BinaryString {
  return (commands.find((command) => !isIdempotent(command)) ?? commands[0])?.keys[0] ?? '';
}

/** Such as `SET order:*` or `MULTI SADD queues, LPUSH queue:default`. It has no character that a terminal would act on. */
export function describeRequest({ commands, isTransaction }: Request, shaper: Shaper): string {
  const texts = commands.map(({ keys, name }) => {
    const shapes = [...new Set(keys.map((key) => toPrintable(shaper(key).join('*'))))];
    const shown = shapes.length > 2 ? [shapes[0], `(+${shapes.length - 1} keys)`] : shapes;
    return [toPrintable(shortName(name)), ...shown].join(' ');
  });
  return `${isTransaction ? 'MULTI ' : ''}${[...new Set(texts)].join(', ')}`;
}

/** `Map.groupBy`, with a type that says that no group is empty. */
export function groupBy<Value, Key>(
  values: Iterable<Value>,
  nameOf: (value: Value) => Key,
): Map<Key, [Value, ...Value[]]> {
  return Map.groupBy(values, (value) => nameOf(value)) as Map<Key, [Value, ...Value[]]>;
}

/**
 * Whether it is a pop, or a script that has answered with stored data instead of a status, a number or one of its arguments. The repeat of
 * either gets the next element or nothing, depending on timing.
 */
export function fetches(request: RecordedRequest): boolean {
  if (!isScript(request)) return request.commands.every((one) => takes(one) || reserves(one));
  const text = request.answer?.text ?? '';
  const isStatus = /^(?:OK|nil|[-\d[\], ])*$/i.test(text);
  return !isStatus && !request.commands.some(({ words }) => words.includes(text));
}
