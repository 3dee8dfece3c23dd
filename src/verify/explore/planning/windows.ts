/**
 * Finds the windows in a test: pairs of requests between which a crash, an expiry or a second client may do harm. A window is only a place
 * to aim a fault at, and `window-judge.ts` decides whether harm happened. The exceptions below keep common harmless idioms out.
 */
import { describedWrite } from '../../../base/resp/catalog/catalog.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import {
  kindOfRequest,
  type NotedCommand,
  type RecordedRequest,
} from '../../../contracts/recording/recording.js';
import {
  adds,
  claims,
  claimsKey,
  commandsOf,
  commandsOn,
  groupBy,
  hasEffect,
  hasResult,
  isSameBatch,
  isScript,
  takes,
  wasCarriedOut,
} from '../requests.js';
import type { KnownTest } from './baseline.js';

/** For each rule: the effect that strikes in its window, and the harm that can follow. A rule is named after its remedy. */
export const RULES = {
  together: { effect: 'cut-off', harm: 'never expires' },
  renew: { effect: 'expire', harm: 'never expires' },
  move: { effect: 'cut-off', harm: 'lost' },
  owner: { effect: 'steal-lock', harm: 'lock of another owner' },
  atomic: { effect: 'stale-read', harm: 'race' },
} as const;

export interface Window {
  readonly rule: keyof typeof RULES;
  /** The request that opens the window. In a race, it is the write of the first call. */
  readonly opener: RecordedRequest;
  /** The request that gets the fault. */
  readonly struck: RecordedRequest;
  /** The key of `struck` that matters. */
  readonly key: BinaryString;
}

type Requests = readonly RecordedRequest[];

/** A request that may open a window on one of its keys. */
interface Opening {
  readonly test: KnownTest;
  readonly opener: RecordedRequest;
  readonly command: NotedCommand;
  readonly key: BinaryString;
  /** The requests of all connections on that key. */
  readonly before: Requests;
  readonly after: Requests;
  /** The nearest requests of the same connection on any key, without those of the same batch. */
  readonly previous: Requests;
  readonly next: Requests;
}

/** Requests that are further apart seldom belong to one operation. */
const DISTANCE_MAX = 8;
const EXPIRE_DISTANCE_MAX = 2;
/** The bound for loops: only so many requests on one key can open a window, and a test gets so many windows of one kind and of one command. */
const KEY_REQUESTS_MAX = 100;
const ALIKE_MAX = 2;
const SAME_COMMAND_MAX = 4;
/** A shorter value may be part of another by chance. */
const EMBEDDED_BYTES_MIN = 8;
/** A job often gets further fields on its way, so its start is enough to recognize it. */
const COMPARED_BYTES = 100;
/** Seconds or milliseconds since 1970 differ between runs, but name no owner. */
const TIMESTAMP = /^[12]\d{9}(?:\d{3}|\.\d+)?$/;

/** Returns the shapes of the keys that some test changes by a script or under WATCH. Code that does so knows how to release a lock. */
export function guardedKeysIn(tests: readonly KnownTest[]): ReadonlySet<string> {
  return new Set(
    tests.flatMap(({ shaper, usual }) =>
      usual[0]
        .filter((request) => request.isWrite && (request.isWatched || isScript(request) || compares(request)))
        .flatMap(({ commands }) => commands.flatMap(({ keys }) => keys.map((key) => shaper(key).join('*')))),
    ),
  );
}

export function windowsIn(test: KnownTest, guarded: ReadonlySet<string>): readonly Window[] {
  const windows = [...openingsIn(test)].flatMap((opening) => [
    ...lateExpiry(opening),
    ...revival(opening),
    ...handOver(opening),
    ...(guarded.has(test.shaper(opening.key).join('*')) ? [] : blindRelease(opening)),
    ...readModifyWrite(opening),
  ]);
  const firstOfEach = (
    all: readonly Window[],
    count: number,
    nameOf: (struck: RecordedRequest) => string,
  ): Window[] =>
    [...groupBy(all, ({ rule, struck }) => `${rule} ${nameOf(struck)}`).values()].flatMap((alike) =>
      [...new Map(alike.map((one) => [one.struck, one])).values()].slice(0, count),
    );
  const few = firstOfEach(windows, ALIKE_MAX, (struck) => kindOfRequest(struck, test.shaper));
  return firstOfEach(few, SAME_COMMAND_MAX, commandsOf);
}

