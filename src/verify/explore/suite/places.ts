/**
 * Finds the place in the project that sent each recorded request. Adapters note what the clients send, and when. A request belongs
 * to a call that has the same words, and that was waiting for its answer when the request arrived.
 */
import { relative } from 'node:path';
import * as v from 'valibot';
import { attempt } from '../../../base/errors/user-error.js';
import { scriptTraits } from '../../../base/resp/catalog/scripts.js';
import {
  type NotedCommand,
  type Pipeline,
  type RecordedRequest,
  SCRIPT_PREFIX,
} from '../../../contracts/recording/recording.js';
import type { PlaceLine, SentWords } from '../adapters/protocol.js';
import type { Frame } from '../exploration.js';

/**
 * One call of the application into its client library, which is the same object for a request that the library repeats. A
 * transaction is one call, and so is each command of a pipeline.
 */
interface Call {
  /** Equal for the calls of one pipeline. */
  readonly pipeline?: string;
  readonly client: string;
  /** The project's own frames, innermost first. */
  readonly frames: readonly Frame[];
}

export interface Places {
  readonly calls: ReadonlyMap<RecordedRequest, Call>;
  /** The project's frames in which the test last stood. */
  readonly waiting: readonly Frame[];
  /** The calls that sent several commands at once. */
  readonly pipelines?: readonly Pipeline[];
}

/** A command or a transaction, as a client has sent it. */
interface Sending {
  /** Equal for those of one `Call`. */
  readonly identity: string;
  readonly line: Extract<PlaceLine, { type: 'sent' }>;
  /** Empty for a transaction whose commands the client does not show. */
  readonly commands: readonly SentWords[];
  readonly isTransaction: boolean;
  readonly requests: RecordedRequest[];
  endMs: number;
}

/** An adapter or a recording keeps at least this much of a word. */
const CUT_WORD_BYTES_MIN = 100;
const BLOCKING = /^(B[LRZ]|XREAD)/i;
/** JavaScript has no stack that shows where it waits, and a Ruby program that traps SIGTERM does not note its own. */
const UNSAMPLED_CLIENTS = ['ioredis', 'node-redis', 'redis-rb', 'redis-client'];

export const FRAMES = v.array(v.object({ file: v.string(), line: v.number(), function: v.string() }));
const LINE: v.GenericSchema<PlaceLine> = v.variant('type', [
  v.object({
    type: v.literal('sent'),
    call: v.string(),
    atMs: v.number(),
    client: v.string(),
    resends: v.boolean(),
    commands: v.array(v.array(v.nullable(v.string()))),
    frames: FRAMES,
  }),
  v.object({ type: v.literal('done'), call: v.string(), atMs: v.number() }),
  v.object({ type: v.literal('waiting'), isTest: v.boolean(), frames: FRAMES }),
]);

/** `lines`: what the adapters have appended to their file while `requests` were recorded. */
export function placesIn(lines: string, requests: readonly RecordedRequest[]): Places {
  const parsed = lines.split('\n').flatMap(parseLine);
  const sendings = sendingsIn(parsed);
  const fresh = requests.filter(({ wasWaiting }) => !wasWaiting);
  return {
    calls: callsOf(fresh, sendings),
    waiting: shown(waitingIn(parsed, sendings)),
    pipelines: pipelinesIn(parsed),
  };
}

function pipelinesIn(lines: readonly PlaceLine[]): readonly Pipeline[] {
  const counts = new Map<string, number>();
  return lines.flatMap((line) => {
    const names = line.type === 'sent' ? line.commands.map(([name]) => name?.toUpperCase() ?? '') : [];
    const [name = ''] = names;
    const skip = counts.get(name) ?? 0;
    for (const one of names) counts.set(one, (counts.get(one) ?? 0) + 1);
    return names.length > 1 ? { name, skip, length: names.length } : [];
  });
}

function parseLine(line: string): PlaceLine[] {
  return attempt(() => [v.parse(LINE, JSON.parse(line))]) ?? [];
}

export function shown(frames: readonly Frame[]): readonly Frame[] {
  return frames.map((frame) => ({ ...frame, file: relative('.', frame.file) }));
}

/** In the order in which they began. */
function sendingsIn(lines: readonly PlaceLine[]): readonly Sending[] {
  const all: Sending[][] = [];
  const open = new Map<string, Sending[]>();
  for (const line of lines) {
    if (line.type === 'sent') {
      const sendings = sendingsOf(line);
      all.push(sendings);
      open.set(line.call, [...(open.get(line.call) ?? []), ...sendings]);
    } else if (line.type === 'done') {
      for (const sending of open.get(line.call) ?? []) sending.endMs = line.atMs;
      open.delete(line.call);
    }
  }
  return all.flat().sort((one, other) => one.line.atMs - other.line.atMs);
}

function sendingsOf(line: Sending['line']): Sending[] {
  const sendings: Sending[] = [];
  let queued: SentWords[] | null = null;
  for (const [position, words] of line.commands.entries()) {
    const name = words[0]?.toUpperCase();
    const isTransaction = name === 'EXEC';
    if (name === 'MULTI') queued = [];
    else if (queued && !isTransaction) queued.push(words);
    else {
      const commands = isTransaction ? (queued ?? []) : [words];
      const identity = `${line.call} ${position}`;
      sendings.push({ identity, line, commands, isTransaction, requests: [], endMs: Infinity });
      queued = null;
    }
  }
  return sendings;
}

