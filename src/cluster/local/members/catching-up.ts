/** Watches how new nodes receive the data of their cluster. */

import { UserError } from '../../../base/errors/user-error.js';
import { durationText } from '../../../base/text/duration.js';
import type { NodeReport } from '../../../contracts/report/node-report.js';
import { clusterOption } from '../../api/clusters.js';
import type { CatchingUp, OnCatchingUp } from '../../api/control.js';
import { hasEnded } from '../nodes/stuck-shards.js';
import { joiningOf } from '../registry/cluster-record.js';
import { lastFatalLine } from '../registry/intact-data.js';
import { CatchUpGoal } from '../state/catch-up-goal.js';
import { NodeProgress } from '../state/node-progress.js';
import { type ObservedNode, observeNodes, reportsOf } from '../state/status.js';
import { stalledHint } from '../state/trouble.js';
import type { RequestContext } from './request-change.js';

const PROGRESS_INTERVAL_MS = 200;

type OnLook = (progress: readonly CatchingUp[], nodes: readonly ObservedNode[]) => void;

/**
 * Runs `work`, and reports meanwhile how far `ids` have come. Progress extends the deadline of `context`. Throws `NODE_ENDED` as soon
 * as one of them has exited: no command can start it again until the change is over.
 */
export async function whileCatchingUp<T>(
  context: RequestContext,
  ids: readonly string[],
  onProgress: OnLook,
  work: (context: RequestContext) => Promise<T>,
): Promise<T> {
  const done = new AbortController();
  const lost = new AbortController();
  const signal = AbortSignal.any([lost.signal, ...(context.signal === undefined ? [] : [context.signal])]);
  const look = (nodes: readonly ObservedNode[]): void => {
    const ended = nodes.find((node) => ids.includes(node.member.id) && hasEnded(node));
    if (ended !== undefined) lost.abort(endedError(context, ended));
  };
  // The cluster notices only after a while that a node has exited, and may give it a vote until then.
  look(await observeNodes(context.home, context.record));
  lost.signal.throwIfAborted();
  const watching = watch(context, ids, onProgress, look, done.signal);
  try {
    return await work({ ...context, signal });
  } catch (error) {
    lost.signal.throwIfAborted();
    throw error;
  } finally {
    done.abort();
    await watching;
  }
}

function endedError({ home, record }: RequestContext, { member: { id }, process }: ObservedNode): UserError {
  const fatal = lastFatalLine(home, record, id);
  const what = process === 'crashed' ? 'crashed' : 'was stopped';
  const isNew = joiningOf(record).includes(id);
  return new UserError(
    'NODE_ENDED',
    `${id} ${what}, so it cannot catch up with the others${fatal === null ? '' : `: ${fatal.message}`}.`,
    isNew
      ? 'Run the command again to try it with another node.'
      : `Start it first: conclave node start ${id}${clusterOption(record)}`,
  );
}

/** Only the time without progress counts. Throws `TIMEOUT`. */
export async function awaitCaughtUp(
  context: RequestContext,
  ids: readonly string[],
  onProgress: OnCatchingUp,
): Promise<void> {
  const goal = new CatchUpGoal();
  let behind = ids;
  const look: OnLook = (progress, nodes) => {
    goal.update(nodes);
    behind = behind.filter((id) => !nodes.some((node) => node.member.id === id && goal.isReachedBy(node)));
    onProgress(progress);
  };
  await whileCatchingUp(context, ids, look, async ({ signal }) => {
    const { deadline, home, record } = context;
    if (await home.machine.pollUntil({ deadline, signal }, () => behind.length === 0)) return;
    throw new UserError(
      'TIMEOUT',
      `${behind.join(', ')} received nothing for ${durationText(deadline.timeoutMs)}.`,
      stalledHint(context, await observeNodes(home, record)),
    );
  });
}

async function watch(
  { home, record, deadline }: RequestContext,
  ids: readonly string[],
  onProgress: OnLook,
  look: (nodes: readonly ObservedNode[]) => void,
  done: AbortSignal,
): Promise<void> {
  const work = new NodeProgress();
  while (!done.aborted) {
    const nodes = await observeNodes(home, record);
    look(nodes);
    work.extend(deadline, nodes);
    const reports = reportsOf(nodes);
    const progress = ids.flatMap((id) => progressOf(id, reports) ?? []);
    for (const { all, done: amount, id, unit } of progress) {
      if (unit === 'entries') deadline.approach(`${id} ${unit}`, amount, all);
      else deadline.advance(`${id} ${unit}`, amount);
    }
    if (!done.aborted) onProgress(progress, nodes);
    await home.machine.sleep(PROGRESS_INTERVAL_MS, done).catch(() => undefined);
  }
}

/** Null if no node knows. Only the leader knows what the others have. */
function progressOf(id: string, reports: readonly NodeReport[]): CatchingUp | null {
  for (const report of reports) {
    if (report.engine === 'paxos') {
      if (report.toScan > 0) return { id, done: report.scanned, all: report.toScan, unit: 'keys' };
      continue;
    }
    if (report.engine === 'etcd') continue;
    const snapshot = report.snapshotsSent.find(({ to }) => to === id);
    if (snapshot !== undefined) {
      return { id, done: snapshot.sentBytes, all: snapshot.totalBytes, unit: 'bytes' };
    }
    const follower = report.followers.find((one) => one.id === id);
    if (follower !== undefined) {
      return { id, done: follower.matchIndex, all: report.lastLogIndex, unit: 'entries' };
    }
  }
  return null;
}
