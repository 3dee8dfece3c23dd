/**
 * The variants of the catalogue's faults that the simulator draws. They are harsher than those drawn for real nodes, and can
 * strike in the moment after an election. Each has the name or an alias of its kind; plans store it with a target and an amount.
 */

import type { Random } from '../../../base/random/random.js';
import { largestGroup } from '../../../contracts/faults/proxy-faults.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { DrawnFault, FaultTarget } from '../plan.js';
import type { LinkFault } from '../world/network.js';
import { DISK_LATENCY_MS_MAX } from '../world/node-faults.js';
import { bitRot } from './bit-rot.js';
import { drawMembers, leavingOf } from './draw-member-changes.js';
import { lengthenLog, recover } from './recover.js';
import { EXECUTORS, type Executor, once, onEach, setting } from './simulated-executor.js';

interface Variant {
  readonly draw: (random: Random, nodes: readonly NodeId[]) => DrawnFault;
  readonly begin: Executor;
}

const CUT = (): Partial<LinkFault> => ({ rules: [{ type: 'cut' }] });

/** What a seed draws depends on this order. `transcript/fault-text.ts` says what each amount means. */
export const VARIANTS: Readonly<Record<string, Variant>> = {
  crash: { draw: drawing(drawTarget), begin: EXECUTORS.kill },
  'power-loss': { draw: drawing(drawTarget), begin: EXECUTORS['power-loss'] },
  pause: { draw: drawing(drawTarget), begin: EXECUTORS.pause },
  partition: { draw: drawing(drawPart), begin: onLinks(CUT, (from, to) => from !== to) },
  'one-way-partition': {
    draw: drawing(drawPart, [0, 1]),
    begin: onLinks(CUT, (from, to, amount) => from !== to && (amount === 0 ? from : to)),
  },
  loss: {
    draw: (random, nodes) => ({
      target: random.sample(nodes, random.integer(1, nodes.length)),
      amount: random.between(0.02, 0.6),
    }),
    begin: onLinks(
      (probability) => ({ rules: [{ type: 'drop', probability }] }),
      (from, to) => from || to,
    ),
  },
  duplication: {
    draw: drawing((_, nodes) => nodes, [0.1, 0.5, 0.9]),
    begin: onLinks((probability) => ({ rules: [{ type: 'duplicate', probability }] })),
  },
  reorder: {
    draw: drawing((_, nodes) => nodes, [20, 100, 500, 2_000]),
    begin: onLinks((withinMs) => ({ rules: [{ type: 'reorder', withinMs }] })),
  },
  'clogged-link': {
    draw: drawing(drawPart, [0, 1, 2]),
    begin: onLinks(
      () => ({ clogged: true }),
      (from, to, amount) => (amount !== 1 && from) || (amount !== 0 && to),
    ),
  },
  'lost-connection': { draw: drawing(drawTarget), begin: EXECUTORS['lost-connection'] },
  'slow-node': { draw: drawing(drawTarget, [5, 30, 100]), begin: EXECUTORS['slow-node'] },
  'clock-drift': {
    draw: drawing(drawTarget, [0.5, 0.9, 1.1, 2]),
    begin: setting(1, ({ clock }, rate) => clock.setRate(rate)),
  },
  'clock-jump': {
    draw: drawing(drawTarget, [-60_000, -1_000, 1_000, 60_000]),
    begin: onEach(
      ({ clock }, byMs) => clock.jump(byMs),
      ({ clock }, byMs) => clock.jump(-byMs),
    ),
  },
  'slow-disk': {
    draw: drawing(drawTarget, [20, 200, 3_000]),
    begin: setting(DISK_LATENCY_MS_MAX, ({ faults }, latencyMs) => {
      faults.diskLatencyMsMax = latencyMs;
    }),
  },
  'full-disk': {
    draw: drawing(drawTarget),
    begin({ struck }) {
      const ends = struck.map(({ faults }) => faults.add({ of: 'disk', rule: { type: 'full' } }));
      return () => {
        for (const end of ends) end();
      };
    },
  },
  'read-error': {
    draw: drawing(drawTarget, [0, 1]),
    begin(context, amount) {
      // A process that starts has to read.
      if (amount !== 0) EXECUTORS.restart(context, amount);
      return EXECUTORS['read-error'](context, amount);
    },
  },
  'damaged-tail': { draw: drawing(drawTarget), begin: EXECUTORS['damaged-tail'] },
  'lost-disk': { draw: drawing(drawTarget), begin: EXECUTORS['lost-disk'] },
  members: {
    draw: drawMembers,
    begin: ({ operator, struck }, amount) =>
      operator.pursue({ voters: struck.map(({ id }) => id), leaving: leavingOf(amount) }),
  },
  transfer: {
    draw: (random, nodes) => ({ target: drawLeader(random), amount: random.integer(0, nodes.length - 1) }),
    begin: once(({ nodes, struck }, amount) => {
      const successor = nodes[amount];
      if (successor !== undefined) for (const node of struck) node.transferLeadership(successor.id);
    }),
  },
};

