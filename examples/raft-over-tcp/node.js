/** One node of a replicated key-value store: a Raft core with a timer, a network, a disk and snapshots. */
import { createRaftCore, EntryKind } from 'conclave/raft';
import { load, save } from './disk.js';
import { joinNetwork } from './network.js';

const TICK_MS = 20;
/** A real program takes a snapshot after thousands of entries. */
const ENTRIES_PER_SNAPSHOT = 3;

export class Node {
  pieces = [];
  hasReceivedSnapshot = false;

  constructor(id, voters, file) {
    this.file = file;
    this.disk = load(file);
    const { hardState, entries, snapshot, snapshotText } = this.disk;
    this.values = JSON.parse(snapshotText);
    this.core = createRaftCore({
      id,
      voters,
      random: Math.random,
      recovered: { hardState, entries, snapshot },
      readSnapshotChunk: (index, offset, bytesMax) => this.readSnapshotChunk(index, offset, bytesMax),
    });
  }

  async start(ports) {
    this.network = await joinNetwork(this.core.id, ports, {
      onMessage: (message) => {
        this.core.step(message);
        this.settle();
      },
      onUnreachable: (id) => this.core.peerUnreachable(id),
    });
    this.timer = setInterval(() => {
      this.core.tick();
      this.settle();
    }, TICK_MS);
  }

  /** Saves nothing, so a restart finds what it would find after a crash. */
  stop() {
    clearInterval(this.timer);
    this.network.close();
  }

  /** Returns `{ index, term }`, or `{ refused }`. */
  propose(key, value) {
    const result = this.core.propose(EntryKind.Command, Buffer.from(JSON.stringify({ [key]: value })));
    this.settle();
    return result;
  }

  settle() {
    const { core } = this;
    while (core.hasEffects()) {
      const { messages, persist, committed, snapshotPieces } = core.takeEffects();
      for (const message of messages) this.network.send(message);
      if (persist !== null) this.persist(persist);
      for (const entry of committed) this.apply(entry);
      for (const piece of snapshotPieces) this.receiveSnapshotPiece(piece);
    }
    if (core.appliedIndex >= core.snapshotIndex + ENTRIES_PER_SNAPSHOT) this.takeSnapshot();
  }

  save(changes) {
    save(this.file, Object.assign(this.disk, changes));
  }

  persist({ sequence, hardState, entries }) {
    const kept = this.disk.entries.filter(({ index }) => index < (entries[0]?.index ?? Infinity));
    this.save({ hardState: hardState ?? this.disk.hardState, entries: [...kept, ...entries] });
    this.core.persisted(sequence);
  }

  apply({ index, kind, data }) {
    if (kind === EntryKind.Command) Object.assign(this.values, JSON.parse(Buffer.from(data).toString()));
    this.core.applied(index);
  }

  takeSnapshot() {
    const snapshot = this.core.snapshotMetadataAt(this.core.appliedIndex);
    const entries = this.disk.entries.filter(({ index }) => index > snapshot.index);
    this.save({ snapshot, snapshotText: JSON.stringify(this.values), entries });
    this.core.compact(snapshot);
  }

  /** A leader calls this for a follower that needs entries which `compact` has dropped. */
  readSnapshotChunk(index, offset, bytesMax) {
    if (index !== this.disk.snapshot?.index) return null;
    const bytes = Buffer.from(this.disk.snapshotText);
    const end = offset + bytesMax;
    return { data: bytes.subarray(offset, end), done: end >= bytes.length, totalBytes: bytes.length };
  }

  receiveSnapshotPiece({ metadata, offset, data, done }) {
    if (offset === 0) this.pieces = [];
    this.pieces.push(data);
    if (!done) return;
    const snapshotText = Buffer.concat(this.pieces.splice(0)).toString();
    this.values = JSON.parse(snapshotText);
    // The leader's snapshot replaces the whole log.
    this.save({ snapshot: metadata, snapshotText, entries: [] });
    this.core.snapshotInstalled(metadata);
    this.hasReceivedSnapshot = true;
  }
}
