/** Writes the parts of collections: those of one key in their order, and different keys at the same time. */

import { sentence, UserError } from '../../../base/errors/user-error.js';
import { toPrintable } from '../../../base/text/printable.js';
import type { ArchivedKey, CollectionPart } from '../../../contracts/archive/record.js';
import { ClientError } from '../../api/client-error.js';
import type { Keys } from '../../api/keys.js';
import { partCommands } from './collection-commands.js';
import type { PartialKeys } from './partial-keys.js';

export interface LoadOptions {
  /** Leaves keys that exist as they are. */
  readonly keepsExisting?: boolean;
  readonly partial?: PartialKeys;
}

const BOUND = { isBound: true };

export class CollectionLoader {
  /** Resolves once the latest part is acknowledged, with whether its key is being written. */
  private latest: Promise<boolean> = Promise.resolve(false);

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
      this.latest = ready.then((isWanted) => isWanted && this.write(record, part));
      return [this.latest];
    });
    await Promise.all([begun, ...written]);
    partial?.end(records);
  }

  private async findAbsent(records: readonly ArchivedKey[]): Promise<ReadonlySet<ArchivedKey>> {
    const firsts = records.filter(({ part }) => part?.isFirst);
    const counts = await Promise.all(firsts.map(({ key }) => this.keys.send(['EXISTS', key], BOUND)));
    return new Set(firsts.filter((_, place) => counts[place] === 0));
  }

  private async write(record: ArchivedKey, part: CollectionPart): Promise<true> {
    const commands = partCommands(record, part);
    try {
      for (let start = 0; start < commands.length; start += this.commandsAtOnce) {
        const some = commands.slice(start, start + this.commandsAtOnce);
        await Promise.all(some.map((command) => this.keys.send(command, BOUND)));
      }
    } catch (error) {
      throw nameCollection(error, `The key is the ${part.type} ${toPrintable(record.key)}.`);
    }
    return true;
  }
}

/** Engines have different limits, so one may reject a collection that another has accepted. */
function nameCollection(error: unknown, culprit: string): unknown {
  const isLimit = error instanceof ClientError && ['NOT_SUPPORTED', 'TOO_LARGE'].includes(error.code);
  if (!isLimit && !(error instanceof UserError)) return error;
  return new UserError(error.code, `${sentence(error.message)} ${culprit}`, isLimit ? null : error.hint);
}
