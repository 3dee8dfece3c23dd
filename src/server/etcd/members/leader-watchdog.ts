/**
 * Notices that the leader of etcd has ended. Until the other members notice, they forward writes to it that never arrive, and
 * whose outcome would stay unknown. So writes wait for the next leader instead.
 */

import { SLOW_MACHINE } from '../../../base/progress/timeouts.js';
import type { Host } from '../../replica/contract/host.js';
import { hasTimedOut } from '../../replica/contract/timeouts.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { leaderAmong } from './describe-gateway.js';
import type { Members } from './members.js';

/** This gateway may have lost its connection to a leader that the members still follow. */
const WAIT_MS_MAX = 2000;
const ASK_MS = 50;

export class LeaderWatchdog {
  /** When the leader was found to be missing; null while it is there. */
  private lostMs: number | null = null;
  private isWaiting = false;

  constructor(
    private readonly members: Members,
    private readonly client: Pick<EtcdClient, 'isConnectedTo'>,
    private readonly host: Pick<Host, 'after' | 'nowMs'>,
    /** Called when there may be another leader. */
    private readonly wake: () => void,
  ) {}

  /** Whether the last known leader has ended, and the next one is not known yet. */
  get isLost(): boolean {
    const { reports } = this.members;
    const leader = leaderAmong(reports);
    const report = reports.find(({ name }) => name === leader);
    // Only the connection counts. A leader that is hidden or being defragmented gives no status, but still leads.
    if (report === undefined || this.client.isConnectedTo(report.endpoint)) {
      this.lostMs = null;
      return false;
    }
    this.lostMs ??= this.host.nowMs();
    if (hasTimedOut(this.host, this.lostMs, WAIT_MS_MAX, SLOW_MACHINE)) return false;
    this.askSoon();
    return true;
  }

  private askSoon(): void {
    if (this.isWaiting) return;
    this.isWaiting = true;
    this.host.after(ASK_MS, async () => {
      await this.members.ask();
      this.isWaiting = false;
      this.wake();
    });
  }
}
