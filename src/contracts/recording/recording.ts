/**
 * What applications send during a run of a command or a test, for `run` and `explore`. A node records while the folder of its
 * cluster has an order, which it reads when it reads its faults. Each process writes a file of its own, so a kill loses nothing: a
 * line of counts, which it overwrites, and then a line of JSON for each note. These start their own nodes, so there is no version.
 */
import type { BinaryString } from '../../base/resp/reply.js';
import { shapeOf } from './key-shape.js';

/** In the folder of a cluster. No node can have this name. */
export const RECORDING_FOLDER = '.recording';
export const ORDER_FILE = 'order.json';

export interface RecordingChoice {
  /** Otherwise, requests are only counted. */
  readonly notesRequests: boolean;
  /**
   * True between tests: the connections of applications stay, and those that a failover has left with a replica can write again.
   * False between runs: a node closes them, and forgets what they have set.
   */
  readonly keepsClients: boolean;
  /** Until a fault has struck, a node waits for the whole of each of these before it begins with it. */
  readonly pipelines?: readonly Pipeline[];
}

/** Commands that a client writes one by one, before it reads any of their replies. */
export interface Pipeline {
  /** The name of its first command, in upper case. */
  readonly name: string;
  /** How many commands with that name come before it in the recording. */
  readonly skip: number;
  readonly length: number;
}

/** What a node can run out of, and what that means for the test in which it happens. */
export const LIMITS = {
  requests: 'It sends too much to record, so some of its later requests got no fault.',
  key: 'It has a key that is too long to record, so the effect on that key is unknown.',
  disk: 'A node could not write its recording, so the later requests are unknown. Check that the disk has room.',
  reads: 'It reads more data than stale-read can remember, so a race may have been missed.',
  pipeline: 'The rest of a pipeline did not arrive in time, so a fault may have struck only a part of it.',
} as const;
export type Limit = keyof typeof LIMITS;

export interface RecordingOrder extends RecordingChoice {
  /** A new number begins a new recording. */
  readonly run: number;
}

export interface TrafficCounts {
  readonly commands: number;
  /** The open connections that have sent a command. */
  readonly connections: number;
}

export interface NotedCommand {
  /** In upper case, such as `SET` or `XGROUP|CREATE`. A script has `script:` and its SHA1, however it was called. */
  readonly name: string;
  readonly keys: readonly BinaryString[];
  /** The words after its name. Of a script, those after its keys. */
  readonly words: readonly BinaryString[];
  /** It is set if `words` has only the first words, or only the start of one. */
  readonly isTruncated?: boolean;
  /** It is set for a script that was called without its text. */
  readonly isBySha?: boolean;
  /** Whether these arguments give its key a time to live, as those of `SET … EX` and `EXPIRE` do. */
  readonly setsExpiry: boolean;
  /** How many of its kind the request has. */
  readonly count: number;
}

/** `empty`: a pop found nothing. `refused`: it was not carried out, as after NOSCRIPT. */
export type Answered = 'served' | 'empty' | 'refused';

export interface SentRequest {
  /** By a clock that all nodes share. */
  readonly atMs: number;
  /** Equal for the requests of one connection, and for no others in the cluster. */
  readonly connection: string;
  /** Equal for the requests of a connection that arrived together. */
  readonly batch: number;
  readonly database: number;
  /** It was sent before the recording began, like a pop that was already blocked. */
  readonly wasWaiting: boolean;
  /** One, or those of a transaction that differ in more than IDs. Of a transaction that writes, only the writes. */
  readonly commands: readonly NotedCommand[];
  readonly isTransaction: boolean;
  readonly isWrite: boolean;
  /** Whether the connection had watched keys when it sent the request. */
  readonly isWatched: boolean;
  /** It is set if the connection has sent SCRIPT EXISTS just before this batch, as a pipeline of redis-py does. */
  readonly followsScriptCheck?: boolean;
  /** The library that the connection has named with CLIENT SETINFO; empty if it has named none. */
  readonly client: string;
  /** Equal for identical requests. */
  readonly digest: string;
}

interface NotedAnswer {
  readonly atMs: number;
  readonly how: Answered;
  /** The start of the reply, as `replyText` gives it, before any fault has struck it. */
  readonly text: BinaryString;
}

