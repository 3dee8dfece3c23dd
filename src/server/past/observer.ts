/** Applies entries to a machine, and reports what each does to the keys of a scope. */
import { latin1Text } from '../../base/bytes/latin1-text.js';
import { DATABASE_COUNT } from '../../base/resp/limits.js';
import type { BinaryString } from '../../base/resp/reply.js';
import type { Revision, RevisionEvent } from '../../contracts/past/past.js';
import { EntryKind, type LogEntry } from '../../protocols/consensus/types.js';
import type { Change, ChangeListener } from '../store/changes/change.js';
import { noticesOf } from '../store/changes/key-events.js';
import { commandBeginning, commandName, commandTime, decodeCommand } from '../store/codec/command-codec.js';
import { isPlainSet, PlainSet } from '../store/codec/plain-set.js';
import type { SingleCommand } from '../store/command.js';
import { fingerprintIn } from '../store/commands/scripts/script-entries.js';
import { RewindCommand } from '../store/rewind/names.js';
import type { Machine } from './machine.js';
import type { Scope } from './scope.js';

const WORDS_MAX = 32;
const WORD_BYTES_MAX = 256;
const DATABASE_WRITES: ReadonlySet<string> = new Set(['FLUSHALL', 'FLUSHDB', 'SWAPDB']);
/** The keyspace notifications that tell other ends of a key from a deletion. */
const ENDINGS: Readonly<Record<string, RevisionEvent>> = {
  evicted: 'evicted',
  rename_from: 'renamed',
  move_from: 'moved',
};

/** What is kept of a change until it is known to be needed, because `describe` costs far more. */
export interface Observation extends Pick<Revision, 'database' | 'key' | 'keys' | 'timeMs'> {
  readonly entry: LogEntry;
  readonly change: Change;
  readonly cause: SingleCommand | null;
}

type DatabaseChange = Extract<Change, { readonly kind: 'flush' | 'swap' }>;

export class Observer implements ChangeListener {
  private readonly plainSet = new PlainSet();
  private changes: readonly Change[] = [];

  constructor(
    private readonly machine: Machine,
    private readonly scope: Scope,
    private readonly report: (observation: Observation) => void,
  ) {}

  changed({ changes }: { readonly changes: readonly Change[] }): void {
    this.changes = changes;
  }

  missed(): void {}

  readonly apply = (entry: LogEntry): void => {
    const { machine, scope } = this;
    if (entry.kind !== EntryKind.Command || this.isOutside(entry)) {
      machine.apply(entry);
      return;
    }
    // The store does not say which keys a flush or a swap strikes, so they are looked up before.
    const causes = databaseCommandsIn(entry);
    const present = causes.length === 0 ? [] : this.presentKeys(causes);
    this.changes = [];
    machine.apply(entry, this);
    for (const change of this.changes) {
      if (change.kind === 'flush' || change.kind === 'swap')
        this.strike(entry, change, takeCause(causes, change), present);
      else if ('key' in change && scope.matches(change.key)) {
        const { database, key } = change;
        if (change.kind === 'put') present[database]?.add(key);
        else present[database]?.delete(key);
        const cause = change.kind === 'expire' ? null : change.cause;
        if (scope.hasDatabase(database))
          this.report({ entry, change, cause, database, key, timeMs: machine.timeMs });
      }
    }
  };

  /** Recognizes the most frequent entry that cannot matter: a plain SET of another key, at a time when no key expires. */
  private isOutside({ bytes, dataBytes, end, index }: LogEntry): boolean {
    const { machine, plainSet } = this;
    const start = end - dataBytes;
    if (!isPlainSet(bytes, start)) return false;
    if (machine.keyspace.hasExpired(Math.max(commandTime(bytes, start), machine.timeMs))) return false;
    plainSet.read(bytes, start, end, index);
    const { key } = plainSet;
    return !this.scope.has(plainSet.database, latin1Text(key.bytes, key.start, key.start + key.length));
  }

