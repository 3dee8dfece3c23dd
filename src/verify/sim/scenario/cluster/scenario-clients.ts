/** The requests of a scenario, each from a client of its own. Checks that their replies are linearizable. */
import { type BinaryString, ErrorReply, type Reply, SimpleString } from '../../../../base/resp/reply.js';
import { formatCount } from '../../../../base/text/count.js';
import { toPrintable, toReadable } from '../../../../base/text/printable.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { Answer } from '../../../../server/replica/contract/engine.js';
import { checkHistory } from '../../../check/check-history.js';
import type { CommandWords, Operation } from '../../../check/history.js';
import { plainReply } from '../../../workload/plain-reply.js';
import { ViolationError } from '../../violation.js';
import type { RequestView } from '../frame.js';
import type { Notes } from './notes.js';
import type { SingleDecree } from './single-decree.js';

/** In steps, not in time, because the verdict must be the same on every machine. */
const BOUNDS = { stepsMax: 50_000, timeMs: Number.POSITIVE_INFINITY, elapsedMs: () => 0 };
const UNKNOWN = 'UNKNOWNOUTCOME';
const NAMED_MAX = 3;

interface Request {
  readonly text: string;
  readonly node: NodeId;
  /** Null for a change of the members. */
  readonly words: CommandWords | null;
  readonly invoked: number;
  ended: { readonly time: number; readonly reply: Reply } | null;
}

export class ScenarioClients {
  readonly keys = new Set<BinaryString>();
  private readonly requests: Request[] = [];
  /** Counts the beginnings and ends of requests. */
  private time = 0;

  constructor(
    private readonly notes: Notes,
    private readonly decree: SingleDecree,
  ) {}

  get views(): readonly RequestView[] {
    return this.requests.map((request) => ({
      text: request.text,
      node: request.node,
      reply: replyWord(request),
    }));
  }

  /** The requests for a key that have no reply yet. */
  get waiting(): readonly { readonly node: NodeId; readonly key: BinaryString }[] {
    return this.requests.flatMap(({ ended, node, words }) =>
      ended === null && words !== null ? { node, key: words[1] ?? '' } : [],
    );
  }

  /** Returns what to call with the reply. */
  begin(text: string, node: NodeId, words: CommandWords | null): Answer {
    this.time += 1;
    const request: Request = { text, node, words, invoked: this.time, ended: null };
    this.requests.push(request);
    if (words !== null) this.keys.add(words[1] ?? '');
    if (words !== null && words[0] !== 'GET') this.decree.written(words[1] ?? '', proposalOf(request));
    return (reply) => this.end(request, plainReply(reply));
  }

  /** The process of the node has ended, and its clients with it. */
  disconnect(node: NodeId): void {
    const lost = new ErrorReply(`${UNKNOWN} the connection broke`);
    for (const request of this.requests) if (request.node === node) this.end(request, lost);
  }

  /** Call it when the nodes have done all that they can. */
  noteUnanswered(): void {
    const names = this.requests.filter(({ ended }) => ended === null).map(nameOf);
    if (names.length === 0) return;
    const list = `${names.slice(0, NAMED_MAX).join('; ')}${names.length > NAMED_MAX ? '; and more' : ''}`;
    this.notes.add(
      'event',
      `${formatCount(names.length, 'request')} cannot be answered in this state: ${list}`,
    );
  }

  private end(request: Request, reply: Reply): void {
    if (request.ended !== null) return;
    this.time += 1;
    request.ended = { time: this.time, reply };
    const name = nameOf(request);
    const isError = reply instanceof ErrorReply;
    this.notes.add('reply', `${name}: ${isError ? toReadable(reply.message) : replyText(request)}`);
    if (isError) return;
    const [command, key = ''] = request.words ?? ['SET'];
    if (proposalOf(request) !== null)
      this.decree.chosen(key, replyWord(request), `as ${request.node} told its client`);
    // The reply to a write of a fixed value fits any order.
    else if (command === 'SET') return;
    const history = this.requests.filter(({ words }) => words?.[1] === key).flatMap(operationOf);
    if (checkHistory(history, BOUNDS).verdict === 'Illegal')
      this.notes.violation(
        new ViolationError('linearizability', `no order of the requests explains the reply to ${name}`),
      );
  }
}

function nameOf({ node, text }: Request): string {
  return `${text} at ${node}`;
}

/** None for a request that has certainly changed nothing and shown nothing. */
function operationOf({ ended, invoked, words }: Request): readonly Operation[] {
  const operation = {
    client: `c${invoked}`,
    command: { kind: 'single', words: words ?? [] },
    invoked,
  } as const;
  const error = ended?.reply instanceof ErrorReply ? ended.reply : null;
  if (ended !== null && error === null)
    return [{ ...operation, completed: ended.time, response: ended.reply }];
  const mayHaveWritten = words?.[0] !== 'GET' && (error === null || error.code === UNKNOWN);
  return mayHaveWritten ? [{ ...operation, completed: null, response: null }] : [];
}

/** The value of a `propose`, which is sent as `SET KEY VALUE NX GET`; null for any other request. */
function proposalOf({ words }: Request): BinaryString | null {
  return words?.[3] === 'NX' ? (words[2] ?? null) : null;
}

function replyText(request: Request): string {
  const [word, proposal] = [replyWord(request), proposalOf(request)];
  if (proposal === null) return toPrintable(word);
  return `${toPrintable(word)} was chosen${word === proposal ? '' : ' instead'}`;
}

function replyWord(request: Request): BinaryString {
  if (request.ended === null) return 'waiting';
  // If a proposal has found no earlier value, its own was chosen.
  const reply = request.ended.reply ?? proposalOf(request);
  if (reply instanceof ErrorReply) return reply.code ?? 'ERR';
  return reply instanceof SimpleString ? reply.text : String(reply ?? 'none');
}
