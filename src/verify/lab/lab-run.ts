/**
 * A live run: the copies of a program, the network between them, and the judge. By itself it injects no fault, sends no request but `init`,
 * and has no time limit. It goes on after a finding until it is closed.
 */

import { performance } from 'node:perf_hooks';
import { pollUntil } from '../../base/system/poll.js';
import type { BoundedFile } from './bounded-file.js';
import type { FaultName } from './catalog.js';
import { Clients } from './clients.js';
import type { Clock } from './clock.js';
import { Network, type NodeState } from './network.js';
import { Pace } from './pace.js';
import { messagesIn, parseLine } from './parse-line.js';
import { FLOOD_DRAWING_SHARE, FLOOD_IDLE_MS, FLOOD_MESSAGES_MAX, type LabSetup } from './plan.js';
import type { Processes } from './processes.js';
import type { Happening, LabEvent } from './reader/events.js';
import { Reader } from './reader/reader.js';
import type { Body } from './reader/reading.js';
import type { Finding } from './rules/finding.js';
import { Judge } from './rules/judge.js';
import type { Timeline } from './timeline.js';

/** Enough for the time of a stall. */
const EVENTS_KEPT = 20_000;
/** How long a node that has not answered `init` gets to empty its buffer, once its input has ended. */
const BUFFER_MS = 3000;

/** What a run needs of its processes. Tests run nodes in their own process instead. */
export type Programs = Pick<Processes, keyof Processes>;

/** What the runs of one workbench share. */
export interface Equipment {
  readonly nodes: readonly string[];
  readonly clock: Clock;
  readonly recording: BoundedFile;
  readonly timeline: Timeline;
  readonly processes: Programs;
  lastMessageId: number;
}

export interface RunOptions {
  readonly test?: string;
  readonly pace?: Pace | undefined;
  /** The nodes may have a log of an earlier try outside their folders, and answer its requests again. */
  readonly mayRemember?: boolean;
}

export class LabRun {
  readonly nodes: readonly string[];
  readonly judge: Judge;
  readonly pace: Pace;
  readonly network: Network;
  readonly processes: Programs;
  /** The last events up to the finding. */
  readonly recent: LabEvent[] = [];
  /** Every start of a node but its first. */
  readonly restarts: { readonly node: string; readonly atMs: number; readonly order: number }[] = [];
  /** The last fault that has begun. */
  fault: FaultName | null = null;
  /** The first one. The judge sees no events after it. */
  finding: (Finding & { readonly atMs: number }) | null = null;
  private readonly ending = new AbortController();
  /** Aborted at the finding, and when the run is closed. */
  readonly ended = this.ending.signal;
  readonly clock: Clock;
  private readonly reader = new Reader();
  private readonly clients: Clients;
  private readonly listeners = new Set<(event: LabEvent) => void>();
  private readonly states = new Map<string, NodeState>();
  private readonly rates = new Map<string, { readonly sinceMs: number; count: number }>();
  /** For the nodes that did not answer `init` in time: whether they have written anything since. */
  private readonly overdue = new Map<string, boolean>();
  /** The `order` of each node's latest start. */
  private readonly starts = new Map<string, number>();
  private isClosed = false;

  /** No node runs until `start`. */
  constructor(
    private readonly setup: LabSetup,
    private readonly equipment: Equipment,
    { mayRemember = false, pace = new Pace() }: RunOptions,
  ) {
    // No earlier request has a higher id than the last message.
    const lastOldId = mayRemember ? equipment.lastMessageId : 0;
    this.pace = pace;
    ({ clock: this.clock, nodes: this.nodes, processes: this.processes } = equipment);
    for (const node of this.nodes) this.states.set(node, 'down');
    this.judge = new Judge(this.nodes, lastOldId);
    this.clients = new Clients(this.clock, lastOldId, (src, dest, body) =>
      this.send(src, dest, body, JSON.stringify({ src, dest, body }), false),
    );
    this.network = new Network({
      record: (happening) => this.record(happening),
      stateOf: (name) => this.states.get(name),
      write: (node, line) => this.processes.write(node, line),
    });
  }

  get nowMs(): number {
    return this.clock.nowMs;
  }

