/** A store with a log that grows by one entry per command, for tests. */

import { DoubleReply, ErrorReply, MapReply, type Reply, SimpleString } from '../../../src/base/resp/reply.js';
import { upperCase } from '../../../src/base/resp/upper-case.js';
import { encodeCommand } from '../../../src/server/store/codec/command-codec.js';
import { SnapshotLoader } from '../../../src/server/store/codec/snapshot-loader.js';
import type { ClientCommand, SingleCommand, WatchedKey } from '../../../src/server/store/command.js';
import { check, commandTable } from '../../../src/server/store/commands/command-table.js';
import { finish } from '../../../src/server/store/long-task.js';
import {
  markedCommand,
  needsMark,
  needsSecondMark,
  needsThirdMark,
} from '../../../src/server/store/revised-commands.js';
import { Store } from '../../../src/server/store/store.js';

/** Some day in 2023. */
export const START_MS = 1_700_000_000_000;

export class Machine {
  readonly log: Uint8Array[] = [];
  nowMs = START_MS;
  database = 0;
  /** How many of the three marks its commands may have. Stored logs have commands with fewer. */
  marksMax = 3;

  constructor(readonly store = new Store()) {}

  /** Handles a request like one from a client: checks it, then reads or applies it. */
  call(...request: string[]): Reply {
    const refusal = check(request);
    if (refusal !== null) return refusal;
    const command = this.single(request);
    const isRead = commandTable.get(command.arguments[0] ?? '')?.kind === 'read';
    return isRead ? this.store.read(command, this.nowMs, () => 0.5) : this.apply(command);
  }

  /** Like `call`, but takes one text and returns the reply in a form that is easy to compare. */
  run(text: string): unknown {
    return plain(this.call(...text.split(' ')));
  }

  version(key: string): number {
    const request = {
      kind: 'single',
      database: this.database,
      arguments: ['#VERSION', key, 'EXACT'],
    } as const;
    const version = this.store.read(request, this.nowMs, () => 0.5);
    if (!(version instanceof DoubleReply)) throw new Error('expected a double as version');
    return version.value;
  }

  watch(...keys: string[]): WatchedKey[] {
    return keys.map((key) => ({ database: this.database, key, version: this.version(key) }));
  }

  execute(watched: readonly WatchedKey[], ...texts: string[]): Reply {
    const commands = texts.map((text) => this.single(text.split(' ')));
    return this.apply({ kind: 'transaction', watched, commands });
  }

  /** Applies an entry that only advances the clock. */
  tick(): void {
    this.append(encodeCommand({ kind: 'clock' }, this.nowMs));
  }

  private single(request: readonly string[]): SingleCommand {
    const [name = '', ...rest] = request;
    const words = [upperCase(name), ...rest];
    const [first = false, second = false, third] = [needsMark, needsSecondMark, needsThirdMark]
      .slice(0, this.marksMax)
      .map((needs) => needs(words));
    return markedCommand(this.database, words, first, second, third);
  }

  private apply(command: ClientCommand): Reply {
    return this.append(encodeCommand(command, this.nowMs));
  }

  private append(payload: Uint8Array): Reply {
    this.log.push(payload);
    return this.store.apply(this.store.lastApplied + 1, payload);
  }
}

/** Converts simple strings and errors to text, and maps to arrays of pairs. */
export function plain(reply: Reply): unknown {
  if (reply instanceof SimpleString) return reply.text;
  if (reply instanceof ErrorReply) return reply.message;
  if (reply instanceof MapReply) return reply.entries.map(([key, value]) => [plain(key), plain(value)]);
  return Array.isArray(reply) ? reply.map(plain) : reply;
}

export function snapshotOf(store: Store): Buffer {
  return Buffer.concat([...store.snapshot()]);
}

/** The machine in a snapshot that arrives in pieces of this size. */
export function restored(bytes: Uint8Array, pieceBytes = bytes.length): Store {
  const loader = new SnapshotLoader();
  for (let at = 0; at < bytes.length; at += pieceBytes) loader.add(bytes.subarray(at, at + pieceBytes));
  const store = new Store();
  store.replace(loader.finish());
  return store;
}

export function digestOf(store: Store): string {
  return finish(store.digest());
}

export function replayed(log: readonly Uint8Array[]): Store {
  const store = new Store();
  for (const [at, payload] of log.entries()) store.apply(at + 1, payload);
  return store;
}
