/** Opens the past of a cluster. The cluster says what is committed, and a process of its own reads the files of the nodes. */
import { UserError, usageError } from '../../base/errors/user-error.js';
import { ErrorReply, type Reply } from '../../base/resp/reply.js';
import { ReplyDecoder } from '../../base/resp/reply-decoder.js';
import { visible } from '../../base/text/printable.js';
import type { PastBeginning, Point } from '../../contracts/past/past.js';
import { shifted } from '../../contracts/past/revision-offset.js';
import type { PastRefusal, PastService, PastSource } from '../../contracts/past/service.js';
import { parseReport } from '../../contracts/report/node-report.js';
import type { Backend } from '../api/backend.js';
import type { KeyReader, Keys } from '../api/keys.js';
import { finishingAdvice } from '../api/operation.js';
import { describeMoment, type Past, type PastOptions, requirePast } from '../api/past.js';
import { REPLY_LIMITS } from '../client/node-connection.js';
import { quorumRead } from '../client/quorum-read.js';
import { scanPages } from '../client/scan-pages.js';
import { refusedBy } from '../client/translate-errors.js';

/** The process that computes the past. */
export interface PastCalls {
  /** The function that calls a method in the process. */
  method<Name extends keyof PastService>(method: Name): PastService[Name];
  /** Pending and later calls reject with `reason`. */
  end(reason: unknown): void;
}

/** What the machine of a cluster knows about it at present. */
interface PastRecord {
  readonly name: string;
  readonly createdMs: number;
  readonly nodes: readonly string[];
  readonly pastBeginning?: PastBeginning | undefined;
  readonly revisionOffset?: number | undefined;
}

/** The machine that has the files of the nodes. */
export interface PastMachine {
  record(): PastRecord;
  dataFolderOf(node: string): string;
  /** `onCall` sees each call before the process does. */
  start(
    explain: (refusal: PastRefusal) => Error,
    onCall: (method: keyof PastService, values: readonly unknown[]) => void,
  ): PastCalls;
  /** Monotonic milliseconds. */
  nowMs(): number;
  /** Writes a time for the user. */
  dateTime(timeMs: number): string;
}

export type PastBackend = Pick<
  Backend,
  'engine' | 'explain' | 'keys' | 'name' | 'operations' | 'sharding' | 'traits'
>;

export async function openPast(
  machine: PastMachine,
  backend: PastBackend,
  { onWarning, signal, timeoutMs }: PastOptions,
): Promise<Past> {
  requirePast(backend);
  requireOwnData(backend);
  const keys = await backend.keys({ nodes: null, consistency: 'linearizable', timeoutMs, isProbe: true });
  const warned = new Set<string>();
  const warn = (points: readonly Point[], isOnlyBound: boolean): void => {
    for (const text of points.flatMap((point) => warningsAbout(point, isOnlyBound, machine))) {
      if (!warned.has(text)) onWarning?.(text);
      warned.add(text);
    }
  };
  // The process knows only positions in the log.
  const { revisionOffset: offset = 0 } = machine.record();
  const child = machine.start(
    (refusal) => explain(shifted(refusal, offset), machine),
    (method, values) => warn(pointsIn(values), method === 'revisions'),
  );
  const close = (): void => {
    signal?.removeEventListener('abort', close);
    child.end(signal?.aborted ? signal.reason : new UserError('CLOSED', 'The history is closed.'));
    keys.close();
  };
  const refresh = async (): Promise<number> => {
    const startedMs = machine.nowMs();
    const source = await findSource(machine, keys).catch(async (error: unknown) => {
      signal?.throwIfAborted();
      throw await backend.explain(error, null, machine.nowMs() - startedMs);
    });
    await child.method('locate')(source);
    return source.commitIndex + offset;
  };
  const withOffset =
    <Question, Answer>(ask: (question: Question) => Promise<Answer>) =>
    async (question: Question): Promise<Answer> =>
      shifted(await ask(shifted(question, -offset)), offset);
  const open = withOffset(child.method('open'));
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
    revisionAt: (logIndex) => logIndex + offset,
    keysAt: async (point, database) => {
      const { revision, timeMs } = await open(point);
      return { moment: { revision, timeMs }, keys: readerOf(child.method('read'), database) };
    },
    check: withOffset(child.method('check')),
    revisions: withOffset(child.method('revisions')),
    otherWrites: (since, until, scope) => child.method('otherWrites')(since - offset, until - offset, scope),
    pin: (revision) => child.method('pin')(revision - offset),
    unpin: child.method('unpin'),
    open,
    copy: child.method('copy'),
    compare: withOffset(child.method('compare')),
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

/** If the point only bounds a search, it does not matter when the cluster began. */
function warningsAbout(point: Point, isOnlyBound: boolean, machine: PastMachine): readonly string[] {
  if (!('timeMs' in point)) return [];
  const record = machine.record();
  const { reading, timeMs } = point;
  const warnings = reading === undefined ? [] : [reading];
  if (isOnlyBound || timeMs >= record.createdMs) return warnings;
  const creation = `It was created at ${machine.dateTime(record.createdMs)}, and had no keys before.`;
  return [...warnings, `${machine.dateTime(timeMs)} is before "${record.name}" existed. ${creation}`];
}

/** Until such an operation has ended, it is not known where the past begins. */
function requireOwnData({ name, operations }: PastBackend): void {
  const unfinished = operations.find(({ kind }) => kind === 'restore' || kind === 'recover');
  if (unfinished === undefined) return;
  const message = `"${unfinished.kind}" is not finished in "${name}", so the cluster has no key history yet.`;
  throw new UserError('UNFINISHED_OPERATION', message, finishingAdvice(unfinished));
}

/** After a linearizable read, the commit index of the node that has answered covers every acknowledged write. */
async function findSource(machine: PastMachine, keys: Keys): Promise<PastSource> {
  await keys.send(quorumRead('raft'));
  const report = parseReport('raft', await keys.send(['RAFT', 'STATUS', 'NODIGEST'], { isBound: true }));
  // An election has begun since the read, and no log has an entry of its term yet.
  if (report.lastLogTerm < report.term) return findSource(machine, keys);
  const record = machine.record();
  const nodes = new Set([report.id, ...record.nodes]);
  return {
    folders: [...nodes].map((id) => machine.dataFolderOf(id)),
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

function explain(refusal: PastRefusal, machine: PastMachine): UserError {
  const { name } = machine.record();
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
    refusal.oldest && `The oldest point that works is ${describeMoment(refusal.oldest, machine.dateTime)}.`;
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
