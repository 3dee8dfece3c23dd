/** Writes copied keys into a cluster. Only a few groups are on their way at a time, so memory stays bounded. */

import { sentence, UserError } from '../../../base/errors/user-error.js';
import { markStep } from '../../../base/system/step.js';
import { sizeText } from '../../../base/text/figures.js';
import { toPrintable } from '../../../base/text/printable.js';
import type { ArchivedKey } from '../../../contracts/archive/record.js';
import type { EngineTraits } from '../../../contracts/report/engines.js';
import { ClientError } from '../../api/client-error.js';
import type { Keys } from '../../api/keys.js';
import { deleteCommands, loadCommands } from './load-commands.js';

/** More would save little time, and make the turns of the nodes longer. */
const GROUP_KEYS = 500;
const GROUPS_AT_ONCE = 4;
/** Every engine accepts shorter values. */
const LONG_VALUE_BYTES = 512 * 1024;

/** Keys that a cluster has acknowledged, and those that were left out. */
export class LoadCounts {
  written = 0;
  deleted = 0;
  /** Keys that have expired since they were copied. */
  expired = 0;
}

export class KeyLoader {
  /** Groups that are not acknowledged yet, oldest first. */
  private readonly sent: Promise<unknown>[] = [];
  private database: number | null = null;

  constructor(
    private readonly keys: Keys,
    private readonly traits: EngineTraits,
    readonly counts = new LoadCounts(),
    private readonly writeCommands: typeof loadCommands = loadCommands,
  ) {}

  /** Resolves once there is room for the next part. */
  async load(part: readonly ArchivedKey[]): Promise<void> {
    const nowMs = Date.now();
    const alive = part.filter(({ expiresAtMs }) => expiresAtMs === null || expiresAtMs > nowMs);
    this.counts.expired += part.length - alive.length;
    await this.send(alive, 'written');
  }

  /** Like `load`, but deletes the keys. */
  async delete(part: readonly ArchivedKey[]): Promise<void> {
    await this.send(part, 'deleted');
  }

  /** Resolves once everything is acknowledged. */
  async finish(): Promise<void> {
    await Promise.all(this.sent.splice(0));
  }

  /** All commands depend on this connection, since another one would use database 0. */
  private async select(database: number): Promise<void> {
    await this.finish();
    // A read moves on to another node if the first one has lost its majority; writes on this connection could not.
    if (this.database === null) await this.keys.get('');
    await this.keys.send(['SELECT', String(database)]);
    this.database = database;
  }

  private async send(part: readonly ArchivedKey[], effect: 'written' | 'deleted'): Promise<void> {
    for (const database of new Set(part.map((key) => key.database))) {
      if (database !== this.database) await this.select(database);
      const keys = part.filter((key) => key.database === database);
      for (let start = 0; start < keys.length; start += GROUP_KEYS) {
        while (this.sent.length >= GROUPS_AT_ONCE) await this.sent.shift();
        const group = this.sendGroup(keys.slice(start, start + GROUP_KEYS), effect);
        // If an earlier group fails, no one waits for this one.
        group.catch(() => undefined);
        this.sent.push(group);
      }
    }
  }

  private async sendGroup(
    keys: readonly ArchivedKey[],
    effect: 'written' | 'deleted',
    traits = this.traits,
  ): Promise<void> {
    const commands = (effect === 'written' ? this.writeCommands : deleteCommands)(keys, traits);
    try {
      await Promise.all(commands.map((command) => this.keys.send(command, { isBound: true })));
    } catch (error) {
      // An etcd may be configured to change fewer keys at once.
      if (traits.hasTransactions && error instanceof ClientError && error.code === 'NOT_SUPPORTED') {
        return this.sendGroup(keys, effect, { ...traits, hasTransactions: false });
      }
      throw nameLongValue(error, keys);
    }
    this.counts[effect] += keys.length;
    markStep();
  }
}

/** Engines have different limits, so one may reject a value that another has accepted. */
function nameLongValue(error: unknown, keys: readonly ArchivedKey[]): unknown {
  const [longest] = keys.toSorted((one, other) => other.value.length - one.value.length);
  if (!(error instanceof UserError) || longest === undefined || longest.value.length < LONG_VALUE_BYTES)
    return error;
  const culprit = `The longest value that was sent has ${sizeText(longest.value.length)}; its key is ${toPrintable(longest.key)}.`;
  return new UserError(error.code, `${sentence(error.message)} ${culprit}`, error.hint);
}
