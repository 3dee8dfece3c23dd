/** `conclave trust`. */
import { boolean } from '@oclif/core/flags';
import { usageError } from '../src/base/errors/user-error.js';
import { formatJson, toPrintableText } from '../src/base/text/printable.js';
import { fileClaim, PROJECT_FILE } from '../src/cluster/api/settings.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { WITHOUT_CLUSTER, yesFlag } from '../src/ui/cli/flags/ignored-flags.js';
import { type Claim, claimsOf } from '../src/ui/cli/project/project-trust.js';
import { readProject } from '../src/ui/cli/project/read-project.js';

interface TrustResult {
  readonly file: string;
  readonly trusted: readonly Pick<Claim, 'name' | 'value'>[];
}

export default class Trust extends BaseCommand {
  static override summary = 'Allow the settings of a config file that need your approval.';
  static override description =
    `${PROJECT_FILE} comes with a clone. Without trust, its "env" can only hand the cluster's address to variables with names such as JOBS_REDIS_URL or REDIS_HOST, its "bind" must be a loopback address, and a file of another user is not used at all.

This command shows the values that need trust, and asks. The answer holds in all worktrees of this clone. A value that changes needs trust again.`;
  static override examples = ['<%= config.bin %> trust', '<%= config.bin %> trust --revoke'];

  /** The REPL has already read its project. */
  static override needsProcess = true;

  static override flags = {
    ...WITHOUT_CLUSTER,
    revoke: boolean({ description: 'Take back all trust in this project.', exclusive: ['yes'] }),
    yes: yesFlag(),
  };

  async run(): Promise<TrustResult> {
    const { flags } = await this.parse(Trust);
    const { settings } = this.clusters;
    this.warnOfMiscasedFile();
    const { unusableProject } = settings;
    const project = settings.project ?? unusableProject;
    if (project === null || (unusableProject?.problem === 'missing' && !flags.revoke))
      throw usageError('NO_PROJECT', `There is no ${PROJECT_FILE} here.`, 'To write one: conclave init');
    const file = toPrintableText(project.file);
    if (flags.revoke) {
      this.print(
        settings.revokeTrust(project)
          ? `Took back the trust in ${file}. An endpoint that it has opened closes at the next "conclave up" or "conclave dev".\n`
          : `Nothing in ${file} was trusted.\n`,
      );
      return { file: project.file, trusted: [] };
    }
    const content = await readProject(project);
    const claims = claimsOf(project, content);
    const isForeign = unusableProject !== null;
    if (!isForeign && claims.every(({ text }) => settings.isTrusted(project, text))) {
      this.print(
        claims.length === 0
          ? `Nothing in ${file} needs trust.\n`
          : `Already trusted:\n${formatClaims(claims)}`,
      );
    } else {
      const owner = `${file} belongs to another user. It has these settings:\n${formatJson({ ...content.settings, env: content.env }, 2)}\n`;
      const asks = `${file} asks for more than a clone may decide:\n${formatClaims(claims)}`;
      this.context.writeMessage((isForeign ? owner : '') + (claims.length > 0 ? asks : ''));
      if (!flags.yes) await this.confirm('Trust this in all worktrees of this clone?');
      settings.trust(project, [
        ...claims.map(({ text }) => text),
        ...(isForeign ? [fileClaim(content.text)] : []),
      ]);
      this.print('Trusted until a value changes. To take it back: conclave trust --revoke\n');
    }
    return {
      file: project.file,
      trusted: claims.map(({ name, value }) => ({ name: name.replaceAll('"', ''), value })),
    };
  }
}

/** As JSON, a value cannot hide a part of itself or imitate another line. */
function formatClaims(claims: readonly Claim[]): string {
  const lines = claims.map(({ name, namedFile, passwordFile, value }) => {
    const password =
      passwordFile === undefined
        ? 'a generated password'
        : `the password in ${toPrintableText(passwordFile)}`;
    if (name === '"bind"') return `  Let other machines connect at ${value}, with ${password}.\n`;
    const risk =
      namedFile === undefined
        ? ''
        : `    As a path, this could lead to ${formatJson(namedFile)} in the clone.\n`;
    return `  Set ${name}=${formatJson(value)}${passwordFile === undefined ? '' : `, with ${password}`}\n${risk}`;
  });
  return lines.join('');
}
