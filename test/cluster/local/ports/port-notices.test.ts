/** A cluster that does not get the expected ports says why. No node runs here. */

import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { findTakenPorts } from '../../../../src/cluster/local/doctor/find-ports.js';
import { noteSkippedPorts } from '../../../../src/cluster/local/ports/port-notices.js';
import { Ports } from '../../../../src/cluster/local/ports/ports.js';
import { reclaimPorts } from '../../../../src/cluster/local/ports/reclaim-ports.js';
import { LinkedClaims } from '../../../../src/cluster/local/real-machine/port-claims.js';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';
import {
  type ClusterRecord,
  requireClusterRecord,
} from '../../../../src/cluster/local/registry/cluster-record.js';
import { readEndpoint, writeEndpoint } from '../../../../src/cluster/local/registry/endpoint-file.js';
import type { Home } from '../../../../src/cluster/local/registry/home.js';
import { takeNotices } from '../../../../src/cluster/local/registry/notices.js';
import { saveClusterRecord } from '../../../../src/cluster/local/registry/registry.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { clusterRecord } from '../cluster-record.js';
import { freeBasePort } from '../free-ports.js';

/** It has one node, and has not been started. */
function saved(clientPort: number, changes: Partial<ClusterRecord> = {}, home = realHome(temporaryFolder())) {
  const record = clusterRecord([{ id: 'n1', host: '127.0.0.1', clientPort }], changes);
  saveClusterRecord(home, record);
  onTestFinished(() => new LinkedClaims(home.clusterFolder(record.name)).removeAll());
  return { home, record };
}

function running(clientPort: number, endpointPort?: number): Home {
  const { home, record } = saved(clientPort);
  new Ports(home, record.name).keep(record);
  if (endpointPort === undefined) return home;
  writeEndpoint(home, record.name, { port: endpointPort, standalone: false });
  new LinkedClaims(home.clusterFolder(record.name)).add(endpointPort);
  return home;
}

test('a new cluster names the cluster, the home and the program that have its usual ports', async () => {
  const first = await freeBasePort(4);
  const { home, record } = saved(first + 3);
  saved(first, { name: 'shop' }, home);
  const other = running(first + 1);
  const server = createServer().listen(first + 2, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  await noteSkippedPorts(home, record, first, undefined);
  expect(takeNotices(home).join('').replaceAll('\n    ', ' ').split('\n').slice(1, 4)).toEqual([
    `  ${first}, ${first + 100}: your cluster "shop"`,
    `  ${first + 1}, ${first + 101}: the cluster "default" in the home folder ${other.folder}`,
    expect.stringMatching(`^  ${first + 2}: .*program.*process ${process.pid}`),
  ]);
});

test('the usual ports get no note, and those that the endpoint has skipped do unless its port was asked for', async () => {
  const first = await freeBasePort(3);
  const { home, record } = saved(first);
  const notices = async (port: number, asked?: number): Promise<readonly string[]> => {
    writeEndpoint(home, record.name, { port, standalone: false });
    await noteSkippedPorts(home, record, first, asked);
    return takeNotices(home);
  };
  expect(await notices(first + 1)).toEqual([]);
  expect(await notices(first + 3, first + 3)).toEqual([]);
  expect(await notices(first + 3)).toEqual([expect.stringContaining(`  ${first + 1}-${first + 2}: `)]);
});

test('a cluster that was down moves with its endpoint, although the rival does not listen', async () => {
  const first = await freeBasePort(4);
  const { home, record } = saved(first);
  writeEndpoint(home, record.name, { port: first + 1, standalone: true });
  expect(await reclaimPorts(home, record)).toBe(record);
  const other = running(first, first + 1);
  const { members } = await reclaimPorts(home, record);
  expect(members).toMatchObject([{ clientPort: first + 2, peerPort: first + 101 }]);
  expect(requireClusterRecord(home, record.name).members).toEqual(members);
  expect(readEndpoint(home, record.name)).toEqual({ port: first + 3, standalone: true });
  expect(takeNotices(home)).toEqual([
    expect.stringMatching(`has moved(.|\n)*${other.folder}\n.*conclave env`),
  ]);
});

test('the members of etcd keep their ports for each other when they move', async () => {
  const first = await freeBasePort(6);
  const member = {
    id: 'n1',
    host: '127.0.0.1',
    clientPort: first,
    peerPort: first + 105,
    etcdPort: first + 200,
  };
  const { home, record } = saved(first, {
    engine: 'etcd',
    etcdProgram: '/etcd',
    members: [{ ...member, role: 'voter' }],
  });
  running(first);
  const { members } = await reclaimPorts(home, record);
  expect(members).toMatchObject([{ clientPort: first + 1, peerPort: member.peerPort }]);
});

test('ports that the user has chosen stay, and so do those of a cluster that is not down', async () => {
  const first = await freeBasePort(4);
  running(first, first + 1);
  const [fixed, killed, asking] = [saved(first, { portsFixed: true }), saved(first), saved(first + 2)];
  new Ports(killed.home, killed.record.name).keep(killed.record);
  writeEndpoint(asking.home, 'default', { port: first + 1, standalone: true });
  for (const { home, record } of [fixed, killed, asking]) {
    expect(await reclaimPorts(home, record, first + 1)).toBe(record);
    expect(takeNotices(home)).toEqual([]);
  }
  new Ports(killed.home, killed.record.name).release(killed.record);
  expect(await reclaimPorts(killed.home, killed.record)).not.toEqual(killed.record);
});

test('doctor has nothing to say about a port that the next start leaves by itself', async () => {
  const first = await freeBasePort(4);
  running(first);
  const server = createServer().listen(first, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const problems = [saved(first), saved(first, { portsFixed: true })].map(({ home }) => findTakenPorts(home));
  expect(await Promise.all(problems)).toMatchObject([[], [{ finding: { kind: 'taken port' } }]]);
});
