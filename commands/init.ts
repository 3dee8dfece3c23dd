/** `conclave init`. */
import { existsSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { systemErrorCode, UserError } from '../src/base/errors/user-error.js';
import { writeFailure } from '../src/base/input/user-file.js';
import { visible } from '../src/base/text/printable.js';
import { PROJECT_FILE } from '../src/cluster/api/settings.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { WITHOUT_CLUSTER } from '../src/ui/cli/flags/ignored-flags.js';
import { SCHEMA_FILE } from '../src/ui/cli/project/project-keys.js';

/** The path of a global installation would be wrong for the rest of the team. */
const SCHEMA = `./node_modules/conclave/${SCHEMA_FILE}`;

export default class Init extends BaseCommand {
  static override summary = 'Give each checkout of a project its own cluster.';
  static override description =
    `Writes a short ${PROJECT_FILE} into the working directory. Its keys are the flags of "conclave up". In this folder and below it, commands then use a cluster that belongs to the folder. Commit the file, so that every clone and worktree gets one.

Exits with code 1 if the file exists, and leaves it as it is.`;
  static override examples = ['<%= config.bin %> init'];

  /** The REPL has already chosen its cluster. */
  static override needsProcess = true;

  static override flags = WITHOUT_CLUSTER;

  async run(): Promise<{ readonly file: string }> {
    await this.parse(Init);
    const outer = this.clusters.settings.project;
    const file = resolve(PROJECT_FILE);
    const content = { ...(existsSync(SCHEMA) && { $schema: SCHEMA }), nodes: 3, standalone: true, data: [] };
    try {
      writeFileSync(file, `${JSON.stringify(content, null, 2)}\n`, { flag: 'wx' });
    } catch (error) {
      if (systemErrorCode(error) === 'EEXIST')
        throw new UserError(
          'FILE_EXISTS',
          `${file} already exists. Nothing was done.`,
          'Edit it, or see its settings: conclave config list',
        );
      const { code, message } = writeFailure(error, file);
      throw new UserError(code, message, 'Run the command in a folder that you can write to.');
    }
    if (outer !== null)
      this.warning(`In this folder, ${visible(outer.file)} and its cluster no longer apply.`);
    this.print(
      `Wrote ${PROJECT_FILE}. Commit it, and each checkout gets a cluster of its own.\n\nTry: ${this.paint('cyan', 'conclave dev -- npm start')}\n`,
    );
    return { file };
  }
}
