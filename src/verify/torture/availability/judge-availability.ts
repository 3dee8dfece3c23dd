/**
 * Checks that the loss of a node costs only time: the other nodes fail no request, and a node that drains answers what it has done.
 *
 * It judges only requests during a single fault (`disturbance.ts`). A node that drains may close connections, but must neither answer with an
 * error nor leave conclave's own clients in doubt about a write. These are no findings:
 * - What happens at the node that is lost, or at one that joins.
 * - A request that its client gives up. An election of etcd may take longer than a client waits.
 * - Anything on a cluster with a fault that was in force before the run.
 * - Anything after a fault that could not be ended, a failed change of the members, or a failed restart, since a node may still be down.
 */

import { formatCount } from '../../../base/text/count.js';
import { seconds } from '../../../base/text/figures.js';
import { toPrintable } from '../../../base/text/printable.js';
import { isDraining } from '../../../contracts/draining/draining.js';
import { isFailure } from '../../../contracts/faults/single-fault.js';
import { senderName } from '../../../contracts/members/proxy-name.js';
import { formatCommand } from '../../check/operation-text.js';
import type { Failure } from '../../workload/clients/load.js';
import { isPlannedStop } from '../cluster/stopping-faults.js';
import type { Finding } from '../run.js';
import { type Disturbance, leavesMajority, type Redundancy, singleFault } from './disturbance.js';

/** Times are in milliseconds since the start of the run. */
export interface FailedRequest extends Failure {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** A client has incremented a counter of its own until its node closed the connection. */
export interface Drain extends Pick<FailedRequest, 'node' | 'fromMs' | 'untilMs'> {
  readonly answered: number;
  /** The value of the counter at the end of the run. */
  readonly done: number;
}

/** The limits that hold whether or not a node is lost: too much load, and under Paxos and on etcd too many rivals for a key. */
const OVERLOAD = /too many (writes|requests)|too much to do|kept (writing this key|changing these keys)/;

/** One finding for each fault during which requests failed. */
export function judgeRequests(
  requests: readonly FailedRequest[],
  faults: readonly Disturbance[],
  redundancy: Redundancy,
): readonly Finding[] {
  const found = new Map<Disturbance, { readonly first: FailedRequest; readonly count: number }>();
  for (const request of requests) {
    const fault = singleFault(faults, request);
    if (fault === null || !leavesMajority(fault, redundancy) || isExcused(request, fault)) continue;
    const { first = request, count = 0 } = found.get(fault) ?? {};
    found.set(fault, { first, count: count + 1 });
  }
  return [...found].map(([{ text }, { count, first }]) => {
    const { cause, command, fromMs, node, untilMs } = first;
    const deed =
      typeof cause === 'string'
        ? 'closed the connection without a reply'
        : `answered "${toPrintable(cause.message)}"`;
    const more = count === 1 ? '' : ` ${formatCount(count - 1, 'more request')} failed during that fault.`;
    const message = `${senderName(node)} got ${formatCommand(command)} at ${seconds(fromMs, 3)} and ${deed}, although the only fault, "${text}", left it a majority.${more}`;
    return { type: 'request failed', node, fault: text, fromMs, untilMs, message };
  });
}

function isExcused({ cause, node }: FailedRequest, fault: Disturbance): boolean {
  if (typeof cause !== 'string' && (!isFailure(cause) || OVERLOAD.test(cause.detail))) return true;
  // A node that joins may still be catching up, or be leaving again.
  if (!fault.members.includes(node)) return true;
  if (!fault.nodes.includes(node)) return false;
  // A node that drains tells conclave's own clients that their unanswered commands have done nothing.
  return !isPlannedStop(fault) || cause === 'closed' || (cause !== 'in doubt' && isDraining(cause));
}

/** Nodes that stop together still serve each other, so this needs no majority that stays. */
export function judgeDrains(drains: readonly Drain[], faults: readonly Disturbance[]): readonly Finding[] {
  return drains.flatMap((drain): readonly Finding[] => {
    const { answered, done, fromMs, node, untilMs } = drain;
    const fault = singleFault(faults, drain);
    if (done <= answered || fault === null || !fault.members.includes(node)) return [];
    const message = `During "${fault.text}", ${senderName(node)} closed a connection at ${seconds(untilMs, 3)} without the reply to ${formatCount(done - answered, 'write')} that took effect.`;
    return [{ type: 'reply lost', node, fault: fault.text, fromMs, untilMs, message }];
  });
}
