/** The TCP port for clients. */

import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { Log } from '../../base/host/log.js';
import { SerialQueue } from '../../base/host/serial-queue.js';
import { BACKLOG } from '../../door/admission/admission.js';
import type { ListeningPort } from '../redis/connections/client-server.js';

const RETRY_MS = 500;

export class ClientPort implements ListeningPort {
  /** Null while the port is closed. */
  private server: Server | null = null;
  private isWanted = false;
  private isRetrying = false;
  private retryTimer: NodeJS.Timeout | null = null;
  /** Attempts to open the port follow each other. */
  private readonly attempts = new SerialQueue();

  constructor(
    private readonly address: { readonly host: string; readonly port: number },
    private readonly accept: (socket: Socket) => void,
    private readonly log: Log,
    private readonly opened?: () => void,
  ) {}

  /** Does nothing if the port is open. Rejects with the error of `listen`, such as EADDRINUSE. */
  open(): Promise<void> {
    this.isWanted = true;
    return this.attempts.run(() => this.listen());
  }

  /** Opens the port after it was closed. If another program has taken it, tries again until it is free. */
  reopen(): void {
    this.open().catch((error: unknown) => {
      if (!this.isWanted) return;
      const { port } = this.address;
      if (!this.isRetrying) this.log.warn({ err: error }, `port ${port} is taken; waiting until it is free`);
      this.isRetrying = true;
      this.retryTimer = setTimeout(() => this.reopen(), RETRY_MS);
    });
  }

  close(): void {
    this.isWanted = false;
    this.isRetrying = false;
    if (this.retryTimer !== null) clearTimeout(this.retryTimer);
    this.server?.close();
    this.server = null;
  }

  private async listen(): Promise<void> {
    if (!this.isWanted || this.server !== null) return;
    // Half open: a client may send its requests, close its side and still wait for the replies.
    const server = createServer({ allowHalfOpen: true, noDelay: true }, this.accept);
    await once(server.listen({ ...this.address, backlog: BACKLOG }), 'listening');
    this.opened?.();
    // It may have been closed in the meantime.
    if (this.isWanted) this.server = server;
    else server.close();
  }
}
