/** A real cluster with an endpoint, and clients that know only its REDIS_URL. */
import { Redis } from 'ioredis';
import { onTestFinished } from 'vitest';
import { type ClusterStatus, type EndpointStatus, nodesAndProxyOf } from '../../../src/cluster/api/status.js';
import { Conclave } from '../../commands/conclave.js';

/** The endpoint then passes its clients to the nodes, as it also does while its proxy is down. */
export const WITHOUT_PROXY = ['--endpoint', '--no-keep-connections'];

export class EndpointCluster extends Conclave {
  constructor() {
    super({ timing: 'default', endpoint: 'default' });
    onTestFinished(() => this.remove());
  }

  async up(...flags: string[]): Promise<EndpointStatus> {
    const { endpoint }: Required<ClusterStatus> = await this.json('up', ...flags);
    return endpoint;
  }

  async endpoint(): Promise<EndpointStatus> {
    const { endpoint }: Required<ClusterStatus> = await this.json('status');
    return endpoint;
  }

  /** The client never connects again. `node`: the one that serves it. */
  async connect(): Promise<{ redis: Redis; node: string; closed: Promise<unknown> }> {
    const { REDIS_URL } = await this.json('env');
    const nodes = nodesAndProxyOf(await this.json('status'));
    const redis = new Redis(REDIS_URL, { retryStrategy: null }).on('error', () => undefined);
    onTestFinished(() => redis.disconnect());
    const closed = new Promise((resolve) => redis.once('end', resolve));
    const info = await redis.info('server');
    return { redis, closed, node: nodes.find(({ pid }) => info.includes(`process_id:${pid}\r`))?.id ?? '' };
  }
}