export const VARIANT_NAMES: readonly string[] = Object.keys(VARIANTS);

/** Only runs with connections draw it, since it is a crash without them. It is left out while another node is away. */
const stopIfAllServe: Executor = (context, amount) => {
  const isCalm = context.nodes.every(
    ({ isDeployed, isLeaving, replica }) => !isDeployed || (replica !== null && !isLeaving),
  );
  return isCalm ? EXECUTORS.stop(context, amount) : () => {};
};

/** Plans draw these by themselves, and `--faults` does not offer them. */
const UNLISTED: Readonly<Record<string, Executor>> = {
  stop: stopIfAllServe,
  recover,
  'long-log': lengthenLog,
  'bit-rot': bitRot,
};

/** The names that a drawn fault of a plan may have. */
export const DRAWN_NAMES: readonly string[] = [...VARIANT_NAMES, ...Object.keys(UNLISTED)];

export function executorOf(name: string): Executor | undefined {
  return UNLISTED[name] ?? VARIANTS[name]?.begin;
}

function drawing(target: typeof drawTarget, amounts?: readonly number[]): Variant['draw'] {
  return (random, nodes) => ({ target: target(random, nodes), amount: amounts ? random.pick(amounts) : 0 });
}

/** Usually one node, often the leader, sometimes several. */
export function drawTarget(random: Random, nodes: readonly NodeId[]): FaultTarget {
  if (random.chance(0.5)) return drawLeader(random);
  return random.sample(nodes, random.chance(0.7) ? 1 : random.integer(1, nodes.length));
}

/** One part of the cluster: the leader alone, or any number of nodes. */
function drawPart(random: Random, nodes: readonly NodeId[]): FaultTarget {
  if (random.chance(0.5)) return drawLeader(random);
  return random.sample(nodes, random.integer(1, Math.max(1, nodes.length - 1)));
}

function drawLeader(random: Random): FaultTarget {
  return random.pick(['leader', 'new leader']);
}

function onLinks(
  effect: (amount: number) => Partial<LinkFault>,
  concerns: (isSenderStruck: boolean, isReceiverStruck: boolean, amount: number) => boolean = () => true,
): Executor {
  return ({ network, nodes, proxy, struck }, amount) => {
    const part = new Set(struck.map(({ id }) => id));
    if (effect === CUT && proxy !== undefined) {
      const voters = nodes.flatMap(({ id, isDeployed }) => (isDeployed && id !== proxy ? id : []));
      const groups = [[...part], voters.filter((id) => !part.has(id))];
      if (largestGroup(groups, voters) === groups[0]) part.add(proxy);
    }
    return network.add({
      ...effect(amount),
      concerns: (from, to) => concerns(part.has(from), part.has(to), amount),
    });
  };
}
