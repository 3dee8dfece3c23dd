/** A client of one server: a connection that carries one batch of requests at a time, and is opened again if it breaks. */

import { connect, type Socket } from 'node:net';
import { systemErrorCode } from '../../../base/errors/user-error.js';
import { connectSocket } from '../../../base/system/secure-link.js';
import { Batch } from '../protocols/batch.js';
import type { Conversation, ConversationEvents } from '../protocols/conversation.js';
import { openConversation } from '../protocols/protocols.js';
import type { LoadTask } from './load-task.js';

const RETRY_MS = 100;
/** A paused server accepts connections, but never answers. */
const READY_MS_MAX = 5000;
const READ_BYTES = 65_536;
/** Shared by all clients, since a read is processed before the next one begins. */
const readBuffer = Buffer.allocUnsafeSlow(READ_BYTES);

export interface LoadClientEvents {
  /** The client can send a batch: it is connected, and every request is answered. */
  idle(client: LoadClient): void;
  succeeded(isPut: boolean, dueMs: number, nowMs: number): void;
  failed(kind: string): void;
  /** The connection broke, or could not be opened. `pending`: requests that were not answered. */
  lost(client: LoadClient, reason: string, pending: number): void;
  /** The first attempt to connect has succeeded or failed. */
  tried(): void;
}

export class LoadClient {
  readonly batch: Batch;
  /** Requests that are not answered yet. */
  pending = 0;
  private conversation: Conversation | null = null;
  private socket: Socket | null = null;
  /** Until the connection is ready, or until the next attempt. */
  private timer: NodeJS.Timeout | undefined;
  private isTried = false;
  /** Connections that broke or could not be opened. */
  private losses = 0;
  /** The time of the replies that are being read. */
  private nowMs = 0;

  constructor(
    private readonly task: LoadTask,
    /** See `KeyRoutes`. */
    readonly route: number,
    /** The position of its first server. */
    private readonly position: number,
    private readonly events: LoadClientEvents,
  ) {
    this.batch = new Batch(task.pipeline);
  }

  connect(): void {
    const { servers } = this.task;
    const server = servers[(this.position + this.losses) % servers.length];
    // All reads use one buffer, instead of a new one for each.
    const onread = { buffer: readBuffer, callback: (length: number): boolean => this.receive(length) };
    const socket =
      server?.path === undefined
        ? connectSocket({ host: server?.host ?? '', port: server?.port ?? 0, tls: this.task.tls, onread })
        : connect({ path: server.path, onread });
    const broken = (reason: string): void => this.broken(socket, reason);
    const events: ConversationEvents = {
      write: (bytes) => void socket.write(bytes),
      ready: () => this.ready(),
      answered: (position, error) => this.answered(position, error),
      broken,
    };
    this.timer = setTimeout(() => broken('no answer'), READY_MS_MAX);
    this.socket = socket;
    this.conversation = openConversation(this.task.protocol, this.task, events);
    socket.once('connect', () => this.conversation?.open());
    socket.on('error', (error) => broken(systemErrorCode(error) ?? error.message));
    socket.on('close', () => broken('connection closed'));
  }

  /** Sends the batch. */
  send(): void {
    this.pending = this.batch.count;
    this.conversation?.send(this.batch);
  }

  close(): void {
    clearTimeout(this.timer);
    const { socket } = this;
    this.socket = null;
    socket?.destroy();
  }

  private receive(length: number): boolean {
    this.nowMs = performance.now();
    this.conversation?.receive(readBuffer, length);
    return true;
  }

  private ready(): void {
    clearTimeout(this.timer);
    this.tried();
    this.events.idle(this);
  }

  private answered(position: number, error: string | null): void {
    const { batch } = this;
    if (error !== null) this.events.failed(error);
    else this.events.succeeded(batch.isPut[position] === 1, batch.dueMs[position] ?? 0, this.nowMs);
    this.pending -= 1;
    if (this.pending === 0) this.events.idle(this);
  }

  /** Does nothing if the client has closed the connection or already has another one. */
  private broken(socket: Socket, reason: string): void {
    if (this.socket !== socket) return;
    this.close();
    this.events.lost(this, reason, this.pending);
    this.pending = 0;
    this.losses += 1;
    this.tried();
    this.timer = setTimeout(() => this.connect(), RETRY_MS);
  }

  private tried(): void {
    if (!this.isTried) this.events.tried();
    this.isTried = true;
  }
}
