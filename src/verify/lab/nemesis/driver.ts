/** What stages and faults use to drive a run: waits that are scaled to the program's timeouts, and requests for the current key. */
import type { Random } from '../../../base/random/random.js';
import type { LabRun } from '../lab-run.js';
import type { LabPlan } from '../plan.js';
import type { Message, MessageEvent } from '../reader/events.js';
import { type Body, isReply } from '../reader/reading.js';
import type { Finding, Stall } from '../rules/finding.js';
import { answerText, KEY_MISSING } from '../rules/history.js';
import { Missed } from '../scores.js';

const POLL_MS = 5;
/** Where most nodes of a majority cannot win, a correct cluster may need many elections. */
const STALL_ELECTIONS = 30;
/** A leader that repairs a log by one entry with each heartbeat gets this many more heartbeats at most. */
const REPAIR_BEATS_MAX = 200;
/** A wait proves nothing if long delays have taken this part of it. It then begins again. */
const BUSY_SHARE = 0.25;
const BUSY_WAITS_MAX = 3;
/** The keys of the rounds stay below it. */
const SCRATCH_KEY = 100_000;
/** Until the program has shown its own. */
const USUAL_ELECTION_MS = 2000;
const USUAL_HEARTBEAT_MS = 200;
const ANSWER_MS_MIN = 300;
const ERROR_TEXT_LENGTH_MAX = 40;

/** Once a stall has been proved, further tries wait only this part of the time for one of the same kind. */
const PROVEN_STALL_SHARE = 1 / 3;

interface TrySetup {
  readonly random: Random;
  readonly firstKey: number;
  /** What earlier tries have found. */
  readonly provenKinds: readonly Finding['kind'][];
}

export class Driver {
  readonly random: Random;
  /** Each round has a key of its own, and each write a value of its own. So an answer shows which write it has seen. */
  key: number;
  readonly firstKey: number;
  /** After this time, every wait throws `Missed`, unless it is for something that the nodes must do. */
  deadlineMs = Number.POSITIVE_INFINITY;
  /** Until then the tests of elections send no requests, which a program without a log may not survive. */
  hasServed = false;
  private away: readonly string[] = [];
  private lastSpareKey: number;
  private lastValue = 0;
  /** The node that has answered last. */
  private serving: string | null = null;

  /** Once `signal` is aborted, every wait throws. */
  constructor(
    readonly run: LabRun,
    readonly plan: LabPlan,
    readonly signal: AbortSignal,
    private readonly setup: TrySetup,
  ) {
    ({ firstKey: this.firstKey, firstKey: this.key, random: this.random } = setup);
    this.lastSpareKey = SCRATCH_KEY + setup.firstKey;
  }

  get electionMs(): number {
    return this.run.pace.electionMs ?? USUAL_ELECTION_MS;
  }

  get heartbeatMs(): number {
    return this.run.pace.heartbeatMs ?? USUAL_HEARTBEAT_MS;
  }

  /** Enough for a few elections. */
  get patienceMs(): number {
    return Math.min(5 * Math.max(this.electionMs, this.heartbeatMs) + 1000, this.stallMs);
  }

  /** A program whose elections can all be read gets no request before its stage, since it may have no log yet. */
  private get quietMs(): number {
    const { judge, pace } = this.run;
    const isVisible = this.lastValue === 0 && pace.hasCandidates && judge.unread.size === 0;
    return isVisible ? Number.POSITIVE_INFINITY : this.patienceMs;
  }

  private get stallMs(): number {
    return Math.max(this.plan.stallMs, STALL_ELECTIONS * (this.run.pace.electionMs ?? 0));
  }

  get answerMs(): number {
    return Math.max(ANSWER_MS_MIN, 3 * this.heartbeatMs);
  }

  /** A key that no request has named. */
  spareKey(): number {
    return ++this.lastSpareKey;
  }

  /** Resolves with whether the condition came true in time. */
  async until(
    holds: () => unknown,
    limitMs: number | (() => number) = this.patienceMs,
    deadlineMs = this.deadlineMs,
  ): Promise<boolean> {
    for (const startMs = this.run.nowMs; ; await this.run.clock.sleep(POLL_MS)) {
      this.signal.throwIfAborted();
      if (holds()) return true;
      const { nowMs } = this.run;
      if (nowMs - startMs >= (typeof limitMs === 'number' ? limitMs : limitMs())) return false;
      if (nowMs >= deadlineMs) throw new Missed('time');
    }
  }

