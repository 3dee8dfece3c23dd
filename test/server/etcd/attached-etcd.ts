/** A single real etcd, a proxy before it, and attachments to them. Everything ends with the test. */

import { cpSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, onTestFinished, vi } from 'vitest';
import type { AttachResult } from '../../../src/cluster/api/clusters.js';
import { freePort } from '../../cluster/local/free-ports.js';
import { Conclave } from '../../commands/conclave.js';
import { connectToNode } from '../../connect-to-node.js';
import { eventually } from '../../eventually.js';
import { plain } from '../store/machine.js';
import { type ReceivedCall, respond, startServer } from './client/grpc-server.js';
import { RestartableProcess } from './etcd-cluster.js';

const ANSWER_MS_MAX = 20_000;
const LOG_END_LENGTH = 3000;

export const freeUrl = async (): Promise<string> => `http://127.0.0.1:${await freePort()}`;
const isOfGateway = (lease: bigint): boolean => lease >> 48n === 0x6371n;
const base64 = (text: string): string => Buffer.from(text).toString('base64');

interface JsonAnswer {
  readonly header: { readonly revision: string; readonly member_id: string };
  readonly kvs?: readonly { readonly key: string; readonly value: string; readonly lease?: string }[];
  readonly dbSize?: string;
  readonly leases?: readonly { readonly ID: string }[];
  readonly member?: { readonly ID: string };
}

export class Etcd {
  readonly process: RestartableProcess;
  private readonly folder = mkdtempSync(join(tmpdir(), 'conclave-etcd-'));
  private readonly data = join(this.folder, 'data');

