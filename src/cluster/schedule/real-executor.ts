/** What a step of a schedule does: a fault, or an action on nodes such as `kill leader --for 2s`. */

import { suggest } from '../../base/errors/did-you-mean.js';
import { usageError } from '../../base/errors/user-error.js';
import { quoted } from '../../base/errors/wrong-value.js';
import { parseWait } from '../../base/text/duration.js';
import type { FaultPlan, FaultScene } from '../../contracts/faults/fault-kind.js';
import { FAULT_KINDS, planFault } from '../../contracts/faults/plan-fault.js';
import { type Backend, controlOf } from '../api/backend.js';
import type { NodeAction, Patience } from '../api/control.js';
import { faultScene } from '../api/faults/begin-fault.js';
import { isSameFault } from '../api/faults/fault-control.js';

/** How each action on nodes is undone when its time is over; null: it has no duration. */
const NODE_ACTIONS = {
  kill: 'start',
  stop: 'start',
  pause: 'resume',
  start: null,
  resume: null,
  restart: null,
} as const satisfies Record<NodeAction, NodeAction | null>;

const HEAL = 'heal';

/** All words that a step may begin with. */
const ACTION_NAMES: readonly string[] = [...Object.keys(NODE_ACTIONS), HEAL, ...FAULT_KINDS.keys()];

type Action =
  | { readonly type: 'fault'; readonly plan: FaultPlan }
  | {
      readonly type: 'nodes';
      readonly action: NodeAction;
      readonly nodes: readonly string[];
      readonly forMs: number | null;
    }
  | { readonly type: 'heal' };

/** An action that has begun. */
export interface BegunAction {
  /** The nodes that it struck. */
  readonly nodes: readonly string[];
  /** Null: it does not end by itself, or has ended already. */
  readonly forMs: number | null;
  /** Undoes it; call it once `forMs` are over, or earlier. */
  readonly end: () => Promise<void>;
}

/** Throws a usage error for a wrong word. */
export async function planAction(words: readonly string[], scene: FaultScene): Promise<Action> {
  const [name = '', selector, ...rest] = words;
  if (name === HEAL) {
    if (selector === undefined) return { type: 'heal' };
    throw usageError('UNEXPECTED_ARGUMENT', 'In a schedule, heal ends all faults and takes no arguments.');
  }
  if (FAULT_KINDS.has(name)) return { type: 'fault', plan: await planFault(words, scene) };
  if (!isNodeAction(name)) {
    throw usageError('UNKNOWN_FAULT', `Unknown fault ${quoted(name)}.`, suggest(name, ACTION_NAMES));
  }
  if (selector === undefined) {
    throw usageError('MISSING_ARGUMENT', `${name} needs nodes.`, `For example: ${name} leader`);
  }
  const forMs = durationOf(name, rest);
  return { type: 'nodes', action: name, nodes: await scene.resolve(selector), forMs };
}

/** Resolves once the action has taken effect. */
export async function beginAction(
  backend: Backend,
  words: readonly string[],
  patience: Patience,
): Promise<BegunAction> {
  const control = controlOf(backend);
  // Whatever has begun must also end after an interruption.
  const patienceAtEnd = { timeoutMs: patience.timeoutMs };
  const action = await planAction(words, faultScene(backend, patience.timeoutMs));
  if (action.type === 'heal') {
    const healed = await control.faults.heal({ ids: null, nodes: null });
    return { nodes: [...new Set(healed.flatMap(({ nodes }) => nodes))], forMs: null, end: async () => {} };
  }
  if (action.type === 'fault') {
    const begun = await control.faults.begin(action.plan);
    const { id, nodes } = begun;
    const end = async (): Promise<void> => {
      // It may have ended by itself, and a later fault may have its id.
      const isThere = (await control.faults.list()).some((fault) => isSameFault(fault, begun));
      if (isThere) await control.faults.heal({ ids: [id], nodes: null });
      // Its nodes stopped when their disks failed.
      if (words[0] === 'failing-disk') await control.act('start', nodes.join(), patienceAtEnd);
    };
    return { nodes, forMs: action.plan.forMs, end };
  }
  const nodes = action.nodes.join();
  await control.act(action.action, nodes, patience);
  const reversal = NODE_ACTIONS[action.action];
  const end = async (): Promise<void> => {
    if (reversal !== null) await control.act(reversal, nodes, patienceAtEnd);
  };
  return { nodes: action.nodes, forMs: action.forMs, end };
}

/** Whether a step only ends faults. */
export function isRepair([name]: readonly string[]): boolean {
  return name === HEAL || Object.values(NODE_ACTIONS).some((reversal) => reversal === name);
}

function isNodeAction(name: string): name is NodeAction {
  return Object.hasOwn(NODE_ACTIONS, name);
}

/** The value of `--for`. */
function durationOf(name: NodeAction, words: readonly string[]): number | null {
  if (words.length === 0) return null;
  const [option = '', text = ''] = words.join(' ').replace('=', ' ').split(' ');
  if (option !== '--for' || words.length > 2 || text === '') {
    throw usageError(
      'UNEXPECTED_ARGUMENT',
      `${name} does not take ${quoted(words.join(' '))}.`,
      'To undo it later: --for 5s',
    );
  }
  if (NODE_ACTIONS[name] !== null) return parseWait(text);
  throw usageError('UNEXPECTED_ARGUMENT', `${name} has no duration.`, 'Leave out --for.');
}
