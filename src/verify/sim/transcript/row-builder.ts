/**
 * Turns the steps of a run into the rows of a diagram and tracks the state of every node. By default it leaves out steps
 * that are not news, but these still update the node states.
 */

import { seconds } from '../../../base/text/figures.js';
import type { SequenceRow } from '../../../base/text/sequence-diagram.js';
import type { Tone } from '../../../base/text/tones.js';
import { ENGINES, type EngineName } from '../../../contracts/report/engines.js';
import { newRoleName } from '../../../contracts/report/role-name.js';
import { eventPredicate } from '../../../contracts/trace/describe-event.js';
import { eventTone } from '../../../contracts/trace/event-tone.js';
import type { Role } from '../../../protocols/consensus/events.js';
import type { NodeId, Term } from '../../../protocols/consensus/types.js';
import type { Step } from '../driver/steps.js';
import type { Transmission } from '../world/network.js';
import { answerText, commandText } from './command-text.js';
import { faultClause } from './fault-text.js';
import { inShard, messageLabel } from './message-label.js';
import { News } from './news.js';
import { processPredicate, violationText } from './step-sentence.js';

export type TimedRow = SequenceRow & { readonly timeMs: number };

export interface NodeState {
  readonly process: 'up' | 'down' | 'paused';
  /** Null for engines without roles and terms, where every node is proposer and acceptor. */
  readonly role: Role | 'pre-candidate' | null;
  readonly term: Term;
}

/** No reply takes this long: by then the client has timed out. */
const TIMEOUT_MS_MIN = 5_000;

type StepOf<Type extends Step['type']> = Extract<Step, { readonly type: Type }>;

const PROCESS_TONES: Readonly<Record<StepOf<'process'>['change'], Tone>> = {
  started: 'plain',
  stopped: 'change',
  killed: 'bad',
  'lost power': 'bad',
  damaged: 'bad',
  failed: 'bad',
  paused: 'change',
  resumed: 'change',
};

export class RowBuilder {
  private readonly known: Map<NodeId, NodeState>;
  private readonly news = new News();
  /** The last request of each client: to which node, and when. */
  private readonly requests = new Map<string, { readonly node: NodeId; readonly timeMs: number }>();

  constructor(
    readonly nodes: readonly NodeId[],
    private readonly isVerbose: boolean,
    engine: EngineName = 'raft',
  ) {
    const role = ENGINES[engine].hasLeader ? 'follower' : null;
    this.known = new Map(nodes.map((node) => [node, { process: 'down', role, term: 0 }]));
  }

  /** Null if the step is not shown. Must be called for every step, in order. */
  build(step: Step): TimedRow | null {
    const { timeMs } = step;
    switch (step.type) {
      case 'sent':
        return this.rowOfSent(step);
      case 'arrived':
        return this.rowOfArrow(timeMs, step.transmission, this.whyUndelivered(step.transmission.to));
      case 'dropped':
        return this.rowOfArrow(timeMs, step.transmission, step.why);
      case 'event':
        return this.rowOfEvent(step);
      case 'process':
        return this.rowOfProcess(step);
      case 'fault':
        return this.rowOfFault(step);
      case 'invoked':
        this.requests.set(step.client, step);
        return this.note(timeMs, step.node, `${step.client} sent ${commandText(step.command)}`, 'client');
      case 'completed':
        return this.rowOfCompleted(step);
      case 'violated':
        return { type: 'divider', timeMs, tone: 'bad', label: violationText(step) };
    }
  }

  /** The arrow is drawn once the message arrives or is lost. */
  private rowOfSent({ timeMs, transmission }: StepOf<'sent'>): TimedRow | null {
    if (!this.isVerbose) return null;
    const { from, to, message } = transmission;
    return this.note(timeMs, from, `to ${to}: ${messageLabel(message)}`, 'quiet');
  }

  private rowOfArrow(timeMs: number, transmission: Transmission, lost: string | null): TimedRow | null {
    const news = this.news.newsIn(transmission, lost !== null);
    const isNews = news !== null;
    if (!isNews && !this.isVerbose) return null;
    const { from, to } = transmission;
    const message = this.isVerbose || news === null ? transmission.message : news;
    const tone = lost !== null ? 'bad' : isNews ? 'plain' : 'quiet';
    const label = lost === null ? messageLabel(message) : `${messageLabel(message, false)} (${lost})`;
    return { type: 'arrow', timeMs, tone, from, to, label, arrival: lost === null ? 'received' : 'lost' };
  }

  private whyUndelivered(to: NodeId): string | null {
    return this.known.get(to)?.process === 'down' ? `${to} is down` : null;
  }

  private rowOfEvent({ timeMs, node, event }: StepOf<'event'>): TimedRow | null {
    const { process, role: before, term: termBefore } = this.stateOf(node);
    const role = roleAfter(event, before);
    const term = 'term' in event ? event.term : termBefore;
    // A lane shows the node's part in the metadata group.
    if (event.shard === undefined)
      this.known.set(node, { process, role: term === null ? null : role, term: term ?? 0 });
    const tone = eventTone(event);
    if (tone === 'quiet' && !this.isVerbose) return null;
    const text = eventPredicate({ ...event, node, time: timeMs, sequence: 0 });
    return this.note(timeMs, node, inShard(event.shard ?? null, text), tone);
  }

  private rowOfProcess({ timeMs, node, change, why }: StepOf<'process'>): TimedRow {
    const { role, term } = this.stateOf(node);
    const isUp = change === 'started' || change === 'resumed';
    const process = change === 'paused' ? 'paused' : isUp ? 'up' : 'down';
    this.known.set(node, { process, role: process === 'down' && role !== null ? 'follower' : role, term });
    return this.note(timeMs, node, processPredicate({ change, why }), PROCESS_TONES[change]);
  }

  /** After the last step. */
  stateOf(node: NodeId): NodeState {
    return this.known.get(node) ?? { process: 'up', role: 'follower', term: 0 };
  }

  private rowOfFault({ timeMs, phase, fault, struck }: StepOf<'fault'>): TimedRow {
    const clause = faultClause(fault, this.nodes, struck);
    const text =
      phase === 'begins'
        ? `fault begins: ${clause} (until ${seconds(fault.untilMs, 3)})`
        : `fault ends: ${clause}`;
    return { type: 'divider', timeMs, tone: 'change', label: text };
  }

  private rowOfCompleted({ timeMs, client, reply, command }: StepOf<'completed'>): TimedRow | null {
    const request = this.requests.get(client);
    if (request === undefined) return null;
    // The reply for a missing key is null, too.
    const isTimeout = reply === null && timeMs - request.timeMs >= TIMEOUT_MS_MIN;
    const isRead = command.kind === 'single' && command.words[0] === 'GET';
    const answer = isRead ? `${command.words[1]} = ${answerText(reply)}` : answerText(reply);
    const text = isTimeout ? `${client} timed out` : `${client} received ${answer}`;
    return this.note(timeMs, request.node, text, 'client');
  }

  private note(timeMs: number, lane: NodeId, label: string, tone: Tone): TimedRow {
    return { type: 'note', timeMs, tone, lane, label };
  }
}

function roleAfter(event: StepOf<'event'>['event'], before: NodeState['role']): NodeState['role'] {
  if (event.type === 'electionStarted') return event.preVote ? 'pre-candidate' : 'candidate';
  return event.type === 'roleChanged' ? newRoleName(event) : before;
}
