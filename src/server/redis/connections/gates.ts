/**
 * Starts the requests of one connection. Everything that can stop a request stands here, in this order:
 *
 * 1. fence: the endpoint has given the connection up, so nothing of it may run any more.
 * 2. room: too many requests are unanswered, or too many replies are unread.
 * 3. running: the running requests leave no place for another one.
 * 4. turn: the node has used up its time for requests in this turn of the event loop.
 * 5. drain, fault and pause: see `GATES`. Only now is the request decoded.
 * 6. order: the request is interpreted, and must not run next to those that are running.
 *
 * Only the gates of step 5 come and go. The others apply to every request, so they are plain conditions, which cost no further call.
 */

import { ProtocolError, UNWANTED_TLS } from '../../../base/resp/protocol-error.js';
import type { BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { ID_WORDS } from '../../../contracts/versions/write-ids.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import { requestFailed } from '../../store/request-bugs.js';
import type { ConnectionState, Verdict } from '../context/connection-state.js';
import { isQuick, type Request } from '../context/request.js';
import type { Interceptor } from '../interception/interceptor.js';
import { identityIn } from '../requests/identified-requests.js';
import { type RequestRecord, recordOf } from '../requests/request-record.js';
import type { RequestRunner } from '../requests/request-runner.js';
import type { ConnectionDrain, DrainedClient } from './connection-drain.js';

/**
 * How many quick requests are taken for one look at the time that is left in the turn. Batches begin small and double, so a slow engine is
 * noticed early.
 */
const QUICK_BATCH_MIN = 2;
const QUICK_BATCH_MAX = 16;

interface GatedClient extends DrainedClient {
  readonly drain: ConnectionDrain | null;
  interceptor: Interceptor | null;
  endWith(error: ErrorReply): void;
  reportClosing(reason: string): void;
}

interface Gate {
  /** The state of a connection whose request this gate has stopped. */
  readonly state: ConnectionState;
  check(client: GatedClient, words: readonly BinaryString[]): Verdict;
}

/** The drain comes first, so that it never waits for a fault or a pause to end. A request that is refused still meets the later gates. */
const GATES: readonly Gate[] = [
  { state: 'closing', check: ({ drain }, words) => drain?.check(words[0] ?? '') ?? 'pass' },
  { state: 'waiting:fault', check: checkFaults },
  {
    state: 'waiting:pause',
    check: ({ interpreter }, words) => (interpreter.isPaused(words) ? 'hold' : 'pass'),
  },
];

function checkFaults(client: GatedClient, words: readonly BinaryString[]): Verdict {
  if (client.interceptor?.isFinished) client.interceptor = null;
  return client.interceptor?.check(words[0] ?? '') ?? 'pass';
}

export class Gates {
  /** The request that a fault or a pause holds. It is not interpreted yet, so it meets all gates again. */
  postponed: BinaryString[] | null = null;
  /** The request that waits for its place in the order. Interpreting has effects, so it must not happen twice. */
  interpreted: { readonly record: RequestRecord; readonly request: Request } | null = null;
  /** The error with which a gate or the decoder refuses the request that was taken last. */
  private refusal: ErrorReply | null = null;

  constructor(
    private readonly client: GatedClient,
    private readonly runner: RequestRunner,
  ) {}

  /** Whether a request was taken but not started. */
  get isHolding(): boolean {
    return this.interpreted !== null || this.postponed !== null;
  }

  /** Whether too many requests are unanswered, or too many replies unread. */
  get lacksRoom(): boolean {
    const { output, server } = this.client;
    return output.replies.waiting >= server.configuration.limits.pipelineDepthMax || output.isBackedUp;
  }

  /** Whether an open connection may enter this state after `startRequests`. It would otherwise forget a request, or wait for none. */
  explains(state: ConnectionState): boolean {
    if (state === 'reading') return !this.isHolding;
    if (state === 'waiting:order') return this.interpreted !== null;
    if (state === 'waiting:pause' || state === 'waiting:fault') return this.postponed !== null;
    return state !== 'starting' && state !== 'closing' && state !== 'closed';
  }

  /** Starts requests until none is left or one is stopped. Returns the state that follows. */
  startRequests(): ConnectionState {
    const { client, runner } = this;
    const { generation, input, server } = client;
    if (generation !== undefined && server.isFenced(generation)) return 'waiting:fence';
    let batchSize = QUICK_BATCH_MIN;
    let batchLeft = 0;
    while (client.state === 'starting') {
      if (this.lacksRoom) return 'waiting:room';
      if (runner.isBlocked) return 'waiting:running';
      if (batchLeft === 0) {
        if (!server.loop.allows(client)) return 'waiting:turn';
        batchLeft = batchSize;
        batchSize = Math.min(2 * batchSize, QUICK_BATCH_MAX);
      }
      const record = this.interpreted?.record ?? this.take();
      if (typeof record === 'string') return record;
      const request = this.interpreted?.request ?? this.interpret(record);
      this.interpreted = null;
      if (request === null) break;
      if (!runner.mayStart(request)) {
        this.interpreted = { record, request };
        return 'waiting:order';
      }
      batchLeft = isQuick(request, record.bytes) ? batchLeft - 1 : 0;
      runner.start(record, request, server.loop.checkedMs);
      // Most inputs have one request, so another round of this loop would double its work.
      input.needsMore = input.pendingBytes === 0;
      if (input.needsMore) return 'reading';
    }
    return client.state;
  }

  /** Returns the next request if it passes `GATES`, and otherwise the state that follows. */
  private take(): RequestRecord | ConnectionState {
    const { client } = this;
    const { input } = client;
    invariant(this.interpreted === null, 'a request has overtaken one that waits for its place');
    try {
      const given = this.postponed ?? input.next();
      this.postponed = null;
      input.needsMore = given === null;
      if (given === null) return 'reading';
      const identity = identityIn(client, given);
      const words = identity === null ? given : given.slice(ID_WORDS);
      this.refusal = input.refusalOfGiven;
      const isAnyInForce =
        client.drain !== null || client.interceptor !== null || client.server.pause.isActive;
      const stopped = isAnyInForce ? this.askGates(given, words) : null;
      if (stopped !== null) return stopped;
      const record = recordOf(client, words, input.givenBytes, identity);
      client.lastCommand = record.name;
      return record;
    } catch (error) {
      this.fail(error);
      return 'closing';
    }
  }

  /** Returns null unless a gate stops the request. `words` are those of `given` without the id of a write. */
  private askGates(given: BinaryString[], words: readonly BinaryString[]): ConnectionState | null {
    for (const { check, state } of GATES) {
      const verdict = check(this.client, words);
      if (verdict === 'pass') continue;
      if (typeof verdict !== 'string') {
        this.refusal = verdict;
        continue;
      }
      if (verdict === 'hold') this.postponed = given;
      else if (verdict === 'close') this.client.closeWhenAnswered();
      else this.client.reset();
      return state;
    }
    return null;
  }

  private interpret(record: RequestRecord): Request | null {
    try {
      return (this.client.interceptor ?? this.client.interpreter).interpret(record, this.refusal);
    } catch (error) {
      this.fail(error);
      return null;
    }
  }

  /** After a bug, the place in the input and the state of a transaction are in doubt, so the connection ends, too. */
  private fail(error: unknown): void {
    const { client } = this;
    const { configuration, log } = client.server;
    if (error instanceof ProtocolError && error.isTooLarge)
      client.reportClosing(`sent a request of more than ${configuration.limits.requestBytesMax} bytes`);
    if (error instanceof ProtocolError && error.detail === UNWANTED_TLS) client.server.incidents.refusedTls();
    client.endWith(
      error instanceof ProtocolError ? error.reply : requestFailed(log, client.lastCommand, error),
    );
  }
}
