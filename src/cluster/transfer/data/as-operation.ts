/** Saves work on the keys as an operation of the cluster, so that an interruption leaves a trace and says how to finish. */

import { InterruptedError, isAbort } from '../../../base/errors/interrupted.js';
import { UserError } from '../../../base/errors/user-error.js';
import type { Backend } from '../../api/backend.js';
import { explainClientError, isOperatingError } from '../../api/client-error.js';
import { finishingAdvice, type Operation, type OperationEnd } from '../../api/operation.js';
import { syncWrites } from '../in-place/sync-writes.js';
import type { DataOptions } from './data-files.js';

interface Ending<Result> {
  /** Such an error says exactly what was done, so the operation ends with it. */
  readonly isExplained?: (error: unknown) => boolean;
  /** What is saved with the end. */
  readonly endOf?: (result: Result) => OperationEnd;
}

/** The operation ends only once its writes are synced, because a power failure would otherwise lose them without a trace. */
export async function asOperation<Result>(
  backend: Backend,
  operation: Operation,
  { signal, timeoutMs }: Pick<DataOptions, 'signal' | 'timeoutMs'>,
  work: () => Promise<Result>,
  { endOf, isExplained = () => false }: Ending<Result> = {},
): Promise<Result> {
  await backend.markOperation(operation, 'running', { signal, timeoutMs });
  const sync = (): Promise<void> => syncWrites(backend, { signal, timeoutMs });
  const synced = work().then(
    async (result) => {
      await sync();
      return result;
    },
    async (error: unknown) => {
      if (isExplained(error)) await sync();
      throw error;
    },
  );
  const result = await synced.catch(async (error: unknown) => {
    await backend.markOperation(operation, isExplained(error) ? 'ended' : 'stopped', { timeoutMs });
    const state = `The ${operation.kind} is not finished, so keys may be missing.`;
    if (isAbort(error)) throw new InterruptedError(`Interrupted. ${state}\n${finishingAdvice(operation)}`);
    if (!isOperatingError(error) || isExplained(error)) throw error;
    const { code, hint, message } = explainClientError(error);
    const hints = [...(hint === null ? [] : [hint]), finishingAdvice(operation)];
    throw new UserError(code, `${message}\n${state}`, hints.join('\n'));
  });
  await backend.markOperation(operation, 'ended', { timeoutMs, ...endOf?.(result) });
  return result;
}
