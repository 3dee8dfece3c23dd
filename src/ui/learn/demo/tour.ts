/** Shows a story as a guided tour in the dashboard: watches the cluster, says what to do next, and stops at decisive moments. */
import { wrapWords } from '../../../base/text/text-width.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import type { CommandLine } from '../../dashboard/command-line.js';
import { LiveActions } from '../../dashboard/live/live-actions.js';
import { LiveSource } from '../../dashboard/live/live-source.js';
import { type ClusterState, faultsOf, isDown } from '../../dashboard/model/cluster-state.js';
import type { Caption, CaptionKey } from '../../dashboard/source.js';
import type { DashboardStore } from '../../dashboard/store.js';
import { TIMEOUT_MS } from './demo-cluster.js';
import { commandsFor, type Instructions, keysFor } from './instructions.js';
import { GuidedDuel, playMove } from './stories/duel.js';
import { type DemoPlan, nodesFor, storyOf } from './stories/story-of.js';
import { type Progress, type Story, TOUR_COLUMNS } from './story.js';

/** An election at the slow tempo takes up to 12 s. */
const PATIENCE_MS = 20_000;
const ERROR_LINES_MAX = 3;

/**
 * Runs the tour on a temporary cluster, and resolves as `openDashboard` does. Without `openSession`, the dashboard is read-only,
 * and the tour asks for commands in another terminal.
 */
export function runTour(
  clusters: Clusters,
  plan: DemoPlan,
  openSession: ((cluster: string, timeoutMs: number) => Promise<CommandLine>) | null,
  signal: AbortSignal,
): Promise<NodeJS.Signals | null> {
  return clusters.withTemporary('demo', async (start) => {
    const backend = await start({ ...plan, ...plan.sharding, nodes: nodesFor(plan), wait: false }, signal);
    const commandLine = (await openSession?.(backend.name, TIMEOUT_MS)) ?? null;
    const { openDashboard } = await import('../../dashboard/open-dashboard.js');
    const hasShards = plan.sharding !== undefined;
    return openDashboard({
      source: new LiveSource(backend),
      actions: commandLine === null ? null : new LiveActions(clusters, backend.name, TIMEOUT_MS),
      commandLine,
      caption(store) {
        if (commandLine === null) return new Tour(store, storyOf(plan), commandsFor(backend.name));
        // The cluster is opened for every move: it may have other nodes by then.
        const duel = new GuidedDuel(store, (move) => playMove(clusters.open(backend.name), move, TIMEOUT_MS));
        // The grid of shards has a column for each node.
        return new Tour(store, storyOf(plan, duel), keysFor(hasShards ? 'Left/Right' : 'Up/Down'));
      },
      view: hasShards ? 'overview' : 'messages',
      leaving: 'quit and delete this cluster',
      signal,
    });
  });
}

export class Tour implements Caption {
  private progress: Progress;
  /** Null before the first observation. */
  private stepBeganMs: number | null = null;
  private lines: readonly string[];
  private moment: readonly string[] | null = null;
  private readonly listeners = new Set<() => void>();
  private stopFollowing = (): void => undefined;

  constructor(
    private readonly store: DashboardStore,
    private readonly story: Story,
    private readonly how: Instructions,
  ) {
    this.progress = story.start;
    this.lines = captionOf(story, this.progress, store.current(), how);
  }

  readonly current = (): readonly string[] => this.lines;

  readonly subscribe = (listener: () => void): (() => void) => {
    if (this.listeners.size === 0) this.stopFollowing = this.store.subscribe(() => this.follow());
    this.listeners.add(listener);
    return () => {
      this.listeners.delete(listener);
      if (this.listeners.size === 0) this.stopFollowing();
    };
  };

  keyOf(key: string): CaptionKey | null {
    return this.story.steps[this.progress.step]?.keyOf?.(key) ?? null;
  }

