/** What this machine knows about the clients of a port: their users, and whether they have proven the cluster's secret. */
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { attempt } from '../../base/errors/user-error.js';
import type { Link } from '../../base/host/link.js';
import type { ProcessTable, TcpConnection } from '../../base/process/table/process-table.js';
import { systemTable } from '../../base/process/table/system-table.js';
import { hasProof } from '../../base/system/connection-proof.js';
import { offersSharedKey } from '../../base/system/secure-link.js';
import type { Owners } from '../admission/owner-check.js';
import { SocketDiagnostics } from './socket-diagnostics.js';

const ROOT = 0;
/** If this many connections arrive during one lookup in the table, more are on their way. The next lookup waits for them. */
const BURST_CONNECTIONS = 10;
const BURST_MS = 20;

type UserTable = Pick<ProcessTable, 'usersAtOtherEnds'>;

export class SystemOwners implements Owners {
  readonly users: ReadonlySet<number | undefined>;
  /** Until the port was opened, another program may have had it, and have collected proofs. */
  listeningSinceMs = Number.POSITIVE_INFINITY;
  private readonly waiting: ({ readonly connection: TcpConnection } & PromiseWithResolvers<number | null>)[] =
    [];
  private isLookingUp = false;

  /** The owner of `folder` is admitted too, since root may have started this process for that user. */
  constructor(
    folder: string,
    private readonly cluster: () => { readonly clusterSecret: string; readonly tls?: boolean | undefined },
    private readonly table: UserTable = systemTable(),
    private diagnostics?: Pick<SocketDiagnostics, 'isWorking' | 'userAt'>,
  ) {
    this.users = new Set([ROOT, process.geteuid?.(), attempt(() => statSync(folder).uid)]);
  }

  /** With TLS, a client that offers the shared key can complete its handshake only if it has that key. */
  isProof(link: Link, first: Buffer): boolean {
    const { clusterSecret, tls } = this.cluster();
    return tls ? offersSharedKey(first) : hasProof(link, first, clusterSecret, this.listeningSinceMs);
  }

  /** Only a system that cannot be asked about one socket has its table read. */
  async userAt({ localAddress, localPort, remoteAddress, remotePort }: Link): Promise<number | null> {
    // The other side has reset the connection.
    if (!localAddress || !localPort || !remoteAddress || !remotePort) return null;
    const connection = { localAddress, localPort, remoteAddress, remotePort };
    this.diagnostics ??= new SocketDiagnostics();
    const user = this.diagnostics.userAt(connection);
    if (this.diagnostics.isWorking) return user;
    const lookup = { connection, ...Promise.withResolvers<number | null>() };
    this.waiting.push(lookup);
    if (!this.isLookingUp) void this.readTable();
    return lookup.promise;
  }

  /** One reading serves all connections that were accepted before it began. */
  private async readTable(): Promise<void> {
    this.isLookingUp = true;
    while (this.waiting.length > 0) {
      if (this.waiting.length >= BURST_CONNECTIONS) await sleep(BURST_MS);
      const batch = this.waiting.splice(0);
      try {
        const users = await this.table.usersAtOtherEnds(batch.map(({ connection }) => connection));
        for (const [at, { resolve }] of batch.entries()) resolve(users[at] ?? null);
      } catch (error) {
        for (const { reject } of batch) reject(error);
      }
    }
    this.isLookingUp = false;
  }
}

/** Whether the owner can be checked here. It tries a connection of this process to itself, in the table that every system has. */
export async function canTellUsers(table: UserTable = systemTable()): Promise<boolean> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket.on('error', () => undefined)));
  try {
    await once(server.listen({ host: '127.0.0.1', port: 0, exclusive: true }), 'listening');
    const { address, port } = server.address() as AddressInfo;
    const client = connect({ host: address, port });
    sockets.push(client);
    await once(client, 'connect');
    const remote = { remoteAddress: client.localAddress ?? '', remotePort: client.localPort ?? 0 };
    const connection = { localAddress: address, localPort: port, ...remote };
    const [user] = await table.usersAtOtherEnds([connection]);
    return user === process.geteuid?.();
  } catch {
    return false;
  } finally {
    for (const socket of sockets) socket.destroy();
    server.close();
  }
}
