/** Runs a command under schedules until it fails, then reports and shrinks the failure. Standard output stays the command's. */

import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { systemErrorCode } from '../../base/errors/user-error.js';
import { makeFolder } from '../../base/system/make-folder.js';
import { formatCount } from '../../base/text/count.js';
import { durationText } from '../../base/text/duration.js';
import { shellWord } from '../../base/text/shell-word.js';
import { formatSchedule, type ScheduledStep } from '../../cluster/schedule/schedule.js';
import { reduceList } from '../sim/driver/reduce-list.js';
import { stepKindOf } from './encounters.js';
import {
  makeDatedFolder,
  type Planner,
  repeatingCommand,
  runTrial,
  type Trial,
  type TrialSetup,
} from './trial.js';

export const TRIES = 3;

/** The schedule of each run, counted from 0, and the flags that draw it again, if it is drawn. */
export type Schedules = (run: number) => { readonly plan: Planner; readonly drawnBy: string | null };

interface ChaosOptions {
  readonly chaos: boolean;
  readonly shrink: boolean;
  readonly runs: number | undefined;
  readonly tries: number | undefined;
  readonly output: string | undefined;
}

export class ChaosRuns {
  /** Where the files of the failure are; null until there is one. */
  private folder: string | null = null;

  constructor(
    private readonly setup: TrialSetup,
    private readonly options: ChaosOptions,
  ) {}

  /** Resolves with the exit code. */
  async run(schedules: Schedules): Promise<number> {
    const { runs = 1, shrink } = this.options;
    const passed: Pick<Trial, 'commands' | 'faultsMet'>[] = [];
    for (let run = 1; run <= runs; run += 1) {
      const { drawnBy, plan } = schedules(run - 1);
      const title = `Run ${run} of ${runs}`;
      this.say(drawnBy === null ? title : `${title}: ${drawnBy}`);
      const trial = await runTrial(this.setup, plan);
      // Runs that were left out have not passed, even if the command ended well.
      if (trial.interruption !== null) return trial.exitCode || (run < runs ? trial.interruption : 0);
      if (trial.exitCode === 0) {
        this.reportPass(title, trial);
        passed.push({ commands: trial.commands, faultsMet: trial.faultsMet });
      } else {
        this.say(`\n${title} failed:`);
        this.reportFailure(trial, '.');
        this.say(trafficOf(trial));
        if (drawnBy !== null) this.say(`With the same seed: ${repeatingCommand(this.setup, drawnBy)}`);
        return shrink && faultsOf(trial.steps).length > 0 ? this.shrink(trial) : trial.exitCode;
      }
    }
    this.warnIfEmpty(passed);
    return 0;
  }

  private warnIfEmpty(passed: readonly Pick<Trial, 'commands' | 'faultsMet'>[]): void {
    const empty = passed.filter(({ faultsMet }) => faultsMet === 0);
    if (empty.length === 0) return;
    const where = empty.length === passed.length ? '' : ` in ${empty.length} of ${passed.length} runs`;
    const advice = this.options.chaos ? 'lower --interval' : 'begin the faults earlier';
    const warning = empty.every(({ commands }) => commands === 0)
      ? `No client sent a command${where}, so nothing was tested.\nDoes the application connect to $REDIS_URL? Did a build tool skip the tests?`
      : `No fault met a connected client${where}, so nothing was tested.\nLet the command run longer, ${advice}, or use --explore.`;
    this.say(this.setup.context.paintMessage('yellow', `Warning: ${warning}`));
  }

  private reportPass(title: string, trial: Trial): void {
    const { durationMs, losses, skipped, steps } = trial;
    const faults = faultsOf(steps).length === 0 ? 'before the first fault' : `with ${countOf(steps)}`;
    this.say(`${title} passed in ${durationText(durationMs)}, ${faults}. ${trafficOf(trial)}`);
    for (const text of losses) this.say(`  ${text}`);
    for (const text of skipped) this.say(`  Not possible: ${text}`);
  }

