/**
 * Refuses options and arguments that a method does not know. Types stop only some callers, and a condition that is ignored, such as
 * `nx: true`, would overwrite a key.
 */
import { suggest } from '../../base/errors/did-you-mean.js';
import { usageError } from '../../base/errors/user-error.js';
import type { ConnectOptions, LockOptions, PutOptions } from './client.js';
import type { FailOptions, RestartOptions, StrikeOptions, TestCluster } from './test-cluster.js';

interface Signature {
  /** The names of the arguments before the options. */
  readonly takes: readonly string[];
  readonly options?: readonly string[];
}

/** The compiler checks that no option is missing. */
function namesOf<Options>(options: Record<keyof NonNullable<Options>, true>): readonly string[] {
  return Object.keys(options);
}

const LOCK_OPTIONS = namesOf<LockOptions>({ ttlMs: true, waitMs: true, signal: true });
const NODES: Signature = { takes: ['nodes'] };

/** A method that takes any number of words has no entry, since it checks each of them. */
const SIGNATURES: Readonly<Partial<Record<keyof TestCluster | 'connect', Signature>>> = {
  connect: { takes: ['cluster'], options: namesOf<ConnectOptions>({ password: true, timeoutMs: true }) },
  put: {
    takes: ['key', 'value'],
    options: namesOf<PutOptions>({ ttlMs: true, ifAbsent: true, ifValue: true, fence: true }),
  },
  get: { takes: ['key'] },
  lock: { takes: ['name'], options: LOCK_OPTIONS },
  elect: { takes: ['name', 'value'], options: LOCK_OPTIONS },
  observe: { takes: ['name'], options: ['signal'] },
  watch: { takes: [], options: ['key', 'prefix', 'from', 'initial', 'signal'] },
  leader: { takes: ['shardOrKey'] },
  waitFor: { takes: ['condition'] },
  kill: NODES,
  pause: NODES,
  resume: NODES,
  start: NODES,
  stop: NODES,
  isolate: NODES,
  restart: { ...NODES, options: namesOf<RestartOptions>({ rolling: true }) },
  delay: { takes: ['time'] },
  evict: { takes: [], options: namesOf<Parameters<TestCluster['evict']>[0]>({ all: true, key: true }) },
  failNext: {
    takes: ['match', 'effect'],
    options: namesOf<FailOptions>({ key: true, skip: true, times: true, probability: true, seed: true }),
  },
  waitForStrike: { takes: ['fault'], options: namesOf<StrikeOptions>({ count: true, timeoutMs: true }) },
};

/** The names that Redis and its clients have for an option. */
const FAMILIAR_NAMES: ReadonlyMap<string, string> = new Map([
  ['nx', 'ifAbsent'],
  ['ifeq', 'ifValue'],
  ['ex', 'ttlMs'],
  ['px', 'ttlMs'],
]);

/** Throws a usage error if the method would ignore any part of `values`. */
export function checkCall(method: keyof typeof SIGNATURES & string, values: readonly unknown[]): void {
  const signature = SIGNATURES[method];
  if (signature === undefined || isFromIteration(values)) return;
  const { options, takes } = signature;
  const names = options === undefined ? takes : [...takes, 'options'];
  const surplus = values.slice(names.length).find((value) => value !== undefined);
  if (options !== undefined) requireKnown(method, values[takes.length], options);
  if (surplus === undefined) return;
  const isOption = options === undefined && isObject(surplus);
  throw usageError(
    isOption ? 'UNKNOWN_OPTION' : 'UNEXPECTED_ARGUMENT',
    isOption ? `${method} has no options.` : `${method} was given too many arguments.`,
    `Call it as ${method}(${names.join(', ')}).${takes === NODES.takes ? " Several nodes are an array: ['n1', 'n2']" : ''}`,
  );
}

/** Throws a usage error unless `options` is left out, or is an object with known names. */
export function requireKnown(method: string, options: unknown, known: readonly string[]): void {
  if (options === undefined || options === null) return;
  if (!isObject(options))
    throw usageError(
      'USAGE',
      `The options of ${method} must be an object, not ${Array.isArray(options) ? 'an array' : `a ${typeof options}`}.`,
      `Known: ${known.join(', ')}.`,
    );
  // It has no names of its own, so it would pass for an object without options.
  if ('aborted' in options && known.includes('signal'))
    throw usageError('USAGE', `${method} takes the signal as an option.`, 'Pass { signal }.');
  const name = Object.keys(options).find((given) => !known.includes(given));
  if (name === undefined) return;
  const meant = [FAMILIAR_NAMES.get(name.toLowerCase()), `${name}Ms`].find((one) =>
    known.includes(one ?? ''),
  );
  throw usageError('UNKNOWN_OPTION', `${method} has no option ${name}.`, suggest(meant ?? name, known));
}

/** As in `keys.map(cluster.get)`, which adds the index and the array. */
function isFromIteration([item, index, array, ...rest]: readonly unknown[]): boolean {
  return rest.length === 0 && typeof index === 'number' && Array.isArray(array) && array[index] === item;
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
