/** Compares the wall clock with that of etcd. If two gateways disagree, one disagrees with etcd. */

import type { Host } from '../../replica/contract/host.js';
import type { Transport } from '../client/transport.js';

const INTERVAL_MS = 30_000;
/** HTTP gives the time in whole seconds. */
const RESOLUTION_MS = 1000;
const TOLERATED_MS = 1000;

export class ClockSkew {
  /** How far this gateway is ahead; 0 unless the clocks certainly differ. */
  aheadMs = 0;
  private dueMs = 0;

  constructor(
    private readonly transport: Pick<Transport, 'readTimeMs'>,
    private readonly host: Pick<Host, 'nowMs' | 'wallMs'>,
  ) {}

  /** Call it after a step of the clock. */
  measureSoon(): void {
    this.dueMs = 0;
  }

  async measureIfDue(endpoint: string | null): Promise<void> {
    if (endpoint === null || this.host.nowMs() < this.dueMs) return;
    const sentMs = this.host.nowMs();
    this.dueMs = sentMs + INTERVAL_MS;
    const theirsMs = await this.transport.readTimeMs(endpoint);
    const errorMs = (this.host.nowMs() - sentMs + RESOLUTION_MS) / 2;
    const aheadMs = theirsMs === null ? 0 : this.host.wallMs() - theirsMs - errorMs;
    this.aheadMs = Math.abs(aheadMs) > errorMs + TOLERATED_MS ? aheadMs : 0;
  }
}
