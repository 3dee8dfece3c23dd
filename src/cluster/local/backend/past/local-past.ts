/** The past of a cluster on this machine. The cluster says what is committed, and a process of its own reads the files of the nodes. */
import { UserError, usageError } from '../../../../base/errors/user-error.js';
import { ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { ReplyDecoder } from '../../../../base/resp/reply-decoder.js';
import { dateTime } from '../../../../base/system/date-time.js';
import { visible } from '../../../../base/text/printable.js';
import type { Point } from '../../../../contracts/past/past.js';
import type { PastRefusal, PastService, PastSource } from '../../../../contracts/past/service.js';
import { parseReport } from '../../../../contracts/report/node-report.js';
import type { Backend } from '../../../api/backend.js';
import type { KeyReader, Keys } from '../../../api/keys.js';
import { finishingAdvice } from '../../../api/operation.js';
import { describeMoment, type Past, type PastOptions, requirePast } from '../../../api/past.js';
import { REPLY_LIMITS } from '../../../client/node-connection.js';
import { quorumRead } from '../../../client/quorum-read.js';
import { scanPages } from '../../../client/scan-pages.js';
import { refusedBy } from '../../../client/translate-errors.js';
import { type ClusterRecord, idsOf, nodeDataFolder } from '../../registry/cluster-record.js';
import type { Home } from '../../registry/home.js';
import { PastProcess } from './past-process.js';

/** `record` returns the present one. */
export async function openPast(
  home: Home,
  record: () => ClusterRecord,
  backend: Backend,
  { onProgress, onWarning, signal, timeoutMs }: PastOptions,
): Promise<Past> {
  requirePast(backend);
  requireOwnData(backend);
  const keys = await backend.keys({ nodes: null, consistency: 'linearizable', timeoutMs, isProbe: true });
  const warned = new Set<string>();
  const warn = (points: readonly Point[], isOnlyBound: boolean): void => {
    for (const text of points.flatMap((point) => warningsAbout(point, isOnlyBound ? null : record()))) {
      if (!warned.has(text)) onWarning?.(text);
      warned.add(text);
    }
  };
  const child = new PastProcess(
    (refusal) => explain(refusal, record()),
    onProgress,
    (method, values) => warn(pointsIn(values), method === 'revisions'),
  );
  const close = (): void => {
    signal?.removeEventListener('abort', close);
    child.end(signal?.aborted ? signal.reason : new UserError('CLOSED', 'The history is closed.'));
    keys.close();
  };
  const refresh = async (): Promise<number> => {
    const startedMs = performance.now();
    const source = await findSource(home, record(), keys).catch(async (error: unknown) => {
      signal?.throwIfAborted();
      throw await backend.explain(error, null, performance.now() - startedMs);
    });
    await child.method('locate')(source);
    return source.commitIndex;
  };
  signal?.addEventListener('abort', close);
  try {
    signal?.throwIfAborted();
    await refresh();
  } catch (error) {
    close();
    throw error;
  }
  return {
    refresh,
    close,
    keysAt: async (point, database) => {
      const { revision, timeMs } = await child.method('open')(point);
      return { moment: { revision, timeMs }, keys: readerOf(child.method('read'), database) };
    },
    check: child.method('check'),
    revisions: child.method('revisions'),
    otherWrites: child.method('otherWrites'),
    pin: child.method('pin'),
    unpin: child.method('unpin'),
    open: child.method('open'),
    copy: child.method('copy'),
    compare: child.method('compare'),
    differences: child.method('differences'),
    planRewind: child.method('planRewind'),
    nextPart: child.method('nextPart'),
    addSpares: child.method('addSpares'),
  };
}

/** A call takes a point by itself, or as an end of a span. */
function pointsIn([first]: readonly unknown[]): readonly Point[] {
  const { since, until } = Object(first) as { readonly since?: Point; readonly until?: Point };
  return [first, since, until].filter((one): one is Point => one instanceof Object && 'timeMs' in one);
}

/** `record` is null if the point only bounds a search, for which it does not matter when the cluster began. */
function warningsAbout(point: Point, record: ClusterRecord | null): readonly string[] {
  if (!('timeMs' in point)) return [];
  const { reading, timeMs } = point;
  const warnings = reading === undefined ? [] : [reading];
  if (record === null || timeMs >= record.createdMs) return warnings;
  const creation = `It was created at ${dateTime(record.createdMs)}, and had no keys before.`;
  return [...warnings, `${dateTime(timeMs)} is before "${record.name}" existed. ${creation}`];
}

/** Until such an operation has ended, it is not known where the past begins. */
function requireOwnData({ name, operations }: Backend): void {
  const unfinished = operations.find(({ kind }) => kind === 'restore' || kind === 'recover');
  if (unfinished === undefined) return;
  const message = `"${unfinished.kind}" is not finished in "${name}", so the cluster has no key history yet.`;
  throw new UserError('UNFINISHED_OPERATION', message, finishingAdvice(unfinished));
}

/** After a linearizable read, the commit index of the node that has answered covers every acknowledged write. */
async function findSource(home: Home, record: ClusterRecord, keys: Keys): Promise<PastSource> {
  await keys.send(quorumRead('raft'));
  const report = parseReport('raft', await keys.send(['RAFT', 'STATUS', 'NODIGEST'], { isBound: true }));
  // An election has begun since the read, and no log has an entry of its term yet.
  if (report.lastLogTerm < report.term) return findSource(home, record, keys);
  const nodes = new Set([report.id, ...idsOf(record)]);
  return {
    folders: [...nodes].map((id) => nodeDataFolder(home, record, id)),
    commitIndex: report.commitIndex,
    term: report.term,
    beginning: record.pastBeginning,
  };
}

function readerOf(read: PastService['read'], database: number): KeyReader {
  const send = async (words: readonly string[]): Promise<Reply> => {
    const decoder = new ReplyDecoder(REPLY_LIMITS);
    decoder.push(Buffer.from(await read(database, words)));
    const reply = decoder.next() ?? null;
    if (reply instanceof ErrorReply) throw refusedBy(reply, words[0] ?? '');
    return reply;
  };
  return {
    send,
    get: async (key) => (await send(['GET', key])) as string | null,
    read: async (keys) => {
      const values = await Promise.all(keys.map((key) => send(['MGET', key]) as Promise<(string | null)[]>));
      return keys.map((key, at) => ({ key, value: values[at]?.[0] ?? null }));
    },
    scanPages: (choice) => scanPages({ send }, choice),
  };
}

function explain(refusal: PastRefusal, { name }: ClusterRecord): UserError {
  if (refusal.kind === 'reversed') {
    const message = `--since is revision ${refusal.since}, which is after --until, revision ${refusal.until}.`;
    return usageError('BAD_POINT', message, 'Swap the two.');
  }
  if (refusal.kind === 'ambiguous') {
    const { earliest, latest } = refusal;
    const message = `The clock of "${name}" has jumped, so that time may mean any revision from ${earliest} to ${latest}.`;
    const hint = `Give a revision instead. To list them: conclave revisions --since ${earliest} --until ${latest} -c ${name}`;
    return new UserError('AMBIGUOUS_TIME', message, hint);
  }
  if (refusal.kind === 'too new') {
    const message = `That revision does not exist yet: the newest one of "${name}" is ${refusal.newest}.`;
    return new UserError('OUT_OF_REACH', message, 'A time ago needs a unit, as in 30s or 5m.');
  }
  const oldest =
    refusal.oldest && `The oldest point that works is ${describeMoment(refusal.oldest, dateTime)}.`;
  if (refusal.kind === 'damaged') {
    const message = `That part of the history of "${name}" cannot be read: ${visible(refusal.reason)}.`;
    return new UserError('PAST_DAMAGED', oldest === null ? message : `${message}\n${oldest}`);
  }
  const reason =
    refusal.after === undefined
      ? `"${name}" no longer has the files for that point.`
      : `That point is before "${refusal.after}" gave "${name}" its data.`;
  const hint =
    refusal.pinnedUntil === undefined
      ? undefined
      : `A rewind that did not finish has kept some older points. To list them: conclave revisions --match '*' --until ${refusal.pinnedUntil} -c ${name}`;
  return new UserError('OUT_OF_REACH', `${reason} ${oldest}`, hint);
}
