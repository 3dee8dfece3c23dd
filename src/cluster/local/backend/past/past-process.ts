/** Starts the process that computes the past, and passes calls to it one after the other. */
import { UserError } from '../../../../base/errors/user-error.js';
import { SerialQueue } from '../../../../base/host/serial-queue.js';
import { type OwnProcess, startOwnProcess } from '../../../../base/process/own-process.js';
import { builtFile } from '../../../../base/system/built-file.js';
import { visible } from '../../../../base/text/printable.js';
import type { PastMessage, PastRefusal, PastService } from '../../../../contracts/past/service.js';
import type { PastCalls } from '../../../past/open-past.js';

const OUTPUT_LENGTH_MAX = 4000;

export class PastProcess implements PastCalls {
  private readonly child: OwnProcess['child'];
  private readonly queue = new SerialQueue();
  private pending: { resolve(result: unknown): void; reject(error: unknown): void } | null = null;
  private ending: { readonly reason: unknown } | null = null;
  private output = '';

  /** `onCall` sees each call before the process does. */
  constructor(
    explain: (refusal: PastRefusal) => Error,
    onProgress?: (text: string) => void,
    private readonly onCall?: (method: keyof PastService, values: readonly unknown[]) => void,
  ) {
    const { child, ending } = startOwnProcess(process.execPath, [builtFile('node', 'past.js')], {
      detached: false,
      ipc: true,
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    this.child = child;
    this.child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.output = (this.output + text).slice(-OUTPUT_LENGTH_MAX);
    });
    this.child.on('message', (message: PastMessage) => {
      if ('progress' in message) onProgress?.(message.progress);
      else if ('refusal' in message) this.pending?.reject(explain(message.refusal));
      else this.pending?.resolve(message.result);
    });
    void ending.then((text) => this.end(this.failure(text)));
  }

  method<Name extends keyof PastService>(method: Name): PastService[Name] {
    const call = (...values: readonly unknown[]): Promise<unknown> => {
      this.onCall?.(method, values);
      return this.queue.run(() => this.send(method, values));
    };
    return call as PastService[Name];
  }

  end(reason: unknown): void {
    this.ending ??= { reason };
    this.pending?.reject(this.ending.reason);
    // Without a pid, the signal would go to the whole process group.
    if (this.child.pid !== undefined) this.child.kill('SIGKILL');
  }

  private send(method: keyof PastService, values: readonly unknown[]): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.ending !== null) throw this.ending.reason;
      this.pending = { resolve, reject };
      // If the process is gone, its end is reported with the better reason.
      this.child.send({ method, arguments: values }, () => undefined);
    });
  }

  private failure(ending: string): UserError {
    const reason = /^.*(?:Error|ERROR).*$/m.exec(this.output)?.[0].trim();
    return new UserError(
      'PAST_FAILED',
      `The process that reads the key history has ended (${ending})${reason === undefined ? '.' : `: ${visible(reason)}`}`,
      'It needs memory for the log and up to two copies of the keys. The nodes are not affected.',
    );
  }
}
