/** Observes the nodes of a cluster: receives their events and polls their reports. */

import { processHost } from '../../../../base/system/process-host.js';
import { longScriptsIn } from '../../../../contracts/liveness/script-files.js';
import type { ShardId } from '../../../../contracts/shards/slots.js';
import { type ClusterEvent, isSample } from '../../../../contracts/trace/events.js';
import type { Observation } from '../../../api/observation.js';
import { followMessages } from '../../../client/follow-messages.js';
import { NodeEvents } from '../../../client/node-events.js';
import type { ClusterRecord, MemberAddress } from '../../registry/cluster-record.js';
import type { Home } from '../../registry/home.js';
import { clientPassword } from '../../registry/password.js';
import { BallotObserver } from './ballot-observer.js';
import { NodeObserver } from './node-observer.js';

/** How many past events each node sends at first. */
const RECENT_EVENTS = 300;
/** How often processes are checked, which sends nothing to the nodes. */
const CHECK_MS = 100;
/** The end of a process also breaks its connection, so the checks of an idle cluster only have to notice pauses and starts. */
const IDLE_CHECK_MS = 300;
/** How often nodes are polled: rarely while nothing happens, since nodes push their events. */
const IDLE_POLL_MS = 1000;
const BUSY_POLL_MS = 100;
/** The report of a node with shards is many times as long. */
const SHARDS_POLL_MS = 300;
/** How long a cluster counts as busy after an event. */
const BUSY_MS = 2000;

interface FollowedNode {
  readonly observer: NodeObserver;
  readonly events: NodeEvents;
}

/** Polls all nodes at the same time, so that one frame shows all answers. */
export class ClusterObserver {
  private readonly nodes = new Map<string, FollowedNode>();
  private readonly timer: NodeJS.Timeout;
  private polledMs = Number.NEGATIVE_INFINITY;
  private checkedMs = Number.NEGATIVE_INFINITY;
  private busyUntilMs = 0;
  private hadScripts = false;
  /** Null while messages are not shown. */
  private stopMessages: (() => void) | null = null;
  /** Null unless the engine is Paxos. */
  private readonly ballots: BallotObserver | null;

  constructor(
    private readonly home: Home,
    private record: ClusterRecord,
    /** See `Observer.observe`. */
    private readonly shard: ShardId | undefined,
    private readonly observe: (observation: Observation) => void,
  ) {
    this.timer = setInterval(() => this.check(), CHECK_MS);
    this.ballots = record.engine === 'paxos' ? new BallotObserver(record, observe) : null;
    this.follow(record);
  }

  /** Observes the members of `record` from now on. Those that stay must have the same addresses as before. */
  follow(record: ClusterRecord): void {
    this.record = record;
    for (const [id, node] of this.nodes) {
      if (record.members.some((member) => member.id === id)) continue;
      closeNode(node);
      this.nodes.delete(id);
    }
    for (const member of record.members) {
      if (this.nodes.has(member.id)) continue;
      const observer = new NodeObserver(
        this.home,
        record,
        member,
        this.observe,
        () => this.pollSoon(),
        this.shard,
      );
      this.nodes.set(member.id, { observer, events: this.followEvents(record, member) });
    }
    this.ballots?.follow(record);
    if (this.stopMessages !== null) this.showMessages(true);
    this.poll();
    // New nodes are about to start.
    this.pollSoon();
  }

  showMessages(isShown: boolean): void {
    this.stopMessages?.();
    this.stopMessages = null;
    if (!isShown) return;
    this.stopMessages = followMessages(
      { ...this.record, host: processHost, password: clientPassword(this.record), shard: this.shard },
      (message) => this.observe({ type: 'message', ...message }),
    );
  }

  close(): void {
    this.stopMessages?.();
    this.ballots?.close();
    clearInterval(this.timer);
    for (const node of this.nodes.values()) closeNode(node);
  }

  private followEvents(record: ClusterRecord, member: MemberAddress): NodeEvents {
    const options = {
      host: processHost,
      password: clientPassword(record),
      cluster: record,
      shard: this.shard,
      recentCount: RECENT_EVENTS,
      recentWithoutSamples: true,
      isPatient: true,
    };
    const report = (event: ClusterEvent): void => {
      // The commit indexes of all shards are in the next reports, which is often enough.
      const isSkipped = this.shard === undefined && event.shard !== undefined && isSample(event);
      if (!isSkipped) this.observe({ type: 'event', event });
      this.ballots?.noteEvent(event);
      this.pollSoon();
    };
    const events = new NodeEvents(member, options, {
      recent: (recent) => recent.forEach(report),
      event: report,
      failed: ({ message }) =>
        this.observe({ type: 'action', timeMs: Date.now(), text: message, failed: true }),
    });
    void events.run();
    return events;
  }

  /** Polls more often for a while, to show the consequences of what has just happened. */
  private pollSoon(): void {
    this.busyUntilMs = performance.now() + BUSY_MS;
  }

  private check(): void {
    const now = performance.now();
    const isLong = this.record.sharding !== undefined && this.shard === undefined;
    const busyMs = isLong ? SHARDS_POLL_MS : BUSY_POLL_MS;
    const pauseMs = now < this.busyUntilMs ? busyMs : IDLE_POLL_MS;
    const isCheckDue =
      now < this.busyUntilMs || now - Math.max(this.checkedMs, this.polledMs) > IDLE_CHECK_MS;
    if (isCheckDue) this.checkedMs = now;
    if (isCheckDue && this.shard === undefined) this.checkScripts();
    const hasChanged =
      isCheckDue && [...this.nodes.values()].some(({ observer }) => observer.hasProcessChanged());
    // Timers are not exact, so half an interval early is fine.
    if (hasChanged || now - this.polledMs >= pauseMs - CHECK_MS / 2) this.poll();
  }

  private checkScripts(): void {
    const scripts = longScriptsIn(this.home.clusterFolder(this.record.name));
    if (scripts.length > 0 || this.hadScripts)
      this.observe({ type: 'longScripts', timeMs: Date.now(), scripts });
    this.hadScripts = scripts.length > 0;
  }

  private poll(): void {
    this.polledMs = performance.now();
    for (const { observer } of this.nodes.values()) void observer.poll();
  }
}

function closeNode({ events, observer }: FollowedNode): void {
  events.close();
  observer.close();
}
