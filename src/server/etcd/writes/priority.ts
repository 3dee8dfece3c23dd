/**
 * Keeps a slow write, such as a script on a thousand jobs, from losing every race against the quick writes of another gateway. After
 * some lost races, its gateway stores a claim. The others read that key with their own calls, and leave the contested keys alone for
 * a moment. It is only a courtesy: no result depends on it.
 *
 * A claim is JSON: a random id of the gateway, the milliseconds that it asks for, and the names of the keys.
 */
import { attempt } from '../../../base/errors/user-error.js';
import { METHODS, type SentTransaction, type TransactionAnswer } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { newId } from '../keys/head.js';

const CLAIM_MS_MAX = 1500;
const NAMES_MAX = 8;

export class Priority {
  private readonly id: string;
  /** That of the last claim that was seen. One from before the first call is over. */
  private revision: number | null = null;
  private yielded: readonly unknown[] = [];
  private cancelTimer: (() => void) | null = null;

  constructor(
    private readonly client: Pick<EtcdClient, 'call'>,
    private readonly key: string,
    private readonly host: Pick<Host, 'after' | 'randomBytes'>,
    private readonly wake: () => void,
  ) {
    this.id = newId(host);
  }

  isYielded(name: string): boolean {
    return this.yielded.includes(name);
  }

  claim(names: readonly string[], durationMs: number): void {
    const value = JSON.stringify([this.id, Math.ceil(durationMs), ...names.slice(0, NAMES_MAX)]);
    const ignore = (): void => undefined;
    this.client.call(METHODS.put, { key: this.key, value }, { timeoutMs: CLAIM_MS_MAX }, ignore, ignore);
  }

  /** The same transaction with one more operation, which reads the claim. Pass its answer to `notice`. */
  withLook(transaction: SentTransaction): SentTransaction {
    return { ...transaction, success: [...(transaction.success ?? []), { range: { key: this.key } }] };
  }

  notice({ answers, succeeded }: TransactionAnswer): void {
    if (!succeeded) return;
    const { modRevision = 0, value = '' } = answers.at(-1)?.range?.keyValues[0] ?? {};
    const isNew = modRevision > (this.revision ?? modRevision);
    this.revision = modRevision;
    const claim: unknown = isNew && attempt(() => JSON.parse(value));
    if (!Array.isArray(claim) || claim[0] === this.id) return;
    this.yielded = claim.slice(2);
    this.cancelTimer?.();
    this.cancelTimer = this.host.after(Math.min(Number(claim[1]) || 0, CLAIM_MS_MAX), () => {
      this.yielded = [];
      this.wake();
    });
  }
}
