/** Holds the state to show, and notifies the view of changes at a limited rate. */
import type { ShardId } from '../../contracts/shards/slots.js';
import type { ClusterChange } from '../repl/session/cluster-change.js';
import { type ClusterState, emptyState } from './model/cluster-state.js';
import { hasSlowTimer } from './model/election-timer.js';
import { History, type Past } from './model/history.js';
import type { Observation } from './model/observation.js';
import { observe } from './model/observe.js';
import { isRepetition } from './model/traffic.js';
import { Observable } from './observable.js';
import type { DashboardSource } from './source.js';

/** The minimum time between two frames: at most 15 per second. */
const FRAME_MS = Math.ceil(1000 / 15);

/** Collects reports that arrive at about the same time into one frame. */
const GATHER_MS = 10;

export class DashboardStore extends Observable {
  private newest: ClusterState;
  private shown: ClusterState;
  private opened: { readonly source: DashboardSource; readonly stop: () => void } | null = null;
  private notifiedMs = Number.NEGATIVE_INFINITY;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    readonly source: DashboardSource,
    private readonly past: Past = new History(),
  ) {
    super();
    this.newest = emptyState(source.membership);
    this.shown = this.newest;
  }

  /** Returns a function that stops it. */
  start(): () => void {
    const stop = this.source.start(this.observe);
    return () => {
      clearTimeout(this.timer);
      this.stopShard();
      stop();
    };
  }

  readonly observe = (observation: Observation): void => {
    const isMinor = isMinorMessage(this.newest, observation);
    this.newest = observe(this.newest, observation);
    this.past.add(this.newest);
    // Another cluster may have taken the name.
    if (this.newest.opened === null) this.stopShard();
    if (isMinor) return;
    this.timer ??= setTimeout(
      this.notify,
      Math.max(GATHER_MS, this.notifiedMs + FRAME_MS - performance.now()),
    );
  };

  /** Observes the replicas of a shard in addition to the cluster; null: no longer. Shown at once, since keys depend on it. */
  openShard(shard: ShardId | null): void {
    this.stopShard();
    const source = shard === null ? undefined : this.source.ofShard?.(shard);
    this.observe({ type: 'opened', timeMs: this.source.nowMs(), shard });
    if (source !== undefined) {
      let isOpen = true;
      const stop = source.start((observation) => {
        if (isOpen) this.observe({ type: 'ofShard', observation });
      });
      this.opened = {
        source,
        stop: () => {
          isOpen = false;
          stop();
        },
      };
    }
    clearTimeout(this.timer);
    this.notify();
  }

  /** The source of the opened shard, or else that of the cluster. */
  get focusedSource(): DashboardSource {
    return this.opened?.source ?? this.source;
  }

  /** Adds an action that is about to start to the timeline. */
  logAttempt(text: string): void {
    this.observe({ type: 'attempt', timeMs: this.source.nowMs(), text });
  }

  /** Adds the result of an action to the timeline. */
  logAction(text: string, failed = false): void {
    this.observe({ type: 'action', timeMs: this.source.nowMs(), text, failed });
  }

  /** Adds a command of the prompt to the timeline, unless it is for another cluster. */
  logCommand({ cluster, hasFailed, text }: ClusterChange): void {
    if (cluster !== this.newest.cluster) return;
    const sentence = hasFailed ? `${text} did not succeed` : text;
    this.observe({ type: 'command', timeMs: this.source.nowMs(), text: sentence, failed: hasFailed });
  }

  /** The history that is kept, oldest first. */
  remembered(): readonly ClusterState[] {
    return this.past.snapshot();
  }

  readonly current = (): ClusterState => this.shown;

  private stopShard(): void {
    this.opened?.stop();
    this.opened = null;
  }

  private readonly notify = (): void => {
    this.timer = undefined;
    this.shown = this.newest;
    this.notifiedMs = performance.now();
    this.notifyListeners();
  };
}

/** Heartbeats of a fast cluster come all the time. They appear with the next frame, but are not worth one of their own. */
function isMinorMessage({ nodes, opened, traffic }: ClusterState, observation: Observation): boolean {
  if (observation.type === 'ofShard')
    return opened === null || isMinorMessage(opened, observation.observation);
  return observation.type === 'message' && isRepetition(traffic, observation) && !nodes.some(hasSlowTimer);
}
