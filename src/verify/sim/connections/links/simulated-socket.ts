/** What the system keeps of one end of a simulated connection. It has a link in each process that has it open, and closes with the last. */

import type { Random } from '../../../../base/random/random.js';
import type { LinkPlan } from '../../plan.js';
import type { EventQueue } from '../../world/event-queue.js';

export const TRAVEL_MS = 0.05;
const SPLIT_MS_MAX = 2;
const STALL_MS_MAX = 300;

export interface Medium {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly plan: LinkPlan;
}

interface Segment {
  /** Null: the sender has closed its side. */
  bytes: Buffer | null;
  readonly readableMs: number;
}

export interface SocketUser {
  readonly user: number;
  planRead(): void;
  /** There may be room for its unsent bytes, or the connection was reset. */
  planSend(cause: 'room' | 'reset'): void;
}

export class SimulatedSocket {
  readonly users = new Set<SocketUser>();
  /** Null until it is connected. */
  peer: SimulatedSocket | null = null;
  unread: Segment[] = [];
  unreadBytes = 0;
  isReset = false;
  isClogged = false;
  /** One of its users has closed the sending side, which holds for all of them. */
  isShutDown = false;
  /** Whether the last user will reset it. */
  resetsAtClose = false;

  constructor(
    readonly medium: Medium,
    readonly localPort: number,
    readonly remotePort: number,
  ) {}

  get isClosed(): boolean {
    return this.users.size === 0;
  }

  shutDown(): void {
    if (!this.isShutDown) this.peer?.take(null);
    this.isShutDown = true;
  }

  release(user: SocketUser): void {
    this.users.delete(user);
    if (!this.isClosed) return;
    if (this.resetsAtClose || this.unreadBytes > 0) this.peer?.takeReset();
    else this.shutDown();
    this.unread = [];
  }

  clog(isClogged: boolean): void {
    this.isClogged = isClogged;
    this.wakeReaders();
  }

  /** The system has taken this from the other side. */
  take(bytes: Buffer | null): void {
    if (this.isClosed || this.isReset) return;
    const { plan, queue, random } = this.medium;
    const add = (part: Buffer | null, afterMs: number): void => {
      const readableMs = Math.max(queue.nowMs + TRAVEL_MS, this.unread.at(-1)?.readableMs ?? 0) + afterMs;
      this.unread.push({ bytes: part, readableMs });
      this.unreadBytes += part?.length ?? 0;
    };
    const isSplit = bytes !== null && bytes.length > 1 && random.chance(plan.splitChance);
    const at = isSplit ? random.integer(1, bytes.length - 1) : 0;
    if (isSplit) add(bytes.subarray(0, at), 0);
    const stallMs = random.chance(plan.stallChance) ? random.between(0, STALL_MS_MAX) : 0;
    add(bytes?.subarray(at) ?? null, stallMs + (isSplit ? random.between(0, SPLIT_MS_MAX) : 0));
    this.wakeReaders();
  }

  /** What has arrived stays readable, unless the process writes first. */
  takeReset(): void {
    if (this.isClosed || this.isReset) return;
    this.isReset = true;
    this.unread = this.unread.filter(({ readableMs }) => readableMs <= this.medium.queue.nowMs + TRAVEL_MS);
    this.unreadBytes = this.unread.reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0);
    for (const user of this.users) user.planSend('reset');
    this.wakeReaders();
  }

  /** Removes the bytes that are readable at `nowMs`, so no other user gets them. */
  read(nowMs: number, bytesMax: number): Buffer {
    const parts: Buffer[] = [];
    let room = bytesMax;
    for (
      let [next] = this.unread;
      next?.bytes && next.readableMs <= nowMs && room > 0;
      [next] = this.unread
    ) {
      const part = next.bytes.subarray(0, room);
      parts.push(part);
      room -= part.length;
      next.bytes = next.bytes.subarray(part.length);
      if (next.bytes.length === 0) this.unread.shift();
    }
    this.unreadBytes -= bytesMax - room;
    for (const user of this.peer?.users ?? []) user.planSend('room');
    return Buffer.concat(parts);
  }

  private wakeReaders(): void {
    for (const user of this.users) user.planRead();
  }
}
