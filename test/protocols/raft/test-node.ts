/** A node in the test network: a core, a disk, and a machine that is a list of the applied commands. */
import { carryOut, type EffectPorts } from '../../../src/protocols/consensus/drive.js';
import type { ReadReady, ReadRefused, SnapshotPiece } from '../../../src/protocols/consensus/effects.js';
import type { RaftEvent } from '../../../src/protocols/consensus/events.js';
import {
  type Configuration,
  EntryKind,
  type LogEntry,
  type SnapshotMetadata,
} from '../../../src/protocols/consensus/types.js';
import { RaftCore } from '../../../src/protocols/raft/core.js';
import type { RaftMessage } from '../../../src/protocols/raft/messages.js';
import type { RaftOptions, SnapshotChunk } from '../../../src/protocols/raft/options.js';
import { Disk } from './disk.js';
import { defaults, text } from './single.js';

export class TestNode {
  core!: RaftCore;
  readonly disk = new Disk();
  /** The applied commands, in order. */
  machine: string[] = [];
  up = true;
  /** While true, writes do not complete. */
  stalled = false;
  readonly events: RaftEvent[] = [];
  readonly reads: ReadReady[] = [];
  readonly refusals: ReadRefused[] = [];
  outbox: RaftMessage[] = [];
  /** A snapshot that has arrived completely but is not installed yet. */
  arrived: SnapshotMetadata | null = null;
  /** The total size of all snapshot pieces that this node ever received. */
  snapshotBytesReceived = 0;
  private pieces: Uint8Array[] = [];
  private incarnation = 0;

  constructor(
    readonly id: string,
    private readonly bootstrap: Configuration,
    private readonly options: Partial<RaftOptions>,
  ) {
    this.start();
  }

  start(): void {
    this.up = true;
    this.incarnation += 1;
    const { snapshot } = this.disk;
    this.machine = snapshot === null ? [] : JSON.parse(text(snapshot.bytes));
    this.arrived = null;
    this.pieces = [];
    const readSnapshotChunk = this.readSnapshotChunk;
    const options = defaults(this.id, {
      readSnapshotChunk,
      readEntries: (from, to) => this.disk.read(from, to),
      logMemoryBytesMax: 10,
      incarnation: this.incarnation,
      ...this.options,
    });
    this.core = new RaftCore(options, this.disk.recover(this.bootstrap));
  }

  crash(written = 0): void {
    this.up = false;
    this.outbox = [];
    this.disk.crash(written);
  }

  /** Takes the effects and carries them out. Writes stay pending. */
  turn(): void {
    if (!this.up || !this.core.hasEffects()) return;
    carryOut(this.core.takeEffects(), this.ports);
  }

  /** Completes the oldest pending write. */
  write(): boolean {
    if (!this.up || this.stalled) return false;
    const sequence = this.disk.writeOne();
    if (sequence !== null) this.core.persisted(sequence);
    return sequence !== null;
  }

  /** Makes a complete snapshot durable and loads it into the machine. */
  install(isDamaged = false): boolean {
    const metadata = this.arrived;
    if (!this.up || metadata === null) return false;
    const bytes = Buffer.concat(this.pieces);
    this.arrived = null;
    this.pieces = [];
    if (isDamaged) {
      this.core.snapshotRejected(metadata);
      return true;
    }
    this.disk.snapshot = { metadata, bytes };
    this.machine = JSON.parse(text(bytes));
    this.core.snapshotInstalled(metadata);
    return true;
  }

  /** Takes a snapshot of the machine and compacts the log. */
  takeSnapshot(): SnapshotMetadata | null {
    const { core } = this;
    if (this.arrived !== null || core.appliedIndex <= core.snapshotIndex) return null;
    const metadata = core.snapshotMetadataAt(core.appliedIndex);
    this.disk.snapshot = { metadata, bytes: Buffer.from(JSON.stringify(this.machine), 'latin1') };
    core.compact(metadata);
    return metadata;
  }

  eventsOf<T extends RaftEvent['type']>(type: T): Extract<RaftEvent, { type: T }>[] {
    return this.events.filter((event) => event.type === type) as Extract<RaftEvent, { type: T }>[];
  }

  private readonly readSnapshotChunk = (
    index: number,
    offset: number,
    bytesMax: number,
  ): SnapshotChunk | null => {
    const { snapshot } = this.disk;
    if (snapshot === null || snapshot.metadata.index !== index) return null;
    const data = snapshot.bytes.slice(offset, offset + bytesMax);
    const totalBytes = snapshot.bytes.length;
    return { data, done: offset + data.length >= totalBytes, totalBytes };
  };

  private receive(piece: SnapshotPiece): void {
    if (piece.offset === 0) this.pieces = [];
    const received = this.pieces.reduce((sum, each) => sum + each.length, 0);
    if (received !== piece.offset)
      throw new Error(`got the piece at ${piece.offset}, but has ${received} bytes`);
    this.pieces.push(piece.data);
    this.snapshotBytesReceived += piece.data.length;
    if (piece.done) this.arrived = piece.metadata;
  }

  private apply(entries: readonly LogEntry[]): void {
    for (const entry of entries) {
      if (entry.kind === EntryKind.Command) this.machine.push(text(entry.data));
      this.core.applied(entry.index);
    }
  }

  private readonly ports: EffectPorts<RaftMessage> = {
    send: (message) => {
      this.outbox.push(message);
    },
    persist: (persist) => {
      this.disk.waiting.push(persist);
    },
    receiveSnapshotPiece: (piece) => this.receive(piece),
    apply: (entries) => this.apply(entries),
    answerRead: (read) => {
      this.reads.push(read);
    },
    refuseRead: (read) => {
      this.refusals.push(read);
    },
    record: (event) => {
      if (event.type === 'recoveryEnded') this.disk.lost = null;
      this.events.push(event);
    },
  };
}
