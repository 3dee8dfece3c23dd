/** Writes copied keys into a cluster. Only a few groups are on their way at a time, so memory stays bounded. */

import { UserError } from '../../../base/errors/user-error.js';
import { KEY_BYTES_MAX } from '../../../base/resp/limits.js';
import { replyText } from '../../../base/resp/reply-text.js';
import { markStep } from '../../../base/system/step.js';
import { LiveFields } from '../../../contracts/archive/expiring-fields.js';
import { type ArchivedKey, byWholeKeys, endsKey } from '../../../contracts/archive/record.js';
import type { EngineTraits } from '../../../contracts/report/engines.js';
import type { Backend } from '../../api/backend.js';
import { ClientError } from '../../api/client-error.js';
import type { Keys } from '../../api/keys.js';
import { allEnded } from './all-ended.js';
import { type MeasureClocks, toServerClock } from './clocks.js';
import { CollectionLoader, type LoadOptions } from './collection-loader.js';
import { deleteCommands, fillCommands, loadCommands } from './load-commands.js';
import { nameRejectedKey } from './name-rejected-key.js';
import type { PartialKey } from './partial-keys.js';
import { isKeyRefusal } from './refused-keys.js';

/** More would save little time, and make the turns of the nodes longer. */
const GROUP_KEYS = 500;
const GROUPS_AT_ONCE = 4;
/** For one collection. Without transactions, the engine may be Paxos, which unpacks the collection for each command. */
const COMMANDS_AT_ONCE = { withTransactions: 1000, without: 25 };

/** Keys that a cluster has acknowledged, and those that were left out. */
export class LoadCounts {
  written = 0;
  deleted = 0;
  /** Keys that have expired since they were copied. */
  expired = 0;
}

/** `timed`: only the expiry time is written. */
type Effect = 'written' | 'deleted';

export interface LoadTraits extends Pick<EngineTraits, 'hasTransactions'> {
  /** A command may name only keys of one slot. */
  readonly hasSlots?: boolean;
}

export function loadTraitsOf({ sharding, traits }: Backend): LoadTraits {
  return { hasTransactions: traits.hasTransactions, hasSlots: Boolean(sharding) };
}

export class KeyLoader {
  /** Groups that are not acknowledged yet, oldest first. */
  private readonly sent: Promise<unknown>[] = [];
  private database: number | null = null;
  private readonly collections: CollectionLoader;
  private readonly isAlive = byWholeKeys(({ expiresAtMs }) => {
    if (expiresAtMs === null || expiresAtMs > Date.now()) return true;
    this.counts.expired += 1;
    return false;
  });
  private readonly liveFields = new LiveFields(() => {
    this.counts.expired += 1;
  });

  constructor(
    private readonly keys: Pick<Keys, 'send'>,
    private readonly traits: LoadTraits,
    readonly counts = new LoadCounts(),
    private readonly options: LoadOptions & { readonly clocks?: MeasureClocks } = {},
  ) {
    const atOnce = COMMANDS_AT_ONCE[traits.hasTransactions ? 'withTransactions' : 'without'];
    this.collections = new CollectionLoader(keys, atOnce, options);
  }

  /** Deletes the collections that an interrupted loader may have left incomplete. Call it first, or after a failure. */
  async discardPartial(): Promise<void> {
    await Promise.allSettled(this.sent.splice(0));
    const partial = (await this.options.partial?.read()) ?? [];
    for (const database of new Set(partial.map((key) => key.database))) {
      const some = partial.filter((key) => key.database === database);
      await this.select(database, some);
      const discard = async ({ key, type }: PartialKey): Promise<void> => {
        // A key of another type was written by a client.
        const found = await this.keys.send(['TYPE', key], { isBound: true }).catch((error: unknown) => {
          // A cluster that rejects a key for its length has no part of it.
          if (key.length > KEY_BYTES_MAX && error instanceof UserError) return 'none';
          throw error;
        });
        if (replyText(found) === type) await this.keys.send(['DEL', key], { isBound: true });
      };
      await allEnded(some.map(discard));
    }
    await this.options.partial?.clear();
  }

