/** `conclave demo`. */

import { constants } from 'node:os';
import { boolean, option } from '@oclif/core/flags';
import { shardingOf } from '../src/cluster/api/sharding.js';
import { TEMPOS } from '../src/contracts/settings/cluster-settings.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { settingFlag } from '../src/ui/cli/clusters/setting-flags.js';
import { commandTableOf } from '../src/ui/cli/command-table.js';
import {
  ignored,
  ignoredGlobals,
  ONLY_TEMPORARY,
  OWN_TIME_LIMITS,
  UNDER_JSON,
  withAny,
} from '../src/ui/cli/flags/ignored-flags.js';
import type { CommandLine } from '../src/ui/dashboard/command-line.js';
import type { Stage } from '../src/ui/learn/demo/stage.js';
import type { DemoPlan } from '../src/ui/learn/demo/stories/story-of.js';
import { glyphsFor } from '../src/ui/terminal/glyphs.js';

const AFTER_RING = 'Your turn: conclave ring show --nodes 5 --virtual-nodes 2\n';

export default class Demo extends BaseCommand {
  static override summary = 'Watch a cluster survive the loss of a node.';
  static override description =
    `On a terminal, opens the dashboard on a temporary three-node cluster, with a guided tour: put a key, kill the leader, get the key and look it up on the ring. Enter runs each suggested line, or you type your own. Type quit to leave.

With --engine paxos, two proposers then compete for one key: a lower ballot is refused, and a value is adopted. With --shards, the tour has five nodes: it kills the leader of the key's shard while other shards serve, and then adds a node.

With --ring, the tour explains consistent hashing and needs no cluster: follow a key to its owner, even out the shares with virtual nodes, and add or remove a node.

In a pipe or with --text, prints the same story with real events and measured times. The cluster is deleted afterwards.`;
  static override examples = [
    '<%= config.bin %> demo',
    '<%= config.bin %> demo --engine paxos',
    '<%= config.bin %> demo --shards 8',
    '<%= config.bin %> demo --ring',
    '<%= config.bin %> demo --readonly',
    '<%= config.bin %> demo --text',
    '<%= config.bin %> demo --json',
  ];

  static override needsProcess = true;

  static override flags = {
    ...ignoredGlobals({ cluster: [ONLY_TEMPORARY], timeout: [OWN_TIME_LIMITS] }),
    engine: settingFlag(
      'engine',
      'run',
      'Consensus engine: raft and etcd have to elect a new leader; paxos has no leader to lose.',
    ),
    shards: settingFlag('shards'),
    ring: boolean({
      description: 'Tour the consistent-hash ring, without a cluster.',
      exclusive: ['engine', 'shards', 'tempo'],
    }),
    tempo: option({
      options: TEMPOS,
      description:
        'slow delays every message between nodes by half a second, so that you can watch them. The guided tour is slow by default, the story is not.',
    })(),
    text: boolean({
      description: 'Print the story on a terminal too; any key continues, q quits.',
      ...ignored(UNDER_JSON),
    }),
    readonly: boolean({
      char: 'r',
      description:
        'Disable the keys that change the cluster; the tour shows commands for another terminal instead.',
      ...ignored(['only the guided tour of a cluster has keys to disable.', withAny('ring', 'text', 'json')]),
    }),
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Demo);
    const { isTerminal } = await import('../src/ui/dashboard/plain/print-dashboard.js');
    const isGuided = !this.jsonEnabled() && !flags.text && isTerminal(process);
    if (flags.ring) return isGuided ? this.guideRing() : this.printRingStory();
    const engine = flags.engine ?? this.clusters.settings.value('engine');
    const { shards, tempo } = flags;
    const sharding = shardingOf({ shards }, { engine });
    if (isGuided) {
      await this.context.interruptible((signal) =>
        this.guide({ engine, sharding, tempo: tempo ?? 'slow' }, flags.readonly, signal),
      );
      return undefined;
    }
    return this.printStory({ engine, sharding, tempo: tempo ?? 'normal' });
  }

  private async guide(plan: DemoPlan, isReadonly: boolean, signal: AbortSignal): Promise<void> {
    const { runTour } = await import('../src/ui/learn/demo/run-tour.js');
    const endedBy = await runTour(
      this.clusters,
      plan,
      isReadonly ? null : this.openSession.bind(this),
      signal,
    );
    if (endedBy === null) this.print('The demo cluster was deleted. Your turn: conclave up\n');
    else this.context.setExitCode(128 + constants.signals[endedBy]);
  }

  private async openSession(cluster: string, timeoutMs: number): Promise<CommandLine> {
    const { openPanelSession } = await import('../src/ui/repl/panel-session.js');
    const table = commandTableOf(this.config);
    const { clusters } = this;
    return openPanelSession({ table, clusters, timeoutMs, cluster, timeout: timeoutMs, isTemporary: true });
  }

  private async guideRing(): Promise<void> {
    const { openRingTour } = await import('../src/ui/learn/demo/ring-tour.js');
    const endedBy = await this.context.interruptible(openRingTour);
    if (endedBy === null) this.print(AFTER_RING);
    else this.context.setExitCode(128 + constants.signals[endedBy]);
  }

  private async printRingStory(): Promise<unknown> {
    const { tellRingStory } = await import('../src/ui/learn/demo/stories/ring.js');
    return this.onStage((stage) => tellRingStory(stage, glyphsFor(process.env), this.paint), AFTER_RING);
  }

  private async printStory(plan: DemoPlan): Promise<unknown> {
    const { runDemo } = await import('../src/ui/learn/demo/run-demo.js');
    return this.onStage(
      (stage, signal) => runDemo(this.clusters, plan, stage, signal),
      'Your turn: conclave up\n',
    );
  }

  /** `tell` resolves with null if the user left before the end. */
  private async onStage(
    tell: (stage: Stage, signal: AbortSignal) => Promise<unknown>,
    closing: string,
  ): Promise<unknown> {
    const { PlainStage, TerminalStage } = await import('../src/ui/learn/demo/stage.js');
    const isLive = process.stdin.isTTY && process.stdout.isTTY && !this.jsonEnabled();
    const write = (text: string): void => this.print(text);
    const result = await this.context.interruptible((signal) => {
      const stage = isLive
        ? new TerminalStage(write, this.paint, signal, process.stdin)
        : new PlainStage(write, this.paint, signal);
      return tell(stage, signal);
    });
    if (result !== null) this.print(`\n${closing}`);
    return result ?? { left: true };
  }
}
