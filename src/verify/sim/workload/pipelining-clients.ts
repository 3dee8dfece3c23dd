/** A client on each node that sends bursts of writes without waiting for replies, and checks their order. */

import { ErrorReply } from '../../../base/resp/reply.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Host } from '../../../server/replica/contract/host.js';
import { ConnectionOrderChecker } from '../../check/connection-order.js';
import { plainReply } from '../../workload/plain-reply.js';
import type { Plan } from '../plan.js';
import { ViolationError } from '../violation.js';
import type { FrontEnd } from '../world/front-end.js';
import type { ClientPorts } from './clients.js';
import { keyPrefixesOf } from './key-prefixes.js';

/** Between the writes of a burst, so that they travel in separate messages. */
const GAP_MS_MAX = 8;
/** Between bursts, for each write of a burst and each node. So all runs have about the same load. */
const PAUSE_MS_MAX = 50;

export class PipeliningClients {
  private connections = 0;
  private isStopped = false;

  constructor(
    private readonly plan: Plan,
    private readonly ports: ClientPorts,
  ) {}

  /** Call it when a process is ready for clients. The connection lasts as long as the process, whatever errors it gets. */
  opened(node: NodeId, frontEnd: FrontEnd, host: Host): void {
    const { burstMax, nodes } = this.plan;
    if (burstMax === undefined) return;
    const { observer, violated } = this.ports;
    const random = this.ports.random.of(node);
    this.connections += 1;
    const client = `p${this.connections}`;
    const checker = new ConnectionOrderChecker(`${random.pick(keyPrefixesOf(this.plan))}order:${client}`);
    const send = (left: number): void => {
      if (this.isStopped) return;
      const { command, end } = checker.next();
      observer.invoked(client, node, command);
      frontEnd.run(command, (answer) => {
        const reply = plainReply(answer);
        observer.completed(client, command, reply);
        const failure =
          reply instanceof ErrorReply && (reply.code === 'UNKNOWNOUTCOME' ? 'unknown' : 'refused');
        const problem = end(failure || { replaced: reply });
        if (problem !== null)
          violated(
            new ViolationError('connections keep their order', `on a connection to ${node}, ${problem}`),
          );
      });
      if (left > 1) host.after(random.between(0, GAP_MS_MAX), () => send(left - 1));
      else pause();
    };
    const pause = (): void => {
      const count = random.integer(1, burstMax);
      host.after(random.between(0, count * nodes.length * PAUSE_MS_MAX), () => send(count));
    };
    pause();
  }

  stop(): void {
    this.isStopped = true;
  }
}
