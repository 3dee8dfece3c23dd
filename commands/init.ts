/** `conclave init`. */

import { existsSync, realpathSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { systemErrorCode, UserError } from '../src/base/errors/user-error.js';
import { writeFailure } from '../src/base/input/user-file.js';
import { listed } from '../src/base/text/count.js';
import { visible } from '../src/base/text/printable.js';
import { TRUST_VARIABLES } from '../src/cluster/api/environment.js';
import { PROJECT_FILE, type Project, readSwitch } from '../src/cluster/api/settings.js';
import { FILE_BYTES_MAX, INIT_REACH } from '../src/cluster/discovery/limits.js';
import type { Survey } from '../src/cluster/discovery/survey.js';
import { isClusterChosen } from '../src/cluster/settings/left-variables.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { WITHOUT_CLUSTER } from '../src/ui/cli/flags/ignored-flags.js';
import { formatObstacles } from '../src/ui/cli/init/obstacle-text.js';
import type { DescribedFinding } from '../src/ui/cli/init/survey-text.js';
import { SCHEMA_FILE } from '../src/ui/cli/project/project-keys.js';

/** The path of a global installation would be wrong for the rest of the team. */
const SCHEMA = `./node_modules/conclave/${SCHEMA_FILE}`;

export default class Init extends BaseCommand {
  static override summary = 'Give each checkout of a project its own cluster.';
  static override description =
    `Writes a short config file, ${PROJECT_FILE}, into the working directory. Its keys are the flags of "conclave up". In this folder and below it, commands then use a cluster that belongs to the folder. Commit the file, so that every clone and worktree gets one.

Looks for the variables that hold the address, host, port or password of a local Redis, and writes them into "env" with their database numbers and options. Local means this machine, or a name without a dot, such as a Compose service. If the project uses Redis Cluster, the file gets shards, and the variable with the seed nodes gets their list. Of several servers, it takes one and leaves the others alone. It reads .env files, their examples and Compose files of up to ${FILE_BYTES_MAX / 1024} KiB, at most ${INIT_REACH.depthMax} folders deep. It also takes variables of tests and lines that are commented out, and guesses the name of a port that a host lacks; these are marked. It copies no password, and changes no other file.

Exits with code 1 if the file exists. It then leaves the file as it is, and prints what is missing in it.`;
  static override examples = ['<%= config.bin %> init'];

  /** The REPL has already chosen its cluster. */
  static override needsProcess = true;

  static override flags = WITHOUT_CLUSTER;

  async run(): Promise<{
    readonly file: string;
    readonly variables: readonly DescribedFinding[];
    readonly obstacles: Survey['obstacles'];
  }> {
    await this.parse(Init);
    this.warnOfMiscasedFile();
    const outer = this.clusters.settings.project;
    const file = resolve(PROJECT_FILE);
    const folder = realpathSync.native('.');
    // The parsers are large, and help needs none of them.
    const { surveyProject } = await import('../src/cluster/discovery/survey.js');
    const { formatNextStep } = await import('../src/ui/cli/init/next-step.js');
    const { additionsOf, CLUSTER_LAYOUT } = await import('../src/cluster/discovery/additions.js');
    const { describeFinding, formatNeededTrust, formatSurvey, suggestsPort } = await import(
      '../src/ui/cli/init/survey-text.js'
    );
    const survey = surveyProject(folder);
    for (const problem of survey.problems) this.warning(visible(problem));
    this.print(formatSurvey(survey));
    if (survey.obstacles.length > 0 && readSwitch(this.clusters.settings, 'dev-notes') === 'on')
      this.remark(formatObstacles(survey.obstacles));
    const additions = additionsOf(survey);
    const nextStep = formatNextStep(
      folder,
      [...Object.keys(additions.env ?? {}), ...(additions.tls ? TRUST_VARIABLES : [])],
      this.paint,
      suggestsPort(survey),
    );
    const content = {
      ...(existsSync(SCHEMA) && { $schema: SCHEMA }),
      nodes: 3,
      ...(survey.cluster !== null && CLUSTER_LAYOUT),
      data: [],
      ...additions,
    };
    try {
      writeFileSync(file, `${JSON.stringify(content, null, 2)}\n`, { flag: 'wx' });
    } catch (error) {
      if (systemErrorCode(error) === 'EEXIST') {
        this.print(`${nextStep}\n`);
        this.warnOfOverride(folder);
        const advice = await adviceOnExisting(survey, { file, folder });
        throw new UserError('FILE_EXISTS', `${file} already exists. Nothing was done.`, advice);
      }
      const { code, message } = writeFailure(error, file);
      throw new UserError(code, message, 'Run the command in a folder that you can write to.');
    }
    if (outer !== null)
      this.warning(`In this folder, ${visible(outer.file)} and its cluster no longer apply.`);
    this.print(
      `Wrote ${PROJECT_FILE}. Commit it, and each checkout gets a cluster of its own.\n${formatNeededTrust(folder, additions)}\n${nextStep}`,
    );
    this.warnOfOverride(folder);
    return { file, variables: survey.findings.map(describeFinding), obstacles: survey.obstacles };
  }

  /** What `env` has left in the shell before the project began does not count in it. */
  private warnOfOverride(folder: string): void {
    const named = process.env.CONCLAVE_CLUSTER;
    const { project, unusableProject } = this.clusters.settings;
    const known = project ?? unusableProject;
    if (
      !named ||
      (known?.folder === folder ? known.cluster === named : !isClusterChosen(process.env, this.left))
    )
      return;
    this.warning(
      `CONCLAVE_CLUSTER overrides the project, so commands in this shell use\nthe cluster "${visible(named)}". To use that of the project: unset CONCLAVE_CLUSTER`,
    );
  }
}

async function adviceOnExisting(survey: Survey, place: Pick<Project, 'file' | 'folder'>): Promise<string> {
  const { readProject } = await import('../src/ui/cli/project/read-project.js');
  const { additionsOf, mergingEntries } = await import('../src/cluster/discovery/additions.js');
  const { formatNeededTrust } = await import('../src/ui/cli/init/survey-text.js');
  try {
    const present = await readProject({ ...place, cluster: '' });
    const missing = additionsOf(survey, present);
    const merging = mergingEntries(survey, present.env);
    const steps = [
      survey.cluster !== null &&
        present.settings.standalone === true &&
        'Remove "standalone", with which a client for Redis Cluster cannot connect.',
      merging.length > 0 &&
        `Remove ${listed(merging)} from "env", so that two Redis servers do not share the cluster.`,
      Object.keys(missing).length > 0 &&
        `Add what is missing in it:\n${JSON.stringify(missing, null, 2)}\n${formatNeededTrust(place.folder, missing)}`.trimEnd(),
    ].filter((step) => step !== false);
    return steps.join('\n') || 'Nothing is missing in it. To see its settings: conclave config list';
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return `Correct it, and run this again to see what is missing: ${error.message}`;
  }
}
