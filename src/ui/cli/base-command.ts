/** The base of all commands: global flags, access to clusters, and error reports. */

import { Command } from '@oclif/core/command';
import type { Input, ParserOutput } from '@oclif/core/interfaces';
import { usageError } from '../../base/errors/user-error.js';
import { beginExplicitTimeout } from '../../base/system/process-timeouts.js';
import { Progress } from '../../base/system/progress.js';
import { parseDuration, WAIT_MS_MAX } from '../../base/text/duration.js';
import type { Paint } from '../../base/text/paint.js';
import { visible } from '../../base/text/printable.js';
import { withoutPasswords } from '../../base/text/url-passwords.js';
import type { Backend } from '../../cluster/api/backend.js';
import { type Clusters, type ClusterUse, clusterOption } from '../../cluster/api/clusters.js';
import { ORIGIN_VARIABLE } from '../../cluster/api/environment.js';
import { changesKeysInUse, finishingAdvice } from '../../cluster/api/operation.js';
import type { WantedCluster } from '../../cluster/api/settings.js';
import {
  describeUnusable,
  PROJECT_FILE,
  type Project,
  unnamedClusterError,
} from '../../cluster/api/settings.js';
import { areAstray, findLeftVariables, type LeftVariables } from '../../cluster/settings/left-variables.js';
import { type CommandContext, processContext } from './command-context.js';
import { FoldedArguments } from './flags/folded-arguments.js';
import { givenFlags } from './flags/given-flags.js';
import { GLOBAL_FLAGS } from './flags/global-flags.js';
import { ignoredFlagWarnings } from './flags/ignored-flags.js';
import type { Usage } from './flags/usage-errors.js';
import { withLenientOptions } from './flags/value-flags.js';
import type { ChooseOutput } from './output-file.js';
import type { DescribedProject } from './project/project-keys.js';
import { whileSameCluster } from './same-cluster.js';
import { userDefaults } from './user-defaults.js';

/** Values of the global flags; undefined if neither the command line nor the environment sets them. */
export interface GlobalFlags {
  readonly cluster?: string | undefined;
  /** In milliseconds. */
  readonly timeout?: number | undefined;
}

interface QuestionOptions {
  readonly signal?: AbortSignal | undefined;
  /** The question is also asked in a script of the REPL, if that runs on a terminal. */
  readonly asksInScript?: boolean;
}

const EXIT_INCOMPLETE = 1;

export type Parsed = Record<string, unknown>;

export abstract class BaseCommand extends Command {
  static override enableJsonFlag = true;

  /** The command needs the whole screen or process, so the REPL does not offer it. */
  static needsProcess = false;

  static override baseFlags = GLOBAL_FLAGS;

  /** The process, unless the command runs in the REPL. */
  protected context: CommandContext = processContext;

  /** The names of the flags that the user typed for this command. Known after `parse`. */
  protected typedFlags: readonly string[] = [];

  /** The command changes no data and disturbs no node, so it may fall back on a cluster that the user might not mean. */
  protected isHarmless = false;

  /** What `env` or an enclosing `dev` had left in the environment when the command began. Known after `parse`. */
  protected left: LeftVariables | null = null;

  /** Those variables were meant for another folder, and the user should learn that the shell still has them. */
  protected warnsOfLeft = false;

  private described: Promise<DescribedProject> | undefined;

  private isJson: boolean | undefined;

  private endExplicitTimeout: (() => void) | undefined;

  private readonly uses = new Map<string, ClusterUse>();

  /** Finding the clusters can fail, so the end of a command does not do it for the first time. */
  private usedClusters: Clusters | undefined;

  /** The command line names the cluster, or the user has already been told why it is not that of the project. */
  private isChoiceClear = false;

  /** Runs the command in another context than its own process. Returns what `--json` would print. */
  async runWithin(context: CommandContext): Promise<unknown> {
    this.context = context;
    try {
      await this.init();
      const result = await this.run();
      if (result && this.jsonEnabled()) this.logJson(result);
      return result;
    } catch (error) {
      return await this.catch(error as Error);
    } finally {
      await this.finally(undefined);
    }
  }

  protected override async finally(_: Error | undefined): Promise<void> {
    this.endExplicitTimeout?.();
    this.endExplicitTimeout = undefined;
    this.showNotices();
    await this.endUses();
  }

  /** Lets the clusters rest that this command has woken, unless they have other users. */
  protected async endUses(): Promise<void> {
    for (const use of this.uses.values())
      await use.leave().catch((error: Error) => this.warning(error.message));
    this.uses.clear();
  }