export type Note =
  | { readonly type: 'sent'; readonly number: number; readonly request: SentRequest }
  | { readonly type: 'answered'; readonly number: number; readonly answer: NotedAnswer }
  /** Further requests like the one with this number are not noted. */
  | { readonly type: 'enough'; readonly number: number }
  | { readonly type: 'limit'; readonly limit: Limit }
  | { readonly type: 'script'; readonly name: string; readonly title: BinaryString };

export interface RecordedRequest extends SentRequest {
  /** Null if it was still waiting in the end. */
  readonly answer: NotedAnswer | null;
  /** More of its kind followed than were noted. */
  readonly isLastNoted: boolean;
}

export interface Recording {
  readonly commands: number;
  /** In the order in which they arrived. */
  readonly requests: readonly RecordedRequest[];
  /** The first comment or line of each script, by the name in `NotedCommand`. */
  readonly titles: ReadonlyMap<string, BinaryString>;
  /** Those that a node has reached. */
  readonly limits: readonly Limit[];
}

export const SCRIPT_PREFIX = 'script:';
export const COUNTS_BYTES = 32;
/** A node that cannot append to its file writes this into the line of counts, which needs no new room. */
export const FAILURE_MARK = { text: '!', offset: COUNTS_BYTES - 2 };

export function recordingFileName(run: number, pid: number): string {
  return `${run}.${pid}`;
}

/** Null for a file that belongs to no process of this run. */
export function recorderOf(fileName: string, run: number): number | null {
  const [first, pid] = fileName.split('.');
  return first === String(run) ? Number(pid) : null;
}

export function encodeCounts({ commands, connections }: TrafficCounts): string {
  return `${`${commands} ${connections}`.padEnd(COUNTS_BYTES - 1)}\n`;
}

export function decodeCounts(text: string): TrafficCounts {
  const [commands = 0, connections = 0] = text.slice(0, COUNTS_BYTES).trim().split(' ').map(Number);
  return { commands, connections };
}

/** `texts`: the file of each process. */
export function decodeRecording(texts: readonly string[]): Recording {
  const files = texts.map((text) => {
    // What follows the last line break is empty, or was being written.
    const lines = text.split('\n').slice(1, -1);
    return lines.map((line): Note => JSON.parse(line));
  });
  const notes = files.flat();
  return {
    commands: texts.reduce((sum, text) => sum + decodeCounts(text).commands, 0),
    requests: files.flatMap(requestsIn).sort((one, other) => one.atMs - other.atMs),
    titles: new Map(notes.flatMap((note) => (note.type === 'script' ? [[note.name, note.title]] : []))),
    limits: [
      ...notes.flatMap((note) => (note.type === 'limit' ? note.limit : [])),
      ...(texts.some((text) => text[FAILURE_MARK.offset] === FAILURE_MARK.text) ? ['disk' as const] : []),
    ],
  };
}

function requestsIn(notes: readonly Note[]): readonly RecordedRequest[] {
  const answers = new Map(
    notes.flatMap((note) => (note.type === 'answered' ? [[note.number, note.answer]] : [])),
  );
  const last = new Set(notes.flatMap((note) => (note.type === 'enough' ? note.number : [])));
  return notes.flatMap((note) =>
    note.type === 'sent'
      ? { ...note.request, answer: answers.get(note.number) ?? null, isLastNoted: last.has(note.number) }
      : [],
  );
}

/** Equal for commands that differ only in the IDs, the order and the number of their keys. */
export function kindOfCommand({ keys, name }: Pick<NotedCommand, 'keys' | 'name'>, shape = shapeOf): string {
  return JSON.stringify([name, ...new Set(keys.map((key) => shape(key).join('*')).sort())]);
}

/** Equal for requests with the same kinds of commands. */
export function kindOfRequest(
  { commands, isTransaction }: Pick<SentRequest, 'commands' | 'isTransaction'>,
  shape = shapeOf,
): string {
  const kinds = new Set(commands.map((command) => kindOfCommand(command, shape)).sort());
  return `${isTransaction ? 'MULTI' : ''}${[...kinds].join()}`;
}
