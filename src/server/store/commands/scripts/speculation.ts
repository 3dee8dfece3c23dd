/**
 * The store as it will be after entries that are not applied yet. A Raft leader runs scripts on it, and appends their
 * effects. By Log Matching (dissertation, section 3.5), such an entry is only ever applied after the very entries that
 * the script has seen, so it needs no conditions.
 *
 * The store may apply the entries that a speculation includes: the overlay hides all that they change. So one speculation can
 * serve many turns, and need not run the entries that are still in flight again in each.
 */
import { NULL_ARRAY, type Reply } from '../../../../base/resp/reply.js';
import {
  EntryKind,
  type LogEntry,
  type LogIndex,
  type NodeId,
  type Term,
} from '../../../../protocols/consensus/types.js';
import { commandTime, decodeCommand, isCommandAt, watchesKeys } from '../../codec/command-codec.js';
import type { SingleCommand, WatchedKey } from '../../command.js';
import { FetchedKeysMachine, isAboutDatabases } from '../../fetched-keys.js';
import type { Keys } from '../../keyspace/keys.js';
import { Overlay } from '../../keyspace/overlay.js';
import { rewindHandlers } from '../../rewind/handlers.js';
import { commandTable } from '../command-table.js';
import { SeededRandom } from '../execution.js';
import { internalCommands } from '../internal-commands.js';
import { Effects, limitOverlay } from './effects.js';
import { carryingReply } from './script-entries.js';
import type { ScriptRequest } from './scripts.js';

/** Beyond this, waiting until entries are applied is cheaper than running them twice. */
const FOLLOWED_BYTES_MAX = 256 * 1024;
/** A speculation only grows, so it is replaced when it has reached one of these. */
const CONTINUED_BYTES_MAX = 512 * 1024;
const CONTINUED_KEYS_MAX = 4096;

export interface LeaderLog {
  readonly term: Term;
  readonly lastLogIndex: LogIndex;
  entries(from: LogIndex, to: LogIndex): readonly LogEntry[];
}

export interface Speculated {
  readonly reply: Reply;
  /** The entry to append, without its time. */
  readonly payload: Uint8Array;
  readonly hasEffects: boolean;
}

export class Speculation {
  private readonly overlay: Overlay;
  /** Restarted for each entry, as the store's own will be. */
  private readonly seeded = new SeededRandom();
  private readonly followed = new FetchedKeysMachine(this.seeded.next);
  private readonly scripted: FetchedKeysMachine;
  private effectBytes = 0;
  /** The term in which it has last followed the log. */
  private term: Term | null = null;
  /** The entries that it has included since then. They may never have been appended. */
  private assumed: { readonly payload: Uint8Array; readonly timeMs: number }[] = [];
  /** False after an entry that it could not follow, or that was stopped midway. */
  private isWhole = true;

  constructor(
    keys: Keys,
    /** The last entry that it includes. */
    public index: LogIndex,
    private nowMs: number,
    random: () => number,
  ) {
    this.overlay = new Overlay(keys, limitOverlay);
    this.scripted = new FetchedKeysMachine(random);
  }

  /** About how much it has added to the store and the log. */
  get bytes(): number {
    return this.overlay.bytes + this.effectBytes;
  }

  /** Whether these requests would find the same keys here as in a new speculation, once both have followed the log. */
  canContinue(log: LeaderLog, lastApplied: LogIndex, requests: readonly { payload: Uint8Array }[]): boolean {
    const { assumed, index, overlay } = this;
    if (!this.isWhole || this.term !== log.term || lastApplied > index) return false;
    if (this.bytes > CONTINUED_BYTES_MAX || overlay.keyCount > CONTINUED_KEYS_MAX) return false;
    // The overlay would swap databases a second time, and would take a key for changed that was watched after its change.
    if (overlay.replaced.size > 0 || requests.some(({ payload }) => watchesKeys(payload))) return false;
    const appended = log.entries(index - assumed.length + 1, index);
    if (index > log.lastLogIndex || appended.length !== assumed.length) return false;
    return assumed.every(({ payload, timeMs }, at) => {
      const entry = appended[at];
      return entry?.kind === EntryKind.Command && isCommandAt(entry.data, payload, timeMs);
    });
  }

  /** Includes the rest of the log. Returns false if that has to be applied first. */
  followLog(log: LeaderLog): boolean {
    let bytes = 0;
    for (const { data, kind } of log.entries(this.index + 1, log.lastLogIndex)) {
      bytes += data.length;
      if (kind !== EntryKind.Command || bytes > FOLLOWED_BYTES_MAX) return false;
      if (!this.follow(data, commandTime(data))) return false;
    }
    this.assumed = [];
    this.term = log.term;
    return this.index === log.lastLogIndex;
  }

  /** Includes the next entry. Returns false if only the store can tell what the entry does; nothing may run here then. */
  follow(payload: Uint8Array, timeMs: number): boolean {
    // A negated time sets the clock back.
    if (timeMs < 0 || payload.length > FOLLOWED_BYTES_MAX) return false;
    const { command } = decodeCommand(payload);
    this.begin(timeMs);
    // The versions of missing keys also depend on when other keys are removed.
    if (command.kind === 'transaction' && command.watched.length > 0) return false;
    if (command.kind === 'single') {
      if (!isPredictable(command)) return false;
      this.followed.run(command, this.overlay, this.nowMs);
    } else if (command.kind === 'transaction') {
      if (!command.commands.every(isPredictable)) return false;
      this.followed.runAll(command.commands, this.overlay, this.nowMs);
    }
    this.end(payload, timeMs);
    return true;
  }

  /** Runs a request with scripts, whose effects become the next entry. Throws `ScriptAborted`. */
  run(
    request: Uint8Array,
    timeMs: number,
    conditions: Omit<ScriptRequest, 'effects'>,
    clientNode?: NodeId,
  ): Speculated {
    const { command } = decodeCommand(request);
    const { overlay, scripted } = this;
    const effects = new Effects(this.seeded.next);
    this.begin(timeMs);
    scripted.allowScripts({ ...conditions, effects, clientNode });
    let reply: Reply = NULL_ARRAY;
    if (command.kind === 'single') reply = scripted.run(command, overlay, this.nowMs);
    else if (command.kind === 'transaction' && command.watched.every(this.isUnchanged))
      reply = scripted.runAll(command.commands, overlay, this.nowMs);
    this.effectBytes += effects.bytes;
    const payload = carryingReply(effects.entryFor(request), reply, request);
    this.end(payload, timeMs);
    effects.onFinish?.();
    return { reply, payload, hasEffects: effects.count > 0 };
  }

  private begin(timeMs: number): void {
    this.isWhole = false;
    this.index += 1;
    this.seeded.restart(this.index);
    this.nowMs = Math.max(this.nowMs, timeMs);
  }

  private end(payload: Uint8Array, timeMs: number): void {
    this.assumed.push({ payload, timeMs });
    this.isWhole = true;
  }

  private readonly isUnchanged = ({ database, key, version }: WatchedKey): boolean =>
    this.overlay.version(database, key, this.nowMs) === version;
}

function isPredictable(command: SingleCommand): boolean {
  const [name = ''] = command.arguments;
  if (rewindHandlers.has(name)) return false;
  return (commandTable.has(name) || internalCommands.has(name)) && !isAboutDatabases(command);
}
