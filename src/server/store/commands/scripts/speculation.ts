/**
 * The store as it will be after entries that are not applied yet. A Raft leader runs scripts on it, and appends their
 * effects. By Log Matching (dissertation, section 3.5), such an entry is only ever applied after the very entries that
 * the script has seen, so it needs no conditions.
 *
 * After `ScriptAborted`, or if `follow` returns false, drop the speculation.
 */
import { NULL_ARRAY, type Reply } from '../../../../base/resp/reply.js';
import type { LogIndex } from '../../../../protocols/consensus/types.js';
import { decodeCommand } from '../../codec/command-codec.js';
import type { SingleCommand, WatchedKey } from '../../command.js';
import { FetchedKeysMachine, isAboutDatabases } from '../../fetched-keys.js';
import type { Keys } from '../../keyspace/keys.js';
import { Overlay } from '../../keyspace/overlay.js';
import { commandTable } from '../command-table.js';
import { SeededRandom } from '../execution.js';
import { internalCommands } from '../internal-commands.js';
import { Effects, limitOverlay } from './effects.js';
import { encodeEffects } from './script-entries.js';
import type { ScriptRequest } from './scripts.js';

export interface Speculated {
  readonly reply: Reply;
  /** The entry to append, without its time. */
  readonly payload: Uint8Array;
}

export class Speculation {
  private readonly overlay: Overlay;
  /** Restarted for each entry, as the store's own will be. */
  private readonly seeded = new SeededRandom();
  private readonly followed = new FetchedKeysMachine(this.seeded.next);
  private readonly scripted: FetchedKeysMachine;
  private effectBytes = 0;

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

  /** Includes the next entry. Returns false if only the store can tell what the entry does. */
  follow(payload: Uint8Array, timeMs: number): boolean {
    const { command } = decodeCommand(payload);
    // A negated time sets the clock back.
    if (timeMs < 0) return false;
    this.advance(timeMs);
    if (command.kind === 'clock') return true;
    // The versions of missing keys also depend on when other keys are removed.
    if (command.kind === 'transaction' && command.watched.length > 0) return false;
    if (!(command.kind === 'single' ? [command] : command.commands).every(isPredictable)) return false;
    if (command.kind === 'single') this.followed.run(command, this.overlay, this.nowMs);
    else this.followed.runAll(command.commands, this.overlay, this.nowMs);
    return true;
  }

  /** Runs a request with scripts, whose effects become the next entry. Throws `ScriptAborted`. */
  run(request: Uint8Array, timeMs: number, conditions: Omit<ScriptRequest, 'effects'>): Speculated {
    const { command } = decodeCommand(request);
    const { overlay, scripted } = this;
    const effects = new Effects(this.seeded.next);
    this.advance(timeMs);
    scripted.allowScripts({ ...conditions, effects });
    let reply: Reply = NULL_ARRAY;
    if (command.kind === 'single') reply = scripted.run(command, overlay, this.nowMs);
    else if (command.kind === 'transaction' && command.watched.every(this.isUnchanged))
      reply = scripted.runAll(command.commands, overlay, this.nowMs);
    this.effectBytes += effects.bytes;
    return { reply, payload: encodeEffects(request, effects.commands) };
  }

  private advance(timeMs: number): void {
    this.index += 1;
    this.seeded.restart(this.index);
    this.nowMs = Math.max(this.nowMs, timeMs);
  }

  private readonly isUnchanged = ({ database, key, version }: WatchedKey): boolean =>
    this.overlay.version(database, key, this.nowMs) === version;
}

function isPredictable(command: SingleCommand): boolean {
  const [name = ''] = command.arguments;
  return (commandTable.has(name) || internalCommands.has(name)) && !isAboutDatabases(command);
}
