/**
 * Lets a flag say when its command ignores it. Scripts may pass such flags, so they cause a warning and no error. A flag that asks for what
 * happens anyway, such as --text in a pipe, is not ignored.
 */

import { boolean } from '@oclif/core/flags';
import type { BooleanFlag } from '@oclif/core/interfaces';
import { UserError } from '../../../base/errors/user-error.js';
import type { Backend } from '../../../cluster/api/backend.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import { GLOBAL_FLAGS } from './global-flags.js';

/** A parsed command line, with defaults and values from the environment. */
export interface Invocation {
  readonly flags: Readonly<Record<string, unknown>>;
  readonly args: Readonly<Record<string, unknown>>;
  readonly clusters: () => Clusters;
}

/** A rule without a condition always applies. */
export type Rule = readonly [
  reason: string,
  condition?: (invocation: Invocation) => boolean | Promise<boolean>,
];

/** What is spread into flags, and changes none of their types. */
type Untyped = Readonly<Record<never, never>>;

/** Spread the result into the declaration of a flag. The first rule that applies gives the reason. */
export function ignored(...ignoredIf: readonly Rule[]): Untyped {
  return { ignoredIf };
}

/** The global flags of a command that ignores them, always or in some cases. Spread the result into its flags. */
export function ignoredGlobals({ cluster = [], timeout = [] }: Record<string, readonly Rule[]>): Untyped {
  return {
    cluster: { ...GLOBAL_FLAGS.cluster, ...ignored(...cluster) },
    timeout: { ...GLOBAL_FLAGS.timeout, ...ignored(...timeout) },
  };
}

/** `changing`: the flags that make the command ask. */
export function yesFlag(...changing: readonly string[]): BooleanFlag<boolean> {
  const reason = `without --${changing[0]}, there is nothing to confirm.`;
  const rules: readonly Rule[] = changing.length === 0 ? [] : [[reason, without(...changing)]];
  return boolean({ char: 'y', description: 'Skip the confirmation.', ...ignored(...rules) });
}

/** For a command that can delete data but never asks. A script can thus pass `--yes` to all that delete. */
export const ACCEPTS_YES: Untyped = {
  yes: { ...yesFlag(), description: 'Accepted as by all commands that delete data; this one never asks.' },
};

/** For a command that asks only in the REPL and the dashboard. */
export const PROMPT_YES_FLAG: BooleanFlag<boolean> = {
  ...yesFlag(),
  description: 'Skip the confirmation in the REPL and the dashboard.',
};

/** For a command that writes a file. `naming`: the flag that names the file, unless an argument does. */
export function replacingYesFlag(...naming: readonly string[]): BooleanFlag<boolean> {
  return {
    ...yesFlag(...naming),
    description: 'Replace an existing file for good, even if that looks like a mistake.',
  };
}

export const NO_CLUSTER: Rule = ['this command uses none of your clusters.'];
export const WITHOUT_CLUSTER: Untyped = ignoredGlobals({ cluster: [NO_CLUSTER], timeout: [NO_CLUSTER] });
const SHARED = 'all clusters share the settings.';
export const CHANGING_SETTINGS: Untyped = ignoredGlobals({ cluster: [[SHARED]], timeout: [NO_CLUSTER] });
export const SHOWING_SETTINGS: Untyped = ignoredGlobals({
  cluster: [[SHARED, ({ clusters }) => clusters().settings.project === null]],
  timeout: [NO_CLUSTER],
});
export const ONLY_TEMPORARY: Rule = [
  'this command uses only temporary clusters, and deletes them with all writes afterwards.',
];
export const UNTIL_TIME: Rule = ['the length of a run is --time.'];
export const SIMULATED: Untyped = ignoredGlobals({ cluster: [NO_CLUSTER], timeout: [UNTIL_TIME] });
export const OWN_TIME_LIMITS: Rule = ['this command has time limits of its own.'];
export const UNDER_JSON: Rule = ['--json chooses the format.', withAny('json')];
export const WITHOUT_SHARDS: Rule = [
  'this cluster has no shards.',
  (line) => clusterOf(line)?.sharding === null,
];

export function withAny(...names: readonly string[]): (invocation: Invocation) => boolean {
  return ({ args, flags }) => names.some((name) => (flags[name] ?? args[name] ?? false) !== false);
}

export function without(...names: readonly string[]): (invocation: Invocation) => boolean {
  return (invocation) => !withAny(...names)(invocation);
}

/** Null if it is missing or cannot be read, which the command itself reports. */
export function clusterOf({ clusters, flags }: Invocation): Backend | null {
  try {
    return clusters().find(String(flags.cluster ?? clusters().settings.value('cluster')));
  } catch (error) {
    if (error instanceof UserError) return null;
    throw error;
  }
}

/** A sentence for each flag in `typed` that the command ignores. `declared`: the flags of the command. */
export async function ignoredFlagWarnings(
  declared: Readonly<Record<string, object>>,
  typed: readonly string[],
  invocation: Invocation,
): Promise<readonly string[]> {
  const warnings: string[] = [];
  for (const flag of typed) {
    const { ignoredIf = [] }: { ignoredIf?: readonly Rule[] } = declared[flag] ?? {};
    for (const [reason, condition = () => true] of ignoredIf) {
      if (!(await condition(invocation))) continue;
      warnings.push(`--${flag} is ignored: ${reason}`);
      break;
    }
  }
  return warnings;
}
