/** `conclave env`. */
import { option } from '@oclif/core/flags';
import { clusterOption } from '../src/cluster/api/clusters.js';
import { environmentOf } from '../src/cluster/api/environment.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import {
  dotenvWarning,
  exportText,
  idleWarning,
  SHELLS,
  stoppedWarning,
} from '../src/ui/cli/env/shell-text.js';
import { ignored, ignoredGlobals, UNDER_JSON } from '../src/ui/cli/flags/ignored-flags.js';

export default class Env extends BaseCommand {
  static override summary = 'Print environment variables with the addresses of a cluster.';
  static override description =
    'Prints commands for your shell that set the variables of "conclave run": REDIS_URL, REDIS_HOST, REDIS_PORT and REDIS_PASSWORD for Redis clients (the endpoint if the cluster has one, else its first node), CONCLAVE_NODES with the addresses of all nodes, and CONCLAVE_CLUSTER and CONCLAVE_HOME for later conclave commands.';
  static override examples = [
    'eval "$(<%= config.bin %> env)"',
    '<%= config.bin %> env --shell fish | source',
    '<%= config.bin %> env --shell powershell | Out-String | Invoke-Expression',
    '<%= config.bin %> env --shell dotenv > .env.conclave',
    '<%= config.bin %> env --json | jq -r .REDIS_URL',
  ];

  static override flags = {
    ...ignoredGlobals({ timeout: [['this command does not wait for the cluster.']] }),
    shell: option({
      options: SHELLS,
      default: 'sh',
      description: 'Language of the commands; dotenv is for dotenv, Compose and node --env-file.',
      ...ignored(UNDER_JSON),
    })(),
  };

  protected override isHarmless = true;

  async run(): Promise<Readonly<Record<string, string>>> {
    const { flags } = await this.parse(Env);
    const backend = this.backend(flags);
    this.warnOfMissingKeys(backend);
    const variables = environmentOf(backend, this.clusters.files.folder);
    this.print(exportText(variables, flags.shell));
    if (flags.shell === 'dotenv') this.remark(dotenvWarning(variables));
    if (backend.stopsWhenIdle) this.remark(idleWarning(backend));
    if (backend.endpointPort !== null)
      this.remark(stoppedWarning(await backend.describe(), clusterOption(backend)));
    return variables;
  }
}
