/** Every kind of fault, for real and simulated clusters. */

import { closest } from '../../base/errors/did-you-mean.js';
import { usageError } from '../../base/errors/user-error.js';
import { quoted } from '../../base/errors/wrong-value.js';
import type { FaultKind, Rules } from './fault-kind.js';
import { ACTION_KINDS } from './kinds/actions.js';
import { certificate } from './kinds/certificate.js';
import { command } from './kinds/command.js';
import { delay, drop, duplicate, reorder, throttle } from './kinds/links.js';
import { migrate } from './kinds/migrate.js';
import { client, clock, failingDisk, fullDisk, slowDisk } from './kinds/nodes.js';
import { isolate, partition } from './kinds/partition.js';
import { preset } from './kinds/preset.js';
import { evict, failover, like, loading } from './kinds/redis.js';

/** The kinds that nodes keep in force by themselves. Each is a command under `conclave fault`. */
export const RULE_KINDS: readonly FaultKind<Rules>[] = [
  partition,
  isolate,
  preset,
  delay,
  drop,
  duplicate,
  reorder,
  throttle,
  slowDisk,
  fullDisk,
  failingDisk,
  clock,
  client,
  command,
  failover,
  loading,
  evict,
  like,
  migrate,
  certificate,
];

/** What a seed draws depends on this order. */
export const FAULT_KINDS: readonly FaultKind[] = [...ACTION_KINDS, ...RULE_KINDS];

const BY_NAME: ReadonlyMap<string, FaultKind> = new Map(
  FAULT_KINDS.flatMap((kind) => spellingsOf(kind).map((name) => [name, kind])),
);

export function spellingsOf({ aliases = {}, name }: FaultKind): readonly string[] {
  return [name, ...Object.keys(aliases)];
}

/** By name or alias. */
export function findKind(name: string): FaultKind | undefined {
  return BY_NAME.get(name);
}

/** By name or alias. Throws a usage error unless it is one of `usable`. `others`: more names that the caller accepts. */
export function requireKind<Kind extends FaultKind>(
  name: string,
  usable: readonly Kind[],
  others: readonly string[] = [],
): Kind {
  const known = findKind(name);
  const kind = usable.find((each) => each === known);
  if (kind !== undefined) return kind;
  const names = [...usable.map((each) => each.name), ...others].join(', ');
  if (known !== undefined) {
    throw usageError('UNKNOWN_FAULT', `${name} cannot be used here.`, `Choose from: ${names}.`);
  }
  const meant = closest(name, [...BY_NAME.keys(), ...others]);
  const hint = `${meant === null ? '' : `Did you mean ${meant}? `}Known: ${names}.`;
  throw usageError('UNKNOWN_FAULT', `Unknown fault ${quoted(name)}.`, hint);
}
