/**
 * A command or transaction that runs on keys as this gateway knows them. It shows which keys are needed and how they change;
 * etcd decides later whether that happens.
 */

import { createHash } from 'node:crypto';
import { type ErrorReply, NULL_ARRAY, OK, type Reply } from '../../base/resp/reply.js';
import type { ClientCommand, SingleCommand, TransactionCommand } from '../store/command.js';
import { countDueFields, hasFieldTimes } from '../store/commands/hashes/field-times.js';
import { ScriptAborted } from '../store/commands/scripts/interpreter.js';
import type { LocalScripts } from '../store/commands/scripts/local-scripts.js';
import { hasScripts } from '../store/commands/scripts/script-entries.js';
import { Encoding, isDue, typeName } from '../store/keyspace/key-record.js';
import type { Keys } from '../store/keyspace/keys.js';
import { SingleRecord } from '../store/keyspace/single-record.js';
import { FENCE_CHECK } from '../store/locks/handlers.js';
import { FENCED } from '../store/locks/rules.js';
import type { Publication } from '../store/publication.js';
import { type BugLog, requestFailed } from '../store/request-bugs.js';
import { tooManyUnknownKeys } from './error-replies.js';
import { ABSENT, type HeldKey } from './keys/held-key.js';
import type { KeyNames } from './keys/key-names.js';
import { encodeMessage } from './keys/message-list.js';
import { contentOrHead } from './keys/parted-record.js';
import { encodeToken } from './locks/claim.js';
import { LockNames } from './locks/lock-names.js';

/** The revision of a key that another command of the same call has changed. */
export const TO_BE_DECIDED = -1;

/** Twice what an etcd of conclave compares at once. Within its time, an endless script could fill the memory with names. */
const MISSING_KEYS_MAX = 256 * 1024;
const TOO_MANY_MISSING = tooManyUnknownKeys(MISSING_KEYS_MAX);

export class Trial implements Keys {
  /** Keys whose state made a difference. */
  readonly looked = new Map<string, HeldKey>();
  /** What keys hold afterwards; null if they do not exist. */
  readonly changes = new Map<string, SingleRecord | null>();
  /** Keys that are needed but not known. If there are any, everything else is void. */
  readonly missing = new Set<string>();
  readonly reply: Reply;
  /** Whether it has seen what other writes of the same call do, which may never happen. */
  followsOthers = false;
  /** The latest time at which a pending entry that it has claimed became idle enough; 0 if there is none. */
  idleAtMs = 0;
  private readonly hasScripts: boolean;

  /** `find` returns undefined for a key that is not known. */
  constructor(
    command: ClientCommand,
    readonly nowMs: number,
    machine: Pick<LocalScripts, 'run' | 'runAll'> & Partial<Pick<LocalScripts, 'isRunaway'>>,
    private readonly names: KeyNames,
    private readonly findKnown: (name: string) => HeldKey | undefined,
    log: BugLog,
  ) {
    this.hasScripts = hasScripts(command);
    try {
      if (command.kind === 'single') this.reply = machine.run(command, this, nowMs);
      else if (this.isWatchBroken(command)) this.reply = NULL_ARRAY;
      else this.reply = this.runFenced(command.commands, machine);
      // An endless script may have asked for very many names, which need not be read.
      if (this.reply === TOO_MANY_MISSING || machine.isRunaway?.(this.reply))
        throw new ScriptAborted(this.reply as ErrorReply);
    } catch (error) {
      // Nothing has gone to etcd yet, so a command that throws can end without any effect.
      for (const keys of [this.changes, this.looked, this.missing]) keys.clear();
      this.reply =
        error instanceof ScriptAborted
          ? error.reply
          : requestFailed(log, command.kind === 'single' ? (command.arguments[0] ?? '') : 'EXEC', error);
    }
  }

  /** Every key that was used. */
  get used(): readonly string[] {
    if (this.changes.size === 0 && this.missing.size === 0) return [...this.looked.keys()];
    return [...new Set([...this.looked.keys(), ...this.changes.keys(), ...this.missing])];
  }

