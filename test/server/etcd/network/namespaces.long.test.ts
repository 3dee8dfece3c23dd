/** Gateways keep their promises across a network that delays and drops packets, and whose links go down. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Random } from '../../../../src/base/random/random.js';
import { freePort } from '../../../cluster/local/free-ports.js';
import { eventually } from '../../../eventually.js';
import { hasEtcd } from '../etcd-cluster.js';
import { expectSoundUnder, type Fault } from './fault-rounds.js';
import { canBuildNetwork, HostNetwork, hasNetworkPrograms } from './host-network.js';

const RUN = fileURLToPath(new URL('../../../../bin/run.js', import.meta.url));
const MEMBERS = ['e1', 'e2', 'e3'];
const GATEWAYS = ['g1', 'g2', 'g3'];
const HOSTS = [...MEMBERS, ...GATEWAYS];
/** A round trip passes four links. */
const USUAL_DELAY_MS = 1;
const RUN_MS_MAX = 1_200_000;

function startMembers(network: HostNetwork): readonly string[] {
  const urlOf = (host: string, port: number): string => `http://${network.addressOf(host)}:${port}`;
  const initial = MEMBERS.map((host) => `${host}=${urlOf(host, 2380)}`).join();
  return MEMBERS.map((host) => {
    const [client, peer] = [urlOf(host, 2379), urlOf(host, 2380)];
    network.startOn(host, host, [
      ...['etcd', '--name', host, '--data-dir', join(network.folder, host), '--initial-cluster', initial],
      ...['--listen-client-urls', client, '--advertise-client-urls', client],
      ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
    ]);
    return client;
  });
}

/** Each gateway prefers another member. Returns the Unix socket that leads to it. */
async function startGateway(network: HostNetwork, host: string, urls: readonly string[]): Promise<string> {
  const first = GATEWAYS.indexOf(host);
  const endpoints = [...urls.slice(first), ...urls.slice(0, first)].join();
  // The hosts share their files, and so the claims on ports.
  const port = await freePort();
  network.startOn(host, host, [
    `CONCLAVE_HOME=${join(network.folder, host)}`,
    ...[process.execPath, RUN, 'attach', '--foreground', '--etcd', endpoints, '--port', String(port)],
  ]);
  return network.expose(host, port);
}

/** Each of them only begins. */
function faultsOf(network: HostNetwork): Record<string, (random: Random) => unknown> {
  return {
    'a member is unplugged': (random) => network.unplug(random.pick(MEMBERS)),
    'two members are unplugged': (random) =>
      Promise.all(random.sample(MEMBERS, 2).map((host) => network.unplug(host))),
    'a gateway is unplugged': (random) => network.unplug(random.pick(GATEWAYS)),
    'a gateway sends, but gets no answers': (random) => network.deafen(random.pick(GATEWAYS), MEMBERS),
    'a member sends, but gets no answers': (random) => network.deafen(random.pick(MEMBERS), HOSTS),
    'a member and its gateway are cut off together': (random) => {
      const place = random.integer(0, MEMBERS.length - 1);
      const minority = [MEMBERS[place]!, GATEWAYS[place]!];
      const majority = HOSTS.filter((host) => !minority.includes(host));
      return Promise.all(
        HOSTS.map((host) => network.deafen(host, minority.includes(host) ? majority : minority)),
      );
    },
    'two members cannot reach each other': (random) => {
      const [one = '', other = ''] = random.sample(MEMBERS, 2);
      return Promise.all([network.deafen(one, [other]), network.deafen(other, [one])]);
    },
    'the connections of two hosts are reset': (random) =>
      Promise.all(random.sample(HOSTS, 2).map((host) => network.reset(host))),
    'two links lose packets': (random) =>
      Promise.all(random.sample(HOSTS, 2).map((host) => network.lose(host, random.integer(10, 40)))),
    'two links are slow': (random) => {
      for (const host of random.sample(HOSTS, 2)) network.delay(host, random.integer(100, 800));
    },
    'all links are slow': (random) => {
      for (const host of HOSTS) network.delay(host, random.integer(10, 60));
    },
    'all links are slow and lose packets': (random) => {
      for (const host of HOSTS) network.delay(host, random.integer(5, 30));
      return Promise.all(HOSTS.map((host) => network.lose(host, random.integer(1, 8))));
    },
  };
}

/** The other programs report their errors, but wirefilter ignores a command that it does not understand. */
async function expectDelayToWork(network: HostNetwork, path: string): Promise<void> {
  const delayMs = 200;
  const redis = new Redis({ path }).on('error', () => undefined);
  onTestFinished(() => redis.disconnect());
  await eventually(() => redis.exists('ready'));
  network.delay('g1', delayMs);
  await eventually(async () => {
    const startedMs = performance.now();
    await redis.exists('ready');
    expect(performance.now() - startedMs).toBeGreaterThan(delayMs);
  });
}

describe.runIf(canBuildNetwork)(
  'gateways on hosts of their own (needs the kernel to create networks, and root)',
  () => {
    it.runIf(hasEtcd && hasNetworkPrograms)(
      'lose and double no write while packets are late or lost, and links are cut (needs etcd, nft, vde_switch and wirefilter)',
      async () => {
        const network = await HostNetwork.start(HOSTS);
        const urls = startMembers(network);
        const gateways: { path: string }[] = [];
        for (const host of GATEWAYS) gateways.push({ path: await startGateway(network, host, urls) });
        await expectDelayToWork(network, gateways[0]!.path);
        await network.heal(USUAL_DELAY_MS);
        const faults = Object.entries(faultsOf(network)).map(([name, begin]): [string, Fault] => [
          name,
          async (random, last) => {
            await begin(random);
            await last();
            await network.heal(USUAL_DELAY_MS);
          },
        ]);
        await expectSoundUnder(Object.fromEntries(faults), gateways);
      },
      RUN_MS_MAX,
    );
  },
);
