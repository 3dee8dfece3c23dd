/**
 * Whether etcd refuses all writes because its database is full. Until it has raised the alarm, it stores the writes that reach the
 * quota, and reports an error all the same.
 */

import type { EtcdClient } from '../client/etcd-client.js';
import { listAlarms } from '../members/member-alarms.js';

export class QuotaAlarm {
  /** A write that fails although this was true when it was sent has certainly not been stored. */
  isRaised = false;
  private isAsking = false;

  constructor(private readonly client: Pick<EtcdClient, 'ask'>) {}

  /** Call it when a write has failed because the database is full. */
  check(): void {
    if (this.isRaised || this.isAsking) return;
    this.isAsking = true;
    void listAlarms(this.client).then((alarms) => {
      this.isAsking = false;
      if (alarms !== null) this.isRaised = alarms.some(({ name }) => name === 'NOSPACE');
    });
  }
}
