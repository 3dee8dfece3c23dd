/** Through changes of the leader and failures of nodes, the clients of the endpoint learn about each other what they would from one Redis. */
import { expect, onTestFinished, test } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import type { ClusterStatus } from '../../../src/cluster/api/status.js';
import { eventually } from '../../eventually.js';
import { hasProgram } from '../../process/cluster.js';
import { startRedis } from '../../process/redis-comparison/comparison.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../seed.js';
import { TestClient } from '../../server/redis/harness.js';
import { freePort } from '../local/free-ports.js';
import { EndpointCluster, WITHOUT_PROXY } from './endpoint-cluster.js';

const ROLES = ['idle', 'subscriber', 'pattern', 'blocked', 'monitor', 'invalidated'] as const;
type Role = (typeof ROLES)[number];

interface Member {
  readonly role: Role;
  readonly name: string;
  readonly id: string;
  readonly client: TestClient;
}

async function open(port: number): Promise<TestClient> {
  const client = await TestClient.open(port);
  onTestFinished(() => client.destroy());
  return client;
}

/** The open connections to one server. Both servers get the same calls. */
class Clients {
  members: Member[] = [];

  constructor(private readonly port: number) {}

  async add(role: Role, name: string): Promise<void> {
    const client = await open(this.port);
    const [, id] = await client.ask(`CLIENT SETNAME ${name}`, 'CLIENT ID');
    if (role === 'subscriber') await client.call('SUBSCRIBE news');
    if (role === 'pattern') await client.call('PSUBSCRIBE n*');
    if (role === 'invalidated') await client.call('SUBSCRIBE __redis__:invalidate');
    if (role === 'monitor') await client.call('MONITOR');
    if (role === 'blocked') client.send('BLPOP nothing 0');
    this.members.push({ role, name, id: String(id), client });
  }

  /** Forgets the members with these names, and closes what is left of their connections. */
  drop(names: readonly string[]): void {
    for (const { client, name } of this.members) if (names.includes(name)) client.destroy();
    this.members = this.members.filter(({ name }) => !names.includes(name));
  }

  /** What a new connection finds out about the others, and what they see of it. It ends by killing `victim`, and then itself. */
  async survey(mark: string, victim: string): Promise<unknown> {
    const asker = await open(this.port);
    await asker.call('CLIENT SETNAME asker');
    const waiting = this.withRole('blocked').length;
    const list = await eventually(async () => {
      const lines = String(await asker.call('CLIENT LIST'))
        .trim()
        .split('\n');
      // A server needs a moment to notice a closed connection, and to block one.
      expect(lines).toHaveLength(this.members.length + 1);
      expect(lines.filter((line) => line.includes('flags=b'))).toHaveLength(waiting);
      return lines.map((line) => line.match(/(?<= )(name|flags|sub|psub)=\S*/g)?.join(' ')).sort();
    });
    const counts = await asker.ask(`PUBLISH news ${mark}`, 'PUBSUB NUMSUB news', 'PUBSUB NUMPAT', [
      'EVAL',
      "return {redis.call('PUBLISH', 'news', 'scripted'), redis.call('PUBSUB', 'NUMPAT')}",
      '0',
    ]);
    const channels = ((await asker.call('PUBSUB CHANNELS')) as string[]).sort();
    const info = String(await asker.call('INFO clients')).match(/^(connected|blocked)_clients:\d+/gm);
    for (const { client } of this.withRole('subscriber', 'pattern', 'monitor'))
      await eventually(() => expect(client.received).toContain(mark));
    const effects: unknown[] = [];
    for (const { client, id, name } of this.withRole('invalidated')) {
      const key = `${mark}${name}`;
      effects.push(await asker.ask(`CLIENT TRACKING ON REDIRECT ${id}`, `GET ${key}`, `SET ${key} 1`));
      await eventually(() => expect(client.received).toContain(key));
      await asker.call('CLIENT TRACKING OFF');
    }
    for (const { client, id } of this.withRole('blocked')) {
      effects.push(await asker.call(`CLIENT UNBLOCK ${id} ERROR`), await client.next(1));
      client.send('BLPOP nothing 0');
    }
    const killed = this.members.find(({ name }) => name === victim)!;
    effects.push(await asker.call(`CLIENT KILL ID ${killed.id}`));
    await eventually(() => expect(isClosed(killed)).toBe(true));
    this.drop([victim]);
    asker.destroy();
    return { list, counts, channels, info, effects };
  }

  private withRole(...roles: Role[]): Member[] {
    return this.members.filter(({ role }) => roles.includes(role));
  }
}

function isClosed({ client }: Member): boolean {
  return client.ended || client.closed;
}

function shuffled<Item>(items: readonly Item[], random: Random): Item[] {
  const left = [...items];
  return items.flatMap(() => left.splice(random.integer(0, left.length - 1), 1));
}

const EVENTS = ['transfer', 'transfer', 'kill own', 'kill other', 'pause own', 'pause other', 'isolate own'];

