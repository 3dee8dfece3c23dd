/**
 * Finds out what a write would do, without doing it. It runs on an overlay of keys that are fetched with ordinary reads, again
 * and again until it needs no further key. So it works on any node of any engine, and no replica learns of it.
 *
 * Deliberately left out: an engine's limits on the size of a write, and a full disk.
 */

import { isScriptCommand, scriptTraits } from '../../../../base/resp/catalog/scripts.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { type ClientCommand, type SingleCommand, singleCommand } from '../../../store/command.js';
import { RECORD_READ, type RecordReply } from '../../../store/commands/internal-reads.js';
import { NO_MESSAGES } from '../../../store/commands/publish.js';
import { Effects, limitOverlay } from '../../../store/commands/scripts/effects.js';
import { type Interpreter, ScriptAborted } from '../../../store/commands/scripts/interpreter.js';
import { FIND_SCRIPT, KEEP_SCRIPT, Origin } from '../../../store/commands/scripts/script-cache.js';
import { hasScripts } from '../../../store/commands/scripts/script-entries.js';
import type { ScriptShard } from '../../../store/commands/scripts/script-slots.js';
import { OUT_OF_MEMORY } from '../../../store/errors.js';
import { FetchedKeysMachine } from '../../../store/fetched-keys.js';
import { mayGrow } from '../../../store/growth.js';
import { isDue, type KeyRecord, typeName } from '../../../store/keyspace/key-record.js';
import type { Keys } from '../../../store/keyspace/keys.js';
import { INTERNAL_DATABASE } from '../../../store/keyspace/keyspace.js';
import { Overlay } from '../../../store/keyspace/overlay.js';
import { FENCE_CHECK } from '../../../store/locks/handlers.js';
import { Refusal } from '../../../store/refusal.js';
import { checkOwnKey } from '../../../store/single-key.js';
import type { Engine } from '../../contract/engine.js';
import { KeySample, type Read } from './key-sample.js';

/** A script that builds names from a busy counter would need new keys after each fresh reading, so later rounds keep what they have. */
const FRESH_ROUNDS_MAX = 4;
const ROUNDS_MAX = 1000;
/** A script may loop for as long as a key seems to be missing. */
const GUESSES_MAX = 4096;
const TOO_MANY_ROUNDS = new ErrorReply(
  `TRYAGAIN the request still needed further keys after ${ROUNDS_MAX} rounds of reads; nothing was done`,
);

export interface DryRunContext {
  readonly engine: Engine;
  readonly interpreter: Interpreter;
  /** The shard that would run the write; undefined in a cluster without shards. */
  readonly shard: ScriptShard | undefined;
  wallMs(): number;
  random(): number;
  /** What a key is taken to hold, whatever the engine has. Undefined for a key that is fetched as usual. */
  assumed?(database: number, key: BinaryString): RecordReply | undefined;
}

export interface DryRun {
  /** As the engine would answer, or the error of a read that failed. */
  readonly reply: Reply;
  /** Whether a key would appear, disappear or get another value. A new time to live and a message do not count. */
  readonly changesData: boolean;
  /** How many keys would be written, also with the value that they have. */
  readonly keysWritten: number;
}

export async function dryRun(write: ClientCommand, context: DryRunContext): Promise<DryRun> {
  const { engine } = context;
  const refusal = engine.refusalOf?.(write) ?? null;
  if (refusal !== null) return withoutChange(refusal);
  if (isOutOfMemory(engine) && mayGrow(write)) return withoutChange(OUT_OF_MEMORY);
  if (write.kind === 'single') return runOnSample(write, context);
  const fences = write.commands.filter(({ arguments: [name] }) => name === FENCE_CHECK);
  if (fences.length + write.watched.length === 0) return runOnSample(write, context);
  // Only the engine can judge versions and locks. It gets a transaction with the conditions and nothing else.
  const passed = await new Promise<Reply>((answer) => engine.write({ ...write, commands: fences }, answer));
  if (!Array.isArray(passed)) return withoutChange(passed);
  const run = await runOnSample({ ...write, commands: write.commands.slice(fences.length) }, context);
  return Array.isArray(run.reply) ? { ...run, reply: [...passed, ...run.reply] } : run;
}

export function withoutChange(reply: Reply): DryRun {
  return { reply, changesData: false, keysWritten: 0 };
}

async function runOnSample(write: ClientCommand, context: DryRunContext): Promise<DryRun> {
  const read: Read = (command) => {
    const [name, key = ''] = command.arguments;
    const assumed = name === RECORD_READ ? context.assumed?.(command.database, key) : undefined;
    if (assumed !== undefined) return Promise.resolve(assumed);
    return new Promise((answer) => context.engine.read(command, 'linearizable', answer));
  };
  const loads = await scriptLoadsFor(write, read, context.shard);
  if (loads instanceof ErrorReply) return withoutChange(loads);
  const sample = new KeySample();
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    const run = attempt(write, loads, sample, context);
    if (sample.guesses === 0) return run;
    const failure = await sample.fetch(read, round < FRESH_ROUNDS_MAX);
    if (failure !== null) return withoutChange(failure);
  }
  return withoutChange(TOO_MANY_ROUNDS);
}

