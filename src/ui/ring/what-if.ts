/** Changes that a viewer tries out on a picture of the ring, and the rings that result. No cluster is changed. */
import type { NodeZones } from '../../contracts/zones/zones.js';
import { Ring } from '../../protocols/ring/index.js';
import { withZonesFor } from './zoned-ring.js';

export interface WhatIf {
  readonly virtualNodes: number;
  /** At most one of these two lists has names. */
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

export const UNCHANGED: WhatIf = { virtualNodes: Ring.of([]).virtualNodes, added: [], removed: [] };

export const WHAT_IF_KEYS: readonly string[] = ['v', 'V', '+', '=', '-'];

const VIRTUAL_NODE_STEPS: readonly number[] = [1, 3, 10, 50, UNCHANGED.virtualNodes];
/** More would not fit on a small screen. */
const ADDED_MAX = 5;

/** The nodes that a picture starts from. */
export interface RingMembers {
  readonly all: readonly string[];
  /** The others are off the ring. */
  readonly running: readonly string[];
  readonly zones?: NodeZones | undefined;
}

/** The result of one of `WHAT_IF_KEYS`. Plus and minus undo each other first; otherwise minus removes the selected node. */
export function whatIfAfter(whatIf: WhatIf, key: string, members: RingMembers, selected: string): WhatIf {
  const { added, removed, virtualNodes } = whatIf;
  if (key === 'v' || key === 'V') {
    const step = VIRTUAL_NODE_STEPS.indexOf(virtualNodes) + (key === 'v' ? 1 : -1);
    return { ...whatIf, virtualNodes: VIRTUAL_NODE_STEPS.at(step % VIRTUAL_NODE_STEPS.length) ?? 1 };
  }
  if (key !== '-') {
    if (removed.length > 0) return { ...whatIf, removed: removed.slice(0, -1) };
    if (added.length === ADDED_MAX) return whatIf;
    return { ...whatIf, added: [...added, unusedName([...members.all, ...added])] };
  }
  if (added.length > 0) return { ...whatIf, added: added.slice(0, -1) };
  const left = members.running.filter((name) => !removed.includes(name));
  if (left.length <= 1) return whatIf;
  return { ...whatIf, removed: [...removed, ...(left.includes(selected) ? [selected] : left.slice(-1))] };
}

/** Continues the numbering of the nodes: `n4` follows `n3`. */
export function unusedName(names: readonly string[]): string {
  const prefix = /^([a-z]+)\d+$/i.exec(names[0] ?? '')?.[1] ?? 'n';
  const numbered = new RegExp(`^${prefix}(\\d{1,9})$`);
  const highest = names.reduce((most, name) => Math.max(most, Number(numbered.exec(name)?.[1] ?? 0)), 0);
  return `${prefix}${highest + 1}`;
}

export interface RingScene {
  /** Every node that the picture lists, also those that are off the ring. */
  readonly names: readonly string[];
  readonly down: readonly string[];
  /** Has no nodes if none is running. */
  readonly ring: Ring;
  /** The ring before the viewer added or removed nodes, or else before nodes went down. Null if there is nothing to compare. */
  readonly before: Ring | null;
  /** `before` is the ring before a real change of the members, so the keys have already moved. */
  readonly isPast?: true;
}

/** The cluster may have changed since the what-if began, so names that no longer apply are ignored. */
export function sceneOf({ all, running, zones }: RingMembers, whatIf: WhatIf): RingScene {
  const down = all.filter((name) => !running.includes(name));
  const added = whatIf.added.filter((name) => !all.includes(name));
  const removed = whatIf.removed.filter((name) => running.includes(name));
  const whole = Ring.of(all, { virtualNodes: whatIf.virtualNodes, zones });
  const live = whole.remove(...down);
  const ring = withZonesFor(live.remove(...removed).add(...added), added, [
    ...new Set(Object.values(zones ?? {})),
  ]);
  const before = added.length + removed.length > 0 ? live : down.length > 0 ? whole : null;
  const isComparable = before !== null && before.nodes.length > 0 && ring.nodes.length > 0;
  return { names: [...all, ...added], down, ring, before: isComparable ? before : null };
}

/** All of `present` are running. */
export function sceneAfterChange(
  former: readonly string[],
  present: readonly string[],
  zones?: NodeZones,
): RingScene {
  const names = [...present, ...former.filter((name) => !present.includes(name))];
  return { names, down: [], ring: Ring.of(present, { zones }), before: Ring.of(former), isPast: true };
}