function callsOf(requests: readonly RecordedRequest[], sendings: readonly Sending[]): Places['calls'] {
  const calls = new Map<RecordedRequest, Call>();
  const byIdentity = new Map<string, Call>();
  /** Of calls that may have been mistaken for each other, only the frames that they share are certain. */
  const certain = new Map<Sending, readonly Frame[]>();
  const framesOf = (sending: Sending): readonly Frame[] => certain.get(sending) ?? sending.line.frames;
  for (const [index, request] of requests.entries()) {
    const candidates = sendings.filter((one) => fits(one, request));
    const rivals = choose(candidates, request, requests.slice(index));
    const [sending] = rivals;
    if (!sending) continue;
    sending.requests.push(request);
    const frames = rivals.map(framesOf).reduce(sharedFrames);
    for (const rival of rivals) certain.set(rival, frames);
    if (frames.length === 0 && sending.line.frames.length > 0) continue;
    const call = byIdentity.get(sending.identity) ?? {
      pipeline: sending.line.call,
      client: sending.line.client,
      frames: shown(frames),
    };
    byIdentity.set(sending.identity, call);
    calls.set(request, call);
  }
  return calls;
}

/** The likeliest source of a request, and then those that cannot be ruled out. `remaining` begins with the request. */
function choose(
  candidates: readonly Sending[],
  request: RecordedRequest,
  remaining: readonly RecordedRequest[],
): readonly Sending[] {
  const unused = candidates.filter(({ requests }) => requests.length === 0);
  const [resent] = candidates.filter((one) => mayResend(one, request));
  if (unused.length === 0) return resent ? [resent] : [];
  if (unused.length === 1 && !resent) return unused;
  const expected = remaining.filter((next) => unused.some((one) => fits(one, next)));
  const here = expected.filter(({ connection }) => connection === request.connection);
  // A client repeats its unanswered requests before it sends new ones.
  if (resent && here.length > unused.length) return [resent];
  // Only the requests of one connection arrive in the order of their calls.
  const isInOrder = unused.every((_, at) => expected[at]?.connection === request.connection);
  // If the connection broke after the first of them, its successor shows them all.
  const again = expected.filter(({ connection }) => connection !== request.connection);
  const isRepeated =
    again[0]?.digest === request.digest &&
    unused.every(({ line }, at) => line.resends && arrivedTogether(again[0], again[at]));
  return isInOrder || isRepeated ? unused.slice(0, 1) : unused;
}

function arrivedTogether(one: RecordedRequest | undefined, other: RecordedRequest | undefined): boolean {
  return one?.connection === other?.connection && one?.batch === other?.batch;
}

function mayResend({ line, requests }: Sending, { connection, digest }: RecordedRequest): boolean {
  return (
    line.resends && requests[0]?.digest === digest && requests.every((one) => one.connection !== connection)
  );
}

function fits({ line, endMs, commands, isTransaction }: Sending, request: RecordedRequest): boolean {
  if (request.atMs < line.atMs || request.atMs > endMs || isTransaction !== request.isTransaction)
    return false;
  return (
    commands.length === 0 || request.commands.every((noted) => commands.some((words) => isSame(words, noted)))
  );
}

function isSame(sent: SentWords, { name, keys, words }: NotedCommand): boolean {
  const hasAt = (first: number, noted: readonly string[]): boolean =>
    noted.every((word, at) => isSameWord(sent[first + at], word));
  if (name.startsWith(SCRIPT_PREFIX)) {
    if (scriptTraits(sent[0]?.toUpperCase() ?? '') === undefined) return false;
    const isScript = SCRIPT_PREFIX + sent[1]?.toLowerCase() === name;
    return isScript && hasAt(3, keys) && hasAt(3 + Number(sent[2]), words);
  }
  const parts = name.split('|');
  return parts.every((part, at) => isSameWord(sent[at]?.toUpperCase(), part)) && hasAt(parts.length, words);
}

/** A word that the adapter could not see, or has left out, may be any. */
function isSameWord(sent: string | null | undefined, noted: string): boolean {
  if (typeof sent !== 'string') return true;
  const length = Math.max(CUT_WORD_BYTES_MIN, Math.min(sent.length, noted.length));
  return sent.slice(0, length) === noted.slice(0, length);
}

function sharedFrames(one: readonly Frame[], other: readonly Frame[]): readonly Frame[] {
  const end = one.findIndex(({ file, line }, at) => file !== other[at]?.file || line !== other[at]?.line);
  return end < 0 ? one : one.slice(0, end);
}

function waitingIn(lines: readonly PlaceLine[], sendings: readonly Sending[]): readonly Frame[] {
  const samples = lines.filter((line) => line.type === 'waiting');
  const sample = samples.filter(({ isTest }) => isTest).at(-1) ?? samples.at(-1);
  if (sample) return sample.frames;
  const unanswered = sendings.filter(
    ({ line, endMs }) =>
      endMs === Infinity && UNSAMPLED_CLIENTS.includes(line.client) && line.frames.length > 0,
  );
  // A worker in the background may always be waiting in a blocking command.
  const stuck =
    unanswered.find(({ commands }) => !BLOCKING.test(commands[0]?.[0] ?? '')) ?? unanswered.at(-1);
  return stuck?.line.frames ?? [];
}
