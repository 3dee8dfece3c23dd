/**
 * Carries out the effects of a core in the one correct order. The node, the simulator and replays all use
 * this code, so none of them can get the order wrong.
 *
 * Messages go first: the core has held back those that depend on unsaved data, and a leader replicates while
 * its own disk is writing. Reads are answered after the machine has applied the committed entries.
 */
import type { Effects, Persist, ReadReady, ReadRefused, SharedEffects, SnapshotPiece } from './effects.js';
import type { RaftEvent } from './events.js';
import type { LogEntry } from './types.js';

/** What a driver provides to the core of any engine. */
export interface SharedPorts<Message, Write, Event> {
  send(message: Message): void;
  /** Starts a write. The driver calls `core.persisted(sequence)` in a later turn, once it is durable. */
  persist(write: Write): void;
  record(event: Event): void;
}

/** What a driver provides to a Raft core. Of these, only `apply` may call the core, with `applied`. */
export interface EffectPorts<Message> extends SharedPorts<Message, Persist, RaftEvent> {
  receiveSnapshotPiece(piece: SnapshotPiece): void;
  /** Never empty; consecutive and in order. */
  apply(entries: readonly LogEntry[]): void;
  answerRead(read: ReadReady): void;
  refuseRead(read: ReadRefused): void;
}

/** Order: send, persist, engine-specific effects, record. */
export function carryOutShared<Message, Write, Event>(
  effects: SharedEffects<Message, Write, Event>,
  ports: SharedPorts<Message, Write, Event>,
  act: () => void,
): void {
  for (const message of effects.messages) ports.send(message);
  if (effects.persist !== null) ports.persist(effects.persist);
  act();
  for (const event of effects.events) ports.record(event);
}

/** Order: send, persist, receive, apply, answer, record. */
export function carryOut<Message>(effects: Effects<Message>, ports: EffectPorts<Message>): void {
  carryOutShared(effects, ports, () => {
    for (const piece of effects.snapshotPieces) ports.receiveSnapshotPiece(piece);
    if (effects.committed.length > 0) ports.apply(effects.committed);
    for (const read of effects.readsReady) ports.answerRead(read);
    for (const read of effects.readsRefused) ports.refuseRead(read);
  });
}
