/** Finds out whether certificates keep a gateway from members of etcd. gRPC only reports that there is no connection. */
import { describeInvalidity, isAboutCertificate, probeEtcd } from '../../../base/system/probe-etcd.js';
import type { EtcdAccess } from './access.js';
import { isSecure } from './advertised-urls.js';
import type { Endpoint, Endpoints } from './endpoints.js';

const PROBE_MS_MAX = 3000;

export class CertificateCheck {
  private readonly reasons = new WeakMap<Endpoint, string | null>();
  private readonly probed = new Set<Endpoint>();
  private invalidity: string | null = null;

  constructor(
    private readonly access: EtcdAccess,
    private readonly endpoints: Endpoints,
  ) {}

  /** Why no member can be used, as the end of a sentence; null if one can, or if certificates are not the cause. */
  get obstacle(): string | null {
    return this.endpoints.hasUsable ? null : (this.problems[0] ?? null);
  }

  get warnings(): readonly string[] {
    const {
      invalidity,
      obstacle,
      access: { fileProblem },
    } = this;
    const warnings = (obstacle === null ? this.problems : [obstacle]).map(
      (problem) => `The gateway ${problem}.`,
    );
    if (warnings.length === 0 && invalidity !== null)
      warnings.push(`New connections to etcd will fail: ${invalidity}.`);
    if (fileProblem) warnings.push(`The gateway keeps its earlier certificates. ${fileProblem}`);
    return warnings;
  }

  /** Call it regularly. It also puts renewed certificates to use. */
  run(wallMs: number): void {
    const secure = this.endpoints.all.filter(({ connection }) => isSecure(connection.endpoint));
    if (secure.length === 0) return;
    this.access.renewCertificates?.();
    this.invalidity = describeInvalidity(this.access.certificates, wallMs);
    for (const endpoint of secure) {
      endpoint.connection.retryIfRenewed();
      if (this.endpoints.isUsable(endpoint)) this.reasons.delete(endpoint);
      else if (endpoint.origin !== 'advertised') void this.probe(endpoint);
    }
  }

  private get problems(): readonly string[] {
    return this.endpoints.all.flatMap((endpoint) => {
      const reason = this.reasons.get(endpoint);
      if (!reason || !isAboutCertificate(reason) || this.endpoints.isUsable(endpoint)) return [];
      return `cannot connect to ${endpoint.connection.endpoint}: ${reason}`;
    });
  }

  private async probe(endpoint: Endpoint): Promise<void> {
    if (this.probed.has(endpoint)) return;
    this.probed.add(endpoint);
    this.reasons.set(
      endpoint,
      await probeEtcd(endpoint.connection.endpoint, this.access.certificates, PROBE_MS_MAX),
    );
    this.probed.delete(endpoint);
  }
}