  /** By database, for those that the commands name. That includes some outside the scope, whose keys a swap may bring into it. */
  private presentKeys(commands: readonly SingleCommand[]): Set<BinaryString>[] {
    const { machine, scope } = this;
    return Array.from({ length: DATABASE_COUNT }, (_, at) => {
      const isNamed = commands.some((command) => isAbout(command, at));
      return new Set(isNamed ? scope.keysIn(machine, at, machine.timeMs) : []);
    });
  }

  private strike(
    entry: LogEntry,
    change: DatabaseChange,
    cause: SingleCommand | null,
    present: Set<BinaryString>[],
  ): void {
    const { database } = change;
    const other = change.kind === 'swap' ? change.other : null;
    if (other === database) return;
    const [own = new Set<BinaryString>(), others = new Set<BinaryString>()] = [
      present[database],
      present[other ?? -1],
    ];
    present[database] = others;
    if (other !== null) present[other] = own;
    const struck = others.size === 0 ? own : new Set([...own, ...others]);
    if (struck.size === 0) return;
    const [only = null] = struck.size === 1 ? struck : [];
    const { timeMs } = this.machine;
    for (const each of other === null ? [database] : [database, other]) {
      if (!this.scope.hasDatabase(each)) continue;
      this.report({
        entry,
        change,
        cause,
        database: each,
        key: only,
        timeMs,
        ...(only === null && { keys: struck.size }),
      });
    }
  }
}

/** The flushes and swaps of an entry. Most entries need no decoding to tell that they have none. */
function databaseCommandsIn({ bytes, dataBytes, end }: LogEntry): SingleCommand[] {
  const name = commandName(bytes, end - dataBytes);
  if (name !== null && !DATABASE_WRITES.has(name)) return [];
  const { command } = decodeCommand(bytes.subarray(end - dataBytes, end));
  if (command.kind === 'clock') return [];
  const commands = command.kind === 'single' ? [command] : command.commands;
  return commands.filter((one) => DATABASE_WRITES.has(one.arguments[0] ?? ''));
}

function isAbout({ arguments: [name, ...numbers], database }: SingleCommand, at: number): boolean {
  return name === 'SWAPDB' ? numbers.map(Number).includes(at) : name === 'FLUSHALL' || database === at;
}

/** Changes come in the order of their commands, so this removes the commands that can cause no more. */
function takeCause(commands: SingleCommand[], change: DatabaseChange): SingleCommand | null {
  const at = commands.findIndex(
    (command) =>
      (command.arguments[0] === 'SWAPDB') === (change.kind === 'swap') && isAbout(command, change.database),
  );
  const cause = commands[at] ?? null;
  commands.splice(0, cause?.arguments[0] === 'FLUSHALL' ? at : at + 1);
  return cause;
}

export function describe({ cause, change, entry, ...rest }: Observation): Revision {
  const words = shownWords(cause?.arguments ?? []);
  const isInTransaction = commandBeginning(entry.data, 0).kind === 'transaction';
  const within = fingerprintIn(entry.data) === null ? 'transaction' : 'script';
  return {
    revision: entry.index,
    ...rest,
    event: eventOf(change),
    command: cause && {
      words: words.slice(0, WORDS_MAX).map((word) => word.slice(0, WORD_BYTES_MAX)),
      isTruncated: words.length > WORDS_MAX || words.some((word) => word.length > WORD_BYTES_MAX),
    },
    within: cause !== null && isInTransaction ? within : null,
  };
}

/** A rewind is shown with the revision of its point. */
function shownWords(words: readonly BinaryString[]): readonly BinaryString[] {
  return words[0] === RewindCommand.Commit ? ['REWIND', words[3] ?? ''] : words;
}

function eventOf(change: Change): RevisionEvent {
  switch (change.kind) {
    case 'put':
      return change.isNew ? 'created' : 'changed';
    case 'expire':
      return 'expired';
    case 'flush':
      return 'flushed';
    case 'swap':
      return 'swapped';
    default:
      return ENDINGS[noticesOf([change])[0]?.[3] ?? ''] ?? 'deleted';
  }
}
