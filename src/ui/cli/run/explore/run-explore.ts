/** Carries out `run --explore`: progress goes to standard error, the report to standard output, and that of the command into files. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { systemErrorCode, usageError, withFileErrors } from '../../../../base/errors/user-error.js';
import { Supervisor } from '../../../../base/process/supervisor.js';
import { visible } from '../../../../base/text/printable.js';
import { makeDatedFolder, type TrialSetup } from '../trial.js';
import type { Exploration } from './exploration.js';
import { formatExploration } from './exploration-text.js';
import type { ExplorePlan } from './explore-flags.js';
import { Explorer } from './explorer.js';
import { ReusedCluster } from './reused-cluster.js';

const TAIL_BYTES = 4096;
const TAIL_LINES = 10;

/** Resolves with the exit code. */
export async function runExplore(setup: TrialSetup, plan: ExplorePlan, asJson: boolean): Promise<number> {
  const { context } = setup;
  const folder = makeOutputFolder(plan.parent, context.clusters.files.folder);
  const supervisor = new Supervisor();
  const exploration = await context.interruptible(async (signal) => {
    const detail = plan.reads || plan.commands !== null ? 'all' : 'writes';
    const cluster = new ReusedCluster(setup, detail, supervisor, signal);
    try {
      const say = (line: string): void => context.writeMessage(`${line}\n`);
      const found = await new Explorer(setup, plan, cluster, folder, say).explore();
      if (asJson) {
        for (const warning of found.warnings) say(`Warning: ${visible(warning)}`);
        context.writeJson(found);
      } else {
        say('');
        context.write(formatExploration(found, context.paint, failureOutputOf(found)));
      }
      return found;
    } finally {
      supervisor.dismiss();
      await cluster.close();
    }
  });
  const hasPassed = exploration.verdict === 'passed' || exploration.verdict === 'empty';
  return context.interruption?.exitCode || (hasPassed ? 0 : 1);
}

/** `chosen`: the value of --output. */
function makeOutputFolder(chosen: string | null, home: string): string {
  const parent = resolve(chosen ?? join(home, 'explorations'));
  if (chosen === null) return withFileErrors(parent, () => makeDatedFolder(parent));
  try {
    return makeDatedFolder(parent);
  } catch (error) {
    const code = systemErrorCode(error);
    if (code === null) throw error;
    throw usageError('USAGE', `Cannot make a folder in ${parent} (${code}).`, 'Choose another --output.');
  }
}

/** The last lines of a run that failed without faults. */
function failureOutputOf({ controlRun, firstRun }: Exploration): readonly string[] {
  const file = [firstRun, controlRun].find((run) => run !== null && run.exitCode !== 0)?.output;
  if (file === undefined) return [];
  const descriptor = withFileErrors(file, () => openSync(file, 'r'));
  try {
    const bytes = Buffer.alloc(TAIL_BYTES);
    const length = readSync(
      descriptor,
      bytes,
      0,
      TAIL_BYTES,
      Math.max(0, fstatSync(descriptor).size - TAIL_BYTES),
    );
    const lines = bytes.toString('utf8', 0, length).replaceAll('\t', '  ').split(/\r?\n/);
    return lines
      .filter((line) => line.trim() !== '')
      .slice(-TAIL_LINES)
      .map(visible);
  } finally {
    closeSync(descriptor);
  }
}
