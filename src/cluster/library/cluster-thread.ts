/**
 * Calls a cluster that is managed in a thread of its own. Test runners replace timers, clocks, modules and even `Error` in the
 * thread of a test; none of that reaches another thread.
 */
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { UserError, usageError } from '../../base/errors/user-error.js';
import { ownEnvironment } from '../../base/process/own-environment.js';
import { builtFile } from '../../base/system/built-file.js';
import type { TestCluster } from './test-cluster.js';
import {
  type Answer,
  type Call,
  type Failure,
  isLastCall,
  type PropertyChannel,
  STOPPED,
} from './thread-messages.js';

export type Properties = Pick<TestCluster, 'nodes' | 'url' | 'environment'>;

/** Only a thread that has crashed takes this long. */
const PROPERTIES_MS_MAX = 10_000;
const SILENT: Failure = { message: 'The thread of conclave does not answer.' };

export class ClusterThread {
  /** The program has closed the client, or stopped the cluster. */
  isEnding = false;
  private readonly channel = new MessageChannel();
  private readonly isAnswered = new Int32Array(new SharedArrayBuffer(4));
  private readonly waiting = new Map<number, (answer: Answer) => void>();
  private readonly worker: Worker;
  private lastId = 0;
  private ended: Failure | null = null;

  /** `afterEnd`: how calls fail once the thread has ended. */
  constructor(afterEnd: Failure = STOPPED) {
    const workerData: PropertyChannel = { port: this.channel.port2, isAnswered: this.isAnswered };
    // A thread rejects options that concern the whole process, so they are only passed on to the nodes.
    const env = { ...process.env, NODE_OPTIONS: '', CONCLAVE_NODE_OPTIONS: ownEnvironment().NODE_OPTIONS };
    this.worker = new Worker(builtFile('cli', 'library-worker.js'), {
      workerData,
      transferList: [workerData.port],
      execArgv: [],
      env,
    });
    this.worker.on('message', (text: string) => {
      for (const answer of JSON.parse(text)) this.settle(answer);
    });
    this.worker.on('error', (error: Error) => this.end({ message: String(error.stack) }));
    this.worker.on('exit', () => this.end(afterEnd));
  }

  async call(name: string, values: readonly unknown[]): Promise<unknown> {
    if (this.ended !== null) throw errorOf(this.ended);
    const id = ++this.lastId;
    const call: Call = { id, name, values };
    try {
      this.worker.postMessage(call);
    } catch {
      if (id === 1) void this.worker.terminate();
      throw usageError(
        'USAGE',
        `${name} takes only strings, numbers, and plain arrays and objects.`,
        'Is an await missing?',
      );
    }
    this.isEnding ||= isLastCall(call);
    this.worker.ref();
    const { failure, value } = await new Promise<Answer>((resolve) => this.waiting.set(id, resolve));
    if (failure !== undefined) throw errorOf(failure);
    return value;
  }

  /** Asks the thread each time, since commands may have changed the members. Undefined if there is no answer. */
  properties(): Properties | undefined {
    return this.ended === null ? (this.ask(null).value as Properties | undefined) : undefined;
  }

  /** Why a lock is lost; null while it is held. */
  lossOf(handle: number): Error | null {
    const failure = this.ended ?? this.ask(handle).failure;
    return failure === undefined ? null : errorOf(failure);
  }

  private ask(question: number | null): Partial<Answer> {
    Atomics.store(this.isAnswered, 0, 0);
    this.channel.port1.postMessage(question);
    // The notification of the previous answer may come only now, so only the flag counts.
    while (Atomics.wait(this.isAnswered, 0, 0, PROPERTIES_MS_MAX) === 'ok');
    return JSON.parse(
      receiveMessageOnPort(this.channel.port1)?.message ?? JSON.stringify({ failure: SILENT }),
    );
  }

  private settle(answer: Answer): void {
    this.waiting.get(answer.id)?.(answer);
    this.waiting.delete(answer.id);
    // A program that forgets to stop its cluster still ends.
    if (this.waiting.size === 0) this.worker.unref();
  }

  private end(failure: Failure): void {
    this.ended ??= failure;
    for (const id of this.waiting.keys()) this.settle({ id, failure });
  }
}

function errorOf({ message, ...details }: Failure): Error {
  return Object.assign(details.kind === undefined ? new Error(message) : new UserError('', message), details);
}
