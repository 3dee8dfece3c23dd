/** What a write may need before it can be sent: the keys that it depends on, and leases for those that expire. */

import type { ErrorReply } from '../../../base/resp/reply.js';
import type { Host } from '../../replica/contract/host.js';
import type { LocalScripts } from '../../store/commands/scripts/local-scripts.js';
import { noMajority, writtenByOthers } from '../error-replies.js';
import type { ExpiryClock } from '../keys/expiry-clock.js';
import type { ExpiryLeases } from '../keys/expiry-leases.js';
import { ABSENT, type HeldKey } from '../keys/held-key.js';
import type { KeyCache } from '../keys/key-cache.js';
import type { KeyNames } from '../keys/key-names.js';
import { Trial } from '../keys/trial.js';
import type { KeyReader } from '../reads/key-reader.js';
import type { Write } from './write.js';
import type { WriteBatch } from './write-batch.js';

export interface PreparationParts {
  readonly machine: LocalScripts;
  readonly names: KeyNames;
  readonly cache: KeyCache;
  readonly clock: ExpiryClock;
  readonly leases: ExpiryLeases;
  readonly reader: KeyReader;
  readonly host: Pick<Host, 'log' | 'nowMs'>;
  readonly timeoutMs: number;
}

/** The queue that a write leaves meanwhile. */
export interface LeftQueue {
  /** Holds back other writes of the same keys until the returned function is called. */
  readonly hold: (write: Write) => () => void;
  /** Takes writes back. */
  readonly resume: (writes: readonly Write[]) => void;
  /** Sends nothing for a moment. */
  readonly pause: () => void;
}

export class WritePreparation {
  constructor(
    private readonly parts: PreparationParts,
    private readonly queue: LeftQueue,
  ) {}

  /** Runs a write on keys as `find` knows them, after the writes that `earlier` has. */
  try({ command, nowMs }: Write, find: (name: string) => HeldKey | undefined, earlier?: WriteBatch): Trial {
    const { clock, host, machine, names } = this.parts;
    const trial = new Trial(
      command,
      nowMs,
      machine,
      names,
      (name) => earlier?.find(name) ?? clock.view(name, find(name), nowMs),
      host.log,
    );
    trial.assumeMissing();
    return trial;
  }

  /**
   * The lease of a changed key; undefined if it has to be created. A key whose expiry time stays the same keeps its lease, which
   * may be that of another program.
   */
  leaseFor({ changes, looked }: Trial, name: string): bigint | undefined {
    const expiresAtMs = changes.get(name)?.expiresAtMs ?? null;
    if (expiresAtMs === null) return 0n;
    const before = looked.get(name);
    return before?.record?.expiresAtMs === expiresAtMs ? before.lease : this.parts.leases.find(expiresAtMs);
  }

  /** The expiry times for which the changes need new leases. */
  missingLeases(trial: Trial): readonly number[] {
    if (trial.missing.size > 0) return [];
    return [...trial.changes].flatMap(([name, record]) =>
      this.leaseFor(trial, name) === undefined ? (record?.expiresAtMs ?? []) : [],
    );
  }

  /** Then the write returns to the queue. */
  createLeases(write: Write, needed: readonly number[]): void {
    const { leases } = this.parts;
    const release = this.queue.hold(write);
    let left = needed.length;
    let refused: ErrorReply | null = null;
    const created = (refusal: ErrorReply | null): void => {
      refused ??= refusal;
      left -= 1;
      if (left > 0) return;
      release();
      if (refused !== null) {
        write.answer(refused);
        return;
      }
      if (needed.some((timeMs) => leases.find(timeMs) === undefined)) this.queue.pause();
      this.queue.resume([write]);
    };
    for (const timeMs of needed) leases.grant(timeMs, write.nowMs, created);
  }

  /** Then answers the write if it changes nothing, or returns it to the queue with what was read. */
  readKeys(write: Write): void {
    const release = this.queue.hold(write);
    const read = (names: readonly string[]): void => {
      this.parts.reader.read(
        names,
        (states) => {
          const trial = this.try(write, (name) => states.get(name));
          // A script may ask for other names each time.
          const isOverdue = this.parts.host.nowMs() - write.startedMs > this.parts.timeoutMs;
          if (trial.missing.size > 0 && !isOverdue) {
            read([...new Set([...names, ...trial.missing])]);
            return;
          }
          release();
          write.known = states;
          for (const name of names) this.parts.cache.put(name, states.get(name) ?? ABSENT);
          if (trial.missing.size > 0) write.answer(writtenByOthers());
          else if (trial.changes.size === 0) write.answer(trial.reply);
          else this.queue.resume([write]);
        },
        (reply, waitedMs) => {
          release();
          write.answer(reply ?? noMajority(waitedMs));
        },
      );
    };
    read(write.names);
  }
}
