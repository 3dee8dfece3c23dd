/** What the clients asked and were told, in Maelstrom's workload lin-kv, and whether that is linearizable. */
import { OK } from '../../../base/resp/reply.js';
import { toBinary } from '../../../base/text/binary-text.js';
import { checkHistory } from '../../check/check-history.js';
import type { Operation } from '../../check/history.js';
import type { Violation } from '../../check/verdict.js';
import type { MessageEvent } from '../reader/events.js';
import type { Body } from '../reader/reading.js';
import type { Finding } from './finding.js';

export const KEY_MISSING = 20;
export const OTHER_VALUE = 22;
/** After these errors, nothing has happened. All others leave that open. */
export const DEFINITE_ERRORS: readonly unknown[] = [1, 10, 11, 12, 14, KEY_MISSING, 21, OTHER_VALUE, 30];
/** For one key. The nodes wait meanwhile, so it must not take more than about a second. */
const STEPS_MAX = 1_000_000;

interface Call {
  readonly request: MessageEvent;
  readonly asked: Body;
  /** Only the first one counts. */
  reply?: { readonly event: MessageEvent; readonly body: Body };
}

export class History {
  /** The requests for keys that were answered, and that the checker has seen. */
  answered = 0;
  /** The check of some key has reached its limit. */
  isUndecided = false;
  private readonly clients = new Set<string>();
  /** By client and `msg_id`. */
  private readonly calls = new Map<string, Call>();
  private readonly byKey = new Map<unknown, Call[]>();
  private readonly uncheckedKeys = new Set<unknown>();

  /** Replies to the ids from 1 to `lastOldId` are for the requests of an earlier try. */
  constructor(private readonly lastOldId: number) {}

  onRequest(request: MessageEvent, asked: Body): void {
    const call = { request, asked };
    this.clients.add(request.message.from);
    this.calls.set(`${request.message.from} ${asked.msg_id}`, call);
    if (asked.type === 'init') return;
    if (!this.byKey.has(asked.key)) this.byKey.set(asked.key, []);
    this.byKey.get(asked.key)?.push(call);
  }

  /** For each message of a node that is not addressed to a node. */
  onReply(event: MessageEvent, body: Body): Finding | null {
    const { from: node, to } = event.message;
    if (Number(body.in_reply_to) >= 1 && Number(body.in_reply_to) <= this.lastOldId) return null;
    const call = this.calls.get(`${to} ${body.in_reply_to}`);
    const mistake = { node, line: JSON.stringify(body), evidence: [] };
    if (call === undefined)
      return { kind: this.clients.has(to) ? 'reply-to-nobody' : 'unknown-address', to, ...mistake };
    if (call.reply !== undefined) return null;
    const { key, type } = call.asked;
    if (body.type !== `${type}_ok` && (body.type !== 'error' || type === 'init'))
      return { kind: 'wrong-reply', request: String(type), ...mistake };
    call.reply = { event, body };
    if (type === 'init') return null;
    this.uncheckedKeys.add(key);
    if (body.type !== 'error') this.answered += 1;
    return null;
  }

  /** The requests for a key that got a value, a success or a failed condition, each with its answer. */
  answersFor(key: number): MessageEvent[] {
    return (this.byKey.get(key) ?? []).flatMap(({ reply, request }) =>
      reply !== undefined && isConclusive(reply.body) ? [request, reply.event] : [],
    );
  }

  /** The last write that was acknowledged, with its answer. The arguments narrow the choice. */
  lastWrite(node?: string, key?: number): MessageEvent[] {
    const calls = key === undefined ? [...this.calls.values()] : (this.byKey.get(key) ?? []);
    const call = calls.findLast(
      ({ reply, request }) =>
        reply?.body.type === 'write_ok' && (node === undefined || request.message.to === node),
    );
    return call?.reply === undefined ? [] : [call.request, call.reply.event];
  }

  /** Checks the keys that have had answers since the last call. */
  check(stepsMax = STEPS_MAX): Finding | null {
    for (const key of this.uncheckedKeys) {
      this.uncheckedKeys.delete(key);
      const calls = this.byKey.get(key) ?? [];
      const result = checkHistory(calls.flatMap(operationOf), { stepsMax });
      this.isUndecided ||= result.verdict === 'Unknown';
      if (result.verdict === 'Illegal') return findingOf(result.violation, calls);
    }
    return null;
  }
}