  /** Like `until`, but for as long as a working cluster could need. Throws `Missed` if a busy machine may be why that was not enough. */
  async endure(holds: () => unknown, limitMs = () => this.stallMs): Promise<boolean> {
    for (let waits = 0; waits < BUSY_WAITS_MAX; waits += 1) {
      const { clock, nowMs: sinceMs } = this.run;
      if (await this.until(holds, limitMs, Number.POSITIVE_INFINITY)) return true;
      if (clock.delayedMs(sinceMs, this.electionMs / 3) <= BUSY_SHARE * limitMs()) return false;
    }
    throw new Missed('busy');
  }

  /** While `work` runs, its list gets the messages that are sent or delivered. */
  watching<Result>(work: (events: readonly MessageEvent[]) => Promise<Result>): Promise<Result> {
    const events: MessageEvent[] = [];
    const unsubscribe = this.run.subscribe((event) => {
      if (event.type === 'sent' || event.type === 'delivered') events.push(event);
    });
    return work(events).finally(unsubscribe);
  }

  /** While `work` runs, nothing is demanded of these nodes. */
  async without(away: readonly string[], work: () => Promise<void>): Promise<void> {
    this.away = away;
    await work().finally(() => {
      this.away = [];
    });
  }

  /** Reports the finding, and throws. */
  fail(finding: Finding): void {
    this.run.report(finding);
    this.signal.throwIfAborted();
  }

  async sleep(ms: number): Promise<void> {
    await this.until(() => false, ms);
  }

  /** Long enough for a leader to show what it has made of the last messages. */
  beats(count: number): Promise<void> {
    return this.sleep(count * this.heartbeatMs + 50);
  }

  /** Throws `Missed` unless `find` returns something in time. */
  async need<Found>(find: () => Found | undefined | null | false, limitMs = this.patienceMs): Promise<Found> {
    const box: { found?: Found | undefined | null | false } = {};
    await this.until(() => {
      box.found = find();
      return box.found;
    }, limitMs);
    if (!box.found) throw new Missed();
    return box.found;
  }

  /** The next message that fits. `act` runs first, and may cause it. Throws `Missed` if none is sent in time. */
  async next(fits: (message: Message) => boolean, act?: () => unknown, limitMs?: number): Promise<Message> {
    let found: Message | undefined;
    const unsubscribe = this.run.subscribe((event) => {
      if (event.type === 'sent' && fits(event.message)) found ??= event.message;
    });
    try {
      await act?.();
      return await this.need(() => found, limitMs);
    } finally {
      unsubscribe();
    }
  }

  /** Like `endure`, but then it reports what the nodes have sent, and throws. */
  private async demand(kind: Stall['kind'], request: string | null, holds: () => unknown): Promise<void> {
    const counts = new Map<string, number>();
    const refusedIndexes = new Set<number | null>();
    const unsubscribe = this.run.subscribe((event) => {
      if (event.type !== 'sent' || !this.run.nodes.includes(event.message.from)) return;
      const { answers, reading } = event.message;
      const asked = answers.at(-1)?.message.reading;
      if (asked?.kind === 'append' && isReply(reading) && reading.isYes === false)
        refusedIndexes.add(asked.prevLogIndex);
      const what = summaryOf(event.message);
      counts.set(what, (counts.get(what) ?? 0) + 1);
    });
    const share = this.setup.provenKinds.includes(kind) ? PROVEN_STALL_SHARE : 1;
    const limitMs = (): number =>
      share * this.stallMs + Math.min(refusedIndexes.size, REPAIR_BEATS_MAX) * this.heartbeatMs;
    if (await this.endure(holds, limitMs).finally(unsubscribe)) return;
    const seen = [...counts]
      .map(([what, count]) => ({ what, count }))
      .sort((one, other) => other.count - one.count);
    // A wrong answer says more than a missing one.
    this.run.checkHistory();
    this.fail({ kind, node: null, away: this.away, waitedMs: limitMs(), request, seen, evidence: [] });
  }

  /**
   * Tries one node after another, beginning with the leader, until `attempt` succeeds or `stop` is called. Each attempt
   * gets more time than the one before.
   */
  private keepTrying(attempt: (node: string, timeoutMs: number) => Promise<boolean>): {
    readonly isDone: () => boolean;
    readonly stop: () => void;
  } {
    let [isDone, isStopped] = [false, false];
    const { pace } = this.run;
    const nodes = this.run.nodes.filter((node) => !this.away.includes(node));
    void (async () => {
      for (let count = 0; !isDone && !isStopped; count += 1) {
        const other = nodes[(count >> 1) % nodes.length] ?? '';
        const likely = pace.leader?.node ?? this.serving ?? other;
        const node = count % 2 === 0 && nodes.includes(likely) ? likely : other;
        const startedMs = this.run.nowMs;
        isDone = await attempt(node, this.answerMs * Math.min(1 + count / 4, 10));
        if (isDone) this.serving = node;
        else if (!isStopped) await this.run.clock.sleep(Math.max(0, startedMs + 100 - this.run.nowMs));
      }
    })();
    return {
      isDone: () => isDone,
      stop: () => {
        isStopped = true;
      },
    };
  }

