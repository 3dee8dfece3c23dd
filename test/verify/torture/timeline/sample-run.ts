/**
 * A torture run as a real cluster would produce it, from a seed: faults, elections, clients that wait for them, and
 * writes whose outcome is unknown. On request, a node that was cut off answers one read with an old value.
 */

import { Random } from '../../../../src/base/random/random.js';
import { ErrorReply, OK } from '../../../../src/base/resp/reply.js';
import type { FaultPeriod } from '../../../../src/cluster/schedule/schedule.js';
import { checkHistory } from '../../../../src/verify/check/check-history.js';
import { compileOperation } from '../../../../src/verify/check/compiled-operation.js';
import type { HistoryCommand, Operation } from '../../../../src/verify/check/history.js';
import { KeyValueModel } from '../../../../src/verify/check/model/key-value-model.js';
import type { KeyState } from '../../../../src/verify/check/model/values.js';
import type { LeaderPeriod, RunOperation, TortureRun } from '../../../../src/verify/torture/run.js';

export interface SampleOptions {
  readonly seed?: number;
  readonly durationMs?: number;
  readonly clients?: number;
  /** The mean time between two operations of a client. */
  readonly pauseMs?: number;
  /** Whether one read returns an old value. */
  readonly hasStaleRead?: boolean;
}

/** By construction: each operation takes effect at one moment between its start and its end. */
const LEGAL = { verdict: 'Ok' } as const;
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
/** Each group of clients has keys of its own, so that the history is easy to check. */
const CLIENTS_PER_GROUP = 4;
const KEYS_PER_GROUP = 3;
/** How long a client waits for an answer. */
const PATIENCE_MS = 1000;
const FAULT_EVERY_MS = 5000;

export function sampleRun(options: SampleOptions = {}): TortureRun {
  const { seed = 1, durationMs = 60_000, clients = 8, pauseMs = 30, hasStaleRead = false } = options;
  const { faults, leaders } = drawFaults(new Random(seed, 'faults'), durationMs);
  const load = new Load(new Random(seed, 'load'), leaders, clients, pauseMs);
  const stale = faults.find(({ text }) => text.startsWith('isolate'));
  const operations = load.run(durationMs, hasStaleRead && stale !== undefined ? stale : null);
  const result = hasStaleRead ? checkHistory(historyOf(operations)) : LEGAL;
  return {
    ...{ engine: 'raft', nodes: NODES, seed, startedAt: Date.UTC(2026, 0, 15, 9, 30) },
    ...{
      healedMs: durationMs - 4000,
      endedMs: durationMs,
      operations,
      coordination: [],
      faults,
      leaders,
      reason: null,
    },
    verdict: result.verdict,
    findings: result.verdict === 'Illegal' ? [{ type: 'not linearizable', violation: result.violation }] : [],
  };
}

/** A short run in which a node that was cut off returned an old value. */
export function violatedRun(): TortureRun {
  return sampleRun({ seed: 7, durationMs: 16_000, hasStaleRead: true });
}

/** What a checker would see of a run. */
export function historyOf(operations: readonly RunOperation[]): readonly Operation[] {
  return operations
    .filter(({ outcome }) => outcome !== 'refused')
    .map(({ client, command, invokedMs, endedMs, outcome, response }) => ({
      ...{ client, command, response, invoked: invokedMs },
      completed: outcome === 'unknown' ? null : endedMs,
    }));
}

/** Every second fault strikes the leader, and an election follows. */
function drawFaults(
  random: Random,
  durationMs: number,
): { readonly faults: readonly FaultPeriod[]; readonly leaders: readonly LeaderPeriod[] } {
  const faults: FaultPeriod[] = [];
  const leaders: LeaderPeriod[] = [];
  let leader = random.pick(NODES);
  let isIsolated = false;
  let [term, sinceMs] = [1, 0];
  for (let fromMs = 3000; fromMs < durationMs - 8000; fromMs += FAULT_EVERY_MS * random.between(0.6, 1.4)) {
    const untilMs = fromMs + random.between(1000, 3500);
    if (random.chance(0.5)) {
      const text = `${random.pick(['delay 50ms', 'pause', 'disk slow 20ms'])} minority`;
      faults.push({ text, nodes: random.sample(NODES, 2).toSorted(), fromMs, untilMs });
      continue;
    }
    isIsolated = !isIsolated;
    faults.push({ text: isIsolated ? 'isolate leader' : 'kill leader', nodes: [leader], fromMs, untilMs });
    leaders.push({ leader, term, fromMs: sinceMs, untilMs: fromMs });
    leader = random.pick(NODES.filter((node) => node !== leader));
    term += random.integer(1, 2);
    sinceMs = fromMs + random.between(350, 900);
  }
  leaders.push({ leader, term, fromMs: sinceMs, untilMs: durationMs });
  return { faults, leaders };
}

interface Request {
  readonly client: string;
  readonly node: string;
  readonly command: HistoryCommand;
  readonly invokedMs: number;
  /** When it takes effect; infinite if never. */
  readonly effectMs: number;
  readonly endedMs: number;
  readonly outcome: RunOperation['outcome'];
}

/** Clients that each send one request at a time to a store without faults of its own. */
class Load {
  private readonly keys: readonly string[];
  private readonly model: KeyValueModel;
  private written = 0;

