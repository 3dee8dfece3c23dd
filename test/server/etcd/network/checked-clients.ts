/** Redis clients that count, push and pop through several gateways, and the check that none of their writes is lost or doubled. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { expect, onTestFinished } from 'vitest';
import type { Random } from '../../../../src/base/random/random.js';
import type { Reply } from '../../../../src/base/resp/reply.js';
import { checkHistory } from '../../../../src/verify/check/check-history.js';
import type { Operation } from '../../../../src/verify/check/history.js';
import { formatCommand, formatResponse } from '../../../../src/verify/check/operation-text.js';
import type { Violation } from '../../../../src/verify/check/verdict.js';
import { LONG_ELEMENT_BYTES } from '../../../../src/verify/workload/application-source.js';
import {
  type Answer,
  historyOf,
  OperationLog,
  single,
} from '../../../../src/verify/workload/operation-log.js';
import { eventually } from '../../../eventually.js';

const CLIENTS_PER_GATEWAY = 2;
const PAUSE_MS_MAX = 100;
/** How many more commands each client must complete to show that its gateway serves. */
const PROGRESS = 5;
/** After a cut, TCP may wait for about as long as the cut has lasted before it sends again. */
const RECOVERY = { timeout: 60_000 };
const CHECK_MS_MAX = 120_000;
const OPERATIONS_SHOWN = 12;

/** A gateway never fails in these tests, so a client keeps its connection, and never sends a command twice. */
const ONE_CONNECTION = {
  lazyConnect: true,
  retryStrategy: () => null,
  enableReadyCheck: false,
};

export type GatewayAddress = { readonly port: number } | { readonly path: string };

interface Client {
  readonly name: string;
  readonly gateway: string;
  readonly redis: Redis;
  acknowledged: number;
}

export class CheckedClients {
  private readonly log = new OperationLog(() => performance.now());
  private readonly writers: Client[] = [];
  /** Each blocks on a list without a timeout, so only the watch of its gateway can wake it. */
  private readonly workers: Client[] = [];
  private readonly runs: Promise<void>[] = [];
  private readonly counters = new Set<string>();
  private readonly lists = new Set<string>();
  private readonly unexpected: string[] = [];
  private round = 0;
  private elements = 0;
  private isStopping = false;

  /** Resolves once every gateway serves its clients. */
  static async start(addresses: readonly GatewayAddress[], random: Random): Promise<CheckedClients> {
    const clients = new CheckedClients();
    onTestFinished(() => {
      clients.isStopping = true;
    });
    for (const [place, address] of addresses.entries()) {
      const gateway = `g${place + 1}`;
      clients.workers.push(await connect(`${gateway}.worker`, gateway, address));
      for (let number = 1; number <= CLIENTS_PER_GATEWAY; number += 1)
        clients.writers.push(await connect(`${gateway}.${number}`, gateway, address));
    }
    for (const worker of clients.workers) clients.runs.push(clients.work(worker));
    for (const writer of clients.writers)
      clients.runs.push(clients.write(writer, random.stream(writer.name)));
    await clients.expectService();
    return clients;
  }

  /** An increment of unknown outcome can explain a doubled one, and makes the check slower. With new keys, it no longer matters. */
  changeKeys(): void {
    this.round += 1;
  }

  /** Waits until every client has completed more commands, and every worker has taken a job from another gateway. */
  async expectService(): Promise<void> {
    const goals = this.writers.map((writer) => ({ writer, goal: writer.acknowledged + PROGRESS }));
    const behind = (): string[] =>
      goals.filter(({ goal, writer }) => writer.acknowledged < goal).map(({ writer }) => writer.name);
    await expect.poll(behind, { ...RECOVERY, message: 'clients without service' }).toEqual([]);
    await this.wakeWorkers();
  }

  /** Stops the clients, reads every key at every gateway, and expects the history to be linearizable. */
  async verify(): Promise<void> {
    this.isStopping = true;
    for (const worker of this.workers) await this.insist(this.writers[0]!, 'RPUSH', jobsOf(worker), 'last');
    await Promise.all(this.runs);
    await Promise.all(this.workers.map((reader) => this.readAll(reader)));
    const startedMs = performance.now();
    const elapsedMs = (): number => performance.now() - startedMs;
    const result = checkHistory(historyOf(this.log.operations), { timeMs: CHECK_MS_MAX, elapsedMs });
    const { acknowledged, refused, unknown } = this.log.tally;
    console.log(
      `${acknowledged} acknowledged, ${refused} rejected, ${unknown} of unknown outcome: ${result.verdict}`,
    );
    expect(result.verdict, result.verdict === 'Illegal' ? describe(result.violation) : undefined).toBe('Ok');
    expect(this.unexpected).toEqual([]);
  }

