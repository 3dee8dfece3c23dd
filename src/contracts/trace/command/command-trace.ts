/**
 * The trace of one command: selects the steps that it caused from everything the nodes reported, sorted by
 * time.
 *
 * Steps are connected by shard, log index, ballot and request number, never by the text of a command, which another client may
 * send too.
 */

import type { NodeId } from '../../../protocols/consensus/types.js';
import { senderName } from '../../members/proxy-name.js';
import type { ShardId } from '../../shards/slots.js';
import type { PlacedStep } from '../steps.js';
import { type Arrow, inOrder, pairMessages } from './arrows.js';
import { type ChosenArrow, chooseMessages } from './choose-messages.js';
import { chooseNotes } from './choose-notes.js';
import { type Arrival, CLIENT, type MessageItem, type NoteItem, startOf, type TraceItem } from './items.js';
import { type AskedRequest, Scope } from './scope.js';

/** `down`: nothing listens on the node's port. `silent`: the node does not answer. */
export type NodePresence = 'followed' | 'down' | 'silent';

export interface TracedNode {
  readonly id: NodeId;
  readonly presence: NodePresence;
}

export interface CommandTrace {
  /** If the command used shards, only the nodes that took part. The endpoint is among them only if it did. */
  readonly nodes: readonly TracedNode[];
  /** When the client sent its first request, on the machine's monotonic clock. */
  readonly startMs: number;
  /** Sorted by time. */
  readonly items: readonly TraceItem[];
  /** False if the nodes continue as soon as they have written, so that no step proves that anything is on disk. */
  readonly waitsForDisk: boolean;
}

/** Null if the client sent no request. */
export function traceCommand(
  asked: readonly AskedRequest[],
  reported: readonly PlacedStep[],
  nodes: readonly TracedNode[],
  waitsForDisk: boolean,
  proxy?: NodeId,
): CommandTrace | null {
  const [first] = asked;
  if (first === undefined) return null;
  const steps = inOrder(reported);
  const common = steps.filter(({ shard }) => shard === undefined);
  const scope = new Scope(asked, common, nodes.length === 1);
  const followed = new Set(nodes.filter(({ presence }) => presence === 'followed').map(({ id }) => id));
  const chosen = chooseMessages(pairMessages(common), scope);
  const all: TraceItem[] = [
    // Among items of the same time, causes come before their effects.
    ...preparedNotes(chosen),
    ...asked.flatMap((request) => clientItems(request, scope, followed)),
    ...chosen.map((each) => messageItem(each, followed)),
    ...chooseNotes(common, scope),
    ...shardsIn(steps).flatMap((shard) => shardItems(shard, asked, steps, followed)),
  ];
  // The proxy takes no part in a decision, so its messages belong only to the commands of its own clients.
  const isAtEndpoint = asked.some(({ node }) => node === proxy);
  const items = all.filter((item) => isAtEndpoint || !lanesOf(item).some((id) => id === proxy));
  const takesPart = ({ id }: TracedNode): boolean => items.some((item) => lanesOf(item).includes(id));
  return {
    nodes: nodes
      .filter((node) => takesPart(node) || (shardsIn(items).length === 0 && node.id !== proxy))
      .map((node) => ({ ...node, id: senderName(node.id) })),
    startMs: first.askedMs,
    items: items.map(withShownNames).sort((left, right) => startOf(left) - startOf(right)),
    waitsForDisk,
  };
}

function lanesOf(item: TraceItem): readonly NodeId[] {
  return item.type === 'note' ? [item.node] : [item.from, item.to];
}

function withShownNames(item: TraceItem): TraceItem {
  return item.type === 'note'
    ? { ...item, node: senderName(item.node) }
    : { ...item, from: senderName(item.from), to: senderName(item.to) };
}

/** The shards that steps or items name, in their order. */
export function shardsIn(all: readonly { readonly shard?: ShardId }[]): readonly ShardId[] {
  return [...new Set(all.flatMap(({ shard }) => shard ?? []))].sort((one, other) => one - other);
}

/** Log indexes, rounds and request numbers mean something only within one group, so each shard is searched by itself. */
function shardItems(
  shard: ShardId,
  asked: readonly AskedRequest[],
  all: readonly PlacedStep[],
  followed: ReadonlySet<NodeId>,
): readonly TraceItem[] {
  const steps = all.filter((step) => step.shard === shard || step.type === 'requestReceived');
  const scope = new Scope(asked, steps, false);
  const messages = chooseMessages(pairMessages(steps), scope).map((each) => messageItem(each, followed));
  return [...messages, ...chooseNotes(steps, scope)].map((item) => ({ ...item, shard }));
}

function messageItem({ about, arrow }: ChosenArrow, followed: ReadonlySet<NodeId>): MessageItem {
  const { from, message, receivedMs, sentMs, to } = arrow;
  return {
    type: 'message',
    from,
    to,
    message,
    about,
    sentMs,
    receivedMs,
    arrival: arrivalOf(arrow, followed),
  };
}

function arrivalOf({ left, receivedMs, to }: Arrow, followed: ReadonlySet<NodeId>): Arrival {
  if (receivedMs !== null) return 'received';
  if (!left) return 'notSent';
  return followed.has(to) ? 'lost' : 'unknown';
}

function clientItems(request: AskedRequest, scope: Scope, followed: ReadonlySet<NodeId>): MessageItem[] {
  const { answer, answeredMs, askedMs, command, isInquiry, node } = request;
  const window = scope.received.get(request);
  const isReporting = followed.has(node);
  const about = { type: 'itself' } as const;
  const asking: MessageItem = {
    type: 'message',
    from: CLIENT,
    to: node,
    message: { type: 'request', command, ...(isInquiry && { isInquiry }) },
    about,
    sentMs: askedMs,
    receivedMs: window?.fromMs ?? null,
    arrival: window !== undefined ? 'received' : isReporting && answeredMs === null ? 'lost' : 'unknown',
  };
  if (answeredMs === null) return [asking];
  const repliedMs = window === undefined ? Number.POSITIVE_INFINITY : window.untilMs;
  const answering: MessageItem = {
    type: 'message',
    from: node,
    to: CLIENT,
    message: { type: 'reply', reply: answer ?? '' },
    about,
    sentMs: Number.isFinite(repliedMs) ? repliedMs : null,
    receivedMs: answeredMs,
    arrival: 'received',
  };
  return [asking, answering];
}

/** Ballots that needed no prepare: the acceptors had promised them along with the previous accept. */
function preparedNotes(chosen: readonly ChosenArrow[]): NoteItem[] {
  const prepared = new Set<string>();
  const notes: NoteItem[] = [];
  for (const { arrow } of chosen) {
    const { from, message, sentMs } = arrow;
    if (message.type !== 'prepare' && message.type !== 'accept') continue;
    const isNew = !prepared.has(message.ballot);
    prepared.add(message.ballot);
    if (message.type === 'prepare' || !isNew || sentMs === null) continue;
    const { ballot } = message;
    const about = { index: null, ballot, majoritiesOf: null };
    notes.push({ type: 'note', node: from, kind: 'prepared', ...about, atMs: sentMs });
  }
  return notes;
}
