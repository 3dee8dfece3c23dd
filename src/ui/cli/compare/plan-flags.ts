/** Turns the flags of `conclave compare` into a plan. */

import { custom, option } from '@oclif/core/flags';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { parseDuration } from '../../../base/text/duration.js';
import { wholeOf } from '../../../base/text/numbers.js';
import type { ZoneFlags } from '../../../cluster/api/zones.js';
import { FAULT_KINDS, findKind, requireKind, spellingsOf } from '../../../contracts/faults/catalogue.js';
import type { EngineName } from '../../../contracts/report/engines.js';
import { NODES_MAX } from '../../../contracts/settings/cluster-settings.js';
import { type ComparePlan, FAULTS } from '../../../verify/compare/plan.js';
import { requireZones, settingFlag } from '../clusters/setting-flags.js';
import { NODES_FLAG, TIME_FLAG } from '../flags/shared-flags.js';
import { reading, wholeFlag } from '../flags/value-flags.js';

export interface CompareFlags extends ZoneFlags {
  readonly nodes: number;
  readonly clients: number;
  /** In milliseconds. */
  readonly time: number;
  /** In percent. */
  readonly reads: number;
  readonly keys: number;
  readonly seed: number;
  readonly fault?: string | null | undefined;
}

const CLIENTS_MAX = 256;
const KEYS_MAX = 10_000;
const DURATION_MS_MIN = 1000;
const DURATION_MS_MAX = 600_000;
/** With fewer, the loss of one leaves no majority. */
const NODES_FOR_A_FAULT_MIN = 3;

export const compareFlags = {
  fault: option({
    char: 'f',
    options: FAULTS.flatMap((name) => spellingsOf(requireKind(name, FAULT_KINDS))),
    description: 'Fault to inject at the leader: kill, pause or isolate. Default: none.',
    helpValue: 'FAULT',
  })(),
  nodes: wholeFlag(
    1,
    NODES_MAX,
  )({
    ...NODES_FLAG,
    default: 3,
    description: 'Number of nodes per cluster.',
  }),
  zones: settingFlag(
    'zones',
    'up',
    'Put the nodes into these zones in turn, such as a,b,c, and show the latency in each.',
  ),
  'zone-delay': settingFlag('zone-delay'),
  clients: wholeFlag(
    1,
    CLIENTS_MAX,
  )({
    default: 6,
    description: 'Number of clients, spread over the nodes; each sends one command at a time.',
    helpValue: 'COUNT',
  }),
  time: custom<number>({ parse: reading(parseSpan) })({
    ...TIME_FLAG,
    default: 10_000,
    defaultHelp: async () => '10s',
    description: 'How long to measure each engine, 1s to 10m, not counting startup and warm-up.',
  }),
  reads: wholeFlag(0, 100, (text) => wholeOf(text.trim().replace(/%$/, '')))({
    default: 0,
    description: 'Percentage of commands that are reads.',
    helpValue: 'PERCENT',
  }),
  keys: wholeFlag(
    1,
    KEYS_MAX,
  )({ default: 20, description: 'Number of keys per client.', helpValue: 'COUNT' }),
  seed: wholeFlag(0)({
    default: 1,
    description: 'Seed for the commands that clients send.',
    helpValue: 'NUMBER',
  }),
};

/** Throws a usage error if the flags contradict each other. */
export function planOf(flags: CompareFlags, engines: readonly EngineName[] = []): ComparePlan {
  const fault = FAULTS.find((name) => findKind(name) === findKind(flags.fault ?? '')) ?? null;
  const { nodes, clients, keys, reads, seed, time } = flags;
  if (fault !== null && nodes < NODES_FOR_A_FAULT_MIN) {
    throw usageError(
      'TOO_FEW_NODES',
      `--fault needs at least ${NODES_FOR_A_FAULT_MIN} nodes: a cluster of ${nodes} loses its majority with a single node.`,
      `Use --nodes ${NODES_FOR_A_FAULT_MIN} or more.`,
    );
  }
  const zones = requireZones(flags, engines, nodes);
  return { fault, nodes, ...zones, clients, keys, readPercent: reads, seed, durationMs: time };
}

function parseSpan(text: string): number {
  const durationMs = parseDuration(text);
  if (durationMs >= DURATION_MS_MIN && durationMs <= DURATION_MS_MAX) return durationMs;
  throw usageError('BAD_DURATION', `${quoted(text)} is not between 1s and 10m.`);
}
