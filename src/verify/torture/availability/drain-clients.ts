/**
 * Keeps writes under way at nodes that stop on purpose. The other clients seldom have one open at the right moment, and a node does not
 * drain them as it drains an application. Each client increments a key of its own, whose last value shows how many writes took effect.
 */

import type { Backend } from '../../../cluster/api/backend.js';
import type { Patience } from '../../../cluster/api/control.js';
import { Load, type OnFailure } from '../../workload/clients/load.js';
import type { Target } from '../../workload/clients/roaming-client.js';
import { type Answer, OperationLog, single } from '../../workload/operation-log.js';
import { readFinally } from '../cluster/final-reads.js';
import type { Drain } from './judge-availability.js';

const PIPELINE_WRITES = 32;
/** Between the writes of all clients together. A node that got them at once would have none under way most of the time. */
const GAP_MS = 1;
/** A drain ends within this time after the usual timeout of a request. */
const ANSWER_MARGIN_MS = 2000;

export class DrainClients {
  readonly drained: Drain[] = [];
  private readonly loads: Load[] = [];
  private readonly runs: Promise<unknown>[] = [];
  /** By key: the connections that a node has closed while writes were open. */
  private readonly closed = new Map<string, Omit<Drain, 'done'>>();

  constructor(
    private readonly backend: Backend,
    private readonly prefix: string,
    private readonly nowMs: () => number,
    private readonly failed: OnFailure,
  ) {}

  /** Resolves once each client has had an answer, or has failed. */
  async start(nodes: readonly string[]): Promise<void> {
    const gapMs = GAP_MS * nodes.length;
    await Promise.all(nodes.map((node) => new Promise<void>((done) => this.startAt(node, gapMs, done))));
  }

  /** The clients finish their pipelines and leave. */
  stop(): void {
    for (const load of this.loads.splice(0)) void load.stop().catch(() => undefined);
  }

  async finish(): Promise<void> {
    this.stop();
    await Promise.all(this.runs);
  }

  /** Fills `drained`, and returns how many keys could not be read. The history lacks their writes, so it does not get these reads. */
  async readCounters(patience: Patience): Promise<number> {
    const log = new OperationLog(this.nowMs);
    const reads = [...this.closed.keys()].map((key) => ['GET', key]);
    const unread = await readFinally(this.backend, reads, log, patience);
    for (const { command, outcome, response } of log.operations) {
      const drain = command.kind === 'single' ? this.closed.get(command.words[1] ?? '') : undefined;
      if (drain && outcome === 'acknowledged') this.drained.push({ ...drain, done: Number(response) });
    }
    return unread;
  }

  private startAt(node: string, gapMs: number, started: () => void): void {
    const { backend, nowMs } = this;
    const key = `${this.prefix}drain:${this.runs.length + 1}`;
    const target: Target = {
      nodes: backend.nodes.filter(({ id }) => id === node),
      keys: (options) => backend.keys({ ...options, isApplication: true }),
    };
    let [answered, fromMs, isOver, mayBeLate] = [0, 0, false, false];
    const ended = ({ failure, outcome }: Answer): void => {
      started();
      if (outcome === 'acknowledged') answered += 1;
      else isOver = true;
      // After an error or a timeout, a write may take effect without a reply.
      mayBeLate ||= outcome !== 'acknowledged' && typeof failure !== 'string';
      if (failure === 'in doubt' && !mayBeLate)
        this.closed.set(key, { node, answered, fromMs, untilMs: nowMs() });
    };
    const plan = {
      name: key,
      node,
      answerMsMax: backend.patienceMs + ANSWER_MARGIN_MS,
      connected: () => {
        isOver ||= answered > 0;
      },
      gapMs,
      unreachable: () => load.close(),
      next: () => {
        fromMs = nowMs();
        return Array.from({ length: isOver ? 0 : PIPELINE_WRITES }, () => ({
          command: single('INCR', key),
          ended,
        }));
      },
    };
    const load: Load = new Load(target, [plan], null);
    // An application cannot see that its unanswered writes have done nothing, so the key has to show that.
    load.failed = (failure, tookMs) => failure.cause !== 'in doubt' && this.failed(failure, tookMs);
    const run = load.start().finally(() => {
      started();
      load.close();
    });
    // `finish` awaits it; until then a failure must not count as unhandled.
    run.catch(() => undefined);
    this.loads.push(load);
    this.runs.push(run);
  }
}
