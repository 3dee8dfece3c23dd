/**
 * Finds the windows in a test: pairs of requests between which a crash, an expiry or a second client may do harm. A window is only a place
 * to aim a fault at, and `window-judge.ts` decides whether harm happened. `idioms.ts` names the pairs that are left alone.
 */
import { describedWrite } from '../../../base/resp/catalog/catalog.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import {
  kindOfRequest,
  type NotedCommand,
  type RecordedRequest,
} from '../../../contracts/recording/recording.js';
import type { BaselineTest } from '../record/baseline.js';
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
  type Requests,
  takes,
  wasCarriedOut,
} from '../requests.js';
import { firstIdiom, type Idiom } from './idioms.js';

/** For each rule: the effect that strikes in its window, and the harm that can follow. A rule is named after its remedy. */
export const RULES = {
  together: { effect: 'cut-off', harm: 'never expires' },
  renew: { effect: 'expire', harm: 'never expires' },
  reread: { effect: 'expire', harm: 'wrong result' },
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

/** It is a window unless it is an idiom. */
interface Pair extends Window {
  readonly idiom: Idiom | null;
}

/** A request that may open a window on one of its keys. */
interface Opening {
  readonly test: BaselineTest;
  readonly opener: RecordedRequest;
  readonly command: NotedCommand;
  readonly key: BinaryString;
  /** The requests of all connections on that key. */
  readonly before: Requests;
  readonly after: Requests;
  /** The requests of the same connection on any key. */
  readonly previous: Requests;
  readonly next: Requests;
}

const EXPIRE_DISTANCE_MAX = 2;
/** Of a loop, the first rounds and the last one are tried. */
const FIRST_ROUNDS = 2;
/** So many requests on either side tell a round of a loop from other code. */
const NEIGHBOURS = 3;
/** A member is removed from all its indexes within so many requests. */
const INDEXES_MAX = 8;
/** A shorter value may be part of another by chance. */
const EMBEDDED_BYTES_MIN = 8;
/** A job often gets further fields on its way, so its start is enough to recognize it. */
const COMPARED_BYTES = 100;
/** Seconds or milliseconds since 1970 differ between runs, but name no owner. */
const TIMESTAMP = /^[12]\d{9}(?:\d{3}|\.\d+)?$/;

/** Returns the shapes of the keys that some test changes by a script or under WATCH. Code that does so knows how to release a lock. */
export function guardedKeysIn(tests: readonly BaselineTest[]): ReadonlySet<string> {
  return new Set(
    tests.flatMap(({ shaper, usual }) =>
      usual[0]
        .filter((request) => request.isWrite && (request.isWatched || isScript(request) || compares(request)))
        .flatMap(({ commands }) => commands.flatMap(({ keys }) => keys.map((key) => shaper(key).join('*')))),
    ),
  );
}

export function windowsIn(test: BaselineTest, guarded: ReadonlySet<string>): readonly Window[] {
  const windows = pairsIn(test, guarded).filter(({ idiom }) => idiom === null);
  const distinct = [...groupBy(windows, ({ rule }) => rule).values()].flatMap((alike) => [
    ...new Map(alike.map((one) => [one.struck, one])).values(),
  ]);
  return endsOfLoops(
    distinct,
    ({ opener, rule, struck }) => `${rule} ${[opener, struck].map((one) => kindOfRequest(one, test.shaper))}`,
  );
}

export function pairsIn(test: BaselineTest, guarded: ReadonlySet<string>): readonly Pair[] {
  return Array.from(openingsIn(test), (opening) =>
    [
      ...lateExpiry(opening),
      ...revival(opening),
      ...secondRead(opening),
      ...handOver(opening),
      ...blindRelease(opening, guarded),
      ...readModifyWrite(opening),
    ].map((pair): Pair => (opening.opener.isWatched ? { ...pair, idiom: 'watched' } : pair)),
  ).flat();
}

/** Leaves out the middle of each series of values with the same name. */
function endsOfLoops<Value>(values: readonly Value[], nameOf: (value: Value) => string): readonly Value[] {
  const ends = new Set(
    [...groupBy(values, nameOf).values()].flatMap((all) => [...all.slice(0, FIRST_ROUNDS), ...all.slice(-1)]),
  );
  return values.filter((value) => ends.has(value));
}

function* openingsIn(test: BaselineTest): Iterable<Opening> {
  const requests = test.usual[0].filter(wasCarriedOut);
  const byConnection = groupBy(requests, ({ connection }) => connection);
  const names = new Map(
    requests.map((one) => [one, `${commandsOf(one)} ${hasResult(one)} ${one.commands[0]?.setsExpiry}`]),
  );
  const surroundingsIn = (all: Requests): (readonly [RecordedRequest, string])[] =>
    all.map((one, at) => [
      one,
      `${Math.min(at, NEIGHBOURS)} ${all.slice(Math.max(0, at - NEIGHBOURS), at + 1 + NEIGHBOURS).map((each) => names.get(each))}`,
    ]);
  const onConnection = new Map([...byConnection.values()].flatMap(surroundingsIn));
  const uses = requests.flatMap((opener) =>
    opener.commands.flatMap((command) => command.keys.map((key) => ({ opener, command, key }))),
  );
  const rounds = [...groupBy(uses, ({ key }) => key)].flatMap(([key, alike]) => {
    const onKey = [...new Set(alike.map(({ opener }) => opener))];
    const around = new Map(surroundingsIn(onKey));
    return alike.map((use) => ({
      use,
      onKey,
      loop: `${use.command.name} ${test.shaper(key)} ${around.get(use.opener)} ${onConnection.get(use.opener)}`,
    }));
  });
  for (const { onKey, use } of endsOfLoops(rounds, ({ loop }) => loop)) {
    const { opener } = use;
    if (isScript(opener)) continue;
    const own: Requests = byConnection.get(opener.connection) ?? [];
    const [at, ownAt] = [onKey.indexOf(opener), own.indexOf(opener)];
    yield {
      ...use,
      test,
      before: onKey.slice(0, at),
      after: onKey.slice(at + 1),
      previous: own.slice(0, ownAt),
      next: own.slice(ownAt + 1),
    };
  }
}

/** A write creates a key, and a request of its own then gives it a time to live. */
function lateExpiry({ after, before, command, key, next, opener }: Opening): Pair[] {
  if (!creates(command) || expires(opener, key)) return [];
  const struck = after.find((one) => expires(one, key));
  if (struck?.connection !== opener.connection) return [];
  const idiom = firstIdiom({
    'one-batch': isSameBatch(opener, struck),
    'has-expiry':
      !hasEffect(command, 'replaces') && sinceDeletion(before, key).some((one) => expires(one, key)),
    'expiry-among-others': !next.filter((one) => isSameBatch(one, struck)).every(onlyExpires),
    'distant-expiry': apartFrom(opener, next).indexOf(struck) >= EXPIRE_DISTANCE_MAX,
  });
  return [{ rule: 'together', opener, struck, key, idiom }];
}

/** The client has seen a key with a time to live, and changes it with a write that would create it without one. */
function revival(opening: Opening): Pair[] {
  const { after, command, key, opener } = opening;
  const [struck] = after;
  const hasSeen = opener.isWrite ? claims(command) : opener.answer?.text !== 'nil';
  if (!hasSeen || struck?.connection !== opener.connection) return [];
  const keepsExpiry = (one: NotedCommand): boolean =>
    creates(one) && (!hasEffect(one, 'replaces') || one.words.some((word) => /^keepttl$/i.test(word)));
  if (!commandsOn(struck, key).some(keepsExpiry) || !mayExpire(opening)) return [];
  const idiom = firstIdiom({
    'one-batch': isSameBatch(opener, struck),
    watched: struck.isWatched,
    renewed: after
      .slice(0, 1 + EXPIRE_DISTANCE_MAX)
      .some((one) => commandsOn(one, key).some((each) => each.setsExpiry && !claims(each))),
  });
  return [{ rule: 'renew', opener, struck, key, idiom }];
}

/** The client has seen a key with a time to live, and reads it again. A claim that fails has seen its key too. */
function secondRead(opening: Opening): Pair[] {
  const {
    after: [struck],
    key,
    opener,
  } = opening;
  const isAllMisses = /^\[(?:0|nil|, )+\]$/.test(opener.answer?.text ?? '');
  const hasSeen = opener.isWrite
    ? claimsKey(opener) && !hasResult(opener)
    : hasResult(opener) && !isAllMisses;
  if (!hasSeen || struck?.connection !== opener.connection || struck.isWrite) return [];
  if (struck.answer?.text === 'nil' || !mayExpire(opening)) return [];
  return [
    { rule: 'reread', opener, struck, key, idiom: firstIdiom({ 'one-batch': isSameBatch(opener, struck) }) },
  ];
}

/** A value is taken out of one key and written to another. In between, only the client has it. */
function handOver({ before, command, key, next, opener, previous }: Opening): Pair[] {
  const values = valuesTakenBy(opener);
  if (values.length === 0) return [];
  const elsewhere = (request: RecordedRequest): BinaryString | undefined =>
    request.commands.find((one) => stores(one, values) && one.keys[0] !== key)?.keys[0];
  const [earlier, later] = [apartFrom(opener, previous), apartFrom(opener, next)];
  const struck = later.find((one) => elsewhere(one) !== undefined);
  if (struck === undefined) return [];
  const wasRead = (value: BinaryString): boolean =>
    before.some((one) => !one.isWrite && one.answer?.text.includes(value.slice(0, COMPARED_BYTES)));
  const isIndexed = (value: BinaryString): boolean =>
    [...earlier.slice(-INDEXES_MAX), ...later.slice(0, INDEXES_MAX)].some(({ commands }) =>
      commands.some((one) => one.name === command.name && one.keys[0] !== key && one.words.includes(value)),
    );
  const idiom = firstIdiom({
    'named-member': !takes(command) && !values.some(wasRead),
    'index-entry': !takes(command) && values.filter(wasRead).every(isIndexed),
    'copied-first': earlier.slice(-1).some((one) => elsewhere(one) !== undefined),
  });
  return [{ rule: 'move', opener, struck, key: elsewhere(struck) ?? key, idiom }];
}

/** A lock has an owner and a time to live, and is renewed or deleted by a request that does not compare the owner. */
function blindRelease({ after, command, key, opener, test }: Opening, guarded: ReadonlySet<string>): Pair[] {
  const [, owner = ''] = command.words;
  if (!claimsKey(opener) || !hasResult(opener)) return [];
  const writes = after.filter((one) => one.isWrite && (!claimsKey(one) || hasResult(one)));
  const lease = command.setsExpiry ? opener : writes.shift();
  if (lease === undefined || !expires(lease, key)) return [];
  const end = writes.findIndex(
    (one) => claimsKey(one) || commandsOn(one, key).some((each) => hasEffect(each, 'deletes')),
  );
  const held = writes.slice(0, end === -1 ? undefined : end + 1).filter((one) => !claimsKey(one));
  const keepsOwner = (one: NotedCommand): boolean =>
    hasEffect(one, 'expires', 'deletes') || (hasEffect(one, 'replaces') && one.words.includes(owner));
  const idiom = firstIdiom({
    'guarded-key': guarded.has(test.shaper(key).join('*')),
    'no-owner': (test.usual[1] ?? []).some(
      (other) => claimsKey(other) && isConstantOrTime(owner, other.commands[0]?.words[1] ?? ''),
    ),
    'holds-data': !held.every((one) => commandsOn(one, key).every(keepsOwner)),
  });
  return held.filter(hasResult).map((struck) => ({ rule: 'owner', opener, struck, key, idiom }));
}

/** The values are from two runs. A random number may look like a time, but not like one of the same day. */
function isConstantOrTime(one: BinaryString, other: BinaryString): boolean {
  const apartSeconds = Math.abs(Number(one.slice(0, 10)) - Number(other.slice(0, 10)));
  return one === other || (TIMESTAMP.test(one) && apartSeconds < 24 * 60 * 60);
}

/** One call reads a key and writes it, and a later call makes the same read. */
function readModifyWrite({ after, before, command, key, opener, test }: Opening): Pair[] {
  const read = before.at(-1);
  if (!opener.isWrite || hasEffect(command, 'expires')) return [];
  if (read?.connection !== opener.connection || read.isWrite || isScript(read)) return [];
  const isSameRead = (one: RecordedRequest | undefined): boolean =>
    one !== undefined && commandsOf(one) === commandsOf(read);
  const isSameWrite = (one: RecordedRequest): boolean => commandsOf(one) === commandsOf(opener);
  const end = after.findIndex((one) => one.isWrite && !onlyExpires(one));
  const reads = after.slice(0, end === -1 ? undefined : end).filter(isSameRead);
  const writesAgain = after.slice(end, end + 1).some(isSameWrite);
  const struck = reads.at(writesAgain ? -1 : 0);
  if (struck === undefined) return [];
  const wasMissing =
    (!hasResult(read) && hasEffect(command, 'replaces')) ||
    /^(?:nil|0 fields)$/.test(read.answer?.text ?? '');
  const idiom = firstIdiom({
    'one-batch': isSameBatch(read, opener),
    watched: struck.isWatched,
    'conditional-write': claims(command) || compares(opener),
    'blind-increment':
      adds(command) && before.some((one, at) => isSameWrite(one) && !isSameRead(before[at - 1])),
    'filled-cache': wasMissing && !writesAgain,
    'lock-between': isLockBetween(test.usual[0], key, read, opener, struck),
  });
  return [{ rule: 'atomic', opener, struck, key, idiom }];
}

/**
 * Whether something may keep two calls from overlapping, given the `read` and the `write` of the first, and the read of the second. A lock
 * comes before the read in both calls. A pop or a claim that the first call sends only after its write is none.
 */
function isLockBetween(
  requests: Requests,
  key: BinaryString,
  read: RecordedRequest,
  write: RecordedRequest,
  secondRead: RecordedRequest,
): boolean {
  const beforeFirst = requests.slice(0, requests.indexOf(read));
  const between = requests.slice(requests.indexOf(write) + 1, requests.indexOf(secondRead));
  const pops = (one: RecordedRequest): boolean => one.commands.some(takes) && hasResult(one);
  const usesOfKeyAfter = (pop: RecordedRequest, all: Requests): number =>
    all.slice(all.indexOf(pop) + 1).filter((one) => commandsOn(one, key).length > 0).length;
  return between.some((second) => {
    // Whether an idle poll of another connection falls between the calls is chance, so it does not count.
    if (!hasResult(second) && ![write.connection, secondRead.connection].includes(second.connection))
      return false;
    const isAlike = (first: RecordedRequest): boolean => commandsOf(first) === commandsOf(second);
    if (isScript(second) || second.commands.some(claims)) return beforeFirst.some(isAlike);
    // An earlier call may have ended with a pop too, so both pops must be equally far ahead of their reads.
    const first = pops(second) ? beforeFirst.filter(pops).findLast(isAlike) : undefined;
    return first !== undefined && usesOfKeyAfter(first, beforeFirst) === usesOfKeyAfter(second, between);
  });
}

/** Returns the request on the key that follows the struck one without faults. In a race, that is the write of the second call. */
export function nextOnKey(
  { usual: [requests] }: BaselineTest,
  { key, struck }: Window,
): RecordedRequest | undefined {
  return requests
    .slice(requests.indexOf(struck) + 1)
    .find((one) => wasCarriedOut(one) && commandsOn(one, key).length > 0);
}

function mayExpire({ before, key, opener, test }: Opening): boolean {
  return [...before, opener].some((one) => expires(one, key)) || lifetimesLike(test, key).includes('expires');
}

function apartFrom(request: RecordedRequest, others: Requests): Requests {
  return others.filter((other) => !isSameBatch(other, request));
}

function onlyExpires({ commands }: RecordedRequest): boolean {
  return commands.every((one) => hasEffect(one, 'expires'));
}

/** Returns how the key, or those like it, ended in a run without faults. */
export function lifetimesLike({ lifetimes, shaper }: BaselineTest, key: BinaryString): readonly string[] {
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