  /**
   * Lets the changes of a script be sent on the condition that its unknown keys do not exist. Scripts build names
   * from counters, so reading each new name first would take a round trip, during which the counter may move on.
   */
  assumeMissing(): void {
    if (!this.hasScripts || this.changes.size === 0) return;
    for (const name of this.missing) this.looked.set(name, ABSENT);
    this.missing.clear();
  }

  find(database: number, key: string): SingleRecord | null {
    const name = this.names.nameOf(database, key);
    const changed = this.changes.get(name);
    return changed === undefined ? (this.look(name)?.record ?? null) : changed;
  }

  put(database: number, key: string, record: SingleRecord | null): void {
    const name = this.names.nameOf(database, key);
    // A full etcd takes deletions without a barrier, so only the comparison keeps a late copy from a newer key.
    if (record === null) this.look(name);
    this.changes.set(name, record);
  }

  /**
   * Appends to the messages that leave with the same call. What etcd has in that key does not matter, so gateways
   * never conflict over it; and since a key is in one call at a time, those of this gateway keep their order.
   */
  publish(publication: Publication): void {
    const name = this.names.messages;
    const held = this.findHeld(name);
    const earlier = this.changes.get(name) ?? (held?.modRevision === TO_BE_DECIDED ? held.record : null);
    const list = (earlier?.value ?? '') + encodeMessage(publication);
    this.changes.set(name, new SingleRecord(list, Encoding.Automatic, null));
  }

  noteIdle(atMs: number): void {
    this.idleAtMs = Math.max(this.idleAtMs, atMs);
  }

  /**
   * A hash of its revision and content, since a restored etcd uses revisions again.
   * Every key that does not exist has 0: if one is created and deleted again, a transaction
   * that watches it is carried out, because the key is as it was.
   */
  version(database: number, key: string): number {
    const held = this.look(this.names.nameOf(database, key)) ?? ABSENT;
    if (held.modRevision === TO_BE_DECIDED) return TO_BE_DECIDED;
    const { lease, modRevision, record } = held;
    if (record === null || isDue(record.expiresAtMs, this.nowMs)) return 0;
    const dueFields = hasFieldTimes(record) ? countDueFields(record.read(), this.nowMs) : 0;
    return createHash('sha256')
      .update(`${modRevision} ${lease} ${dueFields} ${typeName(record.encoding)} `)
      .update(contentOrHead(record), 'latin1')
      .digest()
      .readUIntBE(0, 6);
  }

  /** The key of each holder is among those that etcd compares, so the check is atomic with the writes. */
  private runFenced(commands: readonly SingleCommand[], machine: Pick<LocalScripts, 'runAll'>): Reply {
    const fences = commands.filter(({ arguments: [name] }) => name === FENCE_CHECK);
    if (fences.length === 0) return machine.runAll(commands, this, this.nowMs);
    const locks = new LockNames(this.names);
    // Nothing runs while a holder is not known, or `assumeMissing` would let a script pass.
    const failed = fences.filter(
      ({ arguments: [, name = '', token] }) =>
        this.look(locks.holderOf(name))?.record?.value !== encodeToken(Number(token)),
    );
    if (failed.length > 0) return FENCED;
    const replies = machine.runAll(commands.slice(fences.length), this, this.nowMs);
    return Array.isArray(replies) ? [...fences.map(() => OK), ...replies] : replies;
  }

  private isWatchBroken({ watched }: TransactionCommand): boolean {
    // All of them are looked at, so that they are fetched together.
    return watched.filter(({ database, key, version }) => this.version(database, key) !== version).length > 0;
  }

  private findHeld(name: string): HeldKey | undefined {
    const held = this.findKnown(name);
    this.followsOthers ||= held?.modRevision === TO_BE_DECIDED;
    return held;
  }

  private look(name: string): HeldKey | null {
    const known = this.looked.get(name);
    if (known !== undefined) return known;
    const held = this.findHeld(name);
    if (held === undefined) this.missing.add(name);
    else this.looked.set(name, held);
    if (this.hasScripts && this.missing.size > MISSING_KEYS_MAX) throw new ScriptAborted(TOO_MANY_MISSING);
    return held ?? null;
  }
}
