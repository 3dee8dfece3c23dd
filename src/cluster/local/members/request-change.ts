/**
 * Requests a change of the members from the cluster, until it is done. The cluster itself decides whether a change is
 * possible: a leader may be lost at any moment, and a change may be complete although no one could report that.
 */

import { UserError } from '../../../base/errors/user-error.js';
import { ErrorReply } from '../../../base/resp/reply.js';
import { Deadline } from '../../../base/system/poll.js';
import { durationText } from '../../../base/text/duration.js';
import { toReadable } from '../../../base/text/printable.js';
import { type MemberReport, parseMembers } from '../../../contracts/report/member-report.js';
import { electoratesOf } from '../../../contracts/report/membership.js';
import { ClientError } from '../../api/client-error.js';
import { clusterOption } from '../../api/clusters.js';
import type { OnCatchingUp, Patience } from '../../api/control.js';
import type { MemberChange } from '../../api/operation.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import type { Connection } from '../machine.js';
import { kindOf } from '../registry/cluster-kind.js';
import { type ClusterRecord, isMajority, type MemberAddress } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { withoutRemovedVoters } from '../registry/intact-data.js';
import { withConnection } from '../state/node-probe.js';
import { awaitNodes } from '../state/node-progress.js';
import { findLeader, isIsolated, observeNodes } from '../state/status.js';
import { type Diagnosis, diagnose, stalledHint, type Trouble, troubleOf } from '../state/trouble.js';

/** These answers say that nothing is wrong with the request. It may succeed a little later, or has already. */
const TEMPORARY: readonly (string | null)[] = ['TRYAGAIN', 'CLUSTERDOWN', 'UNKNOWNOUTCOME'];

const MAY_ANSWER: readonly (Trouble | null)[] = [null, 'silent', 'recovering'];

export interface RequestContext {
  readonly home: Home;
  readonly record: ClusterRecord;
  readonly deadline: Deadline;
  readonly signal?: AbortSignal | undefined;
  /** The subcommands that were sent and not refused. They have taken effect, or may do so later. */
  readonly sent: Set<string>;
  /** The endpoint is about to listen here, so no new node may. */
  readonly endpointPort?: number | undefined;
}

export function requestContext(home: Home, record: ClusterRecord, options: Patience): RequestContext {
  return {
    home,
    record,
    deadline: new Deadline(options.timeoutMs, home.machine.timeouts),
    signal: options.signal,
    sent: new Set(),
  };
}

/**
 * The present and former members, as the cluster knows them. Throws if it has no majority: then nothing can change, and
 * nothing should be started for a change.
 */
export async function askForMembers(context: RequestContext): Promise<readonly MemberReport[]> {
  await requireMajority(context);
  let members: readonly MemberReport[] | null = null;
  await repeat(context, async (connection) => {
    members = await membersFrom(context.record, connection);
    return members === null ? 'a node sent an invalid list of members' : null;
  });
  return members ?? [];
}

/**
 * `words`: the subcommand with its arguments, such as `REMOVE n2`. `isDone`: whether the change shows in the members.
 * Throws `CHANGE_REFUSED` with the reason of the cluster, and `TIMEOUT`.
 */
export function requestChange(
  context: RequestContext,
  words: readonly string[],
  isDone: (members: readonly MemberReport[]) => boolean,
): Promise<void> {
  const { record, sent } = context;
  const [subcommand = ''] = words;
  return repeat(context, async (connection) => {
    const wasSent = sent.has(subcommand);
    sent.add(subcommand);
    const reply = await connection.call([record.engine.toUpperCase(), ...words], context.deadline.timeoutMs);
    if (!(reply instanceof ErrorReply)) return null;
    if (TEMPORARY.includes(reply.code)) {
      if (!wasSent && reply.code !== 'UNKNOWNOUTCOME') sent.delete(subcommand);
      return toReadable(reply.detail);
    }
    const members = await membersFrom(record, connection);
    if (members !== null && isDone(members)) return null;
    sent.delete(subcommand);
    throw new UserError(
      reply.code === 'NOTSUPPORTED' ? 'NOT_SUPPORTED' : 'CHANGE_REFUSED',
      `The cluster "${record.name}" refused the change: ${toReadable(reply.detail)}.`,
      `See: conclave status${clusterOption(record)}`,
    );
  });
}