  /** Demands that a leader of a term after `term` is heard. Some cannot be seen, so after `quietMs` a write will do. */
  async demandLeader(kind: Stall['kind'], term: number, quietMs = this.quietMs): Promise<void> {
    const { run } = this;
    const sinceMs = run.nowMs - this.answerMs;
    const probeMs = run.nowMs + quietMs;
    let probe: ReturnType<Driver['keepTrying']> | undefined;
    await this.demand(kind, null, () => {
      if (run.nowMs > probeMs) probe ??= this.keepTrying(this.write);
      return ((run.pace.leader?.term ?? term) > term && run.pace.ledMs >= sinceMs) || probe?.isDone();
    }).finally(() => probe?.stop());
  }

  /** Reports a finding and throws unless a request succeeds in the end. */
  async insist(
    kind: Stall['kind'],
    request: string,
    attempt: (node: string, timeoutMs: number) => Promise<boolean>,
  ): Promise<void> {
    const { isDone, stop } = this.keepTrying(async (node, timeoutMs) => {
      if (await attempt(node, timeoutMs)) return true;
      // Some leaders serve reads only after a write of their own term.
      if (request !== 'write' && !this.signal.aborted) void this.write(node, timeoutMs, SCRATCH_KEY);
      return false;
    });
    await this.demand(kind, request, isDone).finally(stop);
  }

  /** These resolve with whether the request succeeded. */
  readonly write = async (node: string, timeoutMs = this.answerMs, key = this.key): Promise<boolean> =>
    (await this.run.write(node, key, ++this.lastValue, timeoutMs))?.type === 'write_ok';

  readonly read = async (node: string, timeoutMs = this.answerMs, key = this.key): Promise<boolean> => {
    const reply = await this.run.read(node, key, timeoutMs);
    return reply?.type === 'read_ok' || reply?.code === KEY_MISSING;
  };

  /** Reads the key, and replaces that value. */
  readonly swap = async (node: string, timeoutMs = this.answerMs): Promise<boolean> => {
    const { key } = this;
    const from = Number((await this.run.read(node, key, timeoutMs))?.value ?? Number.NaN);
    if (!Number.isSafeInteger(from)) return false;
    return (await this.run.cas(node, key, from, ++this.lastValue, timeoutMs))?.type === 'cas_ok';
  };

  /** A `cas` from the value that was written last, which a node can refuse only by an outdated copy. */
  swapLast(node: string, timeoutMs = this.answerMs): Promise<unknown> {
    return this.run.cas(node, this.key, this.lastValue, ++this.lastValue, timeoutMs);
  }

  /** Sends writes without waiting for their answers. */
  sendWrites(node: string, count: number): void {
    for (let sent = 0; this.hasServed && sent < count; sent += 1) void this.write(node);
  }

  /** Throws `Missed` unless all succeed in time. */
  async needWrites(node: string, count: number): Promise<void> {
    const outcomes: boolean[] = [];
    for (let sent = 0; sent < count; sent += 1) {
      void this.write(node, this.patienceMs).then((isDone) => outcomes.push(isDone));
    }
    await this.need(() => outcomes.length === count || outcomes.includes(false));
    if (outcomes.includes(false)) throw new Missed();
  }

  /** Waits for `work` unless the signal is aborted first. It must have a time limit of its own. */
  async finish(work: Promise<unknown>): Promise<void> {
    let isDone = false;
    const watched = work.finally(() => {
      isDone = true;
    });
    watched.catch(() => undefined);
    await this.until(() => isDone, Number.POSITIVE_INFINITY);
    await watched;
  }
}

function summaryOf({ reading, type }: Message): string {
  if (reading.kind === 'client' && type === 'error') return errorText(reading.body);
  if (reading.kind === 'unread') return `${type} (not read as Raft)`;
  if (!isReply(reading) || reading.isYes === null) return type;
  return `${type} (${reading.isYes ? 'yes' : 'no'})`;
}

function errorText(body: Body): string {
  const { text } = body;
  return typeof text === 'string'
    ? `${answerText(body)}: ${text.slice(0, ERROR_TEXT_LENGTH_MAX)}`
    : answerText(body);
}
