/** Counts and notes what applications send, while a tool asks for it; see `contracts/recording/recording.ts`. */

import { createHash } from 'node:crypto';
import { sha1Of } from '../../../base/bytes/sha1.js';
import { describedWrite } from '../../../base/resp/catalog/catalog.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { replyText } from '../../../base/resp/reply-text.js';
import {
  type Answered,
  kindOfCommand,
  type Limit,
  type NotedCommand,
  type RecordingOrder,
  SCRIPT_PREFIX,
} from '../../../contracts/recording/recording.js';
import { headlineOf } from '../../../contracts/trace/script-title.js';
import { isEmptyPoll } from '../../replica/services/blocking/wait.js';
import { NO_REPLY } from '../context/request.js';
import type { Client } from '../context/server-context.js';
import { runsScript, type SentCommand, scriptSource, shaOf } from '../faults/command-match.js';
import type { FrontEndHost, Recording } from '../host.js';
import { PipelineBatcher } from './pipeline-batcher.js';
import { wasCarriedOut } from './strikes.js';

const KEY_BYTES_MAX = 16 * 1024;
const WORDS_MAX = 256;
const WORD_BYTES_MAX = 4096;
/** Further scripts are shown by their SHA1 alone. */
const SCRIPTS_MAX = 1000;
/** They take something out, and find nothing if it is not there. */
const POPS = /POP|^B?LMOVE$|^XREAD/;

export class TrafficRecorder {
  readonly batcher: PipelineBatcher;
  private order: RecordingOrder | null = null;
  private file: Recording | null = null;
  private commands = 0;
  private readonly connections = new Set<Client>();
  /** They outlast a recording, since a client sends the text of a script only once. */
  private readonly titles = new Map<string, BinaryString>();
  /** The scripts whose titles are in the file. */
  private readonly scripts = new Set<string>();
  /** The connections that have asked for their scripts, with the batch that followed; null until there is one. */
  private readonly scriptChecks = new WeakMap<Client, number | null>();
  private isSaving = false;

  /** `reset` prepares the connections for a further recording. */
  constructor(
    private readonly host: Pick<FrontEndHost, 'log' | 'recordings' | 'scheduler' | 'system'>,
    private readonly reset: (keepsClients: boolean) => void,
  ) {
    this.batcher = new PipelineBatcher(host.scheduler, () => this.noteLimit('pipeline'));
  }

  get isActive(): boolean {
    return this.file !== null;
  }

  /** Follows the order of a tool, if there is a new one. */
  update(): void {
    this.attempt(() => {
      const order = this.host.recordings.readOrder();
      if (order === null || order.run === this.order?.run) return;
      this.file?.close();
      this.file = null;
      if (this.order !== null) this.reset(order.keepsClients);
      this.order = order;
      this.batcher.expect(order.pipelines ?? []);
      this.commands = 0;
      this.connections.clear();
      this.scripts.clear();
      this.file = this.host.recordings.open(order);
    });
  }

  follows(connection: Client): boolean {
    return this.isActive && !connection.isTool && !connection.isProbe;
  }

  /** Call it for each command of an application, also one that is invalid or only queued. */
  count(connection: Client, name: BinaryString): void {
    this.batcher.count(name);
    this.commands += 1;
    this.connections.add(connection);
    this.saveCounts();
  }

  noteLimit(limit: Limit): void {
    this.attempt(() => this.file?.noteLimit(limit));
  }

  closed(connection: Client): void {
    if (this.connections.delete(connection)) this.saveCounts();
  }

  /** Returns what to call with the reply, or null if the request is not noted. `wasWaiting` says that it is older than the recording. */
  note(
    connection: Client,
    command: SentCommand,
    queued: readonly SentCommand[],
    { wasWaiting = false } = {},
  ): ((reply: Reply) => void) | null {
    const { file } = this;
    if (file === null || !this.order?.notesRequests || (wasWaiting && connection.isClosed)) return null;
    const isTransaction = command.specification.name === 'EXEC';
    const all = isTransaction ? queued : [command];
    for (const one of all) this.learnTitle(one);
    if (command.specification.name === 'SCRIPT|EXISTS') this.scriptChecks.set(connection, null);
    const isWrite = all.some(writes);
    const commands = notedCommands(all.filter(isWrite ? writes : reads));
    if (commands.length === 0) return null;
    if (command.keys.some(({ length }) => length > KEY_BYTES_MAX)) this.noteLimit('key');
    const { database, id } = connection;
    const batch = connection.input.receivedMs;
    if (this.scriptChecks.get(connection) === null) this.scriptChecks.set(connection, batch);
    const request = {
      connection: `${this.host.system.pid}:${id}`,
      batch,
      database,
      commands,
      isTransaction,
      isWrite,
      isWatched: connection.interpreter.watched.length > 0,
      ...(this.scriptChecks.get(connection) === batch && { followsScriptCheck: true }),
      client: connection.libraryName,
    };
    const addTo = (target: Recording): number | null => {
      for (const { name } of commands) this.noteTitle(target, name);
      return target.add(
        { ...request, atMs: this.host.system.machineMs(), wasWaiting: wasWaiting || target !== file },
        () => digestOf(database, all),
      );
    };
    const sentNumber = this.attempt(() => addTo(file));
    return (reply) =>
      this.attempt(() => {
        const current = this.file;
        if (current === null || (current !== file && connection.isClosed)) return;
        const number = current === file ? sentNumber : addTo(current);
        if (number === null) return;
        const text = replyText(Array.isArray(reply) ? reply.slice(0, WORDS_MAX) : reply).slice(
          0,
          WORD_BYTES_MAX,
        );
        current.write({
          type: 'answered',
          number,
          answer: { atMs: this.host.system.machineMs(), how: howAnswered(command, reply), text },
        });
      });
  }

