/** What is checked once the faults and clients of a run have stopped. The first violation ends the checks. */

import { checkHistory } from '../../../check/check-history.js';
import type { Operation } from '../../../check/history.js';
import type { CheckResult } from '../../../check/verdict.js';
import { judgeMessages } from '../../../workload/judge-messages.js';
import { hasWrongClocks } from '../../plan.js';
import { ViolationError } from '../../violation.js';
import { everyPrefixOf, keyPrefixesOf } from '../../workload/key-prefixes.js';
import type { EndingRun } from './ending-run.js';
import { checkLastingFaults } from './lasting-faults.js';
import { Liveness } from './liveness.js';
import { TimeCheck } from './time-is-right.js';

/** In steps, not in time, because the verdict must be the same on every machine. */
const BOUNDS = { stepsMax: 500_000, memoryBytesMax: 200_000_000, timeMs: Number.POSITIVE_INFINITY };

const ONE_LOG = 'the cluster';

/** Resolves to the verdict on the history; null if a violation came before it was checked. */
export async function runFinalChecks(run: EndingRun): Promise<CheckResult['verdict'] | null> {
  const { clients, engine, nodes, plan, queue, violated } = run;
  const recoveryMs = engine.recoveryMs(plan);
  const liveness = new Liveness(nodes, queue, clients, engine, recoveryMs, violated, everyPrefixOf(plan));
  await run.runUntil(() => liveness.isOver);
  const verdict = run.hasViolation() ? null : checkReplies(run);
  await checkMessages(run);
  await checkConnections(run);
  await checkLeasesEnd(run);
  await checkTime(run);
  await checkLastingFaults(run);
  return verdict;
}

function checkReplies(run: EndingRun): CheckResult['verdict'] {
  const { clients, outages, violated } = run;
  const verdicts = outages.historiesOf(clients.history).map((history) => checkOrder(history, violated));
  return verdicts.includes('Illegal') ? 'Illegal' : verdicts.includes('Unknown') ? 'Unknown' : 'Ok';
}

async function checkMessages(run: EndingRun): Promise<void> {
  const { clients, engine, nodes, outages, plan, queue, subscriptions } = run;
  const judge = (): string | null => {
    const open = engine.membersAmong(nodes).map(({ frontEnd }) => frontEnd?.received);
    return judgeMessages(
      outages.beforeFirst(clients.history),
      subscriptions.map((each) => ({ ...each, isOpen: open.includes(each.messages) })),
      // With shards, each node keeps the order of its own clients.
      (operation) => (plan.sharding === undefined ? ONE_LOG : (clients.processes.get(operation) ?? null)),
    );
  };
  if (run.hasViolation() || judge() === null) return;
  // The last messages may still be on their way.
  const deadlineMs = queue.nowMs + engine.recoveryMs(plan);
  await run.runUntil(() => queue.nowMs > deadlineMs);
  const problem = judge();
  if (problem !== null && !run.hasViolation())
    run.violated(new ViolationError('messages are right', problem));
}

function checkOrder(history: readonly Operation[], violated: EndingRun['violated']): CheckResult['verdict'] {
  const result = checkHistory(history, { ...BOUNDS, elapsedMs: () => 0 });
  if (result.verdict === 'Illegal') {
    const { keys, unplaced } = result.violation;
    const example = unplaced[0]?.operation;
    const what = example === undefined ? 'operations' : `the reply to ${example.client}`;
    const message = `no order of the operations on ${keys.join(', ')} explains ${what}`;
    violated(new ViolationError('linearizability', message));
  }
  return result.verdict;
}

async function checkConnections(run: EndingRun): Promise<void> {
  const { connections, engine, nodes, runUntil, violated } = run;
  if (run.hasViolation() || connections === null) return;
  // As the manager would. The clients of a node that never joined would get nothing but timeouts.
  const members = engine.membersAmong(nodes);
  for (const node of nodes) if (!members.includes(node)) node.retire();
  await connections.finish(runUntil).catch((error: unknown) => {
    if (!(error instanceof ViolationError)) throw error;
    violated(error);
  });
}

async function checkLeasesEnd(run: EndingRun): Promise<void> {
  const { engine, lockClients, nodes, violated } = run;
  if (run.hasViolation() || lockClients === null) return;
  const missing = lockClients.takeAll(engine.membersAmong(nodes));
  await runWithinDeadline(run, () => missing.size === 0);
  for (const name of missing)
    violated(new ViolationError('leases end', `${name} is still held, though all its clients are gone`));
}

async function checkTime(run: EndingRun): Promise<void> {
  const { clients, clientObserver, engine, nodes, plan, violated } = run;
  if (run.hasViolation() || !hasWrongClocks(plan)) return;
  const members = engine.membersAmong(nodes);
  const check = new TimeCheck(nodes, members, clients, clientObserver, violated, keyPrefixesOf(plan)[0]);
  await runWithinDeadline(run, () => check.isOver);
}

function runWithinDeadline(
  { engine, plan, queue, runUntil }: EndingRun,
  isOver: () => boolean,
): Promise<void> {
  const deadlineMs = queue.nowMs + engine.recoveryMs(plan);
  return runUntil(() => isOver() || queue.nowMs > deadlineMs);
}
