/**
 * Turns the steps of a run into scenes and tracks the state of every node. By default it leaves out steps
 * that are not news, but these still update the node states.
 */

import { replyText } from '../../../base/resp/reply-text.js';
import type { Tone } from '../../../base/text/tones.js';
import { ENGINES, type EngineName } from '../../../contracts/report/engines.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Transmission } from '../network.js';
import type { Step } from '../steps.js';
import { commandText } from './command-text.js';
import { eventNote } from './event-text.js';
import { faultClause, secondsText } from './fault-text.js';
import { messageLabel } from './message-label.js';
import { News } from './news.js';
import type { Mark, Scene } from './scene.js';

/** No reply takes this long: by then the client has timed out. */
const TIMEOUT_MS_MIN = 5_000;

type StepOf<Type extends Step['type']> = Extract<Step, { readonly type: Type }>;

const PROCESS_TONES: Readonly<Record<StepOf<'process'>['change'], Tone>> = {
  started: 'plain',
  killed: 'bad',
  'lost power': 'bad',
  damaged: 'bad',
  failed: 'bad',
  paused: 'change',
  resumed: 'change',
};

export class SceneBuilder {
  private readonly known: Map<NodeId, Mark>;
  private readonly news = new News();
  /** The last request of each client: to which node, and when. */
  private readonly requests = new Map<string, { readonly node: NodeId; readonly timeMs: number }>();

  constructor(
    private readonly nodes: readonly NodeId[],
    private readonly isVerbose: boolean,
    engine: EngineName = 'raft',
  ) {
    const role = ENGINES[engine].hasLeader ? 'follower' : null;
    this.known = new Map(nodes.map((node) => [node, { process: 'down', role, term: 0 }]));
  }

  /** The state of each node after the last step. */
  get marks(): ReadonlyMap<NodeId, Mark> {
    return this.known;
  }

  /** Null if the step is not shown. Must be called for every step, in order. */
  build(step: Step): Scene | null {
    const { timeMs } = step;
    switch (step.type) {
      case 'sent':
        return this.sceneOfSent(step);
      case 'arrived':
        return this.sceneOfArrow(timeMs, step.transmission, this.whyUndelivered(step.transmission.to));
      case 'dropped':
        return this.sceneOfArrow(timeMs, step.transmission, step.why);
      case 'event':
        return this.sceneOfEvent(step);
      case 'process':
        return this.sceneOfProcess(step);
      case 'fault':
        return this.sceneOfFault(step);
      case 'invoked':
        this.requests.set(step.client, step);
        return this.note(timeMs, step.node, `${step.client} sends ${commandText(step.command)}`, 'client');
      case 'completed':
        return this.sceneOfCompleted(step);
      case 'violated':
        return {
          type: 'banner',
          timeMs,
          tone: 'bad',
          text: `VIOLATED: ${step.violation.invariant}: ${step.violation.message}`,
        };
    }
  }

  /** The arrow is drawn once the message arrives or is lost. */
  private sceneOfSent({ timeMs, transmission }: StepOf<'sent'>): Scene | null {
    if (!this.isVerbose) return null;
    const { from, to, message } = transmission;
    return this.note(timeMs, from, `to ${to}: ${messageLabel(message)}`, 'quiet');
  }

  private sceneOfArrow(timeMs: number, transmission: Transmission, lost: string | null): Scene | null {
    const isNews = this.news.isNews(transmission, lost !== null);
    if (!isNews && !this.isVerbose) return null;
    const { from, to, message } = transmission;
    const tone = lost !== null ? 'bad' : isNews ? 'plain' : 'quiet';
    const label = messageLabel(message, lost === null);
    return { type: 'arrow', timeMs, tone, from, to, label, lost };
  }

  private whyUndelivered(to: NodeId): string | null {
    return this.known.get(to)?.process === 'down' ? `${to} is down` : null;
  }

  private sceneOfEvent({ timeMs, node, event }: StepOf<'event'>): Scene | null {
    const { process, role: before, term: termBefore } = this.markOf(node);
    const role = event.type === 'roleChanged' ? event.to : before;
    const term = 'term' in event ? event.term : termBefore;
    this.known.set(node, { process, role: term === null ? null : role, term: term ?? 0 });
    const { text, tone, isMinor } = eventNote(event);
    return isMinor && !this.isVerbose ? null : this.note(timeMs, node, text, tone);
  }

  private sceneOfProcess({ timeMs, node, change, why }: StepOf<'process'>): Scene {
    const { role, term } = this.markOf(node);
    const isUp = change === 'started' || change === 'resumed';
    const process = change === 'paused' ? 'paused' : isUp ? 'up' : 'down';
    this.known.set(node, { process, role: process === 'down' && role !== null ? 'follower' : role, term });
    return this.note(timeMs, node, why === '' ? change : `${change}: ${why}`, PROCESS_TONES[change]);
  }

  private markOf(node: NodeId): Mark {
    return this.known.get(node) ?? { process: 'up', role: 'follower', term: 0 };
  }

  private sceneOfFault({ timeMs, phase, fault, struck }: StepOf<'fault'>): Scene {
    const clause = faultClause(fault, this.nodes, struck);
    const text =
      phase === 'begins'
        ? `fault begins: ${clause} (until ${secondsText(fault.untilMs)})`
        : `fault ends: ${clause}`;
    return { type: 'banner', timeMs, tone: 'change', text };
  }

  private sceneOfCompleted({ timeMs, client, reply, command }: StepOf<'completed'>): Scene | null {
    const request = this.requests.get(client);
    if (request === undefined) return null;
    // The reply for a missing key is null, too.
    const isTimeout = reply === null && timeMs - request.timeMs >= TIMEOUT_MS_MIN;
    const isRead = command.kind === 'single' && command.words[0] === 'GET';
    const answer = isRead ? `${command.words[1]} = ${replyText(reply)}` : replyText(reply);
    const text = isTimeout ? `${client} times out` : `${client} receives ${answer}`;
    return this.note(timeMs, request.node, text, 'client');
  }

  private note(timeMs: number, node: NodeId, text: string, tone: Tone): Scene {
    return { type: 'note', timeMs, tone, node, text };
  }
}
