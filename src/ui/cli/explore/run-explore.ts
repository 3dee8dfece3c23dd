/** Carries out `explore` and `run --explore`: progress goes to standard error, the report to standard output, and that of the command into files. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { systemErrorCode, usageError, withFileErrors } from '../../../base/errors/user-error.js';
import { checkWritable } from '../../../base/input/user-file.js';
import { writeTextFile } from '../../../base/output/write-text-file.js';
import { Supervisor } from '../../../base/process/supervisor.js';
import { Progress } from '../../../base/system/progress.js';
import { formatCount, listed } from '../../../base/text/count.js';
import { formatDuration } from '../../../base/text/duration.js';
import { formatJson, visible } from '../../../base/text/printable.js';
import { shellWord } from '../../../base/text/shell-word.js';
import {
  clusterWords,
  makeDatedFolder,
  repeatingCommand,
  type TrialSetup,
} from '../../../verify/chaos/trial.js';
import {
  type Exploration,
  hasFailed,
  type NamedTest,
  passes,
  testText,
} from '../../../verify/explore/exploration.js';
import { type ExploreEvent, type ExploreRequest, runExploration } from '../../../verify/explore/explorer.js';
import { entriesToAccept } from '../../../verify/explore/report/acceptance.js';
import {
  NOTHING_ACCEPTED,
  readAccepted,
  writeAccepted,
} from '../../../verify/explore/report/accepted-file.js';
import { filesChangedSince } from '../../../verify/explore/suite/changed-files.js';
import { ReusedCluster } from '../../../verify/explore/suite/reused-cluster.js';
import { type RunOrder, SuiteRun } from '../../../verify/explore/suite/suite-run.js';
import { runUndisturbed, type WatchedRun } from '../../../verify/explore/suite/undisturbed-run.js';
import type { CommandContext } from '../command-context.js';
import { formatIncident, formatMistake } from '../notes/incident-note.js';
import type { ChooseOutput, Replaced } from '../output-file.js';
import {
  eventText,
  formatExploration,
  halfDoneLines,
  incompleteText,
  undecidedLines,
  wholeReport,
} from './exploration-text.js';
import {
  ACCEPTED_FILE,
  choicesOf,
  defaultEffects,
  type ExploreFlags,
  type RunExploreFlags,
} from './explore-flags.js';
import { junitOf } from './junit.js';

type Setup = TrialSetup & { readonly context: CommandContext };

/** Without a terminal. */
const PROGRESS_LINE_MS = 10_000;

interface Options
  extends Omit<ExploreRequest, 'changedFiles' | 'folder' | 'hasChosenPort' | 'notify' | 'run' | 'signal'> {
  readonly output: string | undefined;
}

/** `conclave explore`. Resolves with the exit code. */
export async function exploreTests(
  setup: Setup,
  flags: ExploreFlags,
  asJson: boolean,
  chooseOutput: ChooseOutput,
): Promise<number> {
  const { context } = setup;
  const { accept: reason, accepted: file = ACCEPTED_FILE, junit } = flags;
  const mayBeMissing = flags.accepted === undefined || reason !== undefined;
  const readFile = (): typeof NOTHING_ACCEPTED =>
    mayBeMissing && !existsSync(file) ? NOTHING_ACCEPTED : readAccepted(file);
  const { causes } = readFile();
  if (reason !== undefined) checkWritable(file);
  if (junit !== undefined) checkWritable(junit);
  if (junit !== undefined && resolve(junit) === resolve(file))
    throw usageError('USAGE', '--junit would overwrite the accepted findings.', 'Choose another file.');
  const report = junit === undefined ? null : await chooseOutput(junit, 'a JUnit report');
  const found = await explore(setup, {
    ...choicesOf(flags),
    effects: flags.effects ?? defaultEffects(),
    tests: flags.test ?? null,
    isInOrder: flags['in-order'] === true,
    only: flags.repeat?.only ?? null,
    onlyOverlap: flags.repeat?.onlyOverlap ?? null,
    isExhaustive: flags.exhaustive === true,
    accepted: causes,
    acceptsAll: reason !== undefined,
    usesAdapters: flags.adapters !== false,
    keepsGoing: flags['keep-going'] === true,
    output: flags.output,
    repeatLine: (tests, fault, isInOrder) =>
      repeatLine(setup, { ...flags, 'in-order': isInOrder }, tests, fault),
  });
  const isStrict = flags.strict === true;
  // The result names the file that the report replaces, and is printed even if the report cannot be written.
  try {
    await report?.write(junitOf(found, isStrict, flags.atomic));
  } finally {
    await print(setup, found, asJson, flags.errors === true, report?.replaced);
  }
  if (found.stoppedBy !== null) return context.interruption?.exitCode ?? 1;
  const { findings, halfDone, isComplete, undecided } = found;
  const added = reason === undefined ? [] : entriesToAccept(found, reason);
  if (added.length === 0) return passes(found, isStrict, flags.atomic) ? 0 : 1;
  // Its authors may have edited the file during the exploration.
  await writeAccepted(file, readFile(), added);
  const others = Object.entries({ 'undecided cause': undecided, 'half-done call': halfDone }).flatMap(
    ([noun, { length }]) => (length === 0 ? [] : formatCount(length, noun)),
  );
  context.writeMessage(`Accepted ${listed([formatCount(findings.length, 'finding'), ...others])} in ${visible(file)}.
`);
  return isStrict && !isComplete ? 1 : 0;
}

