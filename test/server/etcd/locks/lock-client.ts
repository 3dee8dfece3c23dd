/** Sends commands about locks to the engine of a gateway, on real or virtual time. */
import { expect } from 'vitest';
import { ErrorReply, MapReply, type Reply } from '../../../../src/base/resp/reply.js';
import type { EtcdEngine } from '../../../../src/server/etcd/etcd-engine.js';
import { parseLockRequest } from '../../../../src/server/replica/contract/lock-request.js';
import { single } from '../../replica/virtual-cluster.js';

interface Shown {
  readonly name: string;
  readonly holder: { readonly owner: string; readonly token: number } | null;
  readonly waiters: readonly { readonly owner: string }[];
}

export class LockClient {
  constructor(readonly engine: EtcdEngine) {}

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
}

function plain(reply: Reply): unknown {
  if (reply instanceof ErrorReply) return reply.code;
  if (reply instanceof MapReply)
    return Object.fromEntries(reply.entries.map(([name, value]) => [name, plain(value)]));
  return Array.isArray(reply) ? reply.map(plain) : reply;
}
