/** `conclave env`. */
import { custom, option } from '@oclif/core/flags';
import { UserError, usageError } from '../src/base/errors/user-error.js';
import { isBeyondLoopback, parseBindAddress } from '../src/base/system/bind-address.js';
import { visible } from '../src/base/text/printable.js';
import type { Backend } from '../src/cluster/api/backend.js';
import { clusterOption, type UpRequest } from '../src/cluster/api/clusters.js';
import { environmentOf, withHost } from '../src/cluster/api/environment.js';
import { isClusterChosen, withOrigin } from '../src/cluster/settings/left-variables.js';
import { BaseCommand, type GlobalFlags } from '../src/ui/cli/base-command.js';
import {
  dotenvWarning,
  exportText,
  idleWarning,
  SHELLS,
  stoppedWarning,
} from '../src/ui/cli/env/shell-text.js';
import { ignored, ignoredGlobals, UNDER_JSON } from '../src/ui/cli/flags/ignored-flags.js';
import { reading } from '../src/ui/cli/flags/value-flags.js';
import type { DescribedProject } from '../src/ui/cli/project/project-keys.js';
import { wantedCluster } from '../src/ui/cli/wanted-cluster.js';

/** Without an endpoint, only the processes matter, so a node that hangs must not delay the command. */
const LOOK_MS = 100;

export default class Env extends BaseCommand {
  static override summary = 'Print environment variables with the addresses of a cluster.';
  static override description =
    'Prints commands for your shell that set the variables of "conclave run": REDIS_URL, REDIS_HOST, REDIS_PORT and REDIS_PASSWORD for Redis clients (the endpoint, or after --no-endpoint the first node), CONCLAVE_NODES with the addresses of all nodes, and CONCLAVE_CLUSTER, CONCLAVE_HOME and CONCLAVE_ENV for later conclave commands. In the folder of another project, those commands ignore the variables, and this command replaces them. If there is a password and the output goes to a file, it makes the file readable only by its owner.\n\nIn a project, it also sets the variables of "env" in conclave.config.json. Before the first start there, it reserves the address that the cluster will get.';
  static override examples = [
    'eval "$(<%= config.bin %> env)"',
    '<%= config.bin %> env --shell fish | source',
    '<%= config.bin %> env --shell powershell | Out-String | Invoke-Expression',
    '<%= config.bin %> env --shell dotenv > .env.conclave',
    '<%= config.bin %> env --shell dotenv --host host.docker.internal > .env.container',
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
    host: custom<string>({ parse: reading(parseHost) })({
      description:
        'Name or IP address by which a container knows this machine. It replaces the host of the endpoint.',
      helpValue: 'HOST',
    }),
  };

  protected override isHarmless = true;

  async run(): Promise<Readonly<Record<string, string>>> {
    const { flags } = await this.parse(Env);
    this.warnsOfLeft = false;
    const project = await this.readableProject(flags);
    const isNew =
      project !== null && project.settings.endpoint !== false && this.clusters.find(project.cluster) === null;
    const backend = isNew ? null : this.backend(flags);
    const address = isNew
      ? await this.clusters.reserve(await this.requestOf(project), project.folder)
      : this.backend(flags);
    if (flags.host !== undefined && address.endpointPort === null)
      throw usageError(
        'USAGE',
        '--host needs the endpoint, because the nodes listen only on loopback.',
        `Add it: conclave up --${backend?.sharding ? 'endpoint' : 'standalone'}${backend ? clusterOption(backend) : ''}`,
      );
    const seen = flags.host === undefined ? address : withHost(address, flags.host);
    const own = environmentOf(seen, this.clusters.files.folder, project?.env);
    const stale = Object.entries(this.left?.values ?? {}).filter(([name]) => !Object.hasOwn(own, name));
    // JSON and dotenv cannot remove a variable, so its origin must stay known.
    const kept = this.jsonEnabled() || flags.shell === 'dotenv' ? Object.fromEntries(stale) : {};
    const isChosen = !this.typedFlags.includes('cluster') && isClusterChosen(process.env, this.left);
    const variables = withOrigin(own, this.clusters, isChosen, kept);
    // This fails for processes that are too old, and must do so before any output.
    if (backend !== null) await this.warnOfState(backend, flags.host);
    if (address.password !== null && this.context.makeOutputPrivate?.())
      this.remark('The file has the password, so it is now readable only by its owner.\n');
    this.print(
      exportText(
        variables,
        flags.shell,
        stale.map(([name]) => name),
      ),
    );
    if (flags.shell === 'dotenv') this.remark(dotenvWarning(variables));
    if (backend === null)
      this.remark('The cluster does not exist yet. It gets this address when you run: conclave dev\n');
    if (!isNew && project !== null) await this.warnOfPendingChange(project);
    return variables;
  }

  /** A script may need the address while the file has a conflict, so an existing cluster does not depend on it. */
  private async readableProject(flags: GlobalFlags): Promise<DescribedProject | null> {
    try {
      return await this.project(flags);
    } catch (error) {
      if (!(error instanceof UserError) || this.clusters.find(this.clusterName(flags)) === null) throw error;
      this.warning(`The variables of the project are left out. ${visible(error.message)}`);
      return null;
    }
  }

  private async requestOf(project: DescribedProject): Promise<UpRequest> {
    const fromEnvironment = { 'password-file': process.env.CONCLAVE_PASSWORD_FILE || undefined };
    const wanted = await wantedCluster(project, fromEnvironment, {}, this.context);
    return { ...wanted, name: project.cluster, wait: true, rollback: true };
  }

  /** A file that no start could apply changes no address. */
  private async warnOfPendingChange(project: DescribedProject): Promise<void> {
    try {
      const { changesAddress, unapplied } = await this.clusters.plan(await this.requestOf(project));
      if (changesAddress || unapplied.some(({ key }) => key === 'bind'))
        this.warning(
          'The file has changed the address or the password, and the cluster has not followed yet. Run this command again after: conclave up',
        );
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
    }
  }

  private async warnOfState(backend: Backend, host: string | undefined): Promise<void> {
    this.warnOfMissingKeys(backend);
    if (backend.stopsWhenIdle) this.remark(idleWarning(backend));
    const dead = backend.stopsWhenIdle ? null : await backend.findDeadGateway?.();
    if (dead) this.warning(`${dead.message}\n${dead.hint}`);
    const hasEndpoint = backend.endpointPort !== null;
    if (backend.isAttached && !hasEndpoint) return;
    const status = await backend.describe(hasEndpoint ? undefined : LOOK_MS);
    const stopped = stoppedWarning(status, clusterOption(backend));
    if (stopped !== null) this.warning(stopped);
    if (host !== undefined && !isBeyondLoopback(status.endpoint?.bind))
      this.remark(
        'Warning: the endpoint listens only on loopback, which a container may not reach. See "bind" in: conclave up --help\n',
      );
  }
}

function parseHost(text: string): string {
  return /^[a-z\d][\w.-]*$/i.test(text) ? text : parseBindAddress(text);
}
