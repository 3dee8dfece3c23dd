/** Checks the process of one node and polls its report over a persistent connection. */

import { processHost } from '../../../../base/system/process-host.js';
import { WAIT_MS_MAX } from '../../../../base/text/duration.js';
import { mapOf } from '../../../../contracts/report/fields.js';
import type { NodeReport } from '../../../../contracts/report/node-report.js';
import { USAGE_FIELDS } from '../../../../contracts/report/usage-report.js';
import type { ShardId } from '../../../../contracts/shards/slots.js';
import type { Observation } from '../../../api/observation.js';
import type { NodeProcessState } from '../../../api/status.js';
import { answerTimeoutMs } from '../../../api/timeouts.js';
import { connectToNode } from '../../../client/connect-to-node.js';
import type { NodeConnection } from '../../../client/node-connection.js';
import { memberReport } from '../../../client/node-report.js';
import { readNodeProcess } from '../../processes/node-files.js';
import { type Distance, outOfSightAmong } from '../../processes/out-of-sight.js';
import type { ClusterRecord, MemberAddress } from '../../registry/cluster-record.js';
import { faultNames } from '../../registry/fault-files.js';
import type { Home } from '../../registry/home.js';
import { credentialsOf } from '../../registry/password.js';
import { reportLeftIn, withWatchdog } from '../../state/node-probe.js';
import { nodeProcessState, nodeProcessStateNow } from '../../state/status.js';

/** Rates over a shorter time would jump. It is a little less than the pause between two polls of an idle cluster. */
const USAGE_PAUSE_MS = 900;

export class NodeObserver {
  private connection: NodeConnection | null = null;
  private isPolling = false;
  private usageAskedMs = Number.NEGATIVE_INFINITY;
  private isClosed = false;
  private distance: Distance | undefined;
  private lastProcess: NodeProcessState | null = null;

  constructor(
    private readonly home: Home,
    private readonly record: ClusterRecord,
    private readonly member: MemberAddress,
    private readonly observe: (observation: Observation) => void,
    /** Called when the connection breaks, since something has happened to the node. */
    private readonly lost: () => void,
    /** See `Observer.observe`. */
    private readonly shard?: ShardId,
  ) {}

  hasProcessChanged(): boolean {
    return this.processNow().process !== this.lastProcess;
  }

  /** Observes one report. Does nothing while an earlier poll is pending. */
  async poll(): Promise<void> {
    if (this.isPolling || this.isClosed) return;
    this.isPolling = true;
    await this.checkDistance();
    const polledMs = Date.now();
    const identity = readNodeProcess(this.home, this.record.name, this.member.id);
    let hasRun = true;
    const isRunning = (): boolean => {
      hasRun &&= this.distance === 'hidden' || nodeProcessState(this.home, identity) === 'running';
      return hasRun;
    };
    const query = (signal: AbortSignal): Promise<NodeReport> => this.status(signal);
    const folder = this.home.nodeFolder(this.record.name, this.member.id);
    let left: NodeReport | null = null;
    const isFree = (): boolean => {
      if (this.shard === undefined) left = reportLeftIn(folder, this.record);
      return left === null;
    };
    const mayAnswer = (): boolean => isRunning() && isFree();
    const report = await withWatchdog(
      this.home,
      this.member.id,
      answerTimeoutMs(this.record),
      mayAnswer,
      query,
    ).catch(() => left);
    this.isPolling = false;
    if (this.isClosed) return;
    const { process, pid } = this.processNow();
    // It was resumed or started during the poll, so it had no chance to answer.
    if (!hasRun && process === 'running') return this.poll();
    this.lastProcess = process;
    const { id } = this.member;
    // The report may lack events that happened after the poll was sent, so it must not count as newer than
    // they are.
    const timeMs = report === null ? Date.now() : polledMs;
    const savedFaults = report === null ? faultNames(this.home, this.record.name, id) : [];
    this.observe({ type: 'report', node: id, timeMs, process, pid, report, savedFaults });
    if (this.shard === undefined && left === null)
      void this.observeUsage(report === null ? null : this.connection);
  }

  close(): void {
    this.isClosed = true;
    this.connection?.close();
  }

  /** `connection` is null if the node has not answered. */
  private async observeUsage(connection: NodeConnection | null): Promise<void> {
    if (performance.now() - this.usageAskedMs < USAGE_PAUSE_MS) return;
    this.usageAskedMs = performance.now();
    // If the node hangs, the next poll closes the connection.
    const usage = await connection
      ?.call(['TRACE', 'USAGE'], WAIT_MS_MAX)
      .then((reply) => mapOf(USAGE_FIELDS).read(reply))
      .catch(() => null);
    if (this.isClosed) return;
    const { clientPort: port, host } = this.member;
    this.observe({ type: 'usage', timeMs: Date.now(), host, port, usage: usage ?? 'unreachable' });
  }

  private async checkDistance(): Promise<void> {
    const { distance: before, home, member, record } = this;
    this.distance = (await outOfSightAmong(home, record.name, [member.id])).get(member.id);
    if (before !== undefined || this.distance === undefined || this.isClosed) return;
    const text = `${member.id} is not visible; it may run in another container or sandbox`;
    this.observe({ type: 'action', timeMs: Date.now(), text, failed: true });
  }

  private processNow(): { process: NodeProcessState; pid: number | null } {
    if (this.distance === 'hidden') return { process: 'running', pid: null };
    const { home, member, record } = this;
    const identity = readNodeProcess(home, record.name, member.id);
    const process = nodeProcessStateNow(home, record.name, member.id, identity);
    const isAlive = process === 'running' || process === 'paused';
    return { process, pid: isAlive ? (identity?.pid ?? null) : null };
  }

  /** Rejects if another node or program answers. */
  private async status(signal: AbortSignal): Promise<NodeReport> {
    if (this.connection?.isOpen !== true) {
      const closed = (): void => {
        if (!this.isClosed) setImmediate(this.lost);
      };
      const options = {
        host: processHost,
        ...credentialsOf(this.record),
        shard: this.shard,
        timeoutMs: WAIT_MS_MAX,
        signal,
      };
      this.connection = await connectToNode(this.member, options, { closed });
      // `close` found no connection yet, and an open one would keep the process alive.
      if (this.isClosed) this.connection.close();
    }
    signal.addEventListener('abort', () => this.connection?.close());
    const report = await memberReport(this.connection, this.record, WAIT_MS_MAX);
    if (report === null) throw new Error('another node answered');
    return report;
  }
}
