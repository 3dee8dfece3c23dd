/** `conclave dash`. */
import { constants } from 'node:os';
import { boolean } from '@oclif/core/flags';
import { attempt, UserError } from '../src/base/errors/user-error.js';
import { readSeparator, readSwitch } from '../src/cluster/api/settings.js';
import { BaseCommand, type GlobalFlags } from '../src/ui/cli/base-command.js';
import { commandTableOf } from '../src/ui/cli/command-table.js';
import { ignoredGlobals, withAny } from '../src/ui/cli/flags/ignored-flags.js';
import type { LiveClusters } from '../src/ui/dashboard/live/live-clusters.js';

export default class Dash extends BaseCommand {
  static override summary = 'Watch and control a cluster live.';
  static override description =
    `Shows the leader, the log of every node, the network between them, locks, a tree of keys with their values, the commands and clients of your application, and events as they happen. Type a command, such as "put user:1001 kim", and watch the cluster carry it out. Single keys kill, pause, start and stop nodes, and split the network; press ? for the full list. The cluster keeps running when you quit.

A cluster with shards opens on a grid of shards by nodes; Enter opens a shard. Press @ to switch to another cluster.

In a pipe, prints one event per line; with --json, as JSON.`;
  static override examples = [
    '<%= config.bin %> dash',
    '<%= config.bin %> dash --readonly',
    '<%= config.bin %> dash --json | jq -r .text',
  ];

  static override needsProcess = true;

  static override flags = {
    ...ignoredGlobals({
      timeout: [['it limits only the actions that you start in the dashboard.', withAny('readonly', 'json')]],
    }),
    readonly: boolean({ char: 'r', description: 'Disable the keys that change the cluster.' }),
  };

  async run(): Promise<undefined> {
    const { flags } = await this.parse(Dash);
    this.isHarmless = flags.readonly || this.jsonEnabled() || !process.stdout.isTTY;
    if (!this.isHarmless && !(await this.offerToStart(flags))) return undefined;
    const backend = await this.wokenBackend(flags);
    const { isTerminal, printDashboard } = await import('../src/ui/dashboard/plain/print-dashboard.js');
    if (this.jsonEnabled() || !isTerminal(process)) {
      const { LiveSource } = await import('../src/ui/dashboard/live/live-source.js');
      const source = new LiveSource(backend, () => this.clusters.open(backend.name));
      await this.follow((signal) =>
        printDashboard(source, { asJson: this.jsonEnabled(), write: this.context.write, signal }),
      );
      return undefined;
    }
    const [{ openDashboard }, clusters] = await Promise.all([
      import('../src/ui/dashboard/open-dashboard.js'),
      this.liveClusters(flags, flags.readonly),
    ]);
    const isPretty = readSwitch(this.clusters.settings, 'pretty') === 'on';
    const separator = readSeparator(this.clusters.settings);
    const first = await clusters.open(backend.name, true);
    // From here on, only the cluster that is shown is kept running.
    await this.endUses();
    let shown = backend.name;
    const onSwitch = (name: string): void => {
      shown = name;
    };
    const endedBy = await this.context.interruptible((signal) =>
      openDashboard({ ...first, clusters, onSwitch, isPretty, separator, signal }),
    );
    if (endedBy === null) this.print(this.closingText(shown, clusters.used.has(shown)));
    else this.context.setExitCode(128 + constants.signals[endedBy]);
    for (const { message } of await clusters.finish()) this.warning(message);
    return undefined;
  }

  private closingText(name: string, needsUsers: boolean): string {
    const start = `Closed the dashboard; cluster "${name}"`;
    if (attempt(() => this.clusters.find(name) === null)) return `${start} was deleted.\n`;
    const state = needsUsers ? 'runs only while it has other users' : 'stays as you left it';
    const option = name === this.clusters.settings.value('cluster') ? '' : ` -c ${name}`;
    return `${start} ${state}.\nCheck it with: conclave status${option}\n`;
  }

  /** Asks whether to start a cluster that does not exist. False if `up` has failed, which reports its own error. */
  private async offerToStart(flags: GlobalFlags): Promise<boolean> {
    const name = this.clusterName(flags);
    if (this.clusters.find(name) !== null) return true;
    try {
      await this.confirm(`The cluster "${name}" does not exist. Start it now?`);
    } catch (error) {
      // Without a yes, the usual error about a missing cluster follows.
      if (error instanceof UserError) return true;
      throw error;
    }
    const timeout = flags.timeout === undefined ? [] : ['--timeout', `${flags.timeout}ms`];
    return (
      (await commandTableOf(this.config).run('up', ['--cluster', name, ...timeout], this.context)) !==
      undefined
    );
  }

  private async liveClusters(flags: GlobalFlags, isReadonly: boolean): Promise<LiveClusters> {
    const [{ LiveClusters }, panel] = await Promise.all([
      import('../src/ui/dashboard/live/live-clusters.js'),
      isReadonly ? null : import('../src/ui/repl/panel-session.js'),
    ]);
    const { clusters } = this;
    const timeoutMs = this.timeoutMs(flags);
    const session = {
      table: commandTableOf(this.config),
      clusters,
      timeoutMs,
      timeout: flags.timeout ?? null,
    };
    return new LiveClusters(clusters, {
      timeoutMs,
      isPatient: flags.timeout === undefined,
      wanted: (name) => this.wantedByFile(name),
      openSession:
        panel && ((cluster, wake) => panel.openPanelSession({ ...session, cluster, wake, canSwitch: true })),
    });
  }
}
