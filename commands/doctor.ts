/** `conclave doctor`. */

import { boolean } from '@oclif/core/flags';
import type { Advice, Finding, SlowSyncs } from '../src/cluster/api/clusters.js';
import { copiesKeys } from '../src/cluster/api/operation.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { formatAdvice, formatFindings, formatSlowSyncs } from '../src/ui/cli/clusters/findings-text.js';
import { EXIT_REFUSED } from '../src/ui/cli/error-report.js';
import { ACCEPTS_YES, ignoredGlobals, without } from '../src/ui/cli/flags/ignored-flags.js';

export default class Doctor extends BaseCommand {
  static override summary = 'Diagnose and repair clusters.';
  static override description =
    `Checks all clusters for nodes that crashed, are paused or isolated, do not answer, or recently did not for a while; for orphaned processes, stale locks and process IDs, occupied ports, damaged files, leftover data, unfinished operations, and projects whose folder is gone. Logs and snapshots of stopped nodes are read, never changed. If a config file turns syncs off, writes wait for a slow disk, or etcd limits transactions or collections, a note says what helps; that is not counted as a problem.

Exits with code 1 if problems remain.`;
  static override examples = ['<%= config.bin %> doctor', '<%= config.bin %> doctor --fix'];

  static override flags = {
    ...ignoredGlobals({
      cluster: [['"doctor" examines all clusters, and --fix repairs all of them.', without('abandon')]],
      timeout: [['each examination has a time limit of its own.', without('abandon')]],
    }),
    fix: boolean({ description: 'Repair what can be repaired safely.' }),
    abandon: boolean({
      description:
        'Give up an unfinished move, restore, import, reset or load of data in the chosen cluster, which keeps the keys that it has.',
    }),
    ...ACCEPTS_YES,
  };

  async run(): Promise<{
    healthy: boolean;
    findings: readonly Finding[];
    slowSyncs?: readonly SlowSyncs[];
    advice?: readonly Advice[];
  }> {
    const { flags } = await this.parse(Doctor);
    if (flags.abandon) {
      const backend = this.backend(flags);
      for (const operation of backend.operations.filter(copiesKeys)) {
        await backend.markOperation(operation, 'ended', { timeoutMs: this.timeoutMs(flags) });
        this.remark(`Gave up the ${operation.kind} into "${backend.name}".\n`);
      }
    }
    const progress = this.progress();
    const findings = await this.clusters
      .examine(flags.fix === true, (text) => progress.update(text))
      .finally(() => progress.clear());
    const healthy = findings.every(({ fixed, isOver }) => fixed || isOver);
    this.print(formatFindings(findings, this.paint));
    const { findUnsyncedProjects } = await import('../src/ui/cli/project/unsynced-projects.js');
    const advice = [...(await findUnsyncedProjects(this.clusters)), ...(await this.clusters.findAdvice())];
    this.print(formatAdvice(advice));
    const slowSyncs = await this.clusters.findSlowSyncs();
    this.remark(formatSlowSyncs(slowSyncs));
    if (findings.length === 0 && process.stderr.isTTY)
      this.remark('If your application is slow, see its slowest commands: conclave exec SLOWLOG GET\n');
    if (!healthy) this.context.setExitCode(EXIT_REFUSED);
    return {
      healthy,
      findings,
      ...(slowSyncs.length > 0 && { slowSyncs }),
      ...(advice.length > 0 && { advice }),
    };
  }
}
