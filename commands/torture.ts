/** `conclave torture`. */
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { readTextFile } from '../src/ui/cli/faults/text-file.js';
import { ignoredGlobals, UNTIL_TIME, without } from '../src/ui/cli/flags/ignored-flags.js';
import { planOf, tortureFlags } from '../src/ui/cli/torture/plan-flags.js';

export default class Torture extends BaseCommand {
  static override summary = 'Put load and faults on a cluster, and check its promises.';
  static override description =
    `Starts a temporary cluster, sends commands through all nodes while faults strike, ends all faults, and reads every key. Then it checks that the answers are linearizable, that every acknowledged write is there, that all replicas are equal, and that no node was lost. During a single fault, no node that keeps a majority may fail a request, and a node that is stopped must answer the commands that it has done.

The history, the faults, the logs and a picture of the run are kept in a folder, whose path is shown.

Exits with code 0 if the cluster kept its promises, with 1 if it did not, and with 3 if that is unknown.`;
  static override examples = [
    '<%= config.bin %> torture',
    '<%= config.bin %> torture --engine paxos --nodes 3 --time 5m',
    '<%= config.bin %> torture --shards 16 --time 5m',
    '<%= config.bin %> torture --faults kill,partition --seed 42',
    '<%= config.bin %> torture --existing --cluster staging --faults none',
    '<%= config.bin %> torture --runs 100 --json',
  ];

  static override flags = {
    ...ignoredGlobals({
      cluster: [['without --existing, "torture" starts a temporary cluster.', without('existing')]],
      timeout: [UNTIL_TIME],
    }),
    ...tortureFlags,
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Torture);
    if (flags.existing) this.requireFirstDatabase();
    const existing = flags.existing ? this.backend(flags) : null;
    const plan = planOf(
      flags,
      flags.schedule === undefined ? null : await readTextFile(flags.schedule, this.context),
    );
    const [{ runTorture }, { exitCodeOf, formatFinished, verdictOf }] = await Promise.all([
      import('../src/ui/cli/torture/run-torture.js'),
      import('../src/ui/cli/torture/finished-runs.js'),
    ]);
    this.remark(`Seed ${plan.seed}.\n`);
    const { runs } = flags;
    const reports = await runTorture({
      clusters: this.clusters,
      plan,
      runs,
      existing,
      output: flags.output ?? null,
      progress: this.progress(),
      interruptible: this.context.interruptible,
      onFinished: (one) => this.print(formatFinished(one, runs, this.paint)),
    });
    const verdict = verdictOf(reports);
    this.context.setExitCode(exitCodeOf(verdict, this.context.interruption));
    return { verdict, runs: reports };
  }
}
