/** `conclave sim replay`. */
import { constants } from 'node:os';
import { boolean } from '@oclif/core/flags';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { EXIT_REFUSED } from '../../src/ui/cli/error-report.js';
import { ignored, SIMULATED, UNDER_JSON } from '../../src/ui/cli/flags/ignored-flags.js';
import { fileFlag } from '../../src/ui/cli/flags/value-flags.js';
import { planFlags, seedArgument } from '../../src/ui/cli/sim/plan-flags.js';
import { momentFlag, speedFlag } from '../../src/ui/cli/sim/replay-flags.js';
import type { ReplayView } from '../../src/ui/cli/sim/run-replay.js';

export default class SimReplay extends BaseCommand {
  static override summary = 'Replay a simulated run step by step.';
  static override description =
    `On a terminal, opens the run in the dashboard: space plays, < and > step, v jumps to the violation, ? lists all keys.

In a pipe, or with --text, --all or --json, prints the run with one lane per node. A lane shows the role and term of its node: L3 leads term 3, F is a follower, C a candidate, Q a pre-candidate; under Paxos, every node is P, a proposer and acceptor. Arrows between the lanes are messages, received or lost. Votes, commits and client requests are next to the lanes; faults run across them. With --json, prints one step per line.

Exits with code 1 if the run violates an invariant.`;
  static override examples = [
    '<%= config.bin %> sim replay 42',
    '<%= config.bin %> sim replay 42 --follow --speed 0.5',
    '<%= config.bin %> sim replay 42 --text --nodes 3 --from 12s --to 15s --all',
    '<%= config.bin %> sim replay 42 --text --follow --speed 0.05',
    '<%= config.bin %> sim replay --plan smallest.json',
    '<%= config.bin %> sim replay 42 --json | jq \'select(.type == "fault")\'',
  ];

  static override args = {
    seed: seedArgument({
      ignoreStdin: true,
      description: 'Seed of the run, unless --plan is given.',
    }),
  };

  static override flags = {
    ...SIMULATED,
    plan: fileFlag({
      description: 'Plan file written by "conclave sim shrink --output FILE".',
      helpValue: 'FILE',
      exclusive: ['engine', 'time', 'nodes', 'shards', 'replicas', 'workload', 'faults', 'schedule', 'bug'],
    }),
    ...planFlags,
    from: momentFlag({
      description: 'Start at this virtual time, such as 12s.',
      helpValue: 'TIME',
    }),
    to: momentFlag({ description: 'Stop at this virtual time.', helpValue: 'TIME' }),
    text: boolean({ description: 'Print the run as text on a terminal too.', ...ignored(UNDER_JSON) }),
    all: boolean({
      char: 'a',
      description: 'Include heartbeats, repeated messages and minor events.',
    }),
    follow: boolean({
      char: 'f',
      description: 'Play the run in slowed virtual time, with long pauses cut short.',
    }),
    speed: speedFlag({
      description: 'Virtual seconds per second of --follow (default: 0.1).',
      helpValue: 'FACTOR',
      dependsOn: ['follow'],
    }),
  };

  async run(): Promise<void> {
    const { args, flags } = await this.parse(SimReplay);
    const { runReplay, watchReplay } = await import('../../src/ui/cli/sim/run-replay.js');
    const isText = this.jsonEnabled() || flags.text || flags.all || !this.context.ownsTerminal;
    const { isTerminal } = await import('../../src/ui/dashboard/plain/print-dashboard.js');
    if (!isText && isTerminal(process)) {
      await this.openDashboard(await watchReplay(args.seed, flags, this.context), flags.follow);
      return;
    }
    const violation = await runReplay(args.seed, flags, this.jsonEnabled(), this.context);
    if (violation !== null) this.context.setExitCode(EXIT_REFUSED);
  }

  private async openDashboard(view: ReplayView, isPlayedAtOnce: boolean): Promise<void> {
    const [{ openReplay }, { formatOutcome }] = await Promise.all([
      import('../../src/ui/dashboard/open-replay.js'),
      import('../../src/ui/cli/sim/replay-text.js'),
    ]);
    const endedBy = await this.context.interruptible((signal) =>
      openReplay({ ...view, isPlayedAtOnce, signal }),
    );
    const outcome = await view.source.outcome;
    if (outcome !== null) {
      this.print(
        `${view.source.title}\n${formatOutcome(outcome, view.source.membership.engine, this.paint)}`,
      );
      this.context.writeMessage(view.describeDifference(outcome.violation));
    }
    if (endedBy !== null) this.context.setExitCode(128 + constants.signals[endedBy]);
    else if (outcome !== null && outcome.violation !== null) this.context.setExitCode(EXIT_REFUSED);
  }
}