  /** `part`: where its files go, within the folder of the failure. */
  private reportFailure(trial: Trial, part: string): void {
    this.say(trial.timeline);
    for (const text of trial.losses) this.say(text);
    const parent = resolve(this.options.output ?? join(this.setup.context.clusters.files.folder, 'failures'));
    try {
      this.folder ??= makeDatedFolder(parent);
      const folder = join(this.folder, part);
      const schedule = join(folder, 'schedule.txt');
      makeFolder(folder, 0o777);
      writeFileSync(schedule, formatSchedule(trial.steps));
      writeFileSync(join(folder, 'timeline.txt'), trial.timeline);
      for (const node of new Set(trial.logs.map((line) => line.node))) {
        const lines = trial.logs.filter((line) => line.node === node);
        writeFileSync(join(folder, `${node}.log`), lines.map(({ raw }) => `${raw}\n`).join(''));
      }
      this.say(`The schedule and the logs of the nodes are in ${folder}`);
      this.say(`To repeat this: ${repeatingCommand(this.setup, `--schedule ${shellWord(schedule)}`)}`);
    } catch (error) {
      const code = systemErrorCode(error);
      if (code === null) throw error;
      // The failure may have taken hours to find, so it is still reported.
      this.say(
        `Cannot save the logs in ${parent} (${code}); choose another --output. The schedule was:\n${formatSchedule(trial.steps)}`,
      );
    }
  }

  /** Only the same exit code counts as the same failure. Reports the smallest one so far, however the search ends. */
  private async shrink(failure: Trial): Promise<number> {
    const quiet = { ...this.setup, stdio: this.setup.stdio.toSpliced(0, 3, 'ignore', 'ignore', 'ignore') };
    let smallest = failure;
    let interruption: number | null = null;
    this.say(`\nShrinking ${countOf(failure.steps)}, without the output of the command:`);
    try {
      await shrinkSchedule(failure.steps, this.options.tries ?? TRIES, async (steps) => {
        if (interruption !== null) return false;
        const trial = await runTrial(quiet, async () => steps);
        interruption = trial.interruption;
        if (interruption !== null) return false;
        this.say(`  ${countOf(steps)}: ${trial.exitCode === 0 ? 'passed' : `exit code ${trial.exitCode}`}`);
        if (trial.exitCode === failure.exitCode) smallest = trial;
        return smallest === trial;
      });
    } finally {
      if (smallest === failure) this.say('\nFound no smaller schedule that fails.');
      else if (smallest.steps.length === 0) this.say('\nThe command also fails without the schedule.');
      else {
        this.say(`\nThe command still fails with ${countOf(smallest.steps)}:`);
        this.reportFailure(smallest, 'shrunk');
      }
    }
    return interruption ?? failure.exitCode;
  }

  private say(text: string): void {
    this.setup.context.writeMessage(`${text}\n`);
  }
}

function trafficOf({ commands, faultsMet }: Trial): string {
  return `Saw ${formatCount(commands, 'command')}; ${formatCount(faultsMet, 'fault')} met a connected client.`;
}

function countOf(steps: readonly ScheduledStep[]): string {
  return formatCount(faultsOf(steps).length, 'fault');
}

/**
 * Reduces a schedule to the faults that still make a command fail. Real processes do not fail at every try, so a schedule counts as
 * harmless only after `tries` runs. Steps such as `heal` stay as long as a fault comes before them: without them, the command might
 * wait for ever.
 */
export async function shrinkSchedule(
  steps: readonly ScheduledStep[],
  tries: number,
  fails: (candidate: readonly ScheduledStep[]) => Promise<boolean>,
): Promise<readonly ScheduledStep[]> {
  const harmless = new Set<string>();
  const withRepairs = (faults: readonly ScheduledStep[]): readonly ScheduledStep[] =>
    steps.filter((step) => {
      if (stepKindOf(step) === 'setting') return faults.length > 0;
      return stepKindOf(step) === 'repair'
        ? faults.some(({ atMs }) => atMs <= step.atMs)
        : faults.includes(step);
    });
  const needed = await reduceList(faultsOf(steps), async (faults) => {
    const name = formatSchedule(faults);
    if (harmless.has(name)) return false;
    for (let tried = 0; tried < tries; tried += 1) if (await fails(withRepairs(faults))) return true;
    harmless.add(name);
    return false;
  });
  return withRepairs(needed);
}

function faultsOf(steps: readonly ScheduledStep[]): readonly ScheduledStep[] {
  return steps.filter((step) => stepKindOf(step) === 'fault');
}
