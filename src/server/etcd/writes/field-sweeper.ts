/**
 * Removes the due fields of the hashes that this gateway has read or written. Commands hide such fields anyway, but only a write frees
 * their room, and reaches watchers and the caches of clients. Gateways may sweep the same hash: the later one finds nothing to do.
 *
 * A field that is only hidden exists again if the clock is set back before its removal.
 */
import { ErrorReply } from '../../../base/resp/reply.js';
import type { Answer } from '../../replica/contract/engine.js';
import { type SingleCommand, singleCommand } from '../../store/command.js';
import { hasFieldTimes, nextFieldTime } from '../../store/commands/hashes/field-times.js';
import { SWEEP_FIELDS } from '../../store/commands/internal-commands.js';
import { FieldSchedule } from '../../store/keyspace/field-schedule.js';
import { isDue } from '../../store/keyspace/key-record.js';
import type { SingleRecord } from '../../store/keyspace/single-record.js';
import type { ExpiryClock } from '../expiry/expiry-clock.js';
import type { KeyNames } from '../keys/key-names.js';
import { PartedRecord } from '../keys/parted-record.js';
import type { Trial } from '../trial.js';

/** Beyond this, the hash that is due last is forgotten until a command uses it again. */
const HASHES_MAX = 1_000_000;
const SWEEPS_AT_ONCE = 32;
const RETRY_MS = 1000;
const TRANSIENT_ERRORS: ReadonlySet<string> = new Set(['CLUSTERDOWN', 'TRYAGAIN', 'UNKNOWNOUTCOME']);

export class FieldSweeper {
  private readonly schedule = new FieldSchedule();
  private readonly running = new Set<string>();

  constructor(
    private readonly names: KeyNames,
    private readonly clock: Pick<ExpiryClock, 'isTrusted' | 'nowMs'>,
    /** The trial of each sweep must come back to `note`, which plans the next one. */
    private readonly write: (command: SingleCommand, answer: Answer) => void,
  ) {}

  get nextMs(): number {
    return this.schedule.nextMs;
  }

  /** Call it with the last trial of each request. */
  note({ changes, looked }: Trial): void {
    for (const [name, { record }] of looked) if (!changes.has(name)) this.noteRecord(name, record);
    for (const [name, record] of changes) this.noteRecord(name, record);
  }

  tick(): void {
    const { clock, running, schedule } = this;
    while (schedule.size > 0 && running.size < SWEEPS_AT_ONCE && schedule.nextMs <= clock.nowMs()) {
      if (!clock.isTrusted) return;
      const name = schedule.first;
      // The sweep that is running may have read the hash before the change that has planned this one.
      if (running.has(name)) schedule.set(name, clock.nowMs() + RETRY_MS);
      else this.sweep(name);
    }
  }

  private sweep(name: string): void {
    const place = this.names.placeOf(name);
    this.schedule.delete(name);
    if (place === null) return;
    this.running.add(name);
    this.write(singleCommand([SWEEP_FIELDS, place.key], place.database), (reply) => {
      this.running.delete(name);
      if (!(reply instanceof ErrorReply)) this.tick();
      else if (TRANSIENT_ERRORS.has(reply.code ?? '')) this.schedule.set(name, this.clock.nowMs() + RETRY_MS);
      else this.schedule.delete(name);
    });
  }

  private noteRecord(name: string, record: SingleRecord | null): void {
    if (record === null || !hasFieldTimes(record) || (record instanceof PartedRecord && !record.isLoaded))
      return;
    const { schedule } = this;
    const dueMs = nextFieldTime(record.read());
    // The lease removes a hash that ends by then. A plan is never put off, because requests do not end in the order of what they saw.
    if (isDue(record.expiresAtMs, dueMs) || schedule.isDue(name, dueMs)) return;
    schedule.set(name, dueMs);
    if (schedule.size > HASHES_MAX) schedule.delete(schedule.last);
  }
}
