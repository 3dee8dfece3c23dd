/** `conclave fault schedule`. */
import { parseSchedule } from '../../src/cluster/schedule/schedule.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { runScheduleFor, type ScheduleOutcome } from '../../src/ui/cli/faults/run-schedule-command.js';
import { readTextFile } from '../../src/ui/cli/faults/text-file.js';
import { ACCEPTS_YES, ignoredGlobals, OWN_TIME_LIMITS } from '../../src/ui/cli/flags/ignored-flags.js';
import { fileArgument } from '../../src/ui/cli/flags/value-flags.js';

export default class FaultSchedule extends BaseCommand {
  static override summary = 'Run a schedule of faults from a file.';
  static override description =
    `Each line has a time since the start, and then a fault as after "fault", or kill, stop, pause, start, resume, restart or heal:

  0s    partition n1,n2 --for 5s
  8s    kill leader --for 2s   # started again after 2 s
  12.5s delay 100ms
  30s   heal

The whole file is checked before anything happens. Ctrl-C ends all faults of the schedule. Otherwise faults without a duration stay.`;
  static override examples = [
    '<%= config.bin %> fault schedule outage.txt',
    '<%= config.bin %> fault chaos --seed 7 --plan | <%= config.bin %> fault schedule -',
  ];

  static override args = {
    file: fileArgument({
      required: true,
      ignoreStdin: true,
      description: 'The schedule, or - for standard input.',
    }),
  };

  static override flags = { ...ignoredGlobals({ timeout: [OWN_TIME_LIMITS] }), ...ACCEPTS_YES };

  async run(): Promise<ScheduleOutcome> {
    const { args, flags } = await this.parse(FaultSchedule);
    const backend = this.backend(flags);
    const steps = await parseSchedule(await readTextFile(args.file, this.context), backend);
    return runScheduleFor(this.context, backend, steps, (text) => this.print(text));
  }
}
