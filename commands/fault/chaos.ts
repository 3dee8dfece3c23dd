/** `conclave fault chaos`. */

import { boolean } from '@oclif/core/flags';
import { usageError } from '../../src/base/errors/user-error.js';
import { formatDuration } from '../../src/base/text/duration.js';
import { countedNodesOf } from '../../src/cluster/api/backend.js';
import { DRAWN_KINDS, drawSchedule } from '../../src/cluster/schedule/draw-schedule.js';
import { KINDS_LIKE_REDIS } from '../../src/cluster/schedule/redis-draws.js';
import { formatSchedule } from '../../src/cluster/schedule/schedule.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';
import { drawSeed, kindsFlag, likeFlag, seedFlag } from '../../src/ui/cli/faults/draw-flags.js';
import { runScheduleFor } from '../../src/ui/cli/faults/run-schedule-command.js';
import { ACCEPTS_YES, ignoredGlobals, UNTIL_TIME } from '../../src/ui/cli/flags/ignored-flags.js';
import { TIME_FLAG } from '../../src/ui/cli/flags/shared-flags.js';
import { durationFlag } from '../../src/ui/cli/flags/value-flags.js';

export default class FaultChaos extends BaseCommand {
  static override summary = 'Inject random faults for some time.';
  static override description =
    'Draws a schedule of faults from a seed and runs it. The same seed and flags draw the same schedule. Every fault ends by itself, and Ctrl-C ends all of them.';
  static override examples = [
    '<%= config.bin %> fault chaos',
    '<%= config.bin %> fault chaos --seed 7 --time 5m --interval 10s --kinds kill,partition',
    '<%= config.bin %> fault chaos --like redis',
    '<%= config.bin %> fault chaos --seed 7 --plan > schedule.txt',
  ];

  static override flags = {
    ...ignoredGlobals({ timeout: [UNTIL_TIME] }),
    seed: seedFlag,
    time: durationFlag({
      ...TIME_FLAG,
      default: 60_000,
      defaultHelp: async () => '1m',
      description: 'Length of the schedule, such as 5m.',
    }),
    interval: durationFlag({
      default: 5000,
      defaultHelp: async () => '5s',
      description: 'Average time from one fault to the next.',
      helpValue: 'TIME',
    }),
    kinds: kindsFlag,
    like: likeFlag,
    plan: boolean({ description: 'Print the schedule instead of running it.' }),
    ...ACCEPTS_YES,
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(FaultChaos);
    const backend = this.backend(flags);
    const { like, kinds: named = DRAWN_KINDS, seed = drawSeed() } = flags;
    const kinds = like !== undefined && named === DRAWN_KINDS ? KINDS_LIKE_REDIS : named;
    const steps = drawSchedule({
      seed,
      durationMs: flags.time,
      intervalMs: flags.interval,
      kinds,
      like,
      nodes: countedNodesOf(backend).map(({ id }) => id),
      engine: backend.engine,
      shards: backend.sharding?.shards,
      zones: backend.zones,
    });
    if (steps.length === 0) {
      throw usageError(
        'TOO_SHORT',
        `No fault of this seed fits into ${formatDuration(flags.time)}.`,
        `Use a longer --time, or a shorter --interval than ${formatDuration(flags.interval)}.`,
      );
    }
    const again = [
      `conclave fault chaos --seed ${seed} --time ${formatDuration(flags.time)}`,
      `--interval ${formatDuration(flags.interval)} --kinds ${kinds.join(',')}`,
      ...(like === undefined ? [] : [`--like ${like}`]),
    ].join(' ');
    if (flags.plan) {
      this.print(`# ${again}\n${formatSchedule(steps)}`);
      return { seed, steps };
    }
    this.remark(`To repeat this: ${again}\n`);
    const outcome = await runScheduleFor(this.context, backend, steps, (text) => this.print(text));
    return { seed, steps, ...outcome };
  }
}