test.skipIf(!hasProgram('redis-server')).for(IS_CAMPAIGN ? ['raft', 'etcd'] : ['raft'])(
  `under %s, through transfers, kills and pauses, clients see each other as in Redis (seed ${TEST_SEED})`,
  { timeout: 600_000 },
  async (engine, { skip }) => {
    skip(engine === 'etcd' && !hasProgram('etcd'), 'needs etcd');
    const random = new Random(TEST_SEED);
    const redisPort = await freePort();
    onTestFinished(await startRedis(redisPort));
    const cluster = new EndpointCluster();
    // With this timing, a busy machine does not make the endpoint give up a node.
    const { port } = await cluster.up(
      ...WITHOUT_PROXY,
      '--standalone',
      // A leader that has just been cut off would pass the endpoint's check with its lease.
      '--no-lease-reads',
      '--engine',
      engine,
      '--election-timeout',
      '1000',
    );
    const [ours, theirs] = [new Clients(port), new Clients(redisPort)];
    let count = 0;
    const add = async (roles: readonly Role[]): Promise<void> => {
      const named = roles.map((role) => [role, `${role}${++count}`] as const);
      await Promise.all(named.flatMap((each) => [ours.add(...each), theirs.add(...each)]));
    };
    const compare = async (step: string): Promise<void> => {
      await add([random.pick(ROLES), random.pick(ROLES)]);
      const mark = `mark${count}.`;
      const victim = random.pick(ours.members.map(({ name }) => name).sort());
      expect(await ours.survey(mark, victim), step).toEqual(await theirs.survey(mark, victim));
    };

    await add(ROLES);
    // conclave cannot cut the links of etcd.
    const round = EVENTS.filter((event) => engine !== 'etcd' || !event.startsWith('isolate'));
    const events = IS_CAMPAIGN ? [...round, ...round, ...round] : round;
    for (const event of shuffled(events, random)) {
      const [action = '', whose] = event.split(' ');
      const { leader, nodes }: ClusterStatus = await cluster.json('status');
      const own = nodes.find((node) => ours.members[0]?.id.endsWith(String(node.port)))!.id;
      const others = nodes.map(({ id }) => id).filter((id) => id !== own);
      if (action === 'transfer') {
        await cluster.output('leader', 'transfer', random.pick(others.filter((id) => id !== leader)));
        await compare(event);
        continue;
      }
      const node = whose === 'own' ? own : (others.find((id) => id === leader) ?? others[0]!);
      await cluster.output(action === 'isolate' ? 'fault' : 'node', action, node);
      if (whose === 'own') {
        // These arrive before the endpoint has given up the node, and must not be lost with it.
        const lost = [...ours.members];
        await add(ROLES);
        await eventually(() => expect(lost.every(isClosed)).toBe(true));
        for (const clients of [ours, theirs]) clients.drop(lost.map(({ name }) => name));
      }
      await cluster.output('wait', '--for', 'leader', '--timeout', '30s');
      await compare(event);
      if (action === 'isolate') await cluster.output('fault', 'heal');
      else await cluster.output('node', action === 'kill' ? 'start' : 'resume', node);
      await cluster.output('wait', '--for', 'healthy', '--timeout', '30s');
      await compare(`the end of ${event}`);
    }
  },
);

test.for([
  '--standalone --engine paxos',
  '--shards 2',
  ...(IS_CAMPAIGN ? ['--standalone --engine etcd'] : []),
])('with %s, a node that comes back gets no clients while another one has some', async (flags, { skip }) => {
  skip(flags.includes('etcd') && !hasProgram('etcd'), 'needs etcd');
  const cluster = new EndpointCluster();
  const { port } = await cluster.up(...WITHOUT_PROXY, ...flags.split(' '), '--election-timeout', '1000');
  const { nodes }: ClusterStatus = await cluster.json('status');
  const lost = String(await (await open(port)).call('CLIENT ID'));
  const first = nodes.find((node) => lost.endsWith(String(node.port)))!.id;
  await cluster.output('node', 'kill', first);
  await (await open(port)).call('CLIENT SETNAME early');
  await cluster.output('node', 'start', first);
  await cluster.output('wait', '--for', 'healthy', '--timeout', '30s');
  if (flags.includes('etcd')) await cluster.output('leader', 'transfer', first);
  expect(await (await open(port)).call('CLIENT LIST')).toContain('name=early');
  expect(await cluster.output('exec', '--', 'CLIENT', 'LIST')).toContain('name=early');
});

test('a node keeps its clients through a short pause and while it refuses new ones, and the leader gets the next first client', async () => {
  const cluster = new EndpointCluster();
  const { port } = await cluster.up(...WITHOUT_PROXY, '--standalone', '--election-timeout', '3000');
  const { nodes }: ClusterStatus = await cluster.json('status');
  const nodeOf = async (client: TestClient): Promise<string | undefined> => {
    const id = String(await client.call('CLIENT ID'));
    return nodes.find((node) => id.endsWith(String(node.port)))?.id;
  };
  const nextNode = async (): Promise<string | undefined> => {
    const client = await open(port);
    return nodeOf(client).finally(() => client.destroy());
  };
  await cluster.output('leader', 'transfer', 'n2');
  const first = await open(port);
  expect(await nodeOf(first)).toBe('n2');
  await cluster.output('leader', 'transfer', 'n3');

  await cluster.output('node', 'pause', 'n2');
  const waiting = nextNode();
  // A write through the leader shows that the others have served in the meantime.
  await cluster.output('put', 'a', '1', '--at', 'n3');
  await cluster.output('node', 'resume', 'n2');
  expect(await waiting).toBe('n2');

  await cluster.output('fault', 'client', 'n2', 'refuse');
  expect(await nextNode()).toMatch(/^n[13]$/);
  // The endpoint waits only a moment for the leader, once another node could serve.
  const diverted = await eventually(async () => {
    const client = await open(port);
    const node = await nodeOf(client);
    if (node !== 'n3') client.destroy();
    expect(node).toBe('n3');
    return client;
  });
  await cluster.output('fault', 'heal');
  await eventually(async () => expect(await nextNode()).toBe('n2'));
  expect([await first.call('PING'), await diverted.call('PING')]).toEqual(['PONG', 'PONG']);

  for (const client of [first, diverted]) client.destroy();
  await cluster.output('leader', 'transfer', 'n1');
  await eventually(async () => expect(await nextNode()).toBe('n1'));
});