  takeMoment(): readonly string[] | null {
    const { moment } = this;
    this.moment = null;
    return moment;
  }

  private follow(): void {
    const state = this.store.current();
    const before = this.progress;
    this.progress = progressAfter(this.story, before, state);
    this.moment = momentBetween(this.story, before, this.progress, state) ?? this.moment;
    if (this.stepBeganMs === null || this.progress.step !== before.step) this.stepBeganMs = state.nowMs;
    const awaited = this.story.steps[this.progress.step]?.awaits ?? null;
    const lines = [
      ...captionOf(this.story, this.progress, state, this.how),
      ...setbackLines(state, this.stepBeganMs, awaited, this.how),
    ];
    if (lines.join() === this.lines.join() && this.moment === null) return;
    this.lines = lines;
    for (const listener of this.listeners) listener();
  }
}

/** Steps are skipped if things happen early. */
export function progressAfter<P extends Progress>(story: Story<P>, progress: P, state: ClusterState): P {
  const step: P['step'] = progress.step;
  const next = { ...progress, ...story.steps[step].advance?.(progress, state) };
  return next.step === step ? next : progressAfter(story, next, state);
}

export function captionOf(
  story: Story,
  progress: Progress,
  state: ClusterState,
  how: Instructions,
): readonly string[] {
  const names = Object.keys(story.steps).filter((name) => story.steps[name]?.caption !== undefined);
  const [happened, ...next] = story.steps[progress.step]?.caption?.(progress, how, state) ?? [];
  const place = `${names.indexOf(progress.step) + 1} of ${names.length}`;
  return [`${place}: ${happened}`, story.obstacle?.(state, how) ?? next].flat();
}

/** If two things happen at the same moment, the tour passes both steps at once. */
export function momentBetween(
  { steps }: Story,
  before: Progress,
  after: Progress,
  state: ClusterState,
): readonly string[] | null {
  const names = Object.keys(steps);
  const passed = Object.values(steps).slice(names.indexOf(before.step), names.indexOf(after.step));
  return passed.find((step) => step.moment !== undefined)?.moment?.(state) ?? null;
}

/**
 * Empty while all is well. `sinceMs`: when the step began. `awaited`: what the step waits for, or null if it waits for the
 * viewer. Writes are expected to fail during such a wait, so only its length counts.
 */
function setbackLines(
  state: ClusterState,
  sinceMs: number,
  awaited: string | null,
  how: Instructions,
): readonly string[] {
  if (awaited !== null) {
    if (state.nowMs - sinceMs < PATIENCE_MS) return [];
    const advice = remedyFor(state, how) ?? 'Keep waiting, or press 4 to see what the nodes report.';
    return [`Still no ${awaited} after ${PATIENCE_MS / 1000} s.`, ...wrapWords(advice, TOUR_COLUMNS)];
  }
  const last = state.timeline.entries.findLast(({ kind }) => kind === 'action' || kind === 'attempt');
  if (last?.tone !== 'trouble' || last.timeMs < sinceMs) return [];
  const error = wrapWords(`That failed: ${last.toText(last).replace(/\s+/g, ' ')}`, TOUR_COLUMNS);
  const advice = remedyFor(state, how) ?? 'Try the step again. View 4 shows what the nodes report.';
  return [...error.slice(0, ERROR_LINES_MAX), ...wrapWords(advice, TOUR_COLUMNS)];
}

/** A node that is down comes last, because the tours ask for one to be killed. */
function remedyFor({ nodes }: ClusterState, how: Instructions): string | null {
  if (nodes.some((node) => faultsOf(node).length > 0)) return `A fault is in force. ${how.heal}`;
  const paused = nodes.find(({ process }) => process === 'paused');
  if (paused !== undefined) return `${paused.id} is paused. ${how.resume(paused.id)}`;
  const down = nodes.find(isDown);
  return down === undefined ? null : `${down.id} is down. ${how.start(down.id)}`;
}
