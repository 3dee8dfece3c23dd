/** Shows a story as a guided tour in the dashboard: watches the cluster and the prompt, and suggests the next line. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { toText } from '../../../base/text/binary-text.js';
import type { KeyUse } from '../../../cluster/api/key-use.js';
import type { AnsweredLine } from '../../dashboard/command-line.js';
import { type ClusterState, isPresent, votesMissing } from '../../dashboard/model/cluster-state.js';
import type { TimelineEntry } from '../../dashboard/model/timeline/timeline-entry.js';
import type { DashboardStore } from '../../dashboard/store.js';
import { type Instruction, inShell, KEY, remedyFor } from './instructions.js';
import type { Cue, Progress, Scene, Step, Story, Viewer } from './story.js';

/** An election at the slow tempo takes up to 12 s. */
const PATIENCE_MS = 20_000;

export class Tour {
  private progress: Progress;
  private viewer: Viewer;
  /** What the viewer has done with keys since the kill. */
  private readonly uses = new Set<KeyUse['kind']>();
  private stepBeganMs: number;
  /** When the last line ended that may have changed the cluster. */
  private answeredMs = 0;
  private hasLineFailed = false;
  private lines: readonly string[] = [];
  private line: string | null = null;
  private readonly listeners = new Set<() => void>();
  private stopFollowing = (): void => undefined;

  /** `readonlyCluster`: as in `Viewer`. */
  constructor(
    private readonly store: DashboardStore,
    private readonly story: Story,
    readonlyCluster: string | null = null,
  ) {
    this.progress = story.start;
    this.viewer = { key: null, readonlyCluster };
    this.stepBeganMs = store.source.nowMs();
    this.describe(store.current());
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

  suggestion(): string | null {
    return this.line;
  }

  cue(): Cue | null {
    const { view } = this.step;
    return view === undefined
      ? null
      : { step: this.progress.step, view, key: toText(this.viewer.key ?? this.story.key ?? KEY) ?? '' };
  }

  /** Whether Enter waits for the next suggestion. It would otherwise open a node or a shard, and hide the overview. */
  get keepsEnter(): boolean {
    return this.viewer.readonlyCluster === null && this.progress.step !== 'done';
  }

  onAnswer({ line, ok, use }: AnsweredLine): void {
    this.hasLineFailed = !ok && line === this.line;
    if (this.hasLineFailed && this.step.endsWith !== undefined && this.viewer.key !== null) {
      // The viewer's key may be gone, or hold no string. The tour continues with its own.
      this.viewer = { ...this.viewer, key: null };
      this.hasLineFailed = false;
    }
    if (use === null || use.kind === 'write') this.answeredMs = this.store.source.nowMs();
    const names = Object.keys(this.story.steps);
    if (ok && use !== null && names.indexOf(this.progress.step) > names.indexOf('kill'))
      this.uses.add(use.kind);
    if (ok && use?.kind === 'write') this.onWritten(use.key);
    else this.follow();
  }

  /** Call it when a write of the viewer is acknowledged. `key` is null for one such as FLUSHALL. */
  onWritten(key: BinaryString | null): void {
    this.viewer = { ...this.viewer, key };
    this.follow();
  }

  private get step(): Step<Progress, object> {
    return this.story.steps[this.progress.step] ?? {};
  }

  /** The names of the steps that this viewer sees. Gets and lookups in another shell leave no trace in the dashboard. */
  private get shownSteps(): readonly string[] {
    const hasPrompt = this.viewer.readonlyCluster === null;
    return Object.entries(this.story.steps)
      .filter(([, { caption, endsWith }]) => caption !== undefined && (hasPrompt || endsWith === undefined))
      .map(([name]) => name);
  }

  private follow(): void {
    const state = this.store.current();
    const { line, lines } = this;
    this.advance(state);
    this.describe(state);
    if (line !== this.line || lines !== this.lines) for (const listener of this.listeners) listener();
  }

  /** Steps are skipped if things happen early. */
  private advance(state: ClusterState): void {
    const { progress, step } = this;
    const names = Object.keys(this.story.steps);
    const isDone = step.endsWith !== undefined && this.uses.has(step.endsWith);
    const changes =
      isDone || !this.shownSteps.includes(progress.step)
        ? { step: names[names.indexOf(progress.step) + 1] ?? progress.step }
        : step.advance?.(progress, state, this.viewer);
    this.progress = { ...progress, ...changes };
    if (this.progress.step === progress.step) return;
    this.stepBeganMs = state.nowMs;
    this.hasLineFailed = false;
    this.advance(state);
  }

  private describe(state: ClusterState): void {
    const { progress, shownSteps, viewer } = this;
    const scene: Scene = this.step.caption?.(progress, state, viewer) ?? { happened: '', next: '' };
    const setback = this.setback(state);
    const hasQuorum = votesMissing(state) === 0;
    const remedy = setback !== null || !hasQuorum ? remedyFor(state) : null;
    const { line, next }: Instruction = remedy ?? (hasQuorum ? scene : { next: scene.next });
    const cluster = viewer.readonlyCluster;
    const number = `${shownSteps.indexOf(progress.step) + 1} of ${shownSteps.length}`;
    const lines = [
      `${number}: ${setback ?? scene.happened}`,
      ...next.split('\n'),
      ...(cluster === null || line === undefined ? [] : [inShell(line, cluster)]),
    ];
    if (lines.join() !== this.lines.join()) this.lines = lines;
    this.line = cluster === null && this.isUpToDate(state) ? (line ?? null) : null;
  }

  /** Null while all is well. Writes are expected to fail while a step waits for the cluster, so only the length of that wait counts. */
  private setback(state: ClusterState): string | null {
    const { awaits, patienceMs = PATIENCE_MS } = this.step;
    if (awaits !== undefined)
      return state.nowMs - this.stepBeganMs < patienceMs
        ? null
        : `Still no ${awaits} after ${patienceMs / 1000} s.`;
    if (this.hasLineFailed) return 'That line failed; its error is below.';
    const last = lastActionIn(state);
    if (last?.tone !== 'trouble' || last.timeMs < Math.max(this.stepBeganMs, this.answeredMs)) return null;
    return `That failed: ${last.toText(last).split('\n')[0]}`;
  }

  /** A killed node looks alive until its next report is due. A line that rests on older reports could kill a second one. */
  private isUpToDate(state: ClusterState): boolean {
    const last = lastActionIn(state);
    const actedMs = Math.max(this.answeredMs, last?.timeMs ?? 0);
    return (
      last?.kind !== 'attempt' && state.nodes.filter(isPresent).every(({ reportMs }) => reportMs > actedMs)
    );
  }
}

/** The beginning or the result of what a single key did last. */
function lastActionIn({ timeline }: ClusterState): TimelineEntry | undefined {
  return timeline.entries.findLast(({ kind }) => kind === 'action' || kind === 'attempt');
}
