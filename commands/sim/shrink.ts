/** `conclave sim shrink`. */
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { replacingYesFlag, SIMULATED } from '../../src/ui/cli/flags/ignored-flags.js';
import { fileFlag } from '../../src/ui/cli/flags/value-flags.js';
import { seedAndBug } from '../../src/ui/cli/sim/bugs-text.js';
import { planFlags, readPlanFlags, seedArgument } from '../../src/ui/cli/sim/plan-flags.js';

export default class SimShrink extends BaseCommand {
  static override summary = 'Find the smallest plan that still breaks the same invariant.';
  static override description =
    `Removes and shortens faults, removes clients and ends the run earlier, as long as the same invariant is violated. Repeat the flags with which the violation was found.

Exits with code 1 if the seed does not violate an invariant.`;
  static override examples = [
    '<%= config.bin %> sim shrink 42',
    `<%= config.bin %> sim shrink ${seedAndBug('read-from-any-node')} --output smallest.json`,
    '<%= config.bin %> sim shrink 42 --nodes 5 --json',
  ];

  static override args = {
    seed: seedArgument({ required: true, ignoreStdin: true, description: 'Seed of the run.' }),
  };

  static override flags = {
    ...SIMULATED,
    ...planFlags,
    output: fileFlag({
      char: 'o',
      description: 'Save the smallest plan to this file, for "conclave sim replay --plan FILE".',
      helpValue: 'FILE',
    }),
    yes: replacingYesFlag('output'),
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(SimShrink);
    const request = {
      seed: args.seed,
      plan: await readPlanFlags(flags, this.context),
      output: flags.output ?? null,
      chooseOutput: this.outputs(flags),
      progress: this.progress(),
      interruptible: this.context.interruptible,
    };
    const { formatShrunk, runShrink, shrunkToJson } = await import('../../src/ui/cli/sim/run-shrink.js');
    const result = await runShrink(request);
    this.print(formatShrunk(result, request, this.paint));
    return shrunkToJson(result, request);
  }
}
