/** Remembers that the watch streams of a gateway keep failing while etcd serves its calls, which nothing else would show. */
import type { Host } from '../../replica/contract/host.js';
import type { HealthChecker } from './health-checker.js';

/** An election or a restart of etcd may end several streams in a shorter time. */
const LASTING_MS = 3000;
/** The clients that needed the watch may have given up by the time that someone asks. */
const REMEMBERED_MS = 60_000;

export class WatchFailures {
  /** The failures since a watch last worked. */
  private series: { readonly firstMs: number; readonly lastMs: number; readonly reason: string } | null =
    null;

  constructor(
    private readonly health: Pick<HealthChecker, 'quorum'>,
    private readonly host: Pick<Host, 'nowMs'>,
  ) {}

  get isLasting(): boolean {
    const { recent } = this;
    return recent !== null && recent.lastMs - recent.firstMs >= LASTING_MS;
  }

  /** Without a quorum, that is the better explanation. */
  get warnings(): readonly string[] {
    const { recent } = this;
    if (recent === null || !this.isLasting || this.health.quorum === 'lost') return [];
    return [
      `The gateway's watch on etcd keeps failing: ${recent.reason}. Messages and blocked clients are served late, and watchers and keyspace notifications not at all. Restart the proxy in front of etcd, or check that it passes gRPC streams on and that the gateway's user may read the whole prefix.`,
    ];
  }

  /** `reason` is a clause. */
  failed(reason: string): void {
    const nowMs = this.host.nowMs();
    if (this.health.quorum === 'confirmed')
      this.series = { firstMs: this.recent?.firstMs ?? nowMs, lastMs: nowMs, reason };
  }

  worked(): void {
    this.series = null;
  }

  private get recent(): WatchFailures['series'] {
    const { series } = this;
    return series !== null && this.host.nowMs() - series.lastMs < REMEMBERED_MS ? series : null;
  }
}