function* openingsIn(test: KnownTest): Iterable<Opening> {
  const requests = test.usual[0].filter(wasCarriedOut);
  const byConnection = groupBy(requests, ({ connection }) => connection);
  const uses = requests.flatMap((opener) =>
    opener.commands.flatMap((command) => command.keys.map((key) => ({ opener, command, key }))),
  );
  for (const alike of groupBy(uses, ({ key }) => key).values()) {
    const onKey = [...new Set(alike.map(({ opener }) => opener))];
    for (const use of alike.slice(0, KEY_REQUESTS_MAX)) {
      const { opener } = use;
      if (opener.isWatched || isScript(opener)) continue;
      const own: Requests = byConnection.get(opener.connection) ?? [];
      const [at, ownAt] = [onKey.indexOf(opener), own.indexOf(opener)];
      const isApart = (other: RecordedRequest): boolean => !isSameBatch(other, opener);
      yield {
        ...use,
        test,
        before: onKey.slice(0, at),
        after: onKey.slice(at + 1),
        previous: own.slice(Math.max(0, ownAt - DISTANCE_MAX), ownAt).filter(isApart),
        next: own.slice(ownAt + 1, ownAt + 1 + DISTANCE_MAX).filter(isApart),
      };
    }
  }
}

/** A write creates a key, and a request of its own then gives it a time to live. */
function lateExpiry({ after, before, command, key, next, opener }: Opening): Window[] {
  const isNew =
    !sinceDeletion(before, key).some((one) => expires(one, key)) || hasEffect(command, 'replaces');
  if (!isNew || !creates(command) || expires(opener, key)) return [];
  const struck = after.find((one) => expires(one, key));
  if (struck === undefined || !next.slice(0, EXPIRE_DISTANCE_MAX).includes(struck)) return [];
  const isAlone = !next.some((one) => one !== struck && isSameBatch(one, struck));
  return isAlone && struck.commands.every((one) => hasEffect(one, 'expires'))
    ? [{ rule: 'together', opener, struck, key }]
    : [];
}

/** The client has just seen a key with a time to live, and changes it with a write that would create it without one. */
function revival({ after, before, command, key, next, opener, test }: Opening): Window[] {
  const [struck] = after;
  const hasSeen = opener.isWrite ? claims(command) : opener.answer?.text !== 'nil';
  if (!hasSeen || struck === undefined || !next.includes(struck) || struck.isWatched) return [];
  const keepsExpiry = (one: NotedCommand): boolean =>
    creates(one) && (!hasEffect(one, 'replaces') || one.words.some((word) => /^keepttl$/i.test(word)));
  const isRenewed = after
    .slice(0, 1 + EXPIRE_DISTANCE_MAX)
    .some((one) => commandsOn(one, key).some((each) => each.setsExpiry && !claims(each)));
  const mayExpire =
    [...before, opener].some((one) => expires(one, key)) || lifetimesLike(test, key).includes('expires');
  return mayExpire && !isRenewed && commandsOn(struck, key).some(keepsExpiry)
    ? [{ rule: 'renew', opener, struck, key }]
    : [];
}

/** A value is taken out of one key and written to another. In between, only the client has it. */
function handOver({ before, command, key, next, opener, previous }: Opening): Window[] {
  // A member that the caller has named, as when it updates an index, is not known from Redis alone.
  const wasRead = (value: BinaryString): boolean =>
    before.some((one) => !one.isWrite && one.answer?.text.includes(value.slice(0, 50)));
  const isIndexed = (value: BinaryString): boolean =>
    [...previous, ...next].some(({ commands }) =>
      commands.some((one) => one.name === command.name && one.keys[0] !== key && one.words.includes(value)),
    );
  const values = valuesTakenBy(opener).filter(
    (value) => takes(command) || (wasRead(value) && !isIndexed(value)),
  );
  const elsewhere = (request: RecordedRequest): BinaryString | undefined =>
    request.commands.find((one) => stores(one, values) && one.keys[0] !== key)?.keys[0];
  const struck = next.find((one) => elsewhere(one) !== undefined);
  const hasCopy = previous.slice(-1).some((one) => elsewhere(one) !== undefined);
  return struck === undefined || hasCopy
    ? []
    : [{ rule: 'move', opener, struck, key: elsewhere(struck) ?? key }];
}

/** A lock has an owner and a time to live, and is renewed or deleted by a request that does not compare the owner. */
function blindRelease({ after, command, key, opener, test }: Opening): Window[] {
  const [, owner = ''] = command.words;
  if (!claimsKey(opener) || !hasResult(opener) || TIMESTAMP.test(owner)) return [];
  const isConstant = test.usual[1]?.some(
    (other) => claimsKey(other) && other.commands[0]?.words[1] === owner,
  );
  const writes = after.filter((one) => one.isWrite && (!claimsKey(one) || hasResult(one)));
  const lease = command.setsExpiry ? opener : writes.shift();
  if (isConstant || lease === undefined || !expires(lease, key)) return [];
  const windows: Window[] = [];
  for (const struck of writes) {
    const commands = commandsOn(struck, key);
    const keepsOwner = (one: NotedCommand): boolean =>
      hasEffect(one, 'expires', 'deletes') || (hasEffect(one, 'replaces') && one.words.includes(owner));
    if (claimsKey(struck)) break;
    // A key that gets another value holds data, such as a session.
    if (!commands.every(keepsOwner)) return [];
    if (hasResult(struck)) windows.push({ rule: 'owner', opener, struck, key });
    if (commands.some((one) => hasEffect(one, 'deletes'))) break;
  }
  return windows;
}

