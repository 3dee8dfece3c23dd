/** `conclave torture recheck`. */
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { WITHOUT_CLUSTER } from '../../src/ui/cli/flags/ignored-flags.js';
import { findRun, runArgument } from '../../src/ui/cli/torture/saved-runs.js';

export default class TortureRecheck extends BaseCommand {
  static override summary = 'Check the recorded history of a torture run again.';
  static override description = `Needs no cluster. Also completes the report of a run that was killed.

Exits like <%= config.bin %> torture: with code 0 if the cluster kept its promises, with 1 if it did not, and with 3 if that is unknown.`;
  static override examples = [
    '<%= config.bin %> torture recheck',
    '<%= config.bin %> torture recheck runs/2026-01-15T09-30-00 --json',
  ];

  static override args = { run: runArgument };

  static override flags = WITHOUT_CLUSTER;

  async run(): Promise<unknown> {
    const { args } = await this.parse(TortureRecheck);
    const [{ recheckRun, reportOf }, { exitCodeOf, formatFinished }] = await Promise.all([
      import('../../src/ui/cli/torture/judge-run.js'),
      import('../../src/ui/cli/torture/finished-runs.js'),
    ]);
    const progress = this.progress();
    const finished = await recheckRun(findRun(args.run, this.clusters), progress).finally(() =>
      progress.clear(),
    );
    this.context.setExitCode(exitCodeOf(finished.run.verdict, null));
    this.print(formatFinished(finished, 1, this.paint));
    return reportOf(finished);
  }
}
