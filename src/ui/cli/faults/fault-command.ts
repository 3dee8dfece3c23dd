/** The commands that begin a fault, such as `fault partition`. Each is made from the description of its kind. */
import { string as stringArgument } from '@oclif/core/args';
import { boolean, custom } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { beginPlan, faultCluster } from '../../../cluster/api/faults/begin-fault.js';
import type { ClusterFault } from '../../../cluster/api/faults/fault-control.js';
import type { FaultArgument, FaultKind, FaultOption, Rules } from '../../../contracts/faults/fault-kind.js';
import { optionsOf, planKind, takesDuration } from '../../../contracts/faults/plan-fault.js';
import { BaseCommand } from '../base-command.js';
import { ACCEPTS_YES, ignored, without } from '../flags/ignored-flags.js';
import { reading } from '../flags/value-flags.js';
import { formatBegun } from './fault-text.js';

const HEAL_NOTE =
  'The fault lasts until it is healed or its time is over, also across restarts of the nodes. To end it: <%= config.bin %> fault heal';

export interface FaultOutput {
  readonly cluster: string;
  readonly fault: ClusterFault;
}

export function faultCommand(kind: FaultKind<Rules>) {
  const args: ArgInput = Object.fromEntries(
    kind.arguments.map((argument) => [argument.name, argumentOf(argument)]),
  );
  const flags: FlagInput = Object.fromEntries(
    Object.entries(takesDuration(kind) ? optionsOf(kind) : (kind.options ?? {})).map(([name, option]) => [
      name,
      name === 'seed'
        ? {
            ...flagOf(option),
            ...ignored(['without --probability, nothing is random.', without('probability')]),
          }
        : flagOf(option),
    ]),
  );
  return class FaultCommand extends BaseCommand {
    static override summary = kind.summary;
    static override description = [kind.details ?? '', kind.isInstant ? '' : HEAL_NOTE]
      .filter(Boolean)
      .join('\n\n');
    static override examples = kind.examples.map((example) => `<%= config.bin %> fault ${example}`);
    static override args = args;
    static override flags = { ...flags, ...(kind.isDestructive && ACCEPTS_YES) };

    async run(): Promise<FaultOutput> {
      const parsed = await this.parse(FaultCommand);
      const backend = this.backend(parsed.flags);
      const words = {
        arguments: Object.values(parsed.args)
          .flat()
          .filter((word) => word !== undefined),
        options: optionsIn(parsed.flags, Object.keys(flags)),
      };
      const plan = await planKind(kind, words, faultCluster(backend, this.timeoutMs(parsed.flags)));
      const fault = await beginPlan(backend, plan, this.timeoutMs(parsed.flags));
      this.print(formatBegun(fault));
      return { cluster: backend.name, fault };
    }
  };
}

function argumentOf({ choices, description, isMultiple, isRequired }: FaultArgument) {
  const common = {
    required: isRequired,
    ignoreStdin: true,
    description: choices === undefined ? description : `${description} One of: ${choices.join(', ')}.`,
  };
  return isMultiple === true ? stringArgument({ ...common, multiple: true }) : stringArgument(common);
}

function flagOf({ description, isRequired, value }: FaultOption) {
  if (value === null) return boolean({ description });
  const parse = reading((text) => {
    value.parse(text);
    return text;
  });
  return custom<string>({ parse })({ description, helpValue: value.name, required: isRequired === true });
}

/** Of all parsed flags, those that the kind of fault has. */
function optionsIn(
  flags: Readonly<Record<string, unknown>>,
  names: readonly string[],
): ReadonlyMap<string, string> {
  return new Map(
    names.flatMap((name) => {
      const value = flags[name];
      if (value === undefined || value === false) return [];
      return [[name, value === true ? '' : String(value)] as const];
    }),
  );
}