  protected get clusters(): Clusters {
    this.usedClusters = this.context.clusters;
    return this.usedClusters;
  }

  protected get paint(): Paint {
    return this.context.paint;
  }

  /** The name of the chosen cluster: the flag overrides the environment, then come the project and the settings. */
  protected clusterName(flags: GlobalFlags): string {
    const name = flags.cluster ?? this.clusters.settings.value('cluster');
    const { unusableProject } = this.clusters.settings;
    if (!this.isChoiceClear) this.warnOfMiscasedFile();
    if (unusableProject !== null && flags.cluster === undefined && !this.isHarmless)
      throw unnamedClusterError(unusableProject, name);
    if (!this.isChoiceClear) this.warnOfUnusedProject(name);
    this.isChoiceClear = true;
    return name;
  }

  /** The project of the chosen cluster and the content of its file, in whichever folder the command runs. Null if there is none. */
  protected async project(flags: GlobalFlags): Promise<DescribedProject | null> {
    const name = this.clusterName(flags);
    const project = this.clusters.settings.projectOf(name);
    if (project?.problem !== 'missing') return project && this.describe(project);
    // The data of a deleted checkout must stay in reach.
    if (this.clusters.find(name) !== null)
      this.warning(`${visible(project.file)} is missing, so "${name}" keeps the settings that it has.`);
    return null;
  }

  /** For a start that the user has not asked for by `up`. Undefined if no file describes the cluster. */
  protected async wantedByFile(name: string): Promise<WantedCluster | undefined> {
    const { settings } = this.clusters;
    const project = settings.projectOf(name);
    if (project === null || project.problem === 'missing') return undefined;
    const { describeProject } = await import('./project/project-trust.js');
    const { wantedCluster } = await import('./wanted-cluster.js');
    return wantedCluster(await describeProject(project, settings), {}, {}, this.context);
  }

  /** Neither this command nor the programs that it starts see the variables of `left` afterwards. */
  protected dropLeftVariables(): void {
    for (const name of [ORIGIN_VARIABLE, ...Object.keys(this.left?.values ?? {})]) delete process.env[name];
  }

  /** Reads the file of the project, and warns of what it may not decide. */
  protected async describe(project: Project): Promise<DescribedProject> {
    const { describeLeftOut, describeProject } = await import('./project/project-trust.js');
    this.described ??= describeProject(project, this.clusters.settings).then((described) => {
      const warning = describeLeftOut(described);
      if (warning !== null) this.warning(warning);
      return described;
    });
    return this.described;
  }

  protected warnOfMiscasedFile(): void {
    const file = this.clusters.settings.findMiscasedFile();
    if (file !== null)
      this.warning(
        `${visible(file)} is not used, because letter case matters. Rename it to ${PROJECT_FILE}.`,
      );
  }

  private warnOfUnusedProject(chosen: string): void {
    const { clusters } = this;
    const { project, unusableProject } = clusters.settings;
    if (this.warnsOfLeft && chosen !== this.left?.cluster)
      this.warning(
        `The variables of this shell lead to the cluster "${visible(this.left?.cluster ?? '')}".\nThis command ignores them, but other programs may not.\nTo replace them: eval "$(conclave env)"`,
      );
    // Under `run` and `explore`, the temporary cluster is the one that is meant.
    if (chosen === (project ?? unusableProject)?.cluster || clusters.isTemporary(chosen)) return;
    if (unusableProject !== null)
      this.warning(`${describeUnusable(unusableProject)} This command uses the cluster "${chosen}".`);
    if (project !== null)
      this.warning(
        `CONCLAVE_CLUSTER overrides ${visible(project.file)}, so this command uses the cluster "${chosen}". To use that of the project: unset CONCLAVE_CLUSTER`,
      );
  }

  /** The chosen cluster. Throws if it does not exist, and lists those that do. */
  protected backend(flags: GlobalFlags): Backend {
    return this.clusters.open(this.clusterName(flags));
  }

  /** The chosen cluster, for work on its data. */
  protected async wokenBackend(flags: GlobalFlags): Promise<Backend> {
    const name = this.clusterName(flags);
    if (this.context.wokenBackend?.name === name) return this.context.wokenBackend;
    await this.wake(name, flags);
    return this.backend(flags);
  }

  /** Starts a cluster that rests after `dev`, and keeps it from resting until this command ends. */
  protected async wake(name: string, flags: GlobalFlags): Promise<void> {
    if (this.uses.has(name)) return;
    const progress = this.progress();
    const onProgress = (): void => progress.update(`Starting "${name}" …`);
    const options = { timeoutMs: this.timeoutMs(flags), isPatient: flags.timeout === undefined, onProgress };
    const wanted = () => this.wantedByFile(name);
    const use = await this.clusters.wake(name, options, wanted).finally(() => progress.clear());
    if (use !== null) this.uses.set(name, use);
    this.showNotices();
  }

