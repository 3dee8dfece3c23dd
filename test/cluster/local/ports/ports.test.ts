/** Clusters in different homes of one user keep out of each other's ports. */
import { mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { recordOf } from '../../../../src/cluster/local/attached/attach.js';
import { stopCluster } from '../../../../src/cluster/local/lifetime/down.js';
import { Ports } from '../../../../src/cluster/local/ports/ports.js';
import { LinkedClaims } from '../../../../src/cluster/local/real-machine/port-claims.js';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';
import {
  type ClusterRecord,
  requireClusterRecord,
} from '../../../../src/cluster/local/registry/cluster-record.js';
import { writeEndpoint } from '../../../../src/cluster/local/registry/endpoint-file.js';
import type { Home } from '../../../../src/cluster/local/registry/home.js';
import { withOperationLock } from '../../../../src/cluster/local/registry/operation-lock.js';
import { removeCluster, saveClusterRecord } from '../../../../src/cluster/local/registry/registry.js';
import { saveReservation } from '../../../../src/cluster/local/registry/reservations.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { clusterRecord } from '../cluster-record.js';
import { freePort } from '../free-ports.js';
import { Computer } from '../memory/computer.js';

const name = 'default';

function newHome(): Home {
  const home = realHome(temporaryFolder());
  onTestFinished(() => new LinkedClaims(home.clusterFolder(name)).removeAll());
  return home;
}

async function claimed() {
  const [home, port] = [newHome(), await freePort()];
  expect(await new Ports(home, name).take(port)).toBe(true);
  return { home, port };
}

const isOffered = (port: number) => new Ports(newHome(), name).take(port);

function saveRecord(home: Home, clientPort: number, changes: Partial<ClusterRecord> = {}): ClusterRecord {
  const record = clusterRecord([{ id: 'n1', host: '127.0.0.1', clientPort }], changes);
  saveClusterRecord(home, record);
  return record;
}

const saveNode = (home: Home, clientPort: number) => new Ports(home, name).keep(saveRecord(home, clientPort));

test.each(
  Object.entries({
    'a node that is down': saveNode,
    'a node that 0.10.0 has killed': (home: Home, port: number) => {
      saveRecord(home, port);
      mkdirSync(home.nodeFolder(name, 'n1'));
      writeFileSync(home.nodeProcessFile(name, 'n1'), '{}');
    },
    'a member of etcd that still has its ports, after down': async (home: Home, port: number) => {
      const members = [
        {
          id: 'n1',
          host: '127.0.0.1',
          clientPort: port - 100,
          peerPort: port,
          etcdPort: port + 100,
          role: 'voter' as const,
        },
      ];
      await stopCluster(
        home,
        saveRecord(home, port - 100, { engine: 'etcd', etcdProgram: '/etcd', members }),
      );
    },
    'an endpoint': (home: Home, port: number) => writeEndpoint(home, name, { port, standalone: true }),
    'an address from env': (home: Home, port: number) =>
      saveReservation(home, name, { port, folder: '/', password: '' }),
    'a cluster with a damaged record': (home: Home, port: number) => {
      saveNode(home, port);
      writeFileSync(home.recordFile(name), '{');
    },
  }),
)('%s keeps its port until its home is deleted', async (_, save) => {
  const { home, port } = await claimed();
  await save(home, port);
  expect(await isOffered(port)).toBe(false);
  rmSync(home.folder, { recursive: true });
  expect(await isOffered(port)).toBe(true);
});

test('down removes the claims on the ports', async () => {
  const { home, port } = await claimed();
  saveNode(home, port);
  await stopCluster(home, requireClusterRecord(home, name));
  expect(new LinkedClaims(newHome().clusterFolder(name)).rivals(port)).toEqual([]);
  expect(await isOffered(port)).toBe(true);
});

test('the claims that the down of 0.10.0 has left do not count', async () => {
  const { home, port } = await claimed();
  saveRecord(home, port);
  expect(await isOffered(port)).toBe(true);
});

test('a cluster that has moved to other ports frees the former ones', async () => {
  const { home, port } = await claimed();
  saveNode(home, port + 1);
  expect(await isOffered(port)).toBe(true);
});

test('removing a cluster removes only its own claims', async () => {
  const [own, other] = [await claimed(), await claimed()];
  removeCluster(own.home, name);
  const claims = new LinkedClaims(newHome().clusterFolder(name));
  const isClaimed = [own, other].map(({ home, port }) =>
    claims.rivals(port).includes(home.clusterFolder(name)),
  );
  expect(isClaimed).toEqual([false, true]);
});

test('the claims of deleted homes do not pile up', () => {
  const [folder, home] = [temporaryFolder(), newHome()];
  new LinkedClaims(home.clusterFolder(name), folder).add(7401);
  expect(readdirSync(folder)).toHaveLength(1);
  rmSync(home.folder, { recursive: true });
  expect(new LinkedClaims(newHome().clusterFolder(name), folder).rivals(7401)).toEqual([]);
  expect(readdirSync(folder)).toEqual([]);
});

test('of two clusters that have both seen a port free, only one gets it', async () => {
  const [home, port] = [newHome(), await freePort()];
  const late = new Ports(newHome(), name);
  expect(late.isReserved(port)).toBe(false);
  await withOperationLock(home, name, 'up', { timeoutMs: 1000 }, async () => {
    expect([await new Ports(home, name).take(port), await late.take(port)]).toEqual([true, false]);
  });
});

test('a temporary cluster does not hold its block on the port of a node that is down', async () => {
  const { home, port } = await claimed();
  saveNode(home, port);
  vi.stubEnv('CONCLAVE_BASE_PORT', String(port));
  const block = await new Ports(newHome(), '').takeBlock().finally(() => vi.unstubAllEnvs());
  block.release();
  expect(block.firstPort).toBeGreaterThan(port + 1);
});

test('a link in the place of the shared folder is not followed', () => {
  const [target, link] = [temporaryFolder(), join(temporaryFolder(), 'ports')];
  symlinkSync(target, link);
  new LinkedClaims(newHome().clusterFolder(name), link).add(7401);
  expect(readdirSync(target)).toEqual([]);
});

test('a port that the user chooses must not belong to a stopped cluster', async () => {
  const { home } = new Computer();
  saveRecord(home, 7000);
  await expect(new Ports(home, 'other').require(7000)).rejects.toMatchObject({
    code: 'PORT_TAKEN',
    message: expect.stringContaining('your cluster "default"'),
  });
});

test('a gateway gets the port that the user has chosen', async () => {
  const request = { name, port: 7000, isGatewayKept: true, etcd: { endpoints: [] } };
  expect((await recordOf(new Computer().home, request)).members).toMatchObject([{ clientPort: 7000 }]);
});
