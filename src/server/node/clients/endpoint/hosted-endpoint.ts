/** Serves the port of the endpoint in the node itself, as `contracts/configuration/hosted-endpoint.ts` describes. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { listenAt } from '../../../../base/system/listeners.js';
import {
  HOSTING_FILE,
  HOSTING_STAGE_FILE,
  type HostingOrder,
  type HostingStage,
} from '../../../../contracts/configuration/hosted-endpoint.js';
import type { NodeLog } from '../../node-log.js';
import type { Client } from '../context/server-context.js';

export class HostedEndpoint {
  private servers: readonly Server[] = [];
  private readonly sockets = new Set<Socket>();
  private ordered: HostingStage | null = null;
  /** Updates follow each other. */
  private lastUpdate: Promise<void> = Promise.resolve();

  constructor(
    private readonly accept: (socket: Socket, endpoint: Client['endpoint']) => void,
    private readonly log: NodeLog,
  ) {}

  /** Follows the order in the folder of the node, if there is a new one. */
  update(folder: string): void {
    this.lastUpdate = this.lastUpdate.then(() => this.follow(folder)).catch(this.warn);
  }

  stopListening(): void {
    for (const server of this.servers) server.close();
    this.servers = [];
  }

  private async follow(folder: string): Promise<void> {
    const file = join(folder, HOSTING_FILE);
    if (!existsSync(file)) return;
    const order: HostingOrder = JSON.parse(readFileSync(file, 'utf8'));
    if (order.pid !== process.pid || order.stage === this.ordered) return;
    this.ordered = order.stage;
    this.stopListening();
    if (order.stage === 'closed') for (const socket of this.sockets) socket.destroy();
    const reached = order.stage === 'listening' ? await this.listen(order) : order.stage;
    writeFileSync(join(folder, HOSTING_STAGE_FILE), reached, { mode: 0o600 });
  }

  private async listen({ port, standalone }: HostingOrder): Promise<HostingStage> {
    const accept = (socket: Socket): void => {
      this.sockets.add(socket.once('close', () => this.sockets.delete(socket)));
      this.accept(socket, { isStandalone: standalone, port, host: undefined });
    };
    try {
      this.servers = await listenAt({ port }, () =>
        createServer({ allowHalfOpen: true, noDelay: true }, accept),
      );
    } catch (error) {
      this.warn(error);
      return 'closed';
    }
    for (const server of this.servers) server.on('error', this.warn);
    return 'listening';
  }

  private readonly warn = (error: unknown): void =>
    this.log.warn({ err: error }, 'cannot serve the port of the endpoint');
}