  /** Also with `--json`. Every command ends with this, so only one that goes on after a start needs to call it. */
  protected showNotices(): void {
    for (const text of this.usedClusters?.takeNotices() ?? []) this.context.writeMessage(text);
  }

  /** Keeps the user from taking a part of the data for all of it. */
  protected warnOfMissingKeys(backend: Backend, isMeant = changesKeysInUse): void {
    const { name, operations } = backend;
    for (const operation of operations.filter(isMeant)) {
      this.warning(
        `The ${operation.kind} in "${name}" is still running or did not finish, so keys may be missing.\n${visible(finishingAdvice(operation))}\nTo keep the keys as they are: conclave doctor --abandon${clusterOption(backend)}`,
      );
    }
  }

  /** For a command that writes keys over connections of its own, and so cannot follow SELECT in the REPL. */
  protected requireFirstDatabase(): void {
    const { database } = this.context;
    if (database === 0) return;
    const message = `"${this.id}" works only on database 0, but database ${database} is selected.`;
    throw usageError('NOT_HERE', message, 'Run SELECT 0 first.');
  }

  /** A timeout of months means no limit, so it becomes the longest that a timer can wait. */
  protected timeoutMs(flags: GlobalFlags): number {
    return Math.min(flags.timeout ?? parseDuration(this.clusters.settings.value('timeout')), WAIT_MS_MAX);
  }

  /** Whether a person has typed the command at the prompt of the REPL or the dashboard, and can answer there. */
  protected get asksAtPrompt(): boolean {
    return this.context.confirm !== undefined && !this.jsonEnabled();
  }

  /**
   * Asks wherever the command was typed: at a prompt, or in a shell. Throws NOT_CONFIRMED unless the answer is yes, and
   * CONFIRMATION_NEEDED, which names `--yes`, in a script, in a pipe and with `--json`.
   */
  protected async confirm(question: string, { asksInScript, signal }: QuestionOptions = {}): Promise<void> {
    if (this.asksAtPrompt) return this.context.confirm?.(question);
    const { confirm } = await import('../terminal/confirm.js');
    const isQuiet = this.jsonEnabled() || !(this.context.ownsTerminal || asksInScript);
    await confirm(question, '--yes', isQuiet, process, signal);
  }

  /** Only a prompt asks before it replaces a file. A terminal does not show that anybody is there to answer. */
  protected outputs({ yes }: { readonly yes: boolean }): ChooseOutput {
    return async (name, kind) => {
      const { OutputFile } = await import('./output-file.js');
      return OutputFile.choose(name, kind, {
        confirm: this.asksAtPrompt ? (question) => this.confirm(question) : undefined,
        isConfirmed: yes,
        writeMessage: (text) => this.remark(text),
      });
    };
  }

  /** Whether a person reads the output. Only then may it be shortened unasked, since a program would take a part for the whole. */
  protected get isReadByPerson(): boolean {
    return this.context.showsTables && !this.jsonEnabled();
  }

  /** How many items to list: as many as the user has asked for, or else `forPerson` on a terminal, and all in a pipe or with `--json`. */
  protected listLimit(asked: number | undefined, forPerson: number): number {
    return asked ?? (this.isReadByPerson ? forPerson : Number.POSITIVE_INFINITY);
  }

  /** For a list that is incomplete although the user has set no limit. A program learns that from the exit code. */
  protected warnOfCut(sentence: string): void {
    this.warning(sentence);
    if (!this.isReadByPerson) this.context.setExitCode(EXIT_INCOMPLETE);
  }

  /** Prints text for people; prints nothing with `--json`. */
  protected print(text: string): void {
    if (!this.jsonEnabled()) this.context.write(text);
  }

  /** Writes a remark to standard error; writes nothing with `--json`. */
  protected remark(text: string): void {
    if (!this.jsonEnabled()) this.context.writeMessage(text);
  }

  /** Writes to standard error, also with `--json`, where the result alone would mislead. */
  protected warning(sentence: string): void {
    this.context.writeMessage(`Warning: ${sentence}\n`);
  }

  /**
   * A progress line that is updated in place; shows nothing with `--json`. `lineMs`: how often to write a line if there is no
   * terminal; by default never.
   */
  protected progress(lineMs?: number): Progress {
    return new Progress(this.jsonEnabled() ? null : this.context.progressStream, lineMs);
  }