  /** Calls `listener` with every later event, until the returned function is called. It must not act on the run before it returns. */
  subscribe(listener: (event: LabEvent) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  stateOf(node: string): NodeState {
    return this.states.get(node) ?? 'down';
  }

  /** Starts a node that is down. Resolves once it has answered `init`, or has failed to. Throws `ProgramError` if the command cannot be run. */
  async start(node: string): Promise<void> {
    await this.processes.ready(node);
    if (this.stateOf(node) !== 'down' || this.isClosed) return;
    this.states.set(node, 'starting');
    this.overdue.delete(node);
    await this.processes.start(node);
    const { atMs, order } = this.record({ type: 'started', node });
    if (this.starts.has(node)) this.restarts.push({ node, atMs, order });
    this.starts.set(node, order);
    const isStarting = (): boolean =>
      this.stateOf(node) === 'starting' && this.starts.get(node) === order && !this.isClosed;
    const { initMs } = this.setup;
    const reply = await this.request(node, { type: 'init', node_id: node, node_ids: this.nodes }, initMs);
    if (!isStarting()) return;
    if (reply !== null) return this.change(node, 'running');
    const isUnfinished = this.processes.hasUnfinishedLine(node);
    this.overdue.set(node, false);
    this.processes.endInput(node);
    await pollUntil(
      { timeoutMs: BUFFER_MS },
      () => isUnfinished || this.overdue.get(node) === true || !isStarting(),
    );
    const output = isUnfinished ? 'unfinished' : this.overdue.get(node) ? 'buffered' : 'none';
    if (isStarting()) this.stopFor({ kind: 'no-init', node, waitedMs: initMs, output, evidence: [] });
  }

  kill(node: string): void {
    if (this.stateOf(node) === 'down') return;
    this.processes.kill(node);
    this.record({ type: 'ended', node });
    this.change(node, 'down');
  }

  pause(node: string): void {
    if (this.stateOf(node) !== 'running') return;
    this.processes.signal(node, 'SIGSTOP');
    this.record({ type: 'paused', node });
    this.change(node, 'paused');
  }

  resume(node: string): void {
    if (this.stateOf(node) !== 'paused') return;
    this.processes.signal(node, 'SIGCONT');
    this.record({ type: 'resumed', node });
    this.change(node, 'running');
  }

  /** The nodes that are in no group form one more. */
  partition(...groups: readonly (readonly string[])[]): void {
    this.network.partition(groups);
  }

  /** Ends all faults of the network. */
  heal(): void {
    this.network.heal();
  }

  /** The requests of a client resolve with the body of the reply, or with null if there is none in time. */
  request(node: string, body: Body, timeoutMs: number): Promise<Body | null> {
    return this.isClosed ? Promise.resolve(null) : this.clients.request(node, body, timeoutMs);
  }

  read(node: string, key: number, timeoutMs: number): Promise<Body | null> {
    return this.request(node, { type: 'read', key }, timeoutMs);
  }

  write(node: string, key: number, value: number, timeoutMs: number): Promise<Body | null> {
    return this.request(node, { type: 'write', key, value }, timeoutMs);
  }

  cas(node: string, key: number, from: number, to: number, timeoutMs: number): Promise<Body | null> {
    return this.request(node, { type: 'cas', key, from, to }, timeoutMs);
  }

  /** The rules on messages apply by themselves. The history is checked only here. */
  checkHistory(): void {
    if (this.finding === null) this.report(this.judge.checkAnswers());
  }

  report(finding: Finding | null): void {
    if (finding === null || this.finding !== null) return;
    this.finding = { ...finding, atMs: this.nowMs };
    this.ending.abort();
  }

  record(happening: Happening): LabEvent {
    const recorded = { atMs: this.nowMs, ...happening };
    this.equipment.recording.write(`${JSON.stringify(recorded)}\n`);
    const event = this.reader.read(recorded);
    this.equipment.timeline.addEvent(event);
    if (this.finding === null) this.recent.push(event);
    if (this.recent.length > 2 * EVENTS_KEPT) this.recent.splice(0, EVENTS_KEPT);
    this.pace.observe(event);
    const asked = event.type === 'sent' ? event.message.answers.at(-1) : undefined;
    if (asked !== undefined) this.clock.noteDelay(event.atMs - asked.atMs);
    if (this.finding === null) this.report(this.judge.observe(event));
    for (const listener of this.listeners) listener(event);
    return event;
  }

  /** The workbench calls this, and then ends the processes. */
  close(): void {
    this.isClosed = true;
    this.ending.abort();
    this.network.close();
    this.clients.close();
  }

  /** For a mistake after which the node cannot go on. */
  stopFor(finding: Finding & { readonly node: string }): void {
    this.report(finding);
    this.kill(finding.node);
  }

  onExit(node: string, code: number | null, signal: string | null): void {
    if (!this.overdue.has(node)) this.stopFor({ kind: 'crash', node, code, signal, evidence: [] });
  }

  onLine(node: string, line: string): void {
    for (const one of messagesIn(line)) this.onMessage(node, one);
  }

  private change(node: string, state: NodeState): void {
    this.states.set(node, state);
    this.network.flush();
  }

  private onMessage(node: string, line: string): void {
    if (line.trim() === '') return;
    const parsed = parseLine(line);
    if (this.overdue.has(node)) this.overdue.set(node, true);
    else if (this.isFlooding(node)) this.stopFor({ kind: 'flood', node, evidence: [] });
    else if (typeof parsed === 'string')
      this.report({ kind: 'not-a-message', node, line, lacks: parsed, evidence: [] });
    else this.send(node, parsed.to, parsed.body, line, parsed.hasId);
  }

  private isFlooding(node: string): boolean {
    const known = this.rates.get(node);
    const drawingMs = this.setup.isInteractive ? FLOOD_DRAWING_SHARE * this.nowMs : 0;
    const idle = performance.eventLoopUtilization().idle + drawingMs;
    const rate =
      known !== undefined && idle - known.sinceMs < FLOOD_IDLE_MS ? known : { sinceMs: idle, count: 0 };
    this.rates.set(node, rate);
    rate.count += 1;
    // A correct node may go through its whole log at once, to answer each request again after a restart, or to send each entry to its peers.
    return rate.count > FLOOD_MESSAGES_MAX + this.clients.requestCount * this.nodes.length;
  }

  private send(from: string, to: string, body: Body, line: string, hasId: boolean): void {
    if (this.isClosed) return;
    const id = ++this.equipment.lastMessageId;
    const event = this.record({ type: 'sent', id, from, to, body });
    // Maelstrom numbers the messages that it delivers, and some programs require that field.
    if (event.type === 'sent')
      this.network.send(event.message, hasId ? line : line.replace('{', `{"id":${id},`));
    if (!this.states.has(to)) this.clients.onReply(body);
  }
}
