/** The notes of `run --project` and `explore --project`. A series of runs gets each of them once. */
import type { Backend } from '../../../cluster/api/backend.js';
import type { TrialNotes } from '../../../verify/chaos/trial.js';
import { BypassNotes, portsOf, type UserCommand } from './bypass-notes.js';
import { CheckoutGuard } from './checkout-guard.js';

export class TestNotes implements TrialNotes {
  private readonly stop = new AbortController();
  private notes: BypassNotes | null = null;
  private guard: CheckoutGuard | null = null;
  private watching: Promise<void> = Promise.resolve();
  private startedMs: number | null = null;
  private write: (text: string) => void = () => undefined;

  /** `pinnedPort`: the `port` of the project's file. */
  constructor(
    private readonly user: UserCommand,
    private readonly pinnedPort: number | undefined,
  ) {}

  async beginRun(
    backend: Backend,
    variables: Readonly<Record<string, string>>,
    write: (text: string) => void,
  ): Promise<void> {
    if (this.notes !== null) {
      this.notes.target = { backend, variables };
      return;
    }
    const { checkout } = this.user;
    this.write = write;
    this.notes = new BypassNotes(this.user, { backend, variables }, write);
    this.notes.noteSettings();
    this.guard = checkout === undefined ? null : await CheckoutGuard.of(checkout);
    if (this.pinnedPort !== undefined && this.isPinned) write(this.guard?.warningFor(this.pinnedPort) ?? '');
    this.startedMs = Date.now();
    this.watching = this.notes
      .watch(this.stop.signal)
      .catch((error: Error) =>
        write(`Warning: conclave cannot tell which Redis the tests use: ${error.message}\n`),
      );
  }

  async endRun(isUsed = false): Promise<void> {
    const { startedMs } = this;
    this.startedMs = null;
    if (startedMs !== null && !isUsed) await this.notes?.noteIfUnused(startedMs);
  }

  /** Call it after the last run, also if that has failed. */
  async close(): Promise<void> {
    this.stop.abort();
    await this.watching;
    const { checkout } = this.user;
    const wasReached =
      checkout !== undefined && portsOf(checkout).some((port) => this.notes?.reached.has(port));
    if (this.guard !== null && (this.isPinned || wasReached)) this.write(await this.guard.flushNote());
  }

  private get isPinned(): boolean {
    return this.user.checkout?.endpointPort === this.pinnedPort;
  }
}
