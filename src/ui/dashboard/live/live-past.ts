/** The past of the cluster that has the name at the moment. Its process starts with the first question. */
import { UserError } from '../../../base/errors/user-error.js';
import { SerialQueue } from '../../../base/host/serial-queue.js';
import type { Backend } from '../../../cluster/api/backend.js';
import type { Past, PastOptions } from '../../../cluster/api/past.js';
import type { PastSource } from '../source.js';

/** A look at the help or at the present costs no new process. */
const LINGER_MS = 5000;

type Cluster = Pick<Backend, 'answerTimeoutMs' | 'connectionKey' | 'past' | 'patienceMs'>;

type OnProgress = PastOptions['onProgress'];

interface Opened {
  readonly connectionKey: string;
  readonly past: Promise<Past>;
  readonly closing: AbortController;
}

export class LivePast implements PastSource {
  private opened: Opened | null = null;
  private readonly queue = new SerialQueue();
  private isNeeded = false;
  private running: { readonly onProgress: OnProgress } | null = null;
  private lingering: NodeJS.Timeout | undefined;

  /** `open` finds the cluster that has the name at the moment. It throws if there is none. */
  constructor(private readonly open: () => Cluster) {}

  setNeeded(isNeeded: boolean): void {
    if (isNeeded === this.isNeeded) return;
    this.isNeeded = isNeeded;
    clearTimeout(this.lingering);
    if (isNeeded) return;
    // No one waits for that answer any more, and the next question would have to.
    if (this.running !== null) this.endProcess();
    this.lingering = setTimeout(() => this.close(), LINGER_MS).unref();
  }

  use<Answer>(work: (past: Past) => Promise<Answer>, onProgress?: OnProgress): Promise<Answer> {
    return this.queue.run(() => this.run(work, onProgress));
  }

  close(): void {
    this.isNeeded = false;
    clearTimeout(this.lingering);
    this.endProcess();
  }

  private async run<Answer>(work: (past: Past) => Promise<Answer>, onProgress: OnProgress): Promise<Answer> {
    if (!this.isNeeded) throw new UserError('CLOSED', 'No view shows the history.');
    const cluster = this.open();
    const { answerTimeoutMs, connectionKey, patienceMs } = cluster;
    if (this.opened?.connectionKey !== connectionKey) {
      this.endProcess();
      const closing = new AbortController();
      const past = cluster.past({
        timeoutMs: patienceMs + answerTimeoutMs,
        signal: closing.signal,
        onProgress: (text) => this.running?.onProgress?.(text),
      });
      this.opened = { connectionKey, past, closing };
    }
    this.running = { onProgress };
    try {
      return await work(await this.opened.past);
    } catch (error) {
      // The process may have died, or may read files that are gone. The next question gets a new one.
      this.endProcess();
      throw error;
    } finally {
      this.running = null;
    }
  }

  private endProcess(): void {
    this.opened?.closing.abort();
    this.opened = null;
  }
}
