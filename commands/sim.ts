/** `conclave sim`. */
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { EXIT_REFUSED } from '../src/ui/cli/error-report.js';
import { SIMULATED } from '../src/ui/cli/flags/ignored-flags.js';
import { seedAndBug } from '../src/ui/cli/sim/bugs-text.js';
import { formatVerdict, formatViolation, reportOf, type SimReport } from '../src/ui/cli/sim/campaign-text.js';
import { planFlags, readPlanFlags } from '../src/ui/cli/sim/plan-flags.js';
import { chooseSeeds, seedFlags } from '../src/ui/cli/sim/seeds.js';

export default class Sim extends BaseCommand {
  static override summary = 'Simulate clusters with faults and check every invariant.';
  static override description =
    `Runs the real node code on virtual time, with a simulated network and simulated disks, while clients send requests and faults strike. After every step it checks the invariants of Raft or Paxos; at the end, it checks that the answers to clients are linearizable. The same seed gives the same run on every machine.

Stops at the first violation and exits with code 1.`;
  static override examples = [
    '<%= config.bin %> sim',
    '<%= config.bin %> sim --seed 42',
    '<%= config.bin %> sim --runs 1000 --nodes 5 --faults kill,partition',
    '<%= config.bin %> sim --schedule outage.txt',
    '<%= config.bin %> sim --engine paxos --runs 1000',
    `<%= config.bin %> sim --seed ${seedAndBug('vote-not-persisted')}`,
    '<%= config.bin %> sim --runs 20000 --json',
  ];

  static override flags = {
    ...SIMULATED,
    ...seedFlags,
    ...planFlags,
  };

  async run(): Promise<SimReport> {
    const { flags } = await this.parse(Sim);
    const plan = await readPlanFlags(flags, this.context);
    const { seed, runs } = chooseSeeds(flags.seed, flags.runs);
    const jobs = flags.jobs ?? null;
    const { runSim } = await import('../src/ui/cli/sim/run-sim.js');
    const onStart = (): void => {
      if (flags.seed === undefined) this.remark(`First seed: ${seed}.\n`);
    };
    const { interruptible } = this.context;
    const result = await runSim({
      seed,
      runs,
      jobs,
      plan,
      progress: this.progress(),
      interruptible,
      onStart,
    });
    const { campaign, elapsedMs, lastLines } = result;
    if (campaign.found !== null) {
      this.context.setExitCode(EXIT_REFUSED);
      this.print(formatViolation(campaign.found, plan, lastLines, this.paint));
    }
    this.print(formatVerdict(campaign, elapsedMs, this.paint));
    return reportOf(campaign, plan, elapsedMs);
  }
}
