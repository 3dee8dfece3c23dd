/**
 * Describes faults as clauses and sentences: `power loss at n2`, `from 1.200 s to 3.400 s: power loss at n2`.
 */

import { listed } from '../../../base/text/count.js';
import { percent, seconds } from '../../../base/text/figures.js';
import { faultAt } from '../../../contracts/faults/fault-words.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import { leavingOf } from '../faults/draw-member-changes.js';
import type { PlannedFault } from '../plan.js';

interface Target {
  /** For example `n1 and n3`, or `the leader`. */
  readonly name: string;
  readonly isOne: boolean;
  /** Empty: the node that leads at that time. */
  readonly struck: readonly NodeId[];
  /** All nodes of the run. */
  readonly nodes: readonly NodeId[];
}

type Clause = (target: Target, amount: number) => string;

const clauses: Readonly<Record<string, Clause>> = {
  crash: ({ name }) => `crash of ${name}`,
  stop: ({ name }) => `planned stop of ${name}`,
  'power-loss': ({ name }) => `power loss at ${name}`,
  pause: ({ name }) => `pause of ${name}`,
  partition: ({ name, nodes, struck }) => {
    if (struck.length === 0) return `partition: ${name} | the others`;
    return `partition: ${struck.join(' ')} | ${nodes.filter((node) => !struck.includes(node)).join(' ')}`;
  },
  'one-way-partition': ({ name }, amount) =>
    amount === 0
      ? `messages from ${name} to the others are cut`
      : `messages from the others to ${name} are cut`,
  loss: ({ name }, amount) => `${percent(amount, 0)} of the messages from and to ${name} are lost`,
  duplication: (_, amount) => `${percent(amount, 0)} of the messages arrive twice`,
  reorder: (_, amount) => `each message is delayed by up to ${amount} ms`,
  'clogged-link': ({ name }, amount) =>
    `messages ${['from', 'to', 'from and to'][amount]} ${name} are held back`,
  'lost-connection': ({ name }) => `lost connections at ${name}`,
  'slow-node': ({ name }, amount) => `every action of ${name} is delayed by ${amount} ms`,
  'clock-drift': ({ name, isOne }, amount) =>
    `the clock${isOne ? '' : 's'} of ${name} run${isOne ? 's' : ''} at ${amount} times normal speed`,
  'clock-jump': ({ name, isOne }, amount) =>
    `wall clock${isOne ? '' : 's'} of ${name} set ${amount < 0 ? 'back' : 'forward'} by ${Math.abs(amount) / 1000} s`,
  'slow-disk': ({ name }, amount) => `slow disk at ${name}: up to ${amount} ms per operation`,
  'full-disk': ({ name }) => `full disk at ${name}`,
  'read-error': ({ name }, amount) => `disk read errors at ${name}${amount === 1 ? ', with a restart' : ''}`,
  'damaged-tail': ({ name }) => `damaged end of the log of ${name}`,
  'lost-disk': ({ name }) => `lost disk of ${name}`,
  recover: ({ name }) => `recovery from the data of ${name}`,
  'long-log': ({ name }, amount) => `${name} gets ${amount} more writes`,
  'bit-rot': ({ name }, amount) =>
    `damaged ${amount === 0 ? 'file, with a restart,' : 'snapshot'} at ${name}`,
  members: ({ name, isOne }, amount) =>
    `an operator makes ${name} the ${isOne ? 'only voter' : 'voters'}; other members are ${leavingOf(amount)}`,
  transfer: ({ name, nodes }, amount) =>
    `${name} is asked to transfer leadership to ${nodes[amount] ?? 'a missing node'}`,
};

/** `struck`: the nodes that the fault strikes, if known yet. `nodes`: all nodes of the run. */
export function faultClause(
  { name: kind, target, amount, words, refusal }: PlannedFault,
  nodes: readonly NodeId[],
  struck: readonly NodeId[] = typeof target === 'string' ? [] : target,
): string {
  if (refusal !== undefined) return `${words?.join(' ')}: not possible. ${refusal}`;
  if (words !== undefined) return faultAt(words.join(' '), struck);
  const inOrder = nodes.filter((node) => struck.includes(node));
  const name = inOrder.length > 0 ? listed(inOrder) : `the ${typeof target === 'string' ? target : 'leader'}`;
  return (
    clauses[kind]?.({ name, isOne: inOrder.length < 2, struck: inOrder, nodes }, amount) ??
    `${kind} at ${name}`
  );
}

export function faultSentence(fault: PlannedFault, nodes: readonly NodeId[]): string {
  const { amount, target, atMs, untilMs } = fault;
  const clause = faultClause(fault, nodes);
  if (target === 'new leader' || target === 'moving replica') {
    const moment = target === 'new leader' ? 'the first election' : `step ${amount + 1} of the moves`;
    return `at ${moment} after ${seconds(atMs, 3)}, for ${seconds(untilMs - atMs, 3)}: ${clause}`;
  }
  return `from ${seconds(atMs, 3)} to ${seconds(untilMs, 3)}: ${clause}`;
}
