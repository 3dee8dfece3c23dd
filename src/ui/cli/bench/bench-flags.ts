/** Turns the flags of `conclave bench` into a plan. */

import { boolean, custom, option } from '@oclif/core/flags';
import { parseChoice } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { parseDuration } from '../../../base/text/duration.js';
import { splitList } from '../../../base/text/list.js';
import { sizeOf } from '../../../base/text/numbers.js';
import { KEYS_MAX } from '../../../verify/bench/protocols/request-template.js';
import { RIVAL_NAMES, type RivalName } from '../../../verify/bench/rivals/rivals.js';
import type { Workload } from '../../../verify/bench/workload.js';
import { clusterOf, ignored } from '../flags/ignored-flags.js';
import { TIME_FLAG } from '../flags/shared-flags.js';
import { reading, wholeFlag } from '../flags/value-flags.js';

export interface BenchPlan {
  readonly workload: Workload;
  /** All nodes get load, not only the leader. */
  readonly isSpread: boolean;
  readonly rivals: readonly RivalName[];
  readonly rounds: number;
  /** The keys stay in the cluster afterwards. */
  readonly keepsKeys: boolean;
}

export interface BenchFlags {
  readonly clients: number;
  readonly pipeline: number;
  readonly 'value-size': number;
  readonly keys: number;
  readonly time?: number | undefined;
  readonly requests?: number | undefined;
  readonly mix: number;
  readonly rate?: number | undefined;
  readonly at: string;
  readonly against?: readonly RivalName[] | undefined;
  readonly rounds?: number | undefined;
  readonly keep: boolean;
}

const CLIENTS_MAX = 1000;
const PIPELINE_MAX = 1000;
/** A little less than what etcd accepts in one request. */
const VALUE_BYTES_MAX = 1_048_576;
const REQUESTS_MAX = 100_000_000;
const RATE_MAX = 10_000_000;
const ROUNDS_MAX = 99;
const TIME_MS_MIN = 100;
const TIME_MS_MAX = 600_000;
const TIME_MS = 10_000;
const ROUNDS_WITH_RIVALS = 3;
/** The memory of the load generator for requests that are on their way. */
const PENDING_BYTES_MAX = 2 ** 28;

export const benchFlags = {
  clients: wholeFlag(
    1,
    CLIENTS_MAX,
  )({ default: 64, description: 'Number of clients, each with its own connection.', helpValue: 'COUNT' }),
  pipeline: wholeFlag(
    1,
    PIPELINE_MAX,
  )({
    default: 1,
    description: 'Requests that a client sends before it waits for the replies.',
    helpValue: 'COUNT',
  }),
  'value-size': wholeFlag(
    1,
    VALUE_BYTES_MAX,
    sizeOf,
  )({ default: 256, description: 'Size of each value, such as 256 or 4kb.', helpValue: 'BYTES' }),
  keys: wholeFlag(
    1,
    KEYS_MAX,
  )({ default: 100_000, description: 'Number of keys, chosen at random.', helpValue: 'COUNT' }),
  time: custom<number>({ parse: reading(parseTime) })({
    ...TIME_FLAG,
    description: 'How long to measure, 100ms to 10m (default: 10s).',
    exclusive: ['requests'],
  }),
  requests: wholeFlag(
    1,
    REQUESTS_MAX,
  )({ description: 'Measure until this many requests are done, not for a time.', helpValue: 'COUNT' }),
  mix: custom<number>({ parse: reading(parseMix) })({
    default: 1,
    defaultHelp: async () => '100:0',
    description: 'Puts to gets, such as 80:20.',
    helpValue: 'PUT:GET',
  }),
  rate: wholeFlag(
    1,
    RATE_MAX,
  )({
    description: 'Send this many requests a second, whether or not earlier ones were answered.',
    helpValue: 'COUNT',
  }),
  at: option({
    options: ['leader', 'any'],
    default: 'leader',
    description:
      'Send to the leader (with shards: that of each key), or spread the clients over all nodes. Without a leader: any.',
    ...ignored([
      'this cluster has no leader, so the clients use all nodes.',
      (line) =>
        line.flags.at === 'leader' &&
        line.flags.against === undefined &&
        clusterOf(line)?.traits.hasLeader === false,
    ]),
  })(),
  against: custom<readonly RivalName[]>({ parse: reading(parseRivals) })({
    description: `Measure these, too, on this machine: ${RIVAL_NAMES.join(', ')}.`,
    helpValue: 'LIST',
  }),
  rounds: wholeFlag(
    1,
    ROUNDS_MAX,
  )({ description: 'Measure this many times (default: 1, or 3 with --against).', helpValue: 'COUNT' }),
  keep: boolean({ description: 'Keep the keys in the cluster.' }),
};

/** Throws a usage error if the flags ask for too much at once. */
export function planOf(flags: BenchFlags): BenchPlan {
  const { against = [], clients, keys, pipeline, requests = null, 'value-size': valueBytes } = flags;
  if (clients * pipeline * valueBytes > PENDING_BYTES_MAX) {
    throw usageError(
      'TOO_MUCH_AT_ONCE',
      `${clients} clients with ${pipeline} requests of ${valueBytes} bytes each are too much to send at once.`,
      'Choose a smaller --clients, --pipeline or --value-size.',
    );
  }
  const durationMs = requests === null ? (flags.time ?? TIME_MS) : null;
  const ratePerSecond = flags.rate ?? null;
  return {
    workload: {
      clients,
      pipeline,
      valueBytes,
      keys,
      putShare: flags.mix,
      durationMs,
      requests,
      ratePerSecond,
    },
    isSpread: flags.at === 'any',
    rivals: against,
    rounds: flags.rounds ?? (against.length === 0 ? 1 : ROUNDS_WITH_RIVALS),
    keepsKeys: flags.keep,
  };
}

function parseTime(text: string): number {
  const durationMs = parseDuration(text);
  if (durationMs >= TIME_MS_MIN && durationMs <= TIME_MS_MAX) return durationMs;
  throw usageError('BAD_DURATION', `${quoted(text)} is not between 100ms and 10m.`);
}

/** Returns the share of puts. */
function parseMix(text: string): number {
  const [, puts, gets] = /^(\d{1,9}) ?: ?(\d{1,9})$/.exec(text.trim()) ?? [];
  const total = Number(puts) + Number(gets);
  if (total > 0) return Number(puts) / total;
  throw usageError('BAD_MIX', `${quoted(text)} is not a ratio of puts to gets.`, 'Example: --mix 80:20');
}

function parseRivals(text: string): readonly RivalName[] {
  return [...new Set(splitList(text).map((name) => parseChoice(name, RIVAL_NAMES)))];
}