/** Whether an answer says something about the key, and is no refusal or failure of the node. */
export function isConclusive({ code, type }: Body): boolean {
  return type !== 'error' || code === KEY_MISSING || code === OTHER_VALUE;
}

/** Such as `write 3 = 17`. */
export function requestText({ from, key, to, type, value }: Body): string {
  if (type === 'write') return `write ${key} = ${value}`;
  return type === 'cas' ? `cas ${key}: ${from} to ${to}` : `${type} ${key ?? ''}`.trim();
}

/** Such as `read_ok 17` or `error 11`. */
export function answerText({ code, type, value }: Body): string {
  if (type === 'error') return `error ${JSON.stringify(code) ?? 'without a code'}`;
  return type === 'read_ok' ? `read_ok ${JSON.stringify(value ?? null)}` : String(type);
}

/** The same request as a command of the checker's model. Empty if it had no effect, and tells nothing. */
function operationOf({ asked, reply, request }: Call): Operation[] {
  const body = reply?.body;
  const isDone = body !== undefined && body.type !== 'error';
  const times = {
    client: request.message.from,
    invoked: request.order,
    completed: reply?.event.order ?? null,
  };
  const key = String(asked.key);
  if (asked.type === 'read') {
    if (!isDone && body?.code !== KEY_MISSING) return [];
    const value = isDone ? (body.value ?? null) : null;
    const response =
      value === null ? null : toBinary(typeof value === 'string' ? value : JSON.stringify(value));
    return [{ ...times, command: { kind: 'single', words: ['GET', key] }, response }];
  }
  const rest = asked.type === 'cas' ? [asked.to, 'IFEQ', asked.from] : [asked.value];
  const words = ['SET', key, ...rest.map(String)];
  // A failed comparison says that the key did not have that value, so it is a read too.
  if (!isDone && asked.type === 'cas' && body !== undefined && isConclusive(body))
    return [{ ...times, command: { kind: 'single', words }, response: null }];
  if (!isDone && DEFINITE_ERRORS.includes(body?.code)) return [];
  return [
    {
      ...times,
      completed: isDone ? times.completed : null,
      command: { kind: 'single', words },
      response: OK,
    },
  ];
}

function findingOf({ placed, prefixEnd }: Violation, calls: readonly Call[]): Finding {
  const culprit = calls.find(({ reply }) => reply?.event.order === prefixEnd);
  if (culprit?.reply === undefined) throw new Error('An illegal history does not end with an answer.');
  const { asked, reply, request } = culprit;
  const writtenBy = (call: Call): unknown => call.asked.value ?? call.asked.to;
  const writes = placed.flatMap(({ invoked }) =>
    calls.filter(
      (call) =>
        call.request.order === invoked &&
        call.asked.type !== 'read' &&
        !DEFINITE_ERRORS.includes(call.reply?.body.code),
    ),
  );
  const last =
    writes.findLast((call) => call !== culprit && (call.reply?.event.order ?? prefixEnd) < prefixEnd) ??
    writes.at(-1);
  const source = calls.find(
    (call) => call.asked.type !== 'read' && writtenBy(call) === (asked.from ?? reply.body.value),
  );
  // A write whose outcome is open is proved only by a read that has seen it.
  const witness = calls.findLast(
    (call) =>
      call.asked.type === 'read' &&
      (call.reply?.event.order ?? prefixEnd) < request.order &&
      call.reply?.body.type === 'read_ok',
  );
  // A refusal may have been explained by an open write, until this answer showed that the value had never changed.
  const refusal = calls.findLast(
    (call) =>
      call.asked.type === 'cas' &&
      call.reply?.body.type === 'error' &&
      isConclusive(call.reply.body) &&
      call.asked.from === (asked.from ?? reply.body.value),
  );
  const shown = [
    refusal,
    source,
    last,
    witness?.reply?.body.value === reply.body.value ? undefined : witness,
    culprit,
  ];
  return {
    kind: 'linearizable',
    node: reply.event.message.from,
    key: Number(asked.key),
    request: requestText(asked),
    answer: answerText(reply.body),
    evidence: shown
      .flatMap((call) => (call === undefined ? [] : [call.request, call.reply?.event ?? []].flat()))
      .filter(({ order }) => order <= prefixEnd),
  };
}
