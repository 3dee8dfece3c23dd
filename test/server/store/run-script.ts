/** Runs a script in a store as a leader does: on an overlay, whose effects are then applied. */
import type { Reply } from '../../../src/base/resp/reply.js';
import { encodeCommand } from '../../../src/server/store/codec/command-codec.js';
import { Speculation } from '../../../src/server/store/commands/scripts/speculation.js';
import { commandFor } from '../../../src/server/store/revised-commands.js';
import { UNTIMED } from '../replica/script-cluster.js';
import type { Machine } from './machine.js';

export function runScript({ database, nowMs, store }: Machine, request: readonly string[]): Reply {
  const speculation = new Speculation(store.appliedKeys, store.lastApplied, nowMs, () => 0.5);
  const encoded = encodeCommand(commandFor(database, [...request]), nowMs);
  const conditions = { interpreter: UNTIMED, isOutOfMemory: false, keepsEvaluated: true };
  const { payload, reply } = speculation.run(encoded, nowMs, conditions);
  store.apply(store.lastApplied + 1, payload);
  return reply;
}