  private learnTitle({ specification: { description, name }, words }: SentCommand): void {
    const source =
      name === 'SCRIPT|LOAD' ? words[2] : description.script?.source === 'text' ? words[1] : undefined;
    if (source !== undefined && this.titles.size < SCRIPTS_MAX)
      this.titles.set(SCRIPT_PREFIX + sha1Of(source), headlineOf(source));
  }

  private noteTitle(file: Recording, name: string): void {
    const title = this.titles.get(name);
    if (title === undefined || this.scripts.has(name) || !file.hasRoom) return;
    this.scripts.add(name);
    file.write({ type: 'script', name, title });
  }

  /** Once for a whole pipeline, and before its replies leave. */
  private saveCounts(): void {
    if (this.isSaving) return;
    this.isSaving = true;
    this.host.scheduler.soon(() => {
      this.isSaving = false;
      this.attempt(() =>
        this.file?.writeCounts({ commands: this.commands, connections: this.connections.size }),
      );
    });
  }

  /** An error ends the recording, not the node. */
  private attempt<Result>(work: () => Result): Result | null {
    try {
      return work();
    } catch (error) {
      this.host.log.warn({ err: error }, 'could not record the requests of applications');
      this.file = null;
      return null;
    }
  }
}

/** What clients send to set up a connection or their scripts is neither a write nor a read. */
function reads({ specification }: SentCommand): boolean {
  return specification.flags.includes('readonly');
}

function writes(command: SentCommand): boolean {
  const { flags, name } = command.specification;
  if (runsScript(command)) return !reads(command);
  return (flags.includes('write') && !name.startsWith('FUNCTION')) || name.endsWith('PUBLISH');
}

function setsExpiry({ specification: { name }, words }: SentCommand): boolean {
  if (name === 'SET' || name === 'MSETEX' || name === 'GETEX') {
    const options = describedWrite(name)?.optionsIn?.(words) ?? words.slice(2);
    // The word after a comparison such as IFEQ is a value.
    return options.some(
      (word, at) => /^[EP]X(AT)?$/i.test(word) && !/^IFD?(EQ|NE)$/i.test(options[at - 1] ?? ''),
    );
  }
  // A time that is not positive deletes the key.
  return /^P?(SETEX|EXPIRE|EXPIREAT)$/.test(name) && Number(words[2]) > 0;
}

function notedCommands(commands: readonly SentCommand[]): readonly NotedCommand[] {
  const kinds = new Map<string, NotedCommand>();
  for (const command of commands) {
    const name = runsScript(command)
      ? SCRIPT_PREFIX + shaOf(command).slice(0, 40)
      : command.specification.name;
    const first = runsScript(command) ? 3 + command.keys.length : name.split('|').length;
    const words = command.words.slice(first);
    const isTruncated = words.length > WORDS_MAX || words.some(({ length }) => length > WORD_BYTES_MAX);
    const noted = {
      name,
      keys: command.keys.map((key) => key.slice(0, KEY_BYTES_MAX)),
      words: words.slice(0, WORDS_MAX).map((word) => word.slice(0, WORD_BYTES_MAX)),
      setsExpiry: setsExpiry(command),
      ...(isTruncated && { isTruncated }),
      ...(scriptSource(command) === 'sha' && { isBySha: true }),
      count: 0,
    };
    const kind = commands.length === 1 ? '' : kindOfCommand(noted);
    const known = kinds.get(kind) ?? noted;
    kinds.set(kind, { ...known, setsExpiry: known.setsExpiry || noted.setsExpiry, count: known.count + 1 });
  }
  return [...kinds.values()];
}

function digestOf(database: number, commands: readonly SentCommand[]): string {
  const hash = createHash('sha1').update(String(database));
  for (const command of commands) {
    const words = runsScript(command) ? [shaOf(command), ...command.words.slice(2)] : command.words;
    for (const word of words) hash.update(` ${word.length} `).update(word, 'latin1');
  }
  return hash.digest('base64').slice(0, 12);
}

function howAnswered(command: SentCommand, reply: Reply): Answered {
  if (reply === NO_REPLY || !wasCarriedOut(command, reply)) return 'refused';
  return POPS.test(command.specification.name) && isEmptyPoll(reply) ? 'empty' : 'served';
}
