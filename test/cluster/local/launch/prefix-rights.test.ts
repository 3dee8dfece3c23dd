/** What a gateway is told about its prefix when it starts. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runGateway } from '../../../../src/cluster/local/attached/foreground.js';
import { writeNodeConfiguration } from '../../../../src/cluster/local/processes/node-files.js';
import type { ClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
import { saveClusterRecord } from '../../../../src/cluster/local/registry/registry.js';
import {
  ETCD_CLUSTER_FILE,
  type EtcdAccess,
  type NodeConfiguration,
} from '../../../../src/contracts/configuration/configuration.js';
import { clusterRecord } from '../cluster-record.js';
import { Desk } from '../memory/desk.js';

const URL = 'http://127.0.0.1:2379';
const GATEWAY = { id: 'gateway', host: '127.0.0.1', clientPort: 7401 };

function attached(name: string, createdMs: number, changes: Partial<EtcdAccess> = {}): ClusterRecord {
  const access = { endpoints: [URL], prefix: 'conclave/', ...changes } as EtcdAccess;
  return clusterRecord([GATEWAY], {
    name,
    createdMs,
    engine: 'etcd',
    attached: { access, isGatewayKept: true },
  });
}

const configured = ({ files, home }: Desk) =>
  files.readJson(home.nodeConfigurationFile('default', 'gateway')) as NodeConfiguration;

const LOCAL = { name: 'prod', engine: 'etcd', etcdProgram: '/etcd' } as const;

test.each([
  ['an earlier cluster', attached('prod', 1), 'prod'],
  [
    'one that names the host otherwise',
    attached('prod', 1, { endpoints: ['http://localhost:2379'] }),
    'prod',
  ],
  ['one that runs its own etcd', clusterRecord([GATEWAY], LOCAL), undefined],
  ['a later one', attached('prod', 3), undefined],
  ['one with another prefix', attached('prod', 1, { prefix: 'prod/' }), undefined],
  ['one on another etcd', attached('prod', 1, { endpoints: ['http://127.0.0.1:2479'] }), undefined],
])('beside %s, it learns who was first on its prefix', (_, other, first) => {
  const desk = new Desk();
  saveClusterRecord(desk.home, other);
  writeNodeConfiguration(desk.home, attached('default', 2), 'gateway');
  expect(configured(desk).firstOnPrefix).toBe(first);
});

test.each([
  [undefined, undefined, undefined],
  ['given', undefined, 'given'],
  ['default', undefined, 'default'],
  ['default', 'conclave/', 'given'],
] as const)(
  'in the foreground, a prefix of the origin %s and the flag --prefix %s give the origin %s',
  async (prefixOrigin, prefix, expected) => {
    const desk = new Desk();
    saveClusterRecord(desk.home, attached('default', 1, { prefixOrigin }));
    desk.home.machine.makeFolder(desk.data('gateway'));
    desk.files.save(join(desk.data('gateway'), ETCD_CLUSTER_FILE), '7');
    const controller = new AbortController();
    desk.onNode = () => controller.abort();
    const request = { name: 'default', etcd: { endpoints: [URL], prefix }, isGatewayKept: true };
    await runGateway(desk.home, request, { timeoutMs: 1000, signal: controller.signal, onLog: () => {} });
    expect(configured(desk).etcd?.prefixOrigin).toBe(expected);
  },
);
