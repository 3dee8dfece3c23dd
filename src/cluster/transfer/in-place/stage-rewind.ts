/**
 * Sends the plan of a rewind to the cluster, which keeps it out of sight until one entry carries it out. The cluster ignores a request
 * that it has had before, so the rewind continues after a failover.
 */

import { InterruptedError, isAbort } from '../../../base/errors/interrupted.js';
import { UserError } from '../../../base/errors/user-error.js';
import type { ClientHost } from '../../../base/host/client-host.js';
import { pause } from '../../../base/host/waiting.js';
import { VALUE_BYTES_MAX } from '../../../base/resp/limits.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import type { Backend } from '../../api/backend.js';
import { ClientError, explainClientError, isOperatingError } from '../../api/client-error.js';
import type { Keys } from '../../api/keys.js';
import type { Past, PastOptions } from '../../api/past.js';
import { type KeysBackend, WRITE_MS_MIN, withOwnKeys } from './own-keys.js';

/** After these, the cluster would not answer a cancellation either. The stage then expires by itself. */
const NO_ANSWER: ReadonlySet<string> = new Set(['NO_QUORUM', 'NOT_RUNNING', 'UNREACHABLE']);
const HOLD_ANSWER_MS_MAX = 500;
const RETRY_MS = 20;
const ID_BYTES = 16;

export type StageBackend = KeysBackend & Pick<Backend, 'name' | 'resolve'>;

export interface RewindOptions extends PastOptions {
  readonly host: ClientHost;
  readonly signal: AbortSignal;
  /** Called after each request that the cluster has answered. */
  readonly onStep?: (() => void) | undefined;
}

export class StagedRewind {
  private readonly id: string;
  /** Whether the reply to the latest commit is missing. */
  private mayBeCommitted = false;
  /** One for each node that holds the writes of its clients; null until they are asked to. */
  private holders: readonly Keys[] | null = null;

  /** `past` has compared the point, whose revision is `pointRevision`, with the present. */
  constructor(
    private readonly backend: StageBackend,
    private readonly past: Past,
    private readonly pointRevision: number,
    private readonly options: RewindOptions,
  ) {
    this.id = options.host.randomBytes(ID_BYTES).toString('hex');
  }

  /** Returns the log index of the rewind. An error says whether anything may have changed. */
  async run(): Promise<number> {
    try {
      return await this.withKeys(this.options.signal, (keys) =>
        this.commit(keys).finally(() => this.release()),
      );
    } catch (error) {
      const revision = await this.cancel(error);
      if (revision !== null && revision > 0) return revision;
      throw this.explained(error, revision === null && this.mayBeCommitted);
    }
  }

  private async commit(keys: Keys): Promise<number> {
    const { past } = this;
    const { growthBytes, header, isOfOneDatabase } = await past.planRewind();
    await this.send(keys, isOfOneDatabase ? 'BEGINDB' : 'BEGIN', String(growthBytes), header);
    for (let count = 0, attempt = 1; ; attempt += 1) {
      for (let part = await past.nextPart(); part !== null;) {
        count += 1;
        [part] = await Promise.all([past.nextPart(), this.send(keys, 'PART', String(count), ...cut(part))]);
      }
      // Clients that keep changing other keys would cause a conflict at every attempt.
      if (attempt > 1) await this.holdWrites();
      this.options.onProgress?.('Putting the keys in place');
      const reply = await this.send(keys, 'COMMIT', String(count), String(this.pointRevision));
      if (typeof reply === 'number') return reply;
      this.mayBeCommitted = false;
      await past.addSpares(reply as number[]);
    }
  }