/** Waits only for nodes that run, since they may answer a little later. */
async function requireMajority({ deadline, home, record, signal }: RequestContext): Promise<void> {
  await awaitNodes(home, record, { deadline, signal }, (nodes) => {
    const diagnosis = diagnose(home, record, nodes);
    if (diagnosis === null) return true;
    const starting = nodes.filter((node) => MAY_ANSWER.includes(troubleOf(node, nodes)));
    const ids = starting.map(({ member }) => member.id);
    if (!isMajority(withoutRemovedVoters(home, record), ids) || deadline.isOver)
      throw noMajorityError(record, diagnosis);
    return undefined;
  });
}

/** Calls `attempt` until it returns null. Otherwise it returns why it has to be repeated. */
async function repeat(
  context: RequestContext,
  attempt: (connection: Connection) => Promise<string | null>,
): Promise<void> {
  const { deadline, home, signal } = context;
  await home.machine.poll(context, async () => {
    signal?.throwIfAborted();
    const reason = await withRecipient(context, attempt);
    if (reason === null) return true;
    if (deadline.isOver) throw await timeoutError(context, reason);
    return undefined;
  });
}

async function withRecipient(
  { home, record, signal }: RequestContext,
  attempt: (connection: Connection) => Promise<string | null>,
): Promise<string | null> {
  const recipient = await findRecipient(home, record);
  if (recipient === null) return 'no node could take the request';
  try {
    return await withConnection(home, record, recipient, { signal }, attempt);
  } catch (error) {
    signal?.throwIfAborted();
    if (error instanceof ClientError) return error.message;
    throw error;
  }
}

/** The leader; without leaders, any voter that has lost nothing and is not cut off. */
async function findRecipient(home: Home, record: ClusterRecord): Promise<MemberAddress | null> {
  const nodes = await observeNodes(home, record);
  if (kindOf(record).hasLeader) return findLeader(nodes)?.member ?? null;
  const able = nodes
    .filter((node) => !isIsolated(node, nodes))
    .find(
      ({ member, report }) =>
        report !== null && report.recovering === null && electoratesOf(report).flat().includes(member.id),
    );
  return able?.member ?? null;
}

async function membersFrom(
  record: ClusterRecord,
  connection: Connection,
): Promise<readonly MemberReport[] | null> {
  return parseMembers(
    await connection.call([record.engine.toUpperCase(), 'MEMBERS'], answerTimeoutMs(record)),
  );
}

async function timeoutError(context: RequestContext, reason: string): Promise<UserError> {
  const { home, record, deadline } = context;
  const nodes = await observeNodes(home, record);
  const diagnosis = diagnose(home, record, nodes);
  if (diagnosis !== null) return noMajorityError(record, diagnosis);
  const message = `No progress for ${durationText(deadline.timeoutMs)}: ${reason}.`;
  return new UserError('TIMEOUT', message, stalledHint(context, nodes));
}

/** The error of a change that stays on record, because the cluster may have begun it. */
export function leftUnfinished(error: unknown, { command }: MemberChange): unknown {
  if (!(error instanceof UserError)) return error;
  const message = `${error.message} The change may still take effect; "${command}" finishes it.`;
  return new UserError('UNKNOWN_OUTCOME', message, error.hint);
}

function noMajorityError({ name }: ClusterRecord, { hint, problem }: Diagnosis): UserError {
  const message = `The members of "${name}" cannot change without a majority: ${problem}.`;
  return new UserError('NO_QUORUM', message, hint);
}

/** `timeoutMs`: the longest time without progress. */
export interface MemberOptions extends Patience {
  readonly onProgress: OnCatchingUp;
}
