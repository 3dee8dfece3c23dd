/** The flags that all commands on keys share. */
import { option } from '@oclif/core/flags';
import { DATABASE_COUNT } from '../../../base/resp/limits.js';
import { CONSISTENCIES, type Consistency } from '../../../contracts/report/engines.js';
import { BaseCommand, type GlobalFlags } from '../base-command.js';
import type { Access } from '../cluster-access.js';
import { nodeFlag, wholeFlag } from '../flags/value-flags.js';

/** Chooses the node that receives the command. */
export const atFlag = {
  at: nodeFlag('Name a node, such as n1, or use leader or random.')({
    description: 'Send the command to this node only: a name, leader or random.',
    helpValue: 'NODE',
  }),
};

/** Chooses how fresh the answer must be. */
export const consistencyFlag = {
  consistency: option({
    options: CONSISTENCIES,
    env: 'CONCLAVE_CONSISTENCY',
    description:
      'linearizable reads the latest acknowledged value; stale reads what the node has, even without a majority.',
  })(),
};

/** Chooses the database, for this command only. */
export const databaseFlag = {
  db: wholeFlag(
    0,
    DATABASE_COUNT - 1,
  )({
    description: `Database to use, 0 to ${DATABASE_COUNT - 1} (default: 0, or the one selected in the REPL).`,
    helpValue: 'DATABASE',
  }),
};

export interface KeyFlags extends GlobalFlags {
  readonly at?: string | undefined;
  readonly db?: number | undefined;
  readonly consistency?: Consistency | undefined;
}

export abstract class KeyCommand extends BaseCommand {
  /** The flag overrides the environment, which overrides the settings. */
  protected consistency(flags: KeyFlags): Consistency {
    return flags.consistency ?? this.clusters.settings.value('consistency');
  }

  protected async access(flags: KeyFlags): Promise<Access> {
    const { at } = flags;
    const backend = await this.wokenBackend(flags);
    this.warnOfMissingKeys(backend);
    return {
      backend,
      at,
      database: flags.db,
      consistency: this.consistency(flags),
      timeoutMs: this.timeoutMs(flags),
      context: this.context,
    };
  }
}
