/** The keys that a dry run has fetched from the engine, and those that it turned out to need besides. */
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import type { SingleCommand } from '../../../store/command.js';
import { RECORD_READ, type RecordReply } from '../../../store/commands/internal-reads.js';
import { hashText } from '../../../store/keyspace/key-hash.js';
import type { Databases, ListedKey } from '../../../store/keyspace/keys.js';
import { INTERNAL_DATABASE } from '../../../store/keyspace/keyspace.js';
import { SingleRecord } from '../../../store/keyspace/single-record.js';

export type Read = (command: SingleCommand) => Promise<Reply>;

/** The result of one read. */
interface Fetched {
  readonly command: SingleCommand;
  /** Undefined until the read has been answered. */
  reply?: Reply;
  record?: SingleRecord;
}

/** What is not fetched yet looks empty, so that one attempt finds many of the keys that it needs. */
export class KeySample {
  private readonly reads = new Map<string, Fetched>();
  /** How often something was looked up that is not fetched yet. Unless it is 0, the attempt is void. */
  guesses = 0;

  /** Only to be read: an overlay takes the changes. */
  readonly databases: Databases = {
    count: (database) => this.names(database).length,
    inOrder: (database, fromHash) =>
      this.names(database)
        .flatMap((key) => this.listed(database, key))
        .filter(({ hash }) => hash >= fromHash)
        .sort((one, other) => one.hash - other.hash),
    flush: () => undefined,
    swap: () => undefined,
  };

  /** The internal database is empty, because no engine lets a read name it. */
  find(database: number, key: BinaryString): SingleRecord | null {
    if (database === INTERNAL_DATABASE) return null;
    const fetched = this.lookUp(database, RECORD_READ, key);
    if (!Array.isArray(fetched.reply)) return null;
    const [value, expiresAtMs, encoding] = fetched.reply as NonNullable<RecordReply>;
    fetched.record ??= new SingleRecord(value, encoding, expiresAtMs);
    return fetched.record;
  }

  /** With `isAll`, also reads again what it has, so that all keys are of the same moment. Returns the error of a failed read. */
  async fetch(read: Read, isAll: boolean): Promise<ErrorReply | null> {
    const due = [...this.reads].filter(([, { reply }]) => isAll || reply === undefined);
    const replies = await Promise.all(
      due.map(async ([name, { command }]) => {
        const reply = await read(command);
        this.reads.set(name, { command, reply });
        return reply;
      }),
    );
    this.guesses = 0;
    return replies.find((reply) => reply instanceof ErrorReply) ?? null;
  }

  private names(database: number): readonly BinaryString[] {
    const { reply } = this.lookUp(database, 'KEYS', '*');
    return Array.isArray(reply) ? (reply as BinaryString[]) : [];
  }

  private listed(database: number, key: BinaryString): ListedKey[] {
    const record = this.find(database, key);
    if (record === null) return [];
    return [{ key, hash: hashText(key), encoding: record.encoding, expiresAtMs: record.expiresAtMs }];
  }

  private lookUp(database: number, verb: string, argument: BinaryString): Fetched {
    const name = `${database} ${verb} ${argument}`;
    const fetched = this.reads.get(name) ?? {
      command: { kind: 'single', database, arguments: [verb, argument] },
    };
    this.reads.set(name, fetched);
    if (fetched.reply === undefined) this.guesses += 1;
    return fetched;
  }
}
