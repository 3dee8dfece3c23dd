/** The individual steps of commands, reported for a short while by all reachable nodes of a cluster. */

import { systemErrorCode } from '../../base/errors/user-error.js';
import { linkTlsOf } from '../../base/host/link.js';
import { ErrorReply, type Reply } from '../../base/resp/reply.js';
import { senderName } from '../../contracts/members/proxy-name.js';
import type { NodeReport } from '../../contracts/report/node-report.js';
import type { NodePresence } from '../../contracts/trace/command/command-trace.js';
import type { PlacedStep } from '../../contracts/trace/steps.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError } from '../api/client-error.js';
import { type ClusterAccess, type ClusterIdentity, connectToNode } from './connect-to-node.js';
import type { NodeConnection } from './node-connection.js';
import { memberReport } from './node-report.js';
import { parseStep } from './parse-event.js';

/** The members are the first nodes to contact; they report the others. A program with another cluster id at the same address is ignored. */
export interface StepOptions extends ClusterAccess, ClusterIdentity {
  /** For each node. Nodes that have not answered by then are not followed. */
  readonly timeoutMs: number;
  /** A paused node accepts connections but never answers, so it is not asked. */
  readonly isPaused?: (node: string) => boolean;
  /** Once this many steps are kept, any node that reports another one is disconnected. */
  readonly stepsMax?: number;
}

/** Many times what a loaded cluster does while one command runs. */
const STEPS_MAX = 500_000;

export class StepStream {
  /** In order of arrival, so the steps of each node are in order. */
  readonly steps: PlacedStep[] = [];
  private readonly connections = new Map<string, NodeConnection>();
  private readonly cutOff = new Set<string>();
  private readonly refused = new Set<string>();
  /** Nodes that were contacted, whether or not they answered. */
  private readonly asked = new Set<string>();
  private isClosed = false;

  /** Follows all members that answer. */
  static async open(options: StepOptions): Promise<StepStream> {
    const stream = new StepStream();
    await stream.followAll(options.members, options);
    return stream;
  }

  /**
   * Whether this node has reported its steps from the beginning; if not, whether anything listens at its
   * port.
   */
  presenceOf(node: string): NodePresence {
    if (this.connections.has(node) && !this.cutOff.has(node)) return 'followed';
    return this.refused.has(node) ? 'down' : 'silent';
  }

  /** Nodes that stopped reporting: they went down, or reported more than could be read. */
  get lost(): readonly string[] {
    return [...this.cutOff].map(senderName);
  }

  close(): void {
    this.isClosed = true;
    for (const connection of this.connections.values()) connection.close();
  }

  private async followAll(members: readonly NodeAddress[], options: StepOptions): Promise<void> {
    const unknown = members.filter(({ id }) => !this.asked.has(id) && !options.isPaused?.(id));
    for (const { id } of unknown) this.asked.add(id);
    await Promise.all(unknown.map((member) => this.follow(member, options)));
  }

  private async follow(member: NodeAddress, options: StepOptions): Promise<void> {
    const { host, password, stepsMax = STEPS_MAX, timeoutMs } = options;
    const push = (items: readonly Reply[]): void => {
      const step = parseStep(items[1]);
      if (step === null) return;
      if (this.steps.length < stepsMax) this.steps.push(step);
      else this.connections.get(member.id)?.close();
    };
    const closed = (): void => {
      if (!this.isClosed && this.connections.has(member.id)) this.cutOff.add(member.id);
    };
    try {
      const [secret, tls] = [options.cluster?.clusterSecret, linkTlsOf(options.cluster)];
      const connection = await connectToNode(
        member,
        { host, password, secret, timeoutMs, tls },
        { push, closed },
      );
      this.connections.set(member.id, connection);
      const report = await memberReport(connection, options, timeoutMs);
      const reply = report === null ? null : await connection.call(['TRACE', 'FOLLOW'], timeoutMs);
      if (report === null || reply instanceof ErrorReply) this.dismiss(member);
      else await this.followAll(addressesIn(report), options);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      this.dismiss(member);
      if (systemErrorCode(error.cause) === 'ECONNREFUSED') this.refused.add(member.id);
    }
  }

  /** Treats the node as if it had never been followed. */
  private dismiss(member: NodeAddress): void {
    const connection = this.connections.get(member.id);
    this.connections.delete(member.id);
    this.cutOff.delete(member.id);
    connection?.close();
  }
}

function addressesIn({ members }: NodeReport): readonly NodeAddress[] {
  return members.map(({ id, host, port }) => ({ id, host, clientPort: port }));
}
