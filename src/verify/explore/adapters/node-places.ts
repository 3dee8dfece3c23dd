/**
 * Notes where the project calls ioredis and node-redis, which announce their commands on diagnostics channels. The requests of ioredis
 * with `enableAutoPipelining` get no place.
 */
import { createHash, randomUUID } from 'node:crypto';
import { subscribe } from 'node:diagnostics_channel';
import fs from 'node:fs';
import { promiseHooks } from 'node:v8';
import { keepSourceMaps, projectFrames, type Stack, takeStack } from './node-stack.js';
import { oldClientWarning } from './old-clients.js';
import {
  PLACES_VARIABLE,
  type PlaceLine,
  placeWarningsFile,
  SENT_BYTES_MAX,
  type SentWords,
} from './protocol.js';

/** What a client publishes. It is the same object in all events of a command. */
interface Trace {
  readonly command: string;
  readonly args: readonly string[];
  readonly batchMode?: string;
  readonly error?: Error;
}
type Sent = Extract<PlaceLine, { type: 'sent' }>;

/** These limit what a program with very many promises pays for their stacks. */
const PERIOD_MS = 100;
const STACKS_PER_PERIOD = 500;
const NOT_TAKEN: Stack = [];
const TOO_MANY_PROMISES =
  'A request has no line, because it waited in a queue of ioredis while the program created very many promises. Wait for the "ready" event of the client before the test sends requests.';

// A test may replace these.
const { stringify } = JSON;
const { appendFileSync, openSync, writeSync } = fs;
const { queueMicrotask } = globalThis;
const clock = process.hrtime.bigint;

const nowMs = (): number => Number(clock() / 1000n) / 1000;
const unanswered = new WeakMap<Trace, Sent>();
const runningScripts = new Set<Sent>();
const refusedScripts = new Set<Sent>();
const path = process.env[PLACES_VARIABLE] ?? '';
let file: number | undefined;

/** A place is never worth failing a test. */
function quietly(work: () => void): void {
  try {
    work();
  } catch {
    // The request has no place then.
  }
}

function write(line: PlaceLine): void {
  file ??= openSync(path, 'a');
  writeSync(file, `${stringify(line)}\n`);
}

function warn(text: string | undefined): void {
  if (text) appendFileSync(placeWarningsFile(path), `${text}\n`);
}

function on(event: string, listener: (trace: Trace) => void): void {
  subscribe(`tracing:${event}`, (trace) => quietly(() => listener(trace as Trace)));
}

/** The clients show a value as `?`, and decode binary words as UTF-8. */
function wordsOf(words: readonly string[]): SentWords {
  return words.map((word, at) => {
    if (at === 1 && /^eval(_ro)?$/i.test(words[0] ?? ''))
      return createHash('sha1').update(word).digest('hex');
    const start = word.slice(0, SENT_BYTES_MAX + 1);
    return start === '?' || start.includes('\uFFFD')
      ? null
      : Buffer.from(start).toString('latin1', 0, SENT_BYTES_MAX);
  });
}

const isFromProject = (stack: Stack): boolean =>
  projectFrames(stack.filter((site) => !site.isAsync())).length > 0;

/** The call whose script a client sends again after NOSCRIPT. ioredis does so before it ends the first trace. */
function takeRepeated(commands: Sent['commands'], stack: Stack): Sent | undefined {
  const site = stack.find((one) => one.getFileName()?.endsWith('/built/Script.js'));
  const scripts = site && site.getFunctionName() !== 'execute' ? runningScripts : refusedScripts;
  const words = stringify(commands[0]?.slice(1));
  const earlier = [...scripts].find((one) => stringify(one.commands[0]?.slice(1)) === words);
  return earlier && scripts.delete(earlier) && !isFromProject(stack) ? earlier : undefined;
}

function noteSent(trace: Trace, sent: Pick<Sent, 'client' | 'atMs' | 'commands'>, stack: Stack): void {
  if (stack === NOT_TAKEN) warn(TOO_MANY_PROMISES);
  const earlier = takeRepeated(sent.commands, stack);
  const { call, frames } = earlier ?? { call: randomUUID(), frames: projectFrames(stack) };
  const line: Sent = { type: 'sent', call, ...sent, resends: sent.client === 'ioredis', frames };
  unanswered.set(trace, line);
  if (!earlier && /^evalsha/i.test(trace.command)) runningScripts.add(line);
  write(line);
}

