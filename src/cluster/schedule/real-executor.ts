/** Carries out the faults of the catalogue on a running cluster. */

import { UserError, usageError } from '../../base/errors/user-error.js';
import type { ActionName, FaultPlan } from '../../contracts/faults/fault-kind.js';
import { planStep, type StepPlan } from '../../contracts/faults/plan-fault.js';
import { hasOwnLog } from '../../contracts/report/engines.js';
import { chooseShard, meansAllShards } from '../../contracts/shards/shard-choice.js';
import { type Backend, controlOf, resolveOne } from '../api/backend.js';
import { parseCondition } from '../api/condition.js';
import type { Control, NodeAction, Patience } from '../api/control.js';
import { beginPlan, faultCluster } from '../api/faults/begin-fault.js';
import { type ClusterFault, isSameFault } from '../api/faults/fault-control.js';
import { requireTransferred } from '../api/sharding.js';

/** A fault that has begun. */
export interface BegunAction {
  /** The nodes that it struck. */
  readonly nodes: readonly string[];
  /** Null: it does not end by itself. */
  readonly forMs: number | null;
  /** Set for a kind that `conclave fault` has. */
  readonly fault?: ClusterFault;
  /** Undoes it; call it once `forMs` are over, or earlier. */
  readonly end: () => Promise<unknown>;
}

interface Request extends Omit<BegunAction, 'end'> {
  readonly backend: Backend;
  readonly control: Control;
  readonly patience: Patience;
  /** Without the signal, for work that an interruption must not leave half done. */
  readonly toTheEnd: Patience;
  readonly isRolling: boolean;
  readonly shard: string | undefined;
}

/** Returns what differs from the request. */
type Executor = (request: Request) => Promise<Partial<BegunAction>>;

/** With shards, a change of the members that fails with one of these is continued by the same request. */
const INTERRUPTIONS: readonly string[] = [
  'UNKNOWN_OUTCOME',
  'NO_QUORUM',
  'NODE_ENDED',
  'TIMEOUT',
  'CLUSTER_BUSY',
];
const CHANGE_ATTEMPTS_MAX = 3;

const ignore = (): void => {};

/** Null: only the simulator can do it. */
const EXECUTORS: Readonly<Record<ActionName, Executor | null>> = {
  kill: onProcesses('kill', 'start'),
  stop: onProcesses('stop', 'start'),
  pause: onProcesses('pause', 'resume'),
  start: onProcesses('start'),
  resume: onProcesses('resume'),
  async restart({ control, isRolling, nodes, patience }) {
    if (isRolling) await control.restartRolling(nodes.join(), patience, {});
    else await control.act('restart', nodes.join(), patience);
    return {};
  },
  async heal({ control }) {
    const healed = await control.faults.heal({ ids: null, nodes: null });
    return { nodes: [...new Set(healed.flatMap(({ nodes }) => nodes))] };
  },
  'lost-disk': loseDisk,
  async add({ backend, control, patience, toTheEnd }) {
    const added = await changeMembers(backend, patience, () =>
      control.add({ count: 1, name: null, asLearners: false }, toTheEnd, ignore),
    );
    const nodes = added.map(({ id }) => id);
    const end = (): Promise<unknown> =>
      changeMembers(backend, toTheEnd, () => control.change('remove', nodes.join(), toTheEnd, ignore));
    return { nodes, end };
  },
  async remove({ backend, control, nodes, patience, toTheEnd }) {
    await changeMembers(backend, patience, () => control.change('remove', nodes.join(), toTheEnd, ignore));
    return { forMs: 0 };
  },
  async replace({ backend, control, nodes, patience, toTheEnd }) {
    for (const node of nodes)
      await changeMembers(backend, patience, () => control.replace(node, null, toTheEnd, ignore));
    return { forMs: 0 };
  },
  async transfer({ backend, control, nodes, patience, shard }) {
    const { sharding } = backend;
    if (shard === undefined || sharding === null) await control.transfer(nodes.join(), patience);
    else if (meansAllShards(shard))
      requireTransferred(await control.transferShards(nodes.join(), patience), backend);
    else await control.transfer(nodes.join(), patience, chooseShard(shard, sharding.shards));
    return { forMs: 0 };
  },
  'power-loss': null,
  'damaged-tail': damageTail,
  'read-error': null,
  'clogged-link': null,
  'lost-connection': null,
  'slow-node': null,
  'machine-pause': null,
};

