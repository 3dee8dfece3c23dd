/** Clients of Redis Sentinel, unchanged, through a change of leader. The nodes have workarounds for these older versions. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis-5';
import { createSentinel } from 'redis-5';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../eventually.js';
import { temporaryFolder } from '../temporary-folder.js';
import { Cluster } from './cluster.js';

const password = 'open sesame';

test.each(['survives', 'is killed'])(
  'ioredis, its subscriber and node-redis follow the leader if their sentinel %s',
  async (fate) => {
    const file = join(temporaryFolder(), 'password');
    writeFileSync(file, password);
    const cluster = await Cluster.up({ timing: 'default', nodes: 3, flags: ['--password-file', file] });
    const leader = async (): Promise<string> =>
      JSON.parse(await cluster.command('leader', 'show', '--json')).leader;
    const [victim = ''] = cluster.others(await leader());
    // The clients listen to the first sentinel. If that one ends, they ask another, which still follows the dead leader.
    const ids =
      fate === 'survives' ? [...cluster.others(victim), victim] : [victim, ...cluster.others(victim)];
    const sentinels = ids.map((id) => ({ host: '127.0.0.1', port: cluster.member(id).clientPort }));
    const ignore = (): void => undefined;
    const options = { sentinels, password, sentinelPassword: password, failoverDetector: true };
    const name = 'default';
    const publisher = new Redis({ ...options, name }).on('error', ignore);
    const subscriber = publisher.duplicate().on('error', ignore);
    const other = createSentinel({
      name,
      sentinelRootNodes: sentinels,
      nodeClientOptions: { password },
      sentinelClientOptions: { password },
    }).on('error', ignore);
    onTestFinished(async () => {
      publisher.disconnect();
      subscriber.disconnect();
      await other.destroy();
    });
    const received: string[] = [];
    subscriber.on('message', (_channel, message) => received.push(message));
    await Promise.all([subscriber.subscribe('news'), other.connect()]);

    const followLeader = (message: string): Promise<void> =>
      eventually(async () => {
        const { clientPort } = cluster.member(await leader());
        expect([publisher.stream?.remotePort, other.getMasterNode()?.port]).toEqual([clientPort, clientPort]);
        await Promise.all([publisher.publish('news', `${message} 1`), other.publish('news', `${message} 2`)]);
        expect(received).toEqual(expect.arrayContaining([`${message} 1`, `${message} 2`]));
      });
    await followLeader('started');
    // No connection breaks, so only the announcement moves the clients.
    await cluster.command('leader', 'transfer', victim);
    await followLeader('transferred');
    await cluster.command('node', 'kill', 'leader');
    await followLeader('killed');
  },
);
