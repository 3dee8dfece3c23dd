/**
 * Whether etcd refuses all writes because its database is full. Until it has raised the alarm, it stores the writes that reach the
 * quota, and reports an error all the same.
 */

import { METHODS, NO_SPACE } from '../../../contracts/etcd/messages.js';
import type { EtcdClient } from '../client/etcd-client.js';

const ANSWER_MS_MAX = 2000;

export class QuotaAlarm {
  /** A write that fails although this was true when it was sent has certainly not been stored. */
  isRaised = false;
  private isAsking = false;

  constructor(private readonly client: Pick<EtcdClient, 'call'>) {}

  /** Call it when a write has failed because the database is full. */
  check(): void {
    if (this.isRaised || this.isAsking) return;
    this.isAsking = true;
    this.client.call(
      METHODS.alarms,
      {},
      { timeoutMs: ANSWER_MS_MAX },
      ({ alarms }) => {
        this.isAsking = false;
        this.isRaised = alarms.some(({ type }) => type === NO_SPACE);
      },
      () => {
        this.isAsking = false;
      },
    );
  }
}