  /** Resolves once there is room for more. Pass all parts of a collection, in their order, with times by this machine's clock. */
  async load(records: readonly ArchivedKey[]): Promise<void> {
    const { clocks } = this.options;
    const alive = this.liveFields.filter(records.filter(this.isAlive), Date.now());
    await this.send(clocks === undefined ? alive : await toServerClock(alive, clocks), 'written');
  }

  /** Like `load`, but deletes the keys. */
  async delete(part: readonly ArchivedKey[]): Promise<void> {
    await this.send(part, 'deleted');
  }

  /** Resolves once everything is acknowledged. Call it only after the last part of a collection. */
  async finish(): Promise<void> {
    await allEnded(this.sent.splice(0));
    await this.options.partial?.clear();
  }

  /** All commands depend on this connection, since another one would use database 0. */
  private async select(database: number, [first]: readonly Pick<ArchivedKey, 'key'>[]): Promise<void> {
    await allEnded(this.sent.splice(0));
    // A read moves on to another node if the first one has lost its majority; writes on this connection could not.
    // It names a key that will be written, since the user may have no right to others.
    if (this.database === null) await this.keys.send(['EXISTS', first?.key.slice(0, KEY_BYTES_MAX) ?? '']);
    await this.keys.send(['SELECT', String(database)]);
    this.database = database;
  }

  private async send(part: readonly ArchivedKey[], effect: Effect): Promise<void> {
    for (const database of new Set(part.map((key) => key.database))) {
      const keys = part.filter((key) => key.database === database);
      if (database !== this.database) await this.select(database, keys);
      for (let start = 0; start < keys.length; start += GROUP_KEYS) {
        while (this.sent.length >= GROUPS_AT_ONCE) await this.sent.shift();
        const group = this.sendGroup(keys.slice(start, start + GROUP_KEYS), effect);
        // If an earlier group fails, no one waits for this one.
        group.catch(() => undefined);
        this.sent.push(group);
      }
    }
  }

  private async sendGroup(records: readonly ArchivedKey[], effect: Effect): Promise<void> {
    if (effect === 'deleted') await this.sendCommands(records, deleteCommands);
    else {
      const strings = records.filter(({ part }) => part === undefined);
      await allEnded([
        this.sendCommands(strings, this.options.keepsExisting ? fillCommands : loadCommands),
        strings.length < records.length && this.collections.load(records),
      ]);
    }
    this.counts[effect] += records.filter((one) => endsKey(one) && !this.options.refused?.has(one)).length;
    markStep();
  }

  private sendAll(commands: ReturnType<typeof loadCommands>): Promise<void> {
    return allEnded(commands.map((command) => this.keys.send(command, { isBound: true })));
  }

  private async sendCommands(
    keys: readonly ArchivedKey[],
    commandsFor: typeof loadCommands,
    traits = { hasTransactions: this.traits.hasTransactions && !this.traits.hasSlots },
  ): Promise<void> {
    try {
      await this.sendAll(commandsFor(keys, traits));
    } catch (error) {
      // An etcd may be configured to change fewer keys at once.
      if (traits.hasTransactions && error instanceof ClientError && error.code === 'NOT_SUPPORTED') {
        return this.sendCommands(keys, commandsFor, { hasTransactions: false });
      }
      if (commandsFor === deleteCommands) throw error;
      const { refused } = this.options;
      if (refused === undefined || !isKeyRefusal(error)) throw nameRejectedKey(error, keys);
      // The error does not say which key it means, so each is sent again alone.
      const sendAlone = (key: ArchivedKey): Promise<void> =>
        this.sendAll(commandsFor([key], { hasTransactions: false })).catch((failure: unknown) =>
          refused.discard(key, failure, this.keys),
        );
      await allEnded(keys.map(sendAlone));
    }
  }
}
