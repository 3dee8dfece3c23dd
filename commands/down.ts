/** `conclave down`. */

import { boolean } from '@oclif/core/flags';
import { closest } from '../src/base/errors/did-you-mean.js';
import { UserError, usageError } from '../src/base/errors/user-error.js';
import { type Backend, controlOf } from '../src/cluster/api/backend.js';
import type { DownResult } from '../src/cluster/api/control.js';
import { BaseCommand, type GlobalFlags } from '../src/ui/cli/base-command.js';
import { formatDownResult } from '../src/ui/cli/clusters/down-text.js';
import { describeError, EXIT_REFUSED, formatReport } from '../src/ui/cli/error-report.js';

interface DownFlags extends GlobalFlags {
  readonly wipe: boolean;
  readonly 'keep-files': boolean;
  readonly yes: boolean;
}

import { clusterOption } from '../src/cluster/api/clusters.js';
import { yesFlag } from '../src/ui/cli/flags/ignored-flags.js';

export default class Down extends BaseCommand {
  static override summary = 'Stop a cluster.';
  static override description =
    'Stops all nodes gracefully, and kills those that take too long. Keeps the data for the next "conclave up", unless the cluster is ephemeral or --wipe is given.';
  static override examples = [
    '<%= config.bin %> down',
    '<%= config.bin %> down --cluster big --wipe --yes',
    '<%= config.bin %> down --wipe --yes --if-exists',
    '<%= config.bin %> down --all',
  ];

  static override flags = {
    wipe: boolean({ description: 'Delete the cluster and all its data.' }),
    'keep-files': boolean({
      dependsOn: ['wipe'],
      description: 'With --wipe, move the files to the folder _set-aside instead of deleting them.',
    }),
    'if-exists': boolean({ description: 'Succeed even if there is no such cluster.' }),
    all: boolean({
      description:
        'Stop all clusters except attached ones, and ask before deleting any. Exits with code 1 if one fails.',
    }),
    yes: yesFlag('wipe', 'all'),
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Down);
    if (flags.all) return this.stopAll(flags);
    const fallback = this.clusters.settings.unusableProject && this.clusters.settings.value('cluster');
    this.isHarmless =
      fallback === null ||
      (!flags.wipe &&
        (await this.clusters.list()).every(({ ephemeral, name }) => !ephemeral || name !== fallback));
    const cluster = this.clusterName(flags);
    try {
      const backend = this.backend(flags);
      await this.confirmDeletion(flags.wipe ? [cluster] : [], flags);
      return await this.stop(backend, flags);
    } catch (error) {
      if (!isMissing(error)) throw error;
      if (!flags['if-exists']) {
        const meant = closest(cluster, this.clusters.names());
        const hint =
          meant === null ? 'Nothing was done. To succeed in this case, add --if-exists.' : error.hint;
        throw usageError(error.code, error.message, hint);
      }
      this.print(`There is no cluster "${cluster}". Nothing was done.\n`);
      return { cluster, nodes: [], wiped: false };
    }
  }

  private async stopAll(flags: DownFlags): Promise<unknown> {
    if (this.typedFlags.includes('cluster'))
      throw usageError('USAGE', '--all means every cluster.', 'Use either --all or --cluster.');
    const failed: object[] = [];
    const fail = (cluster: string, error: unknown): void => {
      // A temporary cluster can end by itself in the meantime.
      if (isMissing(error)) return;
      const report = describeError(error);
      failed.push({ cluster, code: report.code, message: report.message, hint: report.hint });
      this.remark(formatReport(report, (text) => this.context.paintMessage('red', text)));
      this.context.setExitCode(EXIT_REFUSED);
    };
    const chosen: Backend[] = [];
    const deleted: string[] = [];
    for (const { ephemeral, name } of await this.clusters.list()) {
      try {
        const backend = this.clusters.open(name);
        if (backend.isAttached) {
          this.warning(`"${name}" is attached, so it stays. To remove it: ${backend.removalCommand}`);
          continue;
        }
        chosen.push(backend);
        if (flags.wipe || ephemeral) deleted.push(name);
      } catch (error) {
        fail(name, error);
      }
    }
    await this.confirmDeletion(deleted, flags);
    const clusters: DownResult[] = [];
    for (const backend of chosen) {
      try {
        clusters.push(await this.stop(backend, flags));
      } catch (error) {
        fail(backend.name, error);
      }
    }
    if (clusters.length + failed.length === 0) this.print('There is no cluster to stop.\n');
    return { clusters, failed };
  }

  private async confirmDeletion(names: readonly string[], flags: DownFlags): Promise<void> {
    if (names.length === 0 || flags.yes) return;
    const [noun, whose] = names.length === 1 ? ['cluster', 'its'] : ['clusters', 'their'];
    const what = `${flags.wipe ? '' : 'the ephemeral '}${noun} "${names.join('", "')}"`;
    const data = flags['keep-files'] ? `move ${whose} data to the folder _set-aside` : `all ${whose} data`;
    await this.confirm(`Delete ${what} and ${data}?`);
  }

  private async stop(backend: Backend, flags: DownFlags): Promise<DownResult> {
    const wipe = flags['keep-files'] ? 'keep files' : flags.wipe === true;
    const result = await controlOf(backend).takeDown(wipe, { timeoutMs: this.timeoutMs(flags) });
    this.print(formatDownResult(result, clusterOption(backend)));
    return result;
  }
}

function isMissing(error: unknown): error is UserError {
  return error instanceof UserError && error.code === 'UNKNOWN_CLUSTER';
}