  /** A node that does not answer is left out. Its clients can cause further conflicts, but no wrong result. */
  private async holdWrites(): Promise<void> {
    const { backend, options } = this;
    const open = (node: string): Promise<Keys> =>
      backend.keys({ nodes: [node], consistency: 'linearizable', timeoutMs: HOLD_ANSWER_MS_MAX });
    const holders =
      this.holders ?? (await Promise.all((await backend.resolve(['all'], options.timeoutMs)).map(open)));
    const answers = await Promise.allSettled(holders.map((keys) => keys.send(['STAGE', 'HOLD', 'ON'])));
    this.holders = holders.filter((_, at) => answers[at]?.status === 'fulfilled');
    for (const keys of holders) if (!this.holders.includes(keys)) keys.close();
  }

  private async release(): Promise<void> {
    const release = (keys: Keys): Promise<Reply> =>
      keys.send(['STAGE', 'HOLD', 'OFF']).finally(() => keys.close());
    await Promise.allSettled((this.holders ?? []).map(release));
  }

  /** Returns the revision if the rewind was committed, 0 if it never will be, and null if the cluster does not say. */
  private async cancel(cause: unknown): Promise<number | null> {
    if (isOperatingError(cause) && NO_ANSWER.has(cause.code)) return null;
    const send = (keys: Keys): Promise<Reply> => keys.send(['STAGE', 'CANCEL', this.id]);
    return this.withKeys(new AbortController().signal, send).then(Number, (error: unknown) =>
      isOperatingError(error) ? null : Promise.reject(error),
    );
  }

  private async send(keys: Keys, subcommand: string, ...words: readonly BinaryString[]): Promise<Reply> {
    const { host, onStep } = this.options;
    const startedMs = host.nowMs();
    for (;;) {
      try {
        const reply = await keys.send(['STAGE', subcommand, this.id, ...words]);
        onStep?.();
        return reply;
      } catch (error) {
        const isUnknown = error instanceof ClientError && error.code === 'UNKNOWN_OUTCOME';
        const { aborted } = this.options.signal;
        this.mayBeCommitted ||= subcommand === 'COMMIT' && (isUnknown || aborted);
        // Nodes give up on an election after a few seconds, which may be long before the user's timeout.
        const lacksQuorum = error instanceof ClientError && error.code === 'NO_QUORUM';
        const limitMs = isUnknown ? WRITE_MS_MIN : lacksQuorum ? this.options.timeoutMs : 0;
        if (aborted || limitMs === 0 || host.timeouts.leftMs(startedMs, limitMs, host.awaitingReply) <= 0)
          throw error;
        await pause(host, RETRY_MS);
      }
    }
  }

  private withKeys<T>(signal: AbortSignal, work: (keys: Keys) => Promise<T>): Promise<T> {
    return withOwnKeys(this.backend, { nodes: null, timeoutMs: this.options.timeoutMs }, signal, work);
  }

  private explained(error: unknown, isUnknown: boolean): unknown {
    const state = isUnknown ? 'The keys were either all rewound or not at all.' : 'No key was changed.';
    const check = isUnknown
      ? [`To see which: conclave revisions --match '*' --limit 3 -c ${this.backend.name}`]
      : [];
    if (isAbort(error)) return new InterruptedError([`Interrupted. ${state}`, ...check].join('\n'));
    if (!isOperatingError(error)) return error;
    const { code, hint, message } = explainClientError(error);
    if (isUnknown) return new UserError('UNKNOWN_OUTCOME', `${message}\n${state}`, check.join());
    // Only the fate of the stage is unknown, which no client sees.
    if (code === 'UNKNOWN_OUTCOME') return new UserError('TIMEOUT', `${message}\n${state}`, 'Run it again.');
    return new UserError(code, `${message}\n${state}`, hint);
  }
}

/** A part with a value of the greatest length is longer than an argument may be. */
function cut(part: BinaryString): readonly BinaryString[] {
  const length = Math.ceil(part.length / VALUE_BYTES_MAX);
  return Array.from({ length }, (_, at) => part.slice(at * VALUE_BYTES_MAX, (at + 1) * VALUE_BYTES_MAX));
}