  /** Runs endless work, such as following a log. The exit code depends on the signal that ends it. */
  protected async follow(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
    await this.context.interruptible(work);
    const { interruption } = this.context;
    if (interruption !== null) this.context.setExitCode(interruption.exitCode);
  }

  /** Like `follow`, for work that is tied to one cluster. Throws if another cluster takes its name. */
  protected followCluster(backend: Backend, work: (signal: AbortSignal) => Promise<void>): Promise<void> {
    return this.follow((signal) => whileSameCluster(this.clusters, backend, signal, work));
  }

  override async init(): Promise<void> {
    userDefaults.remove();
    await super.init();
    if (this.context.ownsTerminal && this.argv.some((word) => word.includes('\uFFFD'))) {
      const { checkArgumentBytes } = await import('./flags/argument-bytes.js');
      checkArgumentBytes(this.argv);
    }
    if (this.argv.some((word) => word.startsWith('--') && word.includes('='))) {
      const { checkSwitches } = await import('./flags/usage-errors.js');
      checkSwitches(this.usage(), this.switches());
    }
  }

  protected override async parse<F extends Parsed, B extends Parsed, A extends Parsed>(
    command: Input<F, B, A>,
    argv: string[] = this.argv,
  ): Promise<ParserOutput<F, B, A>> {
    this.left ??= findLeftVariables(process.env, () => this.clusters);
    this.warnsOfLeft = this.left !== null && areAstray(this.left, process.env, this.clusters);
    if (this.warnsOfLeft) this.dropLeftVariables();
    // A copy lacks the static fields that the command inherits.
    const { baseFlags, enableJsonFlag } = command;
    const lenient = { ...command, baseFlags, enableJsonFlag, flags: withLenientOptions(command.flags ?? {}) };
    const folded = new FoldedArguments(argv);
    const parsed = await super.parse(lenient as Input<F, B, A>, folded.argv);
    this.argv = argv;
    for (const values of [parsed.args, parsed.flags]) folded.unfold(values);
    const { args, flags, raw } = parsed;
    if (flags.timeout !== undefined) this.endExplicitTimeout ??= beginExplicitTimeout();
    this.isChoiceClear = 'cluster' in givenFlags(flags, raw);
    const { presetFlags = [] } = this.context;
    this.typedFlags = Object.keys(givenFlags(flags, raw)).filter(
      (name) => !presetFlags.includes(`--${name}`),
    );
    const clusters = (): Clusters => this.clusters;
    for (const sentence of await ignoredFlagWarnings(command.flags ?? {}, this.typedFlags, {
      args,
      flags,
      clusters,
    }))
      this.warning(sentence);
    return parsed;
  }

  /** oclif looks through the environment each time, which takes longer than printing a line. */
  override jsonEnabled(): boolean {
    this.isJson ??= super.jsonEnabled();
    return this.isJson;
  }

  override logJson(json: unknown): void {
    this.context.writeJson(json);
  }

  override async catch(error: Error): Promise<void> {
    // --help and --version end a command by throwing this error.
    if ('code' in error && error.code === 'EEXIT') throw error;
    // Loaded only here, because successful commands do not need them.
    const { describeError, formatReport, reportToJson } = await import('./error-report.js');
    const { improveUsageError } = await import('./flags/usage-errors.js');
    const { withFamiliarHint } = await import('./familiar-command.js');
    const report = describeError(
      withFamiliarHint(improveUsageError(error, this.usage()), this.id ?? '', this.argv),
      this.argv,
    );
    const interruption = report.code === 'INTERRUPTED' ? this.context.interruption : null;
    this.context.setExitCode(interruption?.exitCode ?? report.exitCode);
    if (interruption?.isSilent === true) return;
    if (this.jsonEnabled()) this.logJson(reportToJson(report));
    else {
      const { paintMessage } = this.context;
      this.context.writeMessage(formatReport(report, (text) => paintMessage('red', text)));
    }
    if (process.env.DEBUG) this.context.writeMessage(`${withoutPasswords(error.stack ?? '', this.argv)}\n`);
  }

  /** The names of all boolean flags. */
  private switches(): readonly string[] {
    const flags = Object.entries({ ...this.ctor.baseFlags, ...this.ctor.flags });
    return ['json', 'help', ...flags.filter(([, { type }]) => type === 'boolean').map(([name]) => name)];
  }

  private usage(): Usage {
    const flags = { ...this.ctor.baseFlags, ...this.ctor.flags, json: {}, help: {} };
    return { argv: this.argv, flags, arguments: this.ctor.args };
  }
}
