/** The flags that all commands on keys share. */
import { option } from '@oclif/core/flags';
import { DATABASE_COUNT } from '../../../base/resp/limits.js';
import type { KeyReader } from '../../../cluster/api/keys.js';
import { withPast } from '../../../cluster/api/past.js';
import type { Moment, Point } from '../../../contracts/past/past.js';
import { CONSISTENCIES, type Consistency } from '../../../contracts/report/engines.js';
import { BaseCommand, type GlobalFlags } from '../base-command.js';
import { type Access, withKeys } from '../cluster-access.js';
import { ignored, withAny } from '../flags/ignored-flags.js';
import { nodeFlag, wholeFlag } from '../flags/value-flags.js';
import { pointFlag } from '../points/point.js';

/** Chooses the node that receives the command. */
export const atFlag = {
  at: nodeFlag('Name a node, such as n1, or use leader or random.')({
    description:
      'Send the command to this node only: a name, proxy, leader, random, or one of a zone, as in zone:b.',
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

const IN_THE_PAST = ignored(['the history is read from the files of the nodes.', withAny('as-of')]);

/** For commands that only read keys. */
export const readingFlags = {
  at: { ...atFlag.at, ...IN_THE_PAST },
  ...databaseFlag,
  consistency: { ...consistencyFlag.consistency, ...IN_THE_PAST },
  'as-of': pointFlag('Read what the cluster had at this point'),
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

  /** Runs `work` with the present keys, or with those of `--as-of` and their moment. */
  protected async withReader<T>(
    flags: KeyFlags & { readonly 'as-of'?: Point | undefined },
    work: (keys: KeyReader, moment?: Moment) => Promise<T>,
  ): Promise<T> {
    const point = flags['as-of'];
    if (point === undefined) return withKeys(await this.access(flags), work);
    const { momentText } = await import('../../terminal/revision-text.js');
    const backend = await this.wokenBackend(flags);
    const progress = this.progress();
    const options = {
      timeoutMs: this.timeoutMs(flags),
      onProgress: (text: string): void => progress.update(text),
      onWarning: (text: string): void => this.warning(text),
    };
    return this.context.interruptible((signal) =>
      withPast(backend, { ...options, signal }, async (past) => {
        const { keys, moment } = await past
          .keysAt(point, flags.db ?? this.context.database)
          .finally(() => progress.clear());
        this.remark(`As of ${momentText(moment)}.\n`);
        return work(keys, moment);
      }),
    );
  }
}
