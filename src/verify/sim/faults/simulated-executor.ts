/** Carries out the faults of the catalogue on a simulated cluster. */

import type { ActionName, Rules } from '../../../contracts/faults/fault-kind.js';
import { concerns, type NodeFault } from '../../../contracts/faults/node-fault.js';
import type { OwnEngineName } from '../../../contracts/report/engines.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Loss } from '../../../server/wal/loss.js';
import type { EventQueue } from '../world/event-queue.js';
import type { Network } from '../world/network.js';
import type { RandomStreams } from '../world/random-streams.js';
import { leaderAmong } from '../world/replicas.js';
import type { SimulatedNode } from '../world/simulated-node.js';
import type { Operator } from './operator.js';
import { mayLoseData } from './survival.js';

/** The parts of the simulation that a fault may change. */
export interface FaultContext {
  readonly struck: readonly SimulatedNode[];
  readonly nodes: readonly SimulatedNode[];
  readonly engine: OwnEngineName;
  /** A partition puts it into the largest group. */
  readonly proxy: NodeId | undefined;
  readonly network: Network;
  readonly operator: Operator;
  readonly queue: EventQueue;
  /** How long the fault lasts. */
  readonly lengthMs: number;
  readonly random: RandomStreams;
  /** Ends the rules that a schedule has set. */
  readonly heal: () => void;
  /** Virtual time stands still until `work` is done. */
  standStill(work: () => Promise<void>): void;
  /** Must be called while the intact nodes still run. */
  recoveryBegins(intact: readonly SimulatedNode[]): void;
}

type EndFault = () => void;
/** `amount`: the strength of the fault, if it has one. */
export type Executor = (context: FaultContext, amount: number) => EndFault;

const start = (node: SimulatedNode): void => node.start();
const kill = (node: SimulatedNode): void => node.kill();
const resume = (node: SimulatedNode): void => node.resume();

export const EXECUTORS: Readonly<Record<ActionName, Executor>> = {
  kill: onEach(kill, start),
  stop: onEach((node) => node.stop(), start),
  pause: onEach((node) => node.pause(), resume),
  start: onEach(start),
  resume: onEach(resume),
  restart: onEach((node) => {
    node.stop();
    node.start();
  }),
  heal: once(({ heal }) => heal()),
  'lost-disk': damage('disk'),
  add({ operator }) {
    const added = operator.exchange([], 1);
    return () => operator.exchange(added, 0);
  },
  remove: once(({ operator, struck }) => operator.exchange(struck, 0)),
  replace: once(({ operator, struck }) => operator.exchange(struck, struck.length)),
  transfer: once(({ nodes, struck: [successor] }) => {
    if (successor !== undefined) leaderAmong(nodes)?.transferLeadership(successor.id);
  }),
  'power-loss': onEach((node) => node.losePower(), start),
  'damaged-tail': damage('tail'),
  'read-error': onEach(
    (node) => {
      node.faults.failsReads = true;
    },
    (node) => {
      node.faults.failsReads = false;
      node.start();
    },
  ),
  'clogged-link': ({ network, struck }) =>
    network.add({ clogged: true, concerns: (from, to) => struck.some(({ id }) => id === from || id === to) }),
  'lost-connection': once(({ nodes, struck }) => {
    for (const node of struck) {
      for (const peer of nodes.filter((other) => other !== node)) {
        node.loseConnection(peer.id);
        peer.loseConnection(node.id);
      }
    }
  }),
  'slow-node': setting(0, (node, delayMs) => {
    node.slownessMs = delayMs;
  }),
  'machine-pause': once(({ lengthMs, queue }) => queue.standStill(lengthMs)),
};

/** Puts in force the same rules that real nodes read from their folders. */
export function beginRules({ network, struck }: FaultContext, parts: Rules['parts']): EndFault {
  const ends = struck.flatMap((node) =>
    (parts.get(node.id) ?? []).map((part) => beginRule(network, node, part)),
  );
  return () => {
    for (const end of ends) end();
  };
}

function beginRule(network: Network, node: SimulatedNode, fault: NodeFault): EndFault {
  if (fault.of === 'disk' || fault.of === 'clock' || fault.of === 'clients') return node.faults.add(fault);
  if (fault.of !== 'links') throw new Error(`the simulator has no faults of ${fault.of}`);
  const { directions, peers, rule } = fault;
  const isLink = (own: NodeId, peer: NodeId): boolean => own === node.id && concerns(peers, peer);
  return network.add({
    rules: [rule],
    concerns: (from, to) =>
      (directions !== 'in' && isLink(from, to)) || (directions !== 'out' && isLink(to, from)),
  });
}

type NodeChange = (node: SimulatedNode, amount: number) => void;

export function onEach(begin: NodeChange, end?: NodeChange): Executor {
  return ({ struck }, amount) => {
    for (const node of struck) begin(node, amount);
    return () => {
      for (const node of struck) end?.(node, amount);
    };
  };
}

/** Sets a property of the nodes to the amount, and back to `normal` at the end. */
export function setting(normal: number, set: NodeChange): Executor {
  return onEach(set, (node) => set(node, normal));
}

/** For a fault that leaves nothing to undo. */
export function once(act: (context: FaultContext, amount: number) => void): Executor {
  return (context, amount) => {
    act(context, amount);
    return () => {};
  };
}

/** Destroys acknowledged data of a node. */
function damage(of: Loss['of']): Executor {
  return ({ struck: [node], nodes, random }) => {
    if (node === undefined || !node.recoversFrom.includes(of) || !mayLoseData(node, nodes)) return () => {};
    node.kill();
    node.storage.damage(of, random.of(`damage of ${node.id}`).next);
    return () => node.start();
  };
}
