/** Prints the events of a cluster that belong to the demo's story. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Backend } from '../../../cluster/api/backend.js';
import type { EventStream } from '../../../cluster/api/watch.js';
import { describeEvent } from '../../../contracts/trace/describe-event.js';
import type { ClusterEvent } from '../../../contracts/trace/events.js';

const PAST_EVENTS_MAX = 200;
/** Streams are merged by time, a little behind the present. */
const MERGE_MS = 300;

export class Narrator {
  private readonly stream: Promise<EventStream>;
  private isNarrating = false;

  constructor(
    private readonly backend: Backend,
    private readonly print: (text: string) => void,
  ) {
    this.stream = backend.watch.followEvents({
      nodes: null,
      recentCount: 0,
      onEvent: (event) => this.take(event),
    });
    // If a node's events cannot be followed, the story does without them.
    this.stream.then(({ ended }) => ended).catch(() => undefined);
  }

  /** Prints the past events: how the first leader was elected. */
  async narratePast(): Promise<void> {
    const options = { nodes: null, count: PAST_EVENTS_MAX, timeoutMs: this.backend.answerTimeoutMs };
    const events = await this.backend.watch.recentEvents(options);
    for (const event of events) if (belongsToStory(event)) this.print(describeEvent(event));
  }

  start(): void {
    this.isNarrating = true;
  }

  /** Resolves once everything that has happened so far is printed. */
  async stop(): Promise<void> {
    await sleep(MERGE_MS);
    this.isNarrating = false;
  }

  close(): void {
    void this.stream.then((stream) => stream.close());
  }

  private take(event: ClusterEvent): void {
    if (this.isNarrating && belongsToStory(event)) this.print(describeEvent(event));
  }
}

/** Only elections and their outcome: other events would bury them. */
function belongsToStory(event: ClusterEvent): boolean {
  switch (event.type) {
    case 'electionStarted':
      return !event.preVote;
    case 'voteReceived':
      return !event.preVote && event.granted && event.voter !== event.node;
    case 'roleChanged':
      return event.to === 'leader';
    case 'peerDown':
      return true;
    default:
      return false;
  }
}
