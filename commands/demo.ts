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
import type { TourName, TourPlan } from '../src/ui/learn/demo/after-tour.js';
import type { DemoPlan } from '../src/ui/learn/demo/stories/story-of.js';
import { glyphsFor } from '../src/ui/terminal/glyphs.js';

export default class Demo extends BaseCommand {
  static override summary = 'Take a guided tour of Raft, Paxos or the hash ring.';
  static override description =
    `A tour begins with a lesson, in which the real code runs one message at a time. Enter turns the page, and s skips the rest. Then the dashboard opens on a temporary cluster, and you put a key, kill a node, and get the key again. Enter runs each suggested line, or you type your own. Type quit to leave; it then lists the other tours.

The default tour is on Raft: an election, a write that two of three nodes commit, and a leader that dies or is cut off. With --engine paxos, the lesson is classic Paxos, and then how conclave makes a key that can change.

With --ring, the tour explains consistent hashing and needs no cluster. It leads on to the tour of --shards, which has five nodes: it kills the leader of the key's shard while other shards serve, and then adds a node.

In a pipe or with --text, prints the same lesson, and then the story with real events and measured times. The cluster is deleted afterwards.`;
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
    const engine = flags.ring ? 'raft' : (flags.engine ?? this.clusters.settings.value('engine'));
    const { shards, tempo = isGuided ? 'slow' : 'normal' } = flags;
    const plan = flags.ring ? null : { engine, sharding: shardingOf({ shards }, { engine }), tempo };
    if (isGuided) return this.guide(plan, tempo, flags.readonly);
    const result = await this.context.interruptible((signal) => this.tell(plan, signal));
    const { closingText, commandName, nameOfTour } = await import('../src/ui/learn/demo/after-tour.js');
    if (result !== null) this.print(`\n${closingText([nameOfTour(plan)], commandName(process.env))}`);
    return result ?? { left: true };
  }

  /** Only `npm start` asks for another tour, because a script may run `demo` on a terminal. */
  private async guide(first: TourPlan, tempo: DemoPlan['tempo'], isReadonly: boolean): Promise<undefined> {
    const after = await import('../src/ui/learn/demo/after-tour.js');
    const seen: TourName[] = [];
    for (let plan = first; ;) {
      const end = await this.context.interruptible((signal) => this.openTour(plan, isReadonly, signal));
      if (end !== null && end !== 'next') return void this.context.setExitCode(128 + constants.signals[end]);
      seen.push(after.nameOfTour(plan));
      // The tour on shards is the live part of the ring's.
      let next: TourName | null = end === 'next' ? 'shards' : null;
      if (next === null && process.env.npm_lifecycle_event === 'start')
        next = await this.context.interruptible((signal) => after.offerTour(seen, process, signal));
      if (next === null) return void this.print(after.closingText(seen, after.commandName(process.env)));
      plan = after.planOfTour(next, tempo);
    }
  }

  /** Resolves as `openLesson` does, but with `next` only if the tour has no cluster. */
  private async openTour(
    plan: TourPlan,
    isReadonly: boolean,
    signal: AbortSignal,
  ): Promise<NodeJS.Signals | 'next' | null> {
    const { lessonOf } = await import('../src/ui/learn/demo/stories/story-of.js');
    const { openLesson } = await import('../src/ui/learn/demo/lesson-screen.js');
    const lesson = await lessonOf(plan);
    const end = await openLesson(lesson, signal);
    if (plan === null || end !== 'next') return end;
    this.print('Starting the real processes.\n');
    const { runTour } = await import('../src/ui/learn/demo/run-tour.js');
    const endedBy = await runTour(
      this.clusters,
      plan,
      isReadonly ? null : this.openSession.bind(this),
      signal,
    );
    if (endedBy === null) this.print('The demo cluster was deleted.\n');
    return endedBy;
  }

  private async openSession(cluster: string, timeoutMs: number): Promise<CommandLine> {
    const { openPanelSession } = await import('../src/ui/repl/panel-session.js');
    const table = commandTableOf(this.config);
    const { clusters } = this;
    return openPanelSession({ table, clusters, timeoutMs, cluster, timeout: timeoutMs, isTemporary: true });
  }

  /** Prints the lesson and the story. Resolves with the JSON result, or with null if the user left before the end. */
  private async tell(plan: TourPlan, signal: AbortSignal): Promise<object | null> {
    const { AudienceLeftError, PlainStage, TerminalStage } = await import('../src/ui/learn/demo/stage.js');
    const { lessonOf } = await import('../src/ui/learn/demo/stories/story-of.js');
    const { printLesson } = await import('../src/ui/learn/demo/lesson.js');
    const write = (text: string): void => this.print(text);
    const stage =
      process.stdin.isTTY && process.stdout.isTTY && !this.jsonEnabled()
        ? new TerminalStage(write, this.paint, signal, process.stdin)
        : new PlainStage(write, this.paint, signal);
    const theme = { hasColours: false, glyphs: glyphsFor(process.env) };
    try {
      const lesson = this.jsonEnabled() ? null : await lessonOf(plan);
      if (lesson !== null)
        await printLesson(lesson, stage, { theme, paint: this.paint, isSkippable: plan !== null });
      if (plan === null) return { steps: (await import('../src/ui/learn/demo/stories/ring.js')).ringSteps() };
      const { runDemo } = await import('../src/ui/learn/demo/run-demo.js');
      return await runDemo(this.clusters, plan, stage, signal);
    } catch (error) {
      if (error instanceof AudienceLeftError) return null;
      throw error;
    }
  }
}
