/** A gateway in the process of a test, which takes commands as lines and whose calls to etcd can be disturbed. */
import { expect, onTestFinished, vi } from 'vitest';
import { ErrorReply, MapReply, type Reply } from '../../../../src/base/resp/reply.js';
import { METHODS, type SentTransaction } from '../../../../src/contracts/etcd/messages.js';
import { newConfiguration } from '../../../../src/protocols/consensus/configuration.js';
import type { EtcdClient } from '../../../../src/server/etcd/client/etcd-client.js';
import { EtcdEngine } from '../../../../src/server/etcd/etcd-engine.js';
import type { Host } from '../../../../src/server/replica/contract/host.js';
import { parseLockRequest } from '../../../../src/server/replica/contract/lock-request.js';
import { eventually } from '../../../eventually.js';
import { single } from '../../replica/virtual-cluster.js';
import type { EtcdNode } from '../etcd-cluster.js';
import { REAL_TIME } from '../real-time.js';

interface GatewayOptions {
  readonly prefix?: string;
  readonly quotaBytes?: number;
  readonly host?: Partial<Host>;
  readonly requestTimeoutMs?: number;
}

interface Shown {
  readonly name: string;
  readonly holder: { readonly owner: string; readonly token: number } | null;
  readonly waiters: readonly { readonly owner: string }[];
}

/** Gets a write that is about to leave. `send(true)` loses its answer. */
type Disturbance = (send: (isAnswerLost?: boolean) => void) => void;

export class Gateway {
  /** Without the regular questions about members. */
  callCount = 0;
  private disturbance: Disturbance | null = null;

  private constructor(readonly engine: EtcdEngine) {
    const { client } = engine as unknown as { client: EtcdClient };
    const call = client.call.bind(client);
    vi.spyOn(client, 'call').mockImplementation((method, request, options, done, failed) => {
      if (method.path !== METHODS.memberList.path) this.callCount += 1;
      const lost = (): void => failed({ type: 'unknown', text: 'the answer was lost' });
      const send = (isLost = false): void => call(method, request, options, isLost ? lost : done, failed);
      const { disturbance } = this;
      const isWrite =
        method.path === METHODS.transaction.path && (request as SentTransaction).compare?.length;
      if (disturbance === null || !isWrite) return send();
      this.disturbance = null;
      disturbance(send);
    });
  }

  /** It ends with the test. */
  static async start(
    nodes: readonly Pick<EtcdNode, 'endpoint'>[],
    options: GatewayOptions = {},
  ): Promise<Gateway> {
    const { host, prefix = 'p/', requestTimeoutMs = 20_000 } = options;
    const endpoints = nodes.map(({ endpoint }) => endpoint);
    const settings = {
      id: 'n1',
      configuration: newConfiguration(['n1']),
      requestTimeoutMs,
      access: { endpoints, prefix, user: null, password: null, certificates: {} },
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
    // A new gateway marks an empty prefix, and that write must not get a test's disturbance.
    await eventually(() => expect(engine.status().collections).toMatch(/parts|whole/));
    return gateway;
  }

  /** LOCK or FENCE. Maps become objects, and errors their codes. */
  async send(line: string): Promise<unknown> {
    const request = parseLockRequest(line.split(' '));
    if (request instanceof ErrorReply) throw new Error(request.message);
    return plain(await new Promise((answer) => this.engine.locks.run(request, answer)));
  }

  async acquire(words: string): Promise<number> {
    const token = await this.send(`LOCK ACQUIRE ${words}`);
    expect(token).toBeTypeOf('number');
    return token as number;
  }

  /** The holder, then the waiters. */
  async owners(name: string): Promise<string[]> {
    const { holder, waiters } = (await this.send(`LOCK INFO ${name}`)) as Shown;
    return [...(holder === null ? [] : [holder]), ...waiters].map(({ owner }) => owner);
  }

  async write(line: string): Promise<unknown> {
    return plain(await new Promise((answer) => this.engine.write(single(line), answer)));
  }

  async transaction(...lines: string[]): Promise<unknown> {
    const command = {
      kind: 'transaction',
      watched: [],
      commands: lines.map((line) => single(line)),
    } as const;
    return plain(await new Promise((answer) => this.engine.write(command, answer)));
  }

  loseNextAnswer(): void {
    this.disturbance = (send) => send(true);
  }

  /** Resolves when the next conditional write is ready to leave, with the function that lets it. */
  holdNextWrite(): Promise<() => void> {
    return new Promise((held) => {
      this.disturbance = held;
    });
  }
}

function plain(reply: Reply): unknown {
  if (reply instanceof ErrorReply) return reply.code;
  if (reply instanceof MapReply)
    return Object.fromEntries(reply.entries.map(([name, value]) => [name, plain(value)]));
  return Array.isArray(reply) ? reply.map(plain) : reply;
}

/** Calls etcd through its JSON interface, which shares no code with a gateway. */
export async function post<Answer>({ endpoint }: EtcdNode, path: string, request: object): Promise<Answer> {
  const response = await fetch(`${endpoint}/v3/${path}`, { method: 'POST', body: JSON.stringify(request) });
  const text = await response.text();
  expect(response.ok, text).toBe(true);
  return JSON.parse(text);
}