  private async write(writer: Client, random: Random): Promise<void> {
    while (!this.isStopping) {
      await this.send(writer, ...this.draw(writer, random));
      await sleep(random.between(0, PAUSE_MS_MAX));
    }
  }

  private async work(worker: Client): Promise<void> {
    while (!this.isStopping) {
      await this.send(worker, 'BLPOP', jobsOf(worker), '0');
      await sleep(PAUSE_MS_MAX);
    }
  }

  /** Gateways take turns for keys that they contest, and store long lists in parts. The commands cover each way to write. */
  private draw({ name }: Client, random: Random): readonly string[] {
    const [shared, own] = [`counter:${this.round}`, `counter:${this.round}:${name}`];
    const isLong = random.chance(0.5);
    const list = `${isLong ? 'long' : 'short'}:${this.round}`;
    this.counters.add(shared).add(own);
    this.lists.add(list);
    const push = ['RPUSH', list, this.newElement().padEnd(isLong ? LONG_ELEMENT_BYTES : 0, '.')];
    return random.pick([
      ['INCR', shared],
      ['INCR', shared],
      ['INCR', own],
      ['INCR', own],
      ['GET', shared],
      push,
      push,
      push,
      ['LPOP', list],
      ['BLPOP', list, '0.1'],
    ]);
  }

  private newElement(): string {
    this.elements += 1;
    return `e${this.elements}`;
  }

  private async wakeWorkers(): Promise<void> {
    const wake = async (worker: Client): Promise<void> => {
      const other = this.writers.find(({ gateway }) => gateway !== worker.gateway)!;
      const pusher = { ...other, name: `pusher for ${worker.name}` };
      await this.insist(pusher, 'RPUSH', jobsOf(worker), this.newElement());
      const waiting = async (): Promise<Reply> => (await this.send(pusher, 'LLEN', jobsOf(worker))).response;
      await expect.poll(waiting, { ...RECOVERY, interval: 100, message: `jobs of ${worker.name}` }).toBe(0);
    };
    await Promise.all(this.workers.map(wake));
  }

  private async readAll(reader: Client): Promise<void> {
    for (const key of this.counters) await this.insist(reader, 'GET', key);
    for (const key of this.lists) await this.insist(reader, 'LRANGE', key, '0', '-1');
  }

  /** The history has each attempt as an operation of its own. */
  private insist(client: Client, ...words: readonly string[]): Promise<void> {
    return eventually(async () =>
      expect(await this.send(client, ...words)).toMatchObject({ outcome: 'acknowledged' }),
    );
  }

  private async send(client: Client, ...words: readonly string[]): Promise<Answer> {
    const [name = '', ...rest] = words;
    const operation = this.log.begin(client.name, client.gateway, single(...words));
    const answer = await client.redis.call(name, rest).then(
      (response): Answer => ({ outcome: 'acknowledged', response: response as Reply }),
      (error: Error): Answer => {
        const isRejected = /^(CLUSTERDOWN|TRYAGAIN) /.test(error.message);
        if (!isRejected && !error.message.startsWith('UNKNOWNOUTCOME '))
          this.unexpected.push(`${client.name}: ${name} ${rest[0]}: ${error.message}`);
        return { outcome: isRejected ? 'refused' : 'unknown', response: null, error };
      },
    );
    this.log.end(operation, answer);
    if (answer.outcome === 'acknowledged') client.acknowledged += 1;
    return answer;
  }
}

const jobsOf = ({ gateway }: Client): string => `jobs:${gateway}`;

async function connect(name: string, gateway: string, address: GatewayAddress): Promise<Client> {
  const redis = new Redis({ ...ONE_CONNECTION, ...address }).on('error', () => undefined);
  onTestFinished(() => redis.disconnect());
  await eventually(async () => {
    if (redis.status !== 'ready') await redis.connect();
    await redis.exists('ready');
  });
  return { name, gateway, redis, acknowledged: 0 };
}

/** The whole violation would fill many screens. */
function describe({ keys, placed, unplaced }: Violation): string {
  const line = (operation: Operation): string =>
    `${Math.round(operation.invoked)} ms, ${operation.client}: ${formatCommand(operation.command)} -> ${formatResponse(operation)}`;
  return [
    `The history of ${keys.join(', ')} is legal up to:`,
    ...placed.slice(-OPERATIONS_SHOWN).map(line),
    'No order explains:',
    ...unplaced.map(({ operation }) => line(operation)),
    '',
  ].join('\n');
}
