/** The flags of `run` for faults while the command runs, and the schedules that they ask for. */

import { boolean } from '@oclif/core/flags';
import type { InferredFlags } from '@oclif/core/interfaces';
import { usageError } from '../../../base/errors/user-error.js';
import { formatDuration } from '../../../base/text/duration.js';
import { countedNodesOf } from '../../../cluster/api/backend.js';
import { DRAWN_KINDS, drawSchedule, kindsFor } from '../../../cluster/schedule/draw-schedule.js';
import { KINDS_LIKE_REDIS } from '../../../cluster/schedule/redis-draws.js';
import { parseSchedule } from '../../../cluster/schedule/schedule.js';
import type { EngineName } from '../../../contracts/report/engines.js';
import { type Schedules, TRIES } from '../../../verify/chaos/run-chaos.js';
import type { CommandContext } from '../command-context.js';
import { drawSeed, kindsFlag, likeFlag, seedFlag } from '../faults/draw-flags.js';
import { readTextFile } from '../faults/text-file.js';
import { durationFlag, fileFlag, wholeFlag } from '../flags/value-flags.js';

const INTERVAL_MS = 1000;
/** No one knows how long the command will run. At the usual interval, this lasts for more than half a day. */
const DRAWN_STEPS = 50_000;

export const chaosFlags = {
  chaos: boolean({ description: 'Inject random faults while the command runs.' }),
  seed: seedFlag,
  kinds: kindsFlag,
  like: likeFlag,
  interval: durationFlag({
    description: 'Average time from one fault to the next (default: 1s).',
    helpValue: 'TIME',
  }),
  schedule: fileFlag({
    description:
      'Inject the faults in this file, as "conclave fault schedule" does. Times count from the start of the command.',
    helpValue: 'FILE',
  }),
  runs: wholeFlag(1)({
    description:
      'Run the command this many times, each with a new cluster and the next seed, until it fails (default: 1).',
    helpValue: 'COUNT',
  }),
  shrink: boolean({ description: 'After a failure, find the faults that are needed for it.' }),
  tries: wholeFlag(1)({
    description: `Runs that must pass before --shrink takes a schedule for harmless (default: ${TRIES}).`,
    helpValue: 'COUNT',
  }),
  output: fileFlag({
    char: 'o',
    description:
      "Folder for the schedule and logs of a failure (default: failures, in conclave's own folder), or for the output of the runs of --explore (default: explorations).",
    helpValue: 'FOLDER',
  }),
};

type ChaosFlags = InferredFlags<typeof chaosFlags>;
type FlagName = keyof typeof chaosFlags | 'explore';

/** Flags that would do nothing without one of the others. */
const NEEDS: readonly (readonly [readonly FlagName[], readonly FlagName[]])[] = [
  [['seed', 'kinds', 'like', 'interval'], ['chaos']],
  [
    ['runs', 'shrink'],
    ['chaos', 'schedule'],
  ],
  [['output'], ['chaos', 'schedule', 'explore']],
  [['tries'], ['shrink']],
];

/** Null if the flags ask for no schedule. Throws a usage error if they contradict each other. */
export async function schedulesOf(
  flags: ChaosFlags & { readonly explore?: boolean | undefined },
  engine: EngineName,
  context: CommandContext,
): Promise<Schedules | null> {
  const isGiven = (name: FlagName): boolean => flags[name] !== undefined;
  for (const [names, needed] of NEEDS) {
    const given = names.find(isGiven);
    if (given === undefined || needed.some(isGiven)) continue;
    throw usageError(
      'USAGE',
      `--${given} needs --${needed.join(' or --')}.`,
      `Add that, or leave out --${given}.`,
    );
  }
  if (flags.schedule === undefined) return flags.chaos ? drawnSchedules(flags, engine) : null;
  if (flags.chaos)
    throw usageError('USAGE', '--chaos draws a schedule of its own.', 'Use either --chaos or --schedule.');
  const text = await readTextFile(flags.schedule, context);
  return () => ({ plan: (backend) => parseSchedule(text, backend), drawnBy: null });
}

function drawnSchedules(flags: ChaosFlags, engine: EngineName): Schedules {
  const possible = kindsFor(engine);
  const { like } = flags;
  const usual = like === undefined ? possible : KINDS_LIKE_REDIS;
  const kinds = flags.kinds === undefined || flags.kinds === DRAWN_KINDS ? usual : flags.kinds;
  const impossible = kinds.find((kind) => DRAWN_KINDS.includes(kind) && !possible.includes(kind));
  if (impossible !== undefined) {
    throw usageError(
      'NOT_SUPPORTED',
      `conclave cannot inject ${impossible} into ${engine}.`,
      `Use --kinds ${possible.join()}`,
    );
  }
  const intervalMs = flags.interval ?? INTERVAL_MS;
  const choices = {
    durationMs: DRAWN_STEPS * intervalMs,
    intervalMs,
    kinds,
    engine,
    like,
    isOpenEnded: true,
  };
  const others = [
    like === undefined ? '' : ` --like ${like}`,
    kinds === usual ? '' : ` --kinds ${kinds.join()}`,
    intervalMs === INTERVAL_MS ? '' : ` --interval ${formatDuration(intervalMs)}`,
  ].join('');
  const first = flags.seed ?? drawSeed();
  return (run) => {
    // After the highest seed comes 0.
    const seed = Number(BigInt.asUintN(53, BigInt(first) + BigInt(run)));
    return {
      plan: async (backend) =>
        drawSchedule({
          ...choices,
          seed,
          nodes: countedNodesOf(backend).map(({ id }) => id),
          shards: backend.sharding?.shards,
          zones: backend.zones,
        }),
      drawnBy: `--chaos --seed ${seed}${others}`,
    };
  };
}