/** The commands that put those scripts into an empty cache which the write names and the engine has. */
async function scriptLoadsFor(
  write: ClientCommand,
  read: Read,
  shard: ScriptShard | undefined,
): Promise<readonly SingleCommand[] | ErrorReply> {
  const loads: SingleCommand[] = [];
  for (const name of new Set((write.kind === 'single' ? [write] : write.commands).flatMap(scriptNamesIn))) {
    const text = await read(singleCommand([FIND_SCRIPT, name, String(shard?.id ?? 0)]));
    if (text instanceof ErrorReply) return text;
    if (typeof text === 'string') loads.push(singleCommand([KEEP_SCRIPT, name, Origin.Loaded, text]));
  }
  return loads;
}

function scriptNamesIn({ arguments: [verb = '', first = '', ...rest] }: SingleCommand): readonly string[] {
  if (scriptTraits(verb)?.source === 'sha') return [first.toLowerCase()];
  return verb === 'SCRIPT' && upperCase(first) === 'EXISTS' ? rest.map((name) => name.toLowerCase()) : [];
}

function attempt(
  write: ClientCommand,
  loads: readonly SingleCommand[],
  sample: KeySample,
  context: DryRunContext,
): DryRun {
  const { engine, interpreter, random } = context;
  const nowMs = context.wallMs();
  const isScripted = hasScripts(write);
  const run = (): { readonly overlay: Overlay; readonly reply: Reply } => {
    const overlay = new Overlay(keysFor(write, sample, engine), isScripted ? limitOverlay : () => undefined);
    const machine = new FetchedKeysMachine(random);
    for (const load of loads) machine.run(load, overlay, nowMs);
    if (isScripted) {
      const effects = new Effects(random);
      machine.allowScripts({
        ...context,
        effects,
        isOutOfMemory: isOutOfMemory(engine),
        keepsEvaluated: true,
      });
    }
    const reply =
      write.kind === 'single'
        ? machine.run(write, overlay, nowMs)
        : machine.runAll(write.commands, overlay, nowMs);
    return { overlay, reply };
  };
  try {
    const { overlay, reply } = isScripted ? interpreter.withinTime(run) : run();
    if (overlay.hasMessages && engine.messages === null) return withoutChange(NO_MESSAGES);
    return { reply, ...changesIn(overlay, sample, nowMs) };
  } catch (thrown) {
    if (thrown instanceof ScriptAborted || thrown instanceof Refusal) return withoutChange(thrown.reply);
    throw thrown;
  }
}

/** The sample, with the limits that the engine puts on scripts. */
function keysFor(write: ClientCommand, sample: KeySample, engine: Engine): Keys {
  const isScript = write.kind === 'single' && isScriptCommand(write.arguments[0] ?? '');
  const isScripted = hasScripts(write);
  const checkKey = (database: number, key: BinaryString): void => {
    if (isScript && !engine.hasTransactions && database !== INTERNAL_DATABASE)
      checkOwnKey(write, database, key);
  };
  return {
    find: (database, key) => {
      checkKey(database, key);
      if (isScripted && sample.guesses > GUESSES_MAX) throw new ScriptAborted(TOO_MANY_ROUNDS);
      return sample.find(database, key);
    },
    checkKey,
    put: () => undefined,
    version: () => 0,
    ...((engine.hasOwnLog || !isScripted) && { databases: sample.databases }),
  };
}

function changesIn(overlay: Overlay, sample: KeySample, nowMs: number): Omit<DryRun, 'reply'> {
  const live = (record: KeyRecord | null): KeyRecord | null =>
    record === null || isDue(record.expiresAtMs, nowMs) ? null : record;
  const written = overlay.written().filter(({ database }) => database !== INTERNAL_DATABASE);
  // Every key is looked up, so that a single further round fetches all of them.
  const changed = written.filter(
    ({ database, key, record }) => !isSame(live(sample.find(database, key)), live(record)),
  );
  const emptied = [...overlay.replaced].filter((database) => sample.databases.count(database, nowMs) > 0);
  return { changesData: changed.length + emptied.length > 0, keysWritten: written.length };
}

function isSame(one: KeyRecord | null, other: KeyRecord | null): boolean {
  if (one === null || other === null) return one === other;
  return typeName(one.encoding) === typeName(other.encoding) && one.value === other.value;
}

function isOutOfMemory({ memory }: Engine): boolean {
  return memory !== null && memory.dataBytes > memory.dataBytesMax;
}
