/** What the steps of a printed story do to its cluster. All times are measured, and all events come from the nodes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { UserError } from '../../../base/errors/user-error.js';
import { formatCount } from '../../../base/text/count.js';
import { type Backend, controlOf } from '../../../cluster/api/backend.js';
import { parseCondition } from '../../../cluster/api/condition.js';
import type { Keys } from '../../../cluster/api/keys.js';
import type { EventStream } from '../../../cluster/api/observer.js';
import type { ClusterStatus } from '../../../cluster/api/status.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { describeEvent } from '../../../contracts/trace/describe-event.js';
import type { ClusterEvent } from '../../../contracts/trace/events.js';
import { withKeys } from '../../cli/cluster-access.js';
import { processContext as context } from '../../cli/command-context.js';
import { getKey, putKey } from '../../cli/keys/key-operations.js';
import { KEY, lineFor, putLine, VALUE } from './instructions.js';
import type { Stage } from './stage.js';

export const TIMEOUT_MS = 10_000;
/** The time limit of one write attempt while the cluster fails over. */
const ATTEMPT_MS = 1000;
const PAST_EVENTS_MAX = 200;
/** Streams are merged by time, a little behind the present. */
const MERGE_MS = 300;

export class DemoCluster {
  private readonly events: Promise<EventStream>;
  private isPrintingEvents = false;

  constructor(
    readonly backend: Backend,
    readonly stage: Stage,
    readonly signal: AbortSignal,
  ) {
    const onEvent = (event: ClusterEvent): void => {
      if (this.isPrintingEvents) this.printEvent(event);
    };
    this.events = backend.observer.followEvents({ nodes: null, recentCount: 0, onEvent });
    // If a node's events cannot be followed, the story does without them.
    this.events.then(({ ended }) => ended).catch(() => undefined);
  }

  close(): void {
    void this.events.then((stream) => stream.close());
  }

  waitFor(condition: 'converged' | 'healthy' | 'leader', timeoutMs = TIMEOUT_MS): Promise<ClusterStatus> {
    return this.backend.waitFor(parseCondition(condition), { timeoutMs, signal: this.signal });
  }

  async act(action: 'kill' | 'start', node: string): Promise<void> {
    await controlOf(this.backend).act(action, node, { timeoutMs: TIMEOUT_MS, signal: this.signal });
  }

  /** `at`: undefined for any node. */
  withKeys<T>(at: string | undefined, work: (keys: Keys) => Promise<T>, timeoutMs = TIMEOUT_MS): Promise<T> {
    return withKeys({ backend: this.backend, at, consistency: 'linearizable', timeoutMs, context }, work);
  }

  /** Prints the line that does at the dashboard's prompt what the story does next. */
  showLine(line: string): void {
    this.stage.say(`: ${line}`);
  }

  async put(node?: string, key = KEY): Promise<{ writeMs: number }> {
    this.showLine(putLine(key));
    const startedMs = performance.now();
    await this.withKeys(node, (keys) => putKey(keys, key, VALUE));
    const writeMs = since(startedMs);
    const by = node === undefined ? '' : ` by ${node}`;
    this.stage.say(`OK (answered${by} after ${writeMs} ms, including the connection)`);
    return { writeMs };
  }

  /** Throws `LOST_WRITE` unless the node answers with the value of `put`. */
  async get(node: string, key = KEY): Promise<{ readMs: number }> {
    this.stage.title('Get the key: its value is still there');
    this.showLine(lineFor('get', key));
    const startedMs = performance.now();
    const value = await this.withKeys(node, (keys) => getKey(keys, key));
    const readMs = since(startedMs);
    if (value !== VALUE) throw new UserError('LOST_WRITE', `The cluster lost a write: ${key} is ${value}.`);
    this.stage.say(`${value} (answered by ${node} after ${readMs} ms)`);
    return { readMs };
  }

  /** Kills the node, and prints events until a write is acknowledged. Returns the time that took, and the new leader. */
  async killAndWrite(node: string): Promise<{ ms: number; leader: string }> {
    this.isPrintingEvents = true;
    await this.act('kill', node);
    const startedMs = performance.now();
    const attempts = await this.writeUntilAcknowledged(startedMs);
    const ms = since(startedMs);
    const status = ENGINES[this.backend.engine].hasLeader ? await this.waitFor('leader') : null;
    await sleep(MERGE_MS);
    this.isPrintingEvents = false;
    const leader = status?.leader ?? 'no node';
    if (status !== null) this.stage.say(`${leader} leads in term ${status.term}`);
    this.stage.say(`the next write got OK ${ms} ms after the kill (${formatCount(attempts, 'attempt')})`);
    return { ms, leader };
  }

  async printPastEvents(): Promise<void> {
    const options = { nodes: null, count: PAST_EVENTS_MAX, timeoutMs: this.backend.answerTimeoutMs };
    for (const event of await this.backend.observer.recentEvents(options)) this.printEvent(event);
  }

  /** Returns the number of attempts. The write is safe to repeat: it always sets the same value. */
  private async writeUntilAcknowledged(startedMs: number): Promise<number> {
    for (let attempt = 1; ; attempt += 1) {
      this.signal.throwIfAborted();
      try {
        await this.withKeys(undefined, (keys) => putKey(keys, 'after', 'the kill'), ATTEMPT_MS);
        return attempt;
      } catch (error) {
        if (since(startedMs) >= TIMEOUT_MS) throw error;
      }
    }
  }

  /** Prints only elections and their outcome: other events would bury them. */
  private printEvent(event: ClusterEvent): void {
    const belongsToStory =
      event.type === 'peerDown' ||
      (event.type === 'electionStarted' && !event.preVote) ||
      (event.type === 'voteReceived' && !event.preVote && event.granted && event.voter !== event.node) ||
      (event.type === 'roleChanged' && event.to === 'leader');
    if (belongsToStory) this.stage.event(describeEvent(event));
  }
}

export function since(startedMs: number): number {
  return Math.round(performance.now() - startedMs);
}
