/** Gateways keep their promises behind a proxy that understands HTTP/2, and so may refuse or repeat a call that etcd has got. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Random } from '../../../../src/base/random/random.js';
import { findProgram } from '../../../../src/base/system/programs.js';
import type { AttachResult } from '../../../../src/cluster/api/clusters.js';
import { freePort } from '../../../cluster/local/free-ports.js';
import { eventually } from '../../../eventually.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { freeUrl, newHome } from '../attached-etcd.js';
import { EtcdCluster, type EtcdNode, hasEtcd, RestartableProcess } from '../etcd-cluster.js';
import { MutedProxy } from '../muted-proxy.js';
import { portsFor } from '../ready-gateways.js';
import { expectSoundUnder, type Fault } from './fault-rounds.js';

const hasHaproxy = findProgram('haproxy', process.env) !== null;

const GATEWAYS = 3;
const RUN_MS_MAX = 1_200_000;
const RETRIES = {
  'without retries': [],
  'with retry-on': ['retries 3', 'retry-on all-retryable-errors', 'option redispatch 1'],
};

/** The way from HAProxy to a member. */
interface Link {
  readonly port: number;
  readonly proxy: MutedProxy;
}

async function linkTo({ endpoint }: EtcdNode): Promise<Link> {
  const link = { port: await freePort(), proxy: new MutedProxy(Number(new URL(endpoint).port)) };
  await link.proxy.listen(link.port);
  onTestFinished(() => link.proxy.close());
  return link;
}

async function startHaproxy(
  url: string,
  links: readonly Link[],
  settings: readonly string[],
): Promise<RestartableProcess> {
  const folder = temporaryFolder();
  const file = join(folder, 'haproxy.cfg');
  const lines = [
    ...[
      'mode http',
      `bind ${new URL(url).host} proto h2`,
      'balance roundrobin',
      'option httpchk GET /health',
    ],
    ...['timeout connect 2s', 'timeout client 24h', 'timeout server 24h', ...settings],
    ...links.map(({ port }) => `server m${port} 127.0.0.1:${port} proto h2 check check-proto h1 inter 1s`),
  ];
  writeFileSync(file, `global\n  maxconn 200\nlisten etcd\n  ${lines.join('\n  ')}\n`);
  const haproxy = new RestartableProcess('haproxy', ['-db', '-f', file], join(folder, 'log'));
  haproxy.start();
  onTestFinished(() => haproxy.kill());
  await eventually(async () => {
    const socket = connect(Number(new URL(url).port), '127.0.0.1');
    await once(socket, 'connect').finally(() => socket.destroy());
  });
  return haproxy;
}

/** Again and again, etcd gets some calls, and the connections break before HAProxy has the answers. */
async function breakConnections(
  links: readonly Link[],
  random: Random,
  lasting: Promise<void>,
): Promise<void> {
  let isOver = false;
  void lasting.then(() => {
    isOver = true;
  });
  while (!isOver) {
    for (const { proxy } of links) proxy.isMuted = true;
    await sleep(random.between(30, 150));
    for (const { proxy } of links) proxy.disconnect();
    await sleep(random.between(200, 800));
  }
}

function faultsOf(
  { nodes }: EtcdCluster,
  links: readonly Link[],
  haproxy: RestartableProcess,
): Record<string, Fault> {
  const kill = async (victims: readonly RestartableProcess[], last: () => Promise<void>): Promise<void> => {
    await Promise.all(victims.map((victim) => victim.kill()));
    await last();
    for (const victim of victims) victim.start();
  };
  const members = nodes.map(({ member }) => member);
  return {
    'a member is killed': (random, last) => kill(random.sample(members, 1), last),
    'all members are killed': (_, last) => kill(members, last),
    'HAProxy is killed': (_, last) => kill([haproxy], last),
    'a member is paused': async (random, last) => {
      const member = random.pick(members);
      await member.pause();
      await last();
      member.resume();
    },
    'the connections to a member break': (random, last) =>
      breakConnections(random.sample(links, 1), random, last()),
    'the connections to all members break': (random, last) => breakConnections(links, random, last()),
  };
}

describe.runIf(hasEtcd && hasHaproxy)('gateways behind HAProxy in mode http (needs etcd and haproxy)', () => {
  it.each(Object.entries(RETRIES))(
    'lose and double no write while members fail and connections break, %s',
    async (_, settings) => {
      const url = await freeUrl();
      // Gateways would bypass HAProxy if the members advertised their own URLs.
      const cluster = EtcdCluster.start(await portsFor(3), { options: ['--advertise-client-urls', url] });
      onTestFinished(() => cluster.stop());
      const links: Link[] = [];
      for (const node of cluster.nodes) links.push(await linkTo(node));
      for (const { endpoint } of cluster.nodes)
        await eventually(async () => expect((await fetch(`${endpoint}/health`)).status).toBe(200));
      const haproxy = await startHaproxy(url, links, settings);
      const gateways: { port: number }[] = [];
      while (gateways.length < GATEWAYS) {
        const { port }: AttachResult = await newHome().json('attach', '--etcd', url, '--gateway');
        gateways.push({ port });
      }
      await expectSoundUnder(faultsOf(cluster, links, haproxy), gateways);
    },
    RUN_MS_MAX,
  );
});