  private constructor(
    readonly url: string,
    readonly peerUrl: string,
    options: readonly string[],
  ) {
    const command = [
      '--name=e1',
      `--data-dir=${this.data}`,
      '--heartbeat-interval=40',
      '--election-timeout=300',
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=e1=${peerUrl}`,
    ];
    this.process = new RestartableProcess('etcd', [...command, ...options], join(this.folder, 'log'));
    onTestFinished(async () => {
      await this.process.kill();
      rmSync(this.folder, { recursive: true, force: true });
    });
  }

  static async start(...options: string[]): Promise<Etcd> {
    return new Etcd(await freeUrl(), await freeUrl(), options).run();
  }

  /** The test itself keeps using a URL without TLS. */
  static async startAlsoAt(further: string, ...options: string[]): Promise<Etcd> {
    const url = await freeUrl();
    return new Etcd(url, await freeUrl(), [`--listen-client-urls=${url},${further}`, ...options]).run();
  }

  async addMember(role: 'learner' | 'voter', ...options: string[]): Promise<Etcd> {
    // A new etcd may take some seconds to decide its version, and a member that joins before then exits.
    await expect.poll(async () => (await fetch(`${this.url}/version`)).text()).toMatch(/"etcdcluster":"\d/);
    const peerUrl = await freeUrl();
    const { member } = await this.call('cluster/member/add', { peerURLs: [peerUrl], isLearner: true });
    const joining = [
      '--name=e2',
      '--initial-cluster-state=existing',
      `--initial-cluster=e1=${this.peerUrl},e2=${peerUrl}`,
    ];
    const added = await new Etcd(await freeUrl(), peerUrl, [...joining, ...options]).run();
    if (role === 'voter') await eventually(() => this.call('cluster/member/promote', { ID: member?.ID }));
    return added;
  }

  async call(method: string, body: object = {}): Promise<JsonAnswer> {
    const response = await fetch(`${this.url}/v3/${method}`, {
      method: 'POST',
      body: JSON.stringify(body),
    }).catch((cause) => {
      const log = readFileSync(join(this.folder, 'log'), 'utf8').slice(-LOG_END_LENGTH);
      throw new Error(`etcd does not answer ${method}. Its log ends with:\n${log}`, { cause });
    });
    if (!response.ok) throw new Error(await response.text());
    return (await response.json()) as JsonAnswer;
  }

  put(key: string, value: string, lease = 0): Promise<JsonAnswer> {
    return this.call('kv/put', { key: base64(key), value: base64(value), lease });
  }

  async find(key: string): Promise<NonNullable<JsonAnswer['kvs']>[number] | undefined> {
    return (await this.call('kv/range', { key: base64(key) })).kvs?.[0];
  }

  /** Without those of the gateways' own entries. */
  async leases(): Promise<string[]> {
    const { leases = [] } = await this.call('lease/leases');
    return leases.map(({ ID }) => ID).filter((id) => !isOfGateway(BigInt(id)));
  }

  async countLeases(): Promise<number> {
    return (await this.leases()).length;
  }

  /** Returns the function that restores it. */
  async snapshot(): Promise<() => Promise<void>> {
    await this.process.kill();
    cpSync(this.data, `${this.data}.copy`, { recursive: true });
    await this.run();
    return async () => {
      await this.process.kill();
      rmSync(this.data, { recursive: true });
      renameSync(`${this.data}.copy`, this.data);
      await this.run();
    };
  }

  private async run(): Promise<this> {
    this.process.start();
    await eventually(() => this.call('maintenance/status'));
    return this;
  }
}

export interface EtcdProxy {
  readonly url: string;
  target: Etcd;
  /** The paths of the methods that it refuses, as etcd does to a limited user. */
  denied: readonly string[];
  /** Gets each call, and returns the answer. */
  intercept: (path: string, request: Buffer, forward: () => Promise<Buffer>) => Promise<Buffer>;
  cut(): void;
}

/** Its connections to clients outlive a restart of etcd. */
export async function startProxy(target: Etcd): Promise<EtcdProxy> {
  const pass = async ({ headers, message, stream }: ReceivedCall): Promise<void> => {
    const path = String(headers[':path']);
    const status: Record<string, string> = {};
    if (proxy.denied.includes(path)) {
      respond(stream, Buffer.alloc(0), {
        'grpc-status': '7',
        'grpc-message': 'etcdserver: permission denied',
      });
      return;
    }
    const answer = await proxy.intercept(path, message, () => forward(proxy.target, path, message, status));
    respond(stream, answer, status);
  };
  const { port, sessions } = await startServer((call) => void pass(call).catch(() => call.stream.close()));
  const proxy: EtcdProxy = {
    url: `http://127.0.0.1:${port}`,
    target,
    denied: [],
    intercept: (_path, _request, pass) => pass(),
    cut: () => {
      for (const session of sessions) session.destroy();
    },
  };
  return proxy;
}

async function forward(
  { url }: Etcd,
  path: string,
  message: Buffer,
  status: Record<string, string>,
): Promise<Buffer> {
  const session = connect(url).on('error', () => undefined);
  const call = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' });
  const note = (headers: Record<string, unknown>): void => {
    for (const name of ['grpc-status', 'grpc-message'])
      if (headers[name]) status[name] = String(headers[name]);
  };
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  call
    .on('response', note)
    .on('trailers', note)
    .end(Buffer.concat([prefix, message]));
  return (await buffer(call).finally(() => session.destroy())).subarray(prefix.length);
}

export interface Gateway {
  readonly conclave: Conclave;
  readonly result: AttachResult;
  ask(command: string): Promise<unknown>;
  /** Sets how far the wall clock of its process is ahead. */
  setClock(aheadMs: number): void;
  /** Waits until it serves reads. */
  ready(): Promise<void>;
}

export function newHome(program?: string): Conclave {
  const conclave = new Conclave({ program });
  onTestFinished(() => conclave.remove());
  return conclave;
}

export async function attach(
  { url }: { readonly url: string },
  options: readonly string[] = [],
  conclave = newHome(),
): Promise<Gateway> {
  const file = join(conclave.home.folder, 'clock');
  const setClock = (aheadMs: number): void => {
    writeFileSync(`${file}.new`, String(aheadMs));
    renameSync(`${file}.new`, file);
  };
  setClock(0);
  writeFileSync(
    `${file}.cjs`,
    `const { now } = Date; Date.now = () => now() + Number(require('fs').readFileSync(${JSON.stringify(file)}, 'utf8'));`,
  );
  vi.stubEnv('CONCLAVE_NODE_OPTIONS', `--require ${file}.cjs`);
  const { code, stdout } = await conclave
    .run(['attach', '--etcd', url, '--gateway', '--json', ...options])
    .finally(() => vi.unstubAllEnvs());
  expect(code, stdout).toBe(0);
  const result: AttachResult = JSON.parse(stdout);
  const address = { id: 'gateway', host: '127.0.0.1', clientPort: result.port };
  const connection = await connectToNode(address, { password: null, timeoutMs: ANSWER_MS_MAX });
  onTestFinished(() => connection.close());
  const ask = async (command: string): Promise<unknown> =>
    plain(await connection.call(command.split(' '), ANSWER_MS_MAX));
  const ready = (): Promise<void> => eventually(async () => expect(await ask('EXISTS none')).toBe(0));
  return { conclave, result, ask, setClock, ready };
}

export function numbered(count: number): string[] {
  return Array.from({ length: count }, (_, number) => `k${String(number).padStart(5, '0')}`);
}

/** Returns the keys, in order. */
export async function fill(gateway: Pick<Gateway, 'ask'>, count: number): Promise<string[]> {
  const keys = numbered(count);
  for (let start = 0; start < count; start += 100) {
    expect(await gateway.ask(`MSET ${keys.slice(start, start + 100).join(' 1 ')} 1`)).toBe('OK');
  }
  return keys;
}

/** Scans at the gateways in turn, and returns the keys in order. */
export async function scan(
  gateways: readonly Pick<Gateway, 'ask'>[],
  between?: (page: readonly string[]) => unknown,
): Promise<string[]> {
  const found: string[] = [];
  for (let turn = 0, cursor = '0'; turn === 0 || cursor !== '0'; turn += 1) {
    // Some clients parse the cursor as a double.
    const reply = await gateways[turn % gateways.length]!.ask(`SCAN ${Number(cursor)}`);
    expect(reply).toBeInstanceOf(Array);
    const [next, keys] = reply as [string, string[]];
    found.push(...keys);
    cursor = next;
    await between?.(keys);
  }
  return found.sort();
}