  constructor(
    private readonly random: Random,
    private readonly leaders: readonly LeaderPeriod[],
    private readonly clients: number,
    private readonly pauseMs: number,
  ) {
    const length = Math.ceil(clients / CLIENTS_PER_GROUP) * KEYS_PER_GROUP;
    this.keys = Array.from({ length }, (_, number) => `k${number + 1}`);
    this.model = new KeyValueModel(new Map(this.keys.map((key, number) => [key, number])));
  }

  run(durationMs: number, stale: FaultPeriod | null): readonly RunOperation[] {
    const requests = Array.from({ length: this.clients }, (_, number) => this.requestsOf(number, durationMs));
    const inOrder = requests.flat().sort((one, other) => one.effectMs - other.effectMs);
    let state = this.model.init();
    let old: KeyState | null = null;
    let isStaleReadDue = stale !== null;
    const operations = inOrder.map((request): RunOperation => {
      const { effectMs, ...rest } = request;
      if (rest.outcome === 'refused') return { ...rest, response: new ErrorReply('CLUSTERDOWN no leader') };
      if (stale !== null && effectMs > stale.fromMs) old ??= state;
      const { action } = compileOperation(operationOf(rest));
      const next = this.model.step(state, action);
      if (effectMs < Number.POSITIVE_INFINITY) state = next.state;
      if (rest.outcome === 'unknown') return { ...rest, response: null };
      if (isStaleReadDue && old !== null && effectMs < (stale?.untilMs ?? 0) && isRead(rest.command)) {
        const { reply } = this.model.step(old, action);
        isStaleReadDue = reply === next.reply;
        return { ...rest, node: isStaleReadDue ? rest.node : (stale?.nodes[0] ?? ''), response: reply };
      }
      return { ...rest, response: next.reply };
    });
    return operations.sort((one, other) => one.invokedMs - other.invokedMs);
  }

  private requestsOf(number: number, durationMs: number): readonly Request[] {
    const requests: Request[] = [];
    let atMs = this.random.between(0, this.pauseMs);
    while (atMs < durationMs - PATIENCE_MS) {
      const request = this.request(number, atMs);
      requests.push(request);
      atMs = request.endedMs + this.random.between(0, 2 * this.pauseMs);
    }
    return requests;
  }

  private request(client: number, invokedMs: number): Request {
    const { random } = this;
    const command = this.draw(Math.floor(client / CLIENTS_PER_GROUP));
    const request = { client: `c${client + 1}`, node: random.pick(NODES), command, invokedMs };
    const latencyMs = 0.4 / (1.02 - random.next());
    const leader = this.leaders.find(({ untilMs }) => untilMs > invokedMs);
    const startMs = Math.max(invokedMs, leader?.fromMs ?? invokedMs);
    if (startMs - invokedMs > PATIENCE_MS / 2 && random.chance(0.3)) {
      const endedMs = invokedMs + PATIENCE_MS / 2;
      return { ...request, effectMs: endedMs, endedMs, outcome: 'refused' };
    }
    const endedMs = startMs + latencyMs;
    // Requests that the leader took just before it was lost.
    if (leader !== undefined && endedMs + 12 > leader.untilMs && !isRead(command)) {
      const effectMs = random.chance(0.5) ? endedMs : Number.POSITIVE_INFINITY;
      return { ...request, effectMs, endedMs: invokedMs + PATIENCE_MS, outcome: 'unknown' };
    }
    return { ...request, effectMs: endedMs - latencyMs / 2, endedMs, outcome: 'acknowledged' };
  }

  private draw(group: number): HistoryCommand {
    const { random } = this;
    const [counter = '', ...registers] = this.keys.slice(
      group * KEYS_PER_GROUP,
      (group + 1) * KEYS_PER_GROUP,
    );
    const key = random.pick(registers);
    this.written += 1;
    const value = `v${this.written}`;
    if (random.chance(0.45)) return { kind: 'single', words: ['GET', key] };
    if (random.chance(0.2)) return { kind: 'single', words: ['INCR', counter] };
    return random.chance(0.1)
      ? {
          kind: 'transaction',
          commands: [
            ['SET', key, value],
            ['GET', key],
          ],
        }
      : { kind: 'single', words: ['SET', key, value] };
  }
}

function isRead(command: HistoryCommand): boolean {
  return command.kind === 'single' && command.words[0] === 'GET';
}

function operationOf({ client, command, invokedMs, endedMs }: Omit<Request, 'effectMs'>): Operation {
  return { client, command, invoked: invokedMs, completed: endedMs, response: null };
}

/**
 * A run without faults in which clients `1`, `2`, … send `count` operations at an even rate for a minute. Every thousandth
 * has an unknown outcome.
 */
export function busyRun(count: number, clients: number): TortureRun {
  const durationMs = 60_000;
  const operations = Array.from({ length: count }, (_, number): RunOperation => {
    const invokedMs = (number / count) * durationMs;
    const isUnknown = number % 1000 === 0;
    return {
      client: String((number % clients) + 1),
      node: 'n1',
      invokedMs,
      endedMs: invokedMs + 0.7,
      command: { kind: 'single', words: ['SET', `key:${number % 97}`, `value ${number}`] },
      outcome: isUnknown ? 'unknown' : 'acknowledged',
      response: isUnknown ? null : OK,
    };
  });
  return {
    ...{ engine: 'paxos', nodes: ['n1'], seed: 1, startedAt: 0, healedMs: 0, endedMs: durationMs },
    ...{ operations, coordination: [], faults: [], leaders: [], verdict: 'Ok', reason: null, findings: [] },
  };
}
