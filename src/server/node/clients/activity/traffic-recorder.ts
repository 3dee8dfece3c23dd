/** Counts and notes what applications send, while `conclave run` asks for it; see `contracts/recording/recording.ts`. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BinaryString, Reply } from '../../../../base/resp/reply.js';
import {
  type Answered,
  kindOfCommand,
  type NotedCommand,
  ORDER_FILE,
  type RecordingOrder,
  recordingFileName,
  SCRIPT_PREFIX,
} from '../../../../contracts/recording/recording.js';
import { millisecondsOf } from '../../../../contracts/trace/steps.js';
import { isNothing } from '../../../replica/blocking/wait.js';
import { sha1Of } from '../../../scripting/libraries/redis.js';
import { runsScript, type SentCommand, shaOf } from '../../faults/command-match.js';
import type { NodeLog } from '../../node-log.js';
import { NO_REPLY } from '../context/request.js';
import type { Client, Recorder } from '../context/server-context.js';
import { wasCarriedOut } from '../strikes/strikes.js';
import { RecordingFile } from './recording-file.js';

const KEYS_MAX = 16;
const KEY_BYTES_MAX = 256;
/** The kinds of commands that are noted of one transaction. */
const COMMANDS_MAX = 16;
const SCRIPTS_MAX = 1000;
const TITLE_BYTES_MAX = 100;
/** They take something out, and find nothing if it is not there. */
const POPS = /POP|^B?LMOVE$|^XREAD/;

export class TrafficRecorder implements Recorder {
  private order: RecordingOrder | null = null;
  private file: RecordingFile | null = null;
  private commands = 0;
  private readonly connections = new Set<Client>();
  private readonly scripts = new Set<string>();
  private isSaving = false;

  /** `forget` undoes what applications have set on this node. */
  constructor(
    private readonly log: NodeLog,
    private readonly forget: () => void,
  ) {}

  get isActive(): boolean {
    return this.file !== null;
  }

  /** Follows the order in `folder`, if there is a new one. */
  update(folder: string): void {
    const orderFile = join(folder, ORDER_FILE);
    if (!existsSync(orderFile)) return;
    this.attempt(() => {
      const order: RecordingOrder = JSON.parse(readFileSync(orderFile, 'utf8'));
      if (order.run === this.order?.run) return;
      this.file?.close();
      this.file = null;
      if (this.order !== null) this.forget();
      this.order = order;
      this.commands = 0;
      this.connections.clear();
      this.scripts.clear();
      this.file = new RecordingFile(join(folder, recordingFileName(order.run, process.pid)));
    });
  }

  count(connection: Client): void {
    this.commands += 1;
    this.connections.add(connection);
    this.saveCounts();
  }

  closed(connection: Client): void {
    if (this.connections.delete(connection)) this.saveCounts();
  }

  note(
    connection: Client,
    command: SentCommand,
    queued: readonly SentCommand[],
  ): ((reply: Reply) => void) | null {
    const { file, order } = this;
    if (file === null || order === null || order.detail === 'none') return null;
    const isTransaction = command.specification.name === 'EXEC';
    const all = isTransaction ? queued : [command];
    const isWrite = all.some(writes);
    const chosen = all.filter(isWrite ? writes : (one) => order.detail === 'all' && reads(one));
    const number = this.attempt(() => {
      for (const one of all) this.noteScript(file, one);
      if (chosen.length === 0) return null;
      const request = {
        atMs: nowMs(),
        connection: `${process.pid}:${connection.id}`,
        commands: notedCommands(chosen),
        isTransaction,
        isWrite,
      };
      return file.add(request, () => digestOf(connection.database, all));
    });
    if (number === null) return null;
    return (reply) => {
      const answer = { atMs: nowMs(), how: howAnswered(command, reply) };
      if (this.file === file) this.attempt(() => file.write({ type: 'answered', number, answer }));
    };
  }

  private noteScript(file: RecordingFile, { specification: { name }, words }: SentCommand): void {
    const source =
      name === 'SCRIPT|LOAD' ? words[2] : name === 'EVAL' || name === 'EVAL_RO' ? words[1] : undefined;
    if (source === undefined || this.scripts.size === SCRIPTS_MAX || !file.hasRoom) return;
    const script = SCRIPT_PREFIX + sha1Of(source);
    if (this.scripts.has(script)) return;
    this.scripts.add(script);
    file.write({ type: 'script', name: script, title: titleOf(source) });
  }

  /** Once for a whole pipeline, and before its replies leave. */
  private saveCounts(): void {
    if (this.isSaving) return;
    this.isSaving = true;
    queueMicrotask(() => {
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
      this.log.warn({ err: error }, 'could not record the requests of applications');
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

function notedCommands(commands: readonly SentCommand[]): readonly NotedCommand[] {
  const kinds = new Map<string, NotedCommand>();
  for (const command of commands) {
    const name = runsScript(command)
      ? SCRIPT_PREFIX + shaOf(command).slice(0, 40)
      : command.specification.name;
    const noted = {
      name,
      keys: command.keys.slice(0, KEYS_MAX).map((key) => key.slice(0, KEY_BYTES_MAX)),
      count: 0,
    };
    const kind = commands.length === 1 ? '' : kindOfCommand(noted);
    const first = kinds.get(kind) ?? noted;
    if (kinds.has(kind) || kinds.size < COMMANDS_MAX) kinds.set(kind, { ...first, count: first.count + 1 });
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
  return POPS.test(command.specification.name) && isNothing(reply) ? 'empty' : 'served';
}

/** The first comment, if the script opens with one, or else its first line. */
function titleOf(source: BinaryString): BinaryString {
  const lines = source.slice(0, 10 * TITLE_BYTES_MAX).split('\n');
  const texts = lines.map((line) =>
    line.startsWith('#!') ? '' : line.replace(/^\s*-+(\[=*\[)?/, '').trim(),
  );
  return (texts.find((text) => /\w/.test(text)) ?? '').slice(0, TITLE_BYTES_MAX);
}

function nowMs(): number {
  return millisecondsOf(process.hrtime.bigint());
}