/** `conclave run --explore`, whose verdict follows from the exit codes of the command. Resolves with the exit code. */
export async function exploreWhole(setup: Setup, flags: RunExploreFlags, asJson: boolean): Promise<number> {
  const found = await explore(setup, {
    ...choicesOf(flags),
    tests: null,
    isInOrder: false,
    only: null,
    onlyOverlap: null,
    isExhaustive: true,
    accepted: [],
    acceptsAll: false,
    usesAdapters: false,
    keepsGoing: false,
    output: flags.output,
    repeatLine: (_, fault) => repeatingCommand(setup, `--fault ${shellWord(fault)}`),
  });
  const isTwice =
    flags['fail-on-applied-twice'] && found.runs.some(({ appliedTwice }) => appliedTwice === 'yes');
  const isCut = found.stoppedBy !== null;
  const otherwise = isCut ? 'interrupted' : found.verdict === 'failed' ? 'passed' : found.verdict;
  const verdict = isTwice || found.runs.some(hasFailed) ? 'failed' : otherwise;
  await print(setup, { ...found, verdict }, asJson, true);
  return setup.context.interruption?.exitCode || (verdict === 'passed' || verdict === 'empty' ? 0 : 1);
}

const REPEATED =
  'Such a run is repeated on a new cluster. If that fails too, any failure in it is undecided.';

function explore(setup: Setup, options: Options): Promise<Exploration> {
  const { context } = setup;
  const folder = makeOutputFolder(options.output ?? null, context.clusters.files.folder);
  const supervisor = new Supervisor();
  const progress = new Progress(context.progressStream, PROGRESS_LINE_MS);
  const notify = (event: ExploreEvent): void => {
    if (event.type === 'baseline' || event.type === 'progress') progress.update(eventText(event));
    else {
      progress.clear();
      context.writeMessage(`${eventText(event)}\n`);
    }
  };
  return context.interruptible(async (signal) => {
    const cluster = new ReusedCluster(context.clusters, setup, signal);
    const program = { ...setup, supervisor, signal };
    let runs = 0;
    const writeNote = (text: string): void => {
      progress.clear();
      context.writeMessage(text);
    };
    const noted = new Set<string>();
    const runOnce = async (order: RunOrder): Promise<WatchedRun> => {
      const empty = await cluster.forRun((backend, variables) =>
        setup.notes?.beginRun(backend, variables, writeNote),
      );
      const suite = new SuiteRun(program, empty, order, join(folder, `${runs++}.log`));
      return cluster.watch(
        () => suite.run(),
        (incident) => {
          if (!noted.has(incident.cause)) writeNote(formatIncident(incident, REPEATED));
          noted.add(incident.cause);
        },
        (mistake) => {
          // Exploring kills programs, also within a handshake.
          if (mistake !== 'closed handshake' && !noted.has(mistake)) writeNote(formatMistake(mistake));
          noted.add(mistake);
        },
      );
    };
    const changedFiles: ExploreRequest['changedFiles'] = (sinceMs) =>
      filesChangedSince(process.cwd(), sinceMs, [folder, context.clusters.files.folder]);
    const hasChosenPort = setup.cluster.port !== undefined;
    try {
      context.writeMessage('Running the command twice without faults.\n');
      return await runExploration({
        ...options,
        changedFiles,
        folder,
        hasChosenPort,
        notify,
        run: (order) => runUndisturbed(order, runOnce),
        signal,
      });
    } finally {
      progress.clear();
      supervisor.dismiss();
      await cluster.close();
    }
  });
}

async function print(
  { context }: Setup,
  found: Exploration,
  asJson: boolean,
  listsErrors: boolean,
  replaced?: Replaced,
): Promise<void> {
  if (asJson) {
    for (const warning of found.warnings) context.writeMessage(`Warning: ${visible(warning)}\n`);
    for (const line of [...halfDoneLines(found), ...undecidedLines(found)]) context.writeMessage(`${line}\n`);
    if (!found.isComplete) context.writeMessage(`${incompleteText(found)}\n`);
    context.writeJson({ ...found, replaced });
  } else {
    context.writeMessage('\n');
    context.write(formatExploration(found, context.paint, listsErrors));
  }
  await writeTextFile(join(found.folder, 'report.txt'), wholeReport(found));
  await writeTextFile(join(found.folder, 'report.json'), `${formatJson(found, 2)}\n`);
}

function repeatLine(setup: Setup, flags: ExploreFlags, tests: readonly NamedTest[], fault: string): string {
  const words = clusterWords(setup);
  const isUsual = words.slice(0, 2).join(' ') === '--nodes 1 --engine raft';
  const isPlain = (name: string): boolean => visible(name) === name && !/^["-]|[\n\t]/.test(name);
  return [
    'conclave explore',
    ...(isUsual ? words.slice(2) : words),
    ...(flags.adapters === false ? ['--no-adapters'] : []),
    ...(flags['keep-going'] ? ['--keep-going'] : []),
    ...(flags['time-limit'] === undefined ? [] : ['--time-limit', formatDuration(flags['time-limit'])]),
    ...(flags['in-order'] ? ['--in-order'] : []),
    ...tests.map(testText).flatMap((name) => ['--test', shellWord(isPlain(name) ? name : formatJson(name))]),
    ...['--repeat', fault, '--', ...setup.command].map(shellWord),
  ].join(' ');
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