/** One call reads a key and writes it, and a later call makes the same read. */
function readModifyWrite({ after, before, command, key, opener, previous, test }: Opening): Window[] {
  const read = before.at(-1);
  if (!opener.isWrite || claims(command) || compares(opener) || hasEffect(command, 'expires')) return [];
  if (read === undefined || read.isWrite || isScript(read) || !previous.includes(read)) return [];
  const isSameRead = (one: RecordedRequest | undefined): boolean =>
    one !== undefined && commandsOf(one) === commandsOf(read);
  const isSameWrite = (one: RecordedRequest): boolean => commandsOf(one) === commandsOf(opener);
  // An increment that also comes without the read does not depend on it.
  if (adds(command) && before.some((one, at) => isSameWrite(one) && !isSameRead(before[at - 1]))) return [];
  const end = after.findIndex(
    (one) => one.isWrite && !one.commands.every((each) => hasEffect(each, 'expires')),
  );
  const reads = after.slice(0, end === -1 ? undefined : end).filter(isSameRead);
  const writesAgain = after.slice(end, end + 1).some(isSameWrite);
  // A cache that is merely filled twice, or emptied twice, does no harm.
  const isCache =
    (!hasResult(read) && hasEffect(command, 'replaces')) ||
    /^(?:nil|0 fields)$/.test(read.answer?.text ?? '');
  const struck = writesAgain ? reads.at(-1) : isCache ? undefined : reads[0];
  if (struck === undefined || struck.isWatched) return [];
  const [requests] = test.usual;
  const between = requests.slice(requests.indexOf(opener) + 1, requests.indexOf(struck));
  const mayLock = between.some(
    (one) => isScript(one) || one.commands.some((each) => claims(each) || takes(each)),
  );
  return mayLock ? [] : [{ rule: 'atomic', opener, struck, key }];
}

/** Returns how the key, or those like it, ended in a run without faults. */
export function lifetimesLike({ lifetimes, shaper }: KnownTest, key: BinaryString): readonly string[] {
  const isLike = (other: BinaryString): boolean =>
    lifetimes.has(key) ? other === key : `${shaper(other)}` === `${shaper(key)}`;
  return [...lifetimes].flatMap(([other, lifetime]) => (isLike(other) ? lifetime : []));
}

/** A recording has only the start of a long reply, and of a long word. */
export function valuesTakenBy(request: RecordedRequest): readonly BinaryString[] {
  const [command] = request.commands;
  if (command === undefined || request.isTransaction || !hasResult(request)) return [];
  const group = describedWrite(command.name)?.group;
  if (hasEffect(command, 'removes-members') && group === 'sorted-set')
    return command.words.slice(1).filter((word) => !/^[-+(]|^0$/.test(word));
  const text = takes(command) ? (request.answer?.text ?? '') : '';
  const items = text.startsWith('[') ? text.replace(/^\[+|\]+$/g, '').split(', ') : [text];
  return items.filter((item) => item !== '' && !command.keys.includes(item)).slice(0, 1);
}

export function stores(command: NotedCommand, values: readonly BinaryString[]): boolean {
  const holds = (word: BinaryString): boolean =>
    values.some(
      (value) =>
        word === value ||
        (value.length >= EMBEDDED_BYTES_MIN && word.includes(value.slice(0, COMPARED_BYTES))),
    );
  return creates(command) && !hasEffect(command, 'adds') && command.words.slice(1).some(holds);
}

function creates(command: NotedCommand): boolean {
  return hasEffect(command, 'adds', 'pushes', 'claims', 'replaces', 'sets-members', 'combines', 'updates');
}

function expires(request: RecordedRequest, key: BinaryString): boolean {
  return commandsOn(request, key).some(({ setsExpiry }) => setsExpiry);
}

/** Whether the write has a condition on the stored value, as SET and DELEX can. */
function compares({ commands }: RecordedRequest): boolean {
  return commands.some(({ words }) => words.some((word) => /^ifd?eq$/i.test(word)));
}

function sinceDeletion(requests: Requests, key: BinaryString): Requests {
  return requests.slice(
    requests.findLastIndex((one) => commandsOn(one, key).some((each) => hasEffect(each, 'deletes'))) + 1,
  );
}
