/** A gateway in the process of a test, in front of a real etcd. */
import { expect, onTestFinished } from 'vitest';
import { newConfiguration } from '../../../../src/protocols/consensus/configuration.js';
import { EtcdEngine } from '../../../../src/server/etcd/etcd-engine.js';
import type { Host } from '../../../../src/server/replica/contract/host.js';
import { eventually } from '../../../eventually.js';
import type { EtcdNode } from '../etcd-cluster.js';
import { REAL_TIME } from '../real-time.js';
import { LockClient } from './lock-client.js';

interface GatewayOptions {
  readonly quotaBytes?: number;
  readonly host?: Partial<Host>;
  readonly requestTimeoutMs?: number;
}

export class Gateway extends LockClient {
  /** It ends with the test. */
  static async start(
    nodes: readonly Pick<EtcdNode, 'endpoint'>[],
    options: GatewayOptions = {},
  ): Promise<Gateway> {
    const { host, requestTimeoutMs = 20_000 } = options;
    const endpoints = nodes.map(({ endpoint }) => endpoint);
    const settings = {
      id: 'n1',
      configuration: newConfiguration(['n1']),
      requestTimeoutMs,
      access: { endpoints, prefix: 'p/', user: null, password: null, certificates: {} },
      quotaBytes: options.quotaBytes,
      pin: { id: null, save: () => undefined },
    };
    const engine = new EtcdEngine(settings, { ...REAL_TIME, ...host });
    const timer = setInterval(() => {
      engine.tick();
      engine.probe(() => undefined);
    }, 100);
    onTestFinished(() => {
      clearInterval(timer);
      engine.close();
    });
    const gateway = new Gateway(engine);
    await eventually(async () => expect(await gateway.send('LOCK FLOOR')).toBeTypeOf('number'));
    return gateway;
  }
}
