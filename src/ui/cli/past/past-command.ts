/** The base of `revisions` and `diff`. */
import type { Backend } from '../../../cluster/api/backend.js';
import { type Past, withPast } from '../../../cluster/api/past.js';
import { DataCommand } from '../backup/data-command.js';
import type { GlobalFlags } from '../base-command.js';
import { onlyDatabaseFlag } from '../keys/choice-flags.js';
import { pointFlag } from '../points/point.js';

export const spanFlags = {
  since: pointFlag('Begin after this point'),
  until: pointFlag('End at this point instead of now'),
  ...onlyDatabaseFlag,
};

interface Run {
  readonly signal: AbortSignal;
  /** Call it before printing. */
  clearProgress(): void;
}

export abstract class PastCommand extends DataCommand {
  protected override isHarmless = true;

  /** Runs `work` with a progress line, until Ctrl-C. */
  protected withPast<T>(
    backend: Backend,
    flags: GlobalFlags,
    work: (past: Past, run: Run) => Promise<T>,
  ): Promise<T> {
    return this.transfer(flags, (options, progress) =>
      withPast(backend, options, (past) =>
        work(past, { signal: options.signal, clearProgress: () => progress.clear() }),
      ),
    );
  }
}
