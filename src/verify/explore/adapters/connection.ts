/**
 * The JavaScript adapters' side of the protocol. A thread owns the socket and every call blocks, so that it works in synchronous
 * hooks and under fake timers, and does not change the order of a test's callbacks. Node.js has no blocking socket. The
 * thread sleeps unless the runner is waiting for it.
 */
import { createHash } from 'node:crypto';
import { writeSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { crashedAt, describeError, isAssertion } from './errors.js';
import {
  type AdapterMessage,
  type Ending,
  GATE_VARIABLE,
  type GateMessage,
  PROTOCOL_VERSION,
  SOCKET_VARIABLE,
  type TestId,
} from './protocol.js';

const [WAITING, ANSWERED, CLOSED] = [0, 1, 2];

/** This is text because some runners load an adapter in a sandbox, where it has no path to find another file from. */
const THREAD = `
  const { parentPort, workerData: { path, state } } = require('node:worker_threads');
  const wake = (value) => { Atomics.store(state, 0, value); Atomics.notify(state, 0); };
  const socket = require('node:net').connect(path);
  let answer = '';
  socket.on('data', (data) => {
    answer += data;
    if (!data.includes(10)) return;
    Atomics.store(state, 1, Number(answer));
    answer = '';
    wake(${ANSWERED});
  });
  socket.on('error', () => {}).on('close', () => { wake(${CLOSED}); parentPort.close(); });
  parentPort.on('message', (line) => line === null ? socket.destroy() : socket.write(line));
`;

// A test may replace these.
const { stringify } = JSON;
const { setTimeout } = globalThis;
const exit = process.exit.bind(process);
const kill = process.kill.bind(process);

class Channel {
  /** The second element holds the last answer. */
  readonly #state = new Int32Array(new SharedArrayBuffer(8));
  readonly #thread: Worker;

  constructor(path: string | undefined) {
    const workerData = { path, state: this.#state };
    this.#thread = new Worker(THREAD, { eval: true, workerData, env: {}, execArgv: [] });
    this.#thread.unref();
  }

  /** Returns the answer if it is a number, and otherwise 0. */
  ask(message: AdapterMessage | GateMessage): number {
    Atomics.compareExchange(this.#state, 0, ANSWERED, WAITING);
    this.#thread.postMessage(`${stringify(message)}\n`);
    // The notification of the previous answer can come this late.
    while (Atomics.load(this.#state, 0) === WAITING) Atomics.wait(this.#state, 0, WAITING);
    if (Atomics.load(this.#state, 0) === ANSWERED) return Atomics.load(this.#state, 1);
    writeSync(2, 'The connection to conclave explore has closed, so the tests stop.\n');
    // Runners catch errors and replace `process.exit`.
    kill(process.pid, 'SIGKILL');
    return 1;
  }

  close(): void {
    this.#thread.postMessage(null);
  }
}

/** Identifies this process among the runners of the command. Call it before the arguments are changed. */
export function commandDigest(): string {
  return createHash('sha256')
    .update(stringify([process.cwd(), process.execArgv, process.argv]))
    .digest('hex');
}

/** Lets the explorer choose the exit code of this process. */
export function gateExit(runner: string, command = commandDigest()): void {
  const path = process.env[GATE_VARIABLE];
  if (!path) return;
  const channel = new Channel(path);
  channel.ask({ type: 'start', runner, command });
  let chosen: number | undefined;
  const ask = (given: number): void => {
    const code = Number(process.exitCode ?? given);
    if (code === chosen) return;
    // The explorer may end the command instead of answering, and no listener could run by now.
    process.removeAllListeners('SIGTERM');
    chosen = channel.ask({ type: 'exit', code });
    process.exitCode = chosen;
  };
  // A later listener may exit at once or change the code, and Node.js has no hook behind them. So they run here, between two questions.
  process.on('exit', function last(code) {
    ask(code);
    const listeners = process.listeners('exit');
    for (const listener of listeners.slice(listeners.indexOf(last) + 1))
      listener.call(process, chosen ?? code);
    ask(code);
    exit(chosen);
  });
}

/** Calls that do not fit the current phase do nothing, so an adapter may end a phase from every hook that can follow it. */
export class Connection {
  readonly #path = process.env[SOCKET_VARIABLE];
  readonly #channel = new Channel(this.#path);
  #last: AdapterMessage['type'] = 'hello';
  #outcome: Omit<Ending, 'type'> | undefined;
  readonly #reported = new Set<string>();
  #pauseMs = 0;

  /** Returns once it is this process's turn. With a `reason`, the adapter declines, and can only close. */
  constructor(runner: string, reason?: string) {
    delete process.env[SOCKET_VARIABLE];
    this.#send(
      reason ? { type: 'decline', runner, reason } : { type: 'hello', version: PROTOCOL_VERSION, runner },
    );
  }

  setup(test: TestId, definedIn?: string): void {
    this.end();
    this.#outcome = undefined;
    this.#reported.clear();
    this.#send({ type: 'setup', ...test, definedIn });
  }

  body(): void {
    if (this.#last === 'setup') this.#send({ type: 'body' });
  }

  teardown(): void {
    if (this.#last === 'body') this.#send({ type: 'teardown' });
  }

  /** The first failure or skip of a test is its result. */
  fail(error: unknown, isTimeout = false, isKnownAssertion = false): void {
    this.#outcome ??= {
      result: isTimeout ? 'timeout' : 'failed',
      message: describeError(error),
      isAssertion: isKnownAssertion || isAssertion(error),
      crashedAt: crashedAt(error),
    };
    this.reportError(error);
  }

  /** Notes an error that does not decide the result. */
  reportError(error: unknown): void {
    this.#reported.add(describeError(error));
  }

  skip(): void {
    this.#outcome ??= { result: 'skipped' };
  }

  end(): void {
    if (this.#last === 'hello' || this.#last === 'decline' || this.#last === 'end') return;
    this.teardown();
    const message = this.#outcome?.message;
    const others = message === undefined ? [] : [...this.#reported].filter((text) => text !== message);
    const reported = others.join('\n');
    const ending = { result: 'passed', ...this.#outcome, ...(reported && { reported }) } as const;
    this.#pauseMs = this.#send({ type: 'end', ...ending, canPause: true });
  }

  /** Await it between two tests. It returns a promise only if the explorer has asked for a pause, so that other runs keep their order. */
  pause(): Promise<void> | undefined {
    const pauseMs = this.#pauseMs;
    this.#pauseMs = 0;
    return pauseMs === 0 ? undefined : new Promise((resolve) => setTimeout(resolve, pauseMs));
  }

  close(): void {
    this.end();
    this.#channel.close();
    process.env[SOCKET_VARIABLE] = this.#path;
  }

  #send(message: AdapterMessage): number {
    this.#last = message.type;
    return this.#channel.ask(message);
  }
}
