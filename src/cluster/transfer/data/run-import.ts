/**
 * Runs `conclave import` and `conclave reset`. Each is saved as an operation while it writes, so that an interruption leaves a trace.
 * The saved command always names its cluster, because it may be shown in a folder where another one is the default.
 */

import { resolve } from 'node:path';
import { shellWord } from '../../../base/text/shell-word.js';
import type { Backend } from '../../api/backend.js';
import {
  copiesKeys,
  isSameOperation,
  type Operation,
  type OperationEnd,
  requireRestored,
} from '../../api/operation.js';
import { asOperation } from './as-operation.js';
import { FailedCommandError } from './command-loader.js';
import {
  dataTargetOf,
  emptyCluster,
  type LoadedFile,
  type LoadingOptions,
  requireServing,
  withCheckedData,
} from './data-files.js';
import type { ExistingKeys } from './existing-keys.js';

/** `file` may be `-` for standard input. `confirm` is called if the file would replace keys, and throws to cancel; null: do not ask. */
export async function runImport(
  backend: Backend,
  file: string,
  options: LoadingOptions,
  confirm: ((replaced: ExistingKeys) => Promise<void>) | null = null,
): Promise<readonly LoadedFile[]> {
  requireRestored(backend);
  const path = file === '-' ? file : shellWord(resolve(file));
  const operation: Operation = {
    kind: 'import',
    command: `conclave import ${path}${skipFlag(options)} -c ${backend.name}`,
  };
  return withCheckedData(
    [file],
    await dataTargetOf(backend, options),
    options,
    async (load, findReplaced) => {
      await requireServing(backend, options);
      const isRepeat = backend.operations.some((one) => isSameOperation(one, operation));
      // An unfinished import has had its answer, and would find the keys that it has written itself.
      if (confirm !== null && !isRepeat)
        for (const replaced of await findReplaced(backend)) if (replaced.count > 0) await confirm(replaced);
      // That error says exactly what was loaded, so later commands have nothing to add.
      const isExplained = (error: unknown): boolean =>
        !isRepeat && error instanceof FailedCommandError && error.code !== 'UNKNOWN_OUTCOME';
      return asOperation(backend, operation, options, () => load(backend), { isExplained, endOf });
    },
  );
}

interface ResetRequest {
  readonly files: readonly string[];
  /** Called once the files have passed their check. It throws to cancel. */
  readonly confirm: () => Promise<void>;
}

export async function runReset(
  backend: Backend,
  { confirm, files }: ResetRequest,
  options: LoadingOptions,
): Promise<readonly LoadedFile[]> {
  // Only `up` can finish the first load, because it also starts the endpoint.
  requireRestored({
    name: backend.name,
    operations: backend.operations.filter(({ kind }) => kind === 'load'),
  });
  const flags = files.map((file) => ` --data ${shellWord(file)}`).join('');
  const operation: Operation = {
    kind: 'reset',
    command: `conclave reset${flags}${skipFlag(options)} -c ${backend.name}`,
  };
  return withCheckedData(files, await dataTargetOf(backend, options), options, async (load) => {
    await requireServing(backend, options);
    await confirm();
    const superseded = backend.operations.filter((one) => copiesKeys(one) && one.kind !== 'reset');
    // This fails if one of them is still writing.
    for (const one of superseded) await backend.markOperation(one, 'stopped', options);
    return asOperation(
      backend,
      operation,
      options,
      async () => {
        await emptyCluster(backend, options);
        for (const one of superseded) await backend.markOperation(one, 'ended', options);
        return load(backend);
      },
      { endOf },
    );
  });
}

function skipFlag({ skipsInvalid }: LoadingOptions): string {
  return skipsInvalid ? ' --skip-invalid' : '';
}

function endOf(files: readonly LoadedFile[]): OperationEnd {
  return { loaded: files.map(({ file }) => file) };
}