/** Throws a usage error if real nodes cannot have this fault. */
export function realExecutorOf(action: ActionName): Executor {
  const executor = EXECUTORS[action];
  if (executor !== null) return executor;
  throw usageError(
    'UNKNOWN_FAULT',
    `Only simulated nodes can have ${action}.`,
    'Use: conclave sim --schedule FILE',
  );
}

/** Resolves once the fault has taken effect. It waits for `planned` before it strikes. */
export async function beginAction(
  backend: Backend,
  words: readonly string[],
  patience: Patience,
  planned?: (step: StepPlan) => Promise<void>,
): Promise<BegunAction> {
  const control = controlOf(backend);
  const toTheEnd = { timeoutMs: patience.timeoutMs };
  // A step that waited for an election would delay all later ones.
  const step = await planStep(words, faultCluster(backend, patience.timeoutMs, true));
  await planned?.(step);
  if ('parts' in step) return beginRules(backend, step, step.kind.process === 'ends', toTheEnd);
  const { action, forMs, isRolling = false, nodes, shard } = step;
  const begun = await realExecutorOf(action)({
    backend,
    control,
    forMs,
    isRolling,
    nodes,
    patience,
    shard,
    toTheEnd,
  });
  return { nodes, forMs, end: async () => {}, ...begun };
}

async function beginRules(
  backend: Backend,
  plan: FaultPlan,
  endsProcesses: boolean,
  patience: Patience,
): Promise<BegunAction> {
  const control = controlOf(backend);
  const begun = await beginPlan(backend, plan, patience.timeoutMs);
  const { id, nodes } = begun;
  const end = async (): Promise<void> => {
    // It may have ended by itself, and a later fault may have its id.
    const isThere = (await control.faults.list()).some((fault) => isSameFault(fault, begun));
    if (isThere) await control.faults.heal({ ids: [id], nodes: null });
    if (endsProcesses) await control.act('start', nodes.join(), patience);
  };
  return { nodes, forMs: plan.eviction === undefined ? plan.forMs : null, fault: begun, end };
}

function onProcesses(action: NodeAction, reversal?: NodeAction): Executor {
  return async ({ control, nodes, patience, toTheEnd }) => {
    await control.act(action, nodes.join(), patience);
    return reversal === undefined ? {} : { end: () => control.act(reversal, nodes.join(), toTheEnd) };
  };
}

async function loseDisk(request: Request): Promise<Partial<BegunAction>> {
  const { backend, control, toTheEnd } = request;
  if (!backend.traits.hasSharedLog) {
    throw new UserError(
      'NOT_SUPPORTED',
      `${backend.engine} cannot rebuild a node.`,
      'Use: members replace NODE',
    );
  }
  return loseData(request, (node) => control.rebuild(node, toTheEnd, ignore));
}

async function damageTail(request: Request): Promise<Partial<BegunAction>> {
  const { backend, control, toTheEnd } = request;
  if (!hasOwnLog(backend.traits)) {
    throw new UserError(
      'NOT_SUPPORTED',
      `Only the log of a Raft node can be damaged, and this cluster has ${backend.engine}.`,
      'Use: conclave sim --schedule FILE',
    );
  }
  return loseData(request, (node) => control.damageTail(node, toTheEnd));
}

/** The data goes only when the fault ends, and only if the others can restore it then. */
async function loseData(
  { backend, control, forMs, nodes, patience, toTheEnd }: Request,
  loseAndRecover: (node: string) => Promise<unknown>,
): Promise<Partial<BegunAction>> {
  const node = await resolveOne(backend, nodes.join(), patience.timeoutMs);
  await control.act('kill', node, patience);
  const end = (): Promise<unknown> =>
    loseAndRecover(node).finally(() => control.act('start', node, toTheEnd));
  return { forMs: forMs ?? 0, end };
}

/**
 * A change of the members locks the cluster. If it waited for a majority itself, no killed node could start again. With shards, it
 * also stops halfway if replicas have to move to a node that is down; it is continued once all nodes are back.
 */
async function changeMembers<T>(backend: Backend, patience: Patience, change: () => Promise<T>): Promise<T> {
  if (backend.traits.hasLeader) await backend.waitFor(parseCondition('leader'), patience);
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await change();
    } catch (error) {
      const isInterrupted = error instanceof UserError && INTERRUPTIONS.includes(error.code);
      if (backend.sharding === null || !isInterrupted || attempt === CHANGE_ATTEMPTS_MAX) throw error;
    }
    await backend.waitFor(parseCondition('healthy'), patience);
  }
}

export function isOnlySimulated(kind: string): boolean {
  return Object.entries(EXECUTORS).some(([name, executor]) => name === kind && executor === null);
}
