/** Writes the parts of collections: those of one key in their order, and different keys at the same time. */

import { UserError } from '../../../base/errors/user-error.js';
import { flatReply } from '../../../base/resp/flat-reply.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { quoteBytes, toPrintable } from '../../../base/text/printable.js';
import { fieldsOf } from '../../../contracts/archive/collection-parts.js';
import type { ArchivedKey, CollectionPart } from '../../../contracts/archive/record.js';
import { ClientError, isOperatingError } from '../../api/client-error.js';
import type { Keys } from '../../api/keys.js';
import { allEnded } from './all-ended.js';
import { partCommands } from './collection-commands.js';
import { nameRejectedKey } from './name-rejected-key.js';
import type { PartialKeys } from './partial-keys.js';
import { isKeyRefusal, type RefusedKeys } from './refused-keys.js';

export interface LoadOptions {
  /** Leaves keys that exist as they are. */
  readonly keepsExisting?: boolean;
  readonly partial?: PartialKeys;
  /** Gathers the keys that the target cannot take. Without it, the first of them fails the load. */
  readonly refused?: RefusedKeys;
}

const BOUND = { isBound: true };

export class CollectionLoader {
  /** Resolves once the latest part is acknowledged, with whether its key is being written. */
  private latest: Promise<boolean> = Promise.resolve(false);
  private hasScripts: Promise<boolean> | null = null;

  /** `commandsAtOnce` is for each key. */
  constructor(
    private readonly keys: Pick<Keys, 'send'>,
    private readonly commandsAtOnce: number,
    private readonly options: LoadOptions,
  ) {}

  /** Call it with the records in their order. It ignores strings. */
  async load(records: readonly ArchivedKey[]): Promise<void> {
    const { keepsExisting = false, partial } = this.options;
    // A key that is kept must never be noted as partial.
    const absent = keepsExisting ? this.findAbsent(records) : Promise.resolve(new Set(records));
    const begun = absent.then((wanted) => {
      partial?.begin([...wanted]);
      return wanted;
    });
    const written = records.flatMap((record) => {
      const { part } = record;
      if (part === undefined) return [];
      const ready = part.isFirst ? begun.then((wanted) => wanted.has(record)) : this.latest;
      this.latest = ready.then((isWanted) => isWanted && this.writeOrDiscard(record, part));
      return [this.latest];
    });
    await allEnded([begun, ...written]);
    await partial?.end(records);
  }

  private async findAbsent(records: readonly ArchivedKey[]): Promise<ReadonlySet<ArchivedKey>> {
    const firsts = records.filter(({ part }) => part?.isFirst);
    const counts = await Promise.all(firsts.map(({ key }) => this.keys.send(['EXISTS', key], BOUND)));
    return new Set(firsts.filter((_, place) => counts[place] === 0));
  }

  /** Resolves with whether the further parts are wanted. */
  private async writeOrDiscard(record: ArchivedKey, part: CollectionPart): Promise<boolean> {
    const { refused } = this.options;
    try {
      await this.write(record, part);
      return true;
    } catch (error) {
      // Its fields may have arrived without their times, and would then stay forever.
      if (refused === undefined && part.hasFieldTimes && isKeyRefusal(error))
        await this.keys.send(['DEL', record.key], BOUND);
      if (refused === undefined || !isKeyRefusal(error)) throw nameRejectedKey(error, [record]);
      await refused.discard(record, error, this.keys);
      return false;
    }
  }

  private async write(record: ArchivedKey, part: CollectionPart): Promise<void> {
    let commands = partCommands(record, part, true);
    if (commands.some(([name]) => name === 'EVAL') && !(await this.mayRunScripts(record.key)))
      commands = partCommands(record, part, false);
    try {
      for (let start = 0; start < commands.length; start += this.commandsAtOnce) {
        const some = commands.slice(start, start + this.commandsAtOnce);
        await allEnded(some.map((command) => this.keys.send(command, BOUND)));
      }
    } catch (error) {
      throw (
        (part.hasFieldTimes ? explainFieldTimes(error) : explainLoweredId(error, record.key, commands)) ??
        error
      );
    }
    if (part.type === 'stream') await this.checkEntriesRead(record.key, commands);
  }

  /** A user of Redis may lack that right. The question names a key, so that it reaches a server that will be written to. */
  private mayRunScripts(key: BinaryString): Promise<boolean> {
    this.hasScripts ??= this.keys.send(['EVAL', 'return 0', '1', key], BOUND).then(
      () => true,
      (error: unknown) => {
        if (error instanceof UserError || (error instanceof ClientError && error.code === 'NOT_SUPPORTED'))
          return false;
        throw error;
      },
    );
    return this.hasScripts;
  }

  /** Redis 7.0 and conclave let a group have read more entries than were added. Redis 8.8 lowers the count without an error. */
  private async checkEntriesRead(
    key: BinaryString,
    commands: readonly (readonly BinaryString[])[],
  ): Promise<void> {
    const added = Number(stateIn(commands)?.[4] ?? 0);
    const ahead = commands.filter(
      (words) => words[0] === 'XGROUP' && words[1] === 'SETID' && Number(words.at(-1)) > added,
    );
    if (ahead.length === 0) return;
    const groups = flatReply(await this.keys.send(['XINFO', 'GROUPS', key], BOUND)) as readonly Reply[];
    const counts = new Map(groups.map(fieldsOf).map((field) => [field('name'), field('entries-read')]));
    for (const [, , , group = '', id, , read] of ahead) {
      const kept = counts.get(group);
      if (Number(kept ?? read) >= Number(read)) continue;
      throw new UserError(
        'NOT_SUPPORTED',
        `The group ${toPrintable(group)} of the stream ${toPrintable(key)} has ENTRIESREAD ${read}, but the target keeps at most the number of entries that were added, ${kept}.`,
        `Correct the count in the source: XGROUP SETID ${quoteBytes(key)} ${quoteBytes(group)} ${id} ENTRIESREAD ${kept}`,
      );
    }
  }
}

/** The command that sets the counts of a stream. */
function stateIn(commands: readonly (readonly BinaryString[])[]): readonly BinaryString[] | undefined {
  return commands.find((words) => words[0] === 'XSETID' && words[3] === 'ENTRIESADDED');
}

/** Newer releases of Redis refuse a last id below that of a deleted entry. */
function explainLoweredId(
  error: unknown,
  key: BinaryString,
  commands: readonly (readonly BinaryString[])[],
): UserError | null {
  if (!(error instanceof UserError && error.message.includes('current max_deleted_entry_id'))) return null;
  const deletedId = stateIn(commands)?.at(-1);
  return new UserError(
    'NOT_SUPPORTED',
    `The last id of the stream ${toPrintable(key)} is below that of its deleted entry ${deletedId}, which the target does not allow.`,
    `Raise it in the source: XSETID ${quoteBytes(key)} ${deletedId}`,
  );
}

function explainFieldTimes(error: unknown): UserError | null {
  const persist = 'make the fields permanent in the source: HPERSIST KEY FIELDS 1 FIELD';
  if (isOperatingError(error) && error.message.includes('unknown command'))
    return new UserError(
      'NOT_SUPPORTED',
      'The target cannot hold a hash with fields that expire.',
      `Upgrade the target to Redis 7.4 or Valkey 9, or ${persist}`,
    );
  // Valkey allows later times than Redis and conclave do.
  if (!(error instanceof UserError && error.message.includes('invalid expire time'))) return null;
  return new UserError(
    'NOT_SUPPORTED',
    'A field expires later than the target allows.',
    `Set an earlier time, or ${persist}`,
  );
}