function noteDone(trace: Trace): void {
  const sent = unanswered.get(trace);
  if (!sent) return;
  write({ type: 'done', call: sent.call, atMs: nowMs() });
  if (runningScripts.delete(sent) && trace.error?.message.startsWith('NOSCRIPT')) refusedScripts.add(sent);
}

/**
 * ioredis announces a command only after it has written it, so one from its offline queue has lost its caller's stack. But its
 * promise was created in the call, and the channel reveals that promise by chaining another to it.
 */
class PromiseOrigins {
  /** When the latest promise was created, which was before the latest write. */
  latestMs = nowMs();
  readonly #stacks = new WeakMap<object, Stack>();
  /** The channel may wrap a promise from a sandbox in one of its own, which chains to it in a later microtask. */
  readonly #wrappers = new WeakMap<object, (stack: Stack) => void>();
  #receiver: ((stack: Stack) => void) | undefined;
  #periodEndMs = 0;
  #stacksLeft = 0;

  constructor() {
    promiseHooks.onInit((promise, parent) => quietly(() => this.#created(promise, parent)));
    promiseHooks.onBefore((promise) => {
      this.#receiver = this.#wrappers.get(promise);
      if (this.#receiver) this.#wrappers.delete(promise);
    });
  }

  /** Gives the stack that created the promise which the channel is about to trace. */
  ofTraced(receiver: (stack: Stack) => void): void {
    this.#receiver = receiver;
  }

  #created(promise: object, parent: object | undefined): void {
    const receiver = this.#receiver;
    this.#receiver = undefined;
    this.latestMs = nowMs();
    const stack = parent ? this.#stacks.get(parent) : this.#affordableStack();
    if (stack) this.#stacks.set(promise, stack);
    if (parent) receiver?.(stack ?? []);
    else if (receiver) this.#wrappers.set(promise, receiver);
  }

  #affordableStack(): Stack {
    if (this.latestMs > this.#periodEndMs) {
      this.#periodEndMs = this.latestMs + PERIOD_MS;
      this.#stacksLeft = STACKS_PER_PERIOD;
    }
    return this.#stacksLeft-- > 0 ? takeStack() : NOT_TAKEN;
  }
}

function followIoredis(): void {
  const origins = new PromiseOrigins();
  let transaction: SentWords[] | undefined;
  on('ioredis:command:start', (trace) => {
    const atMs = origins.latestMs;
    const name = trace.command.toUpperCase();
    if (name === 'MULTI') {
      transaction = [];
      // Later commands may be those of another connection.
      queueMicrotask(() => {
        transaction = undefined;
      });
    }
    const commands = transaction ?? [];
    commands.push(wordsOf([name, ...trace.args]));
    if (name === 'EXEC') transaction = undefined;
    if (transaction) return;
    const note = (stack: Stack): void => noteSent(trace, { client: 'ioredis', atMs, commands }, stack);
    const stack = takeStack();
    const wasQueued = stack.some((site) => site.getFileName()?.endsWith('/redis/event_handler.js'));
    if (!wasQueued && isFromProject(stack)) note(stack);
    else origins.ofTraced(note);
  });
}

// These runners apply source maps themselves, and would only start more slowly.
if (!/node_modules\/(\.bin\/)?(jest|vitest)\b/.test(process.argv[1] ?? '')) keepSourceMaps();

// The stack that opens a socket shows which copy of a client is in use, also in the sandbox of Jest.
const seenFiles = new Set<string>();
subscribe('net.client.socket', () =>
  quietly(() => {
    for (const name of takeStack().map((site) => site.getFileName() ?? '')) {
      if (!seenFiles.has(name)) warn(oldClientWarning(name));
      seenFiles.add(name);
    }
  }),
);

let usesIoredis = false;
on('ioredis:connect:start', () => {
  if (!usesIoredis) followIoredis();
  usesIoredis = true;
});
on('node-redis:command:start', (trace) =>
  noteSent(trace, { client: 'node-redis', atMs: nowMs(), commands: [wordsOf(trace.args)] }, takeStack()),
);
on('node-redis:batch:start', (trace) => {
  if (trace.batchMode === 'MULTI')
    noteSent(trace, { client: 'node-redis', atMs: nowMs(), commands: [['EXEC']] }, takeStack());
});
for (const name of ['ioredis:command', 'node-redis:command', 'node-redis:batch'])
  on(`${name}:asyncStart`, noteDone);
