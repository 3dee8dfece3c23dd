/**
 * Admits only the owner and root to a port of loopback, which all users of the machine share. As in the peer authentication of PostgreSQL,
 * the system says who holds the other end. conclave's own programs save that lookup with a proof (`system/connection-proof.ts`).
 *
 * It knows nothing of the port's protocol, apart from the refusal that it is given.
 */
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { attempt, errorMessage } from '../errors/user-error.js';
import type { Link } from '../host/link.js';
import { hasProof, type LinkEnds } from '../system/connection-proof.js';
import type { ProcessTable, TcpConnection } from './table/process-table.js';
import { systemTable } from './table/system-table.js';

const ROOT = 0;
/** How long a silent connection has for sending a proof before it is looked up. The endpoint needs that long if it opens hundreds at once. */
const FIRST_BYTES_MS = 100;
/** If this many connections arrive during one lookup, more are on their way. The next lookup waits for them, to leave them the processor. */
const BURST_CONNECTIONS = 10;
const BURST_MS = 20;
/** How long a connection that the lookup has not admitted may still send a proof. */
const PROOF_MS = 5000;
/** How long a refused client may take to read the refusal. */
const REFUSAL_MS = 1000;
/** Anyone can cause refusals, so they must not fill the log. */
const LOG_INTERVAL_MS = 60_000;

export interface OwnerCheckOptions {
  /** Its owner is admitted too, since root may have started this process for that user. */
  readonly folder: string;
  /** What proofs are made from. */
  secret(): string;
  /** All that a refused client is sent. `reason` is a clause, such as "it comes from the user with id 1001". */
  refusal(reason: string): string;
  log(message: string): void;
}

interface Lookup {
  readonly connection: TcpConnection;
  /** Takes the reason for a refusal, or null. */
  decide(reason: string | null): void;
}

const UNKNOWN_USER = 'the system does not show whose it is';

export class OwnerCheck {
  private readonly users: ReadonlySet<number | undefined>;
  private readonly waiting: Lookup[] = [];
  private isLookingUp = false;
  private listeningSinceMs = Number.POSITIVE_INFINITY;
  private readonly loggedMs = new Map<boolean, number>();

  constructor(
    private readonly options: OwnerCheckOptions,
    private readonly table: Pick<ProcessTable, 'usersAtOtherEnds'> = systemTable(),
  ) {
    this.users = new Set([ROOT, process.geteuid?.(), attempt(() => statSync(options.folder).uid)]);
  }

  /** Call this whenever the port has been opened. Until then, another program may have had it, and have collected proofs. */
  noteListening(): void {
    this.listeningSinceMs = Date.now();
  }

  /** Like `admits`, for a socket that was just accepted. If it is admitted, it is paused, and all its input is still to be read. */
  async admitsUnread(socket: Socket): Promise<boolean> {
    socket.on('error', () => undefined);
    const input = peek(socket);
    const reason = await this.judge(socket, input.first);
    input.stop();
    // A connection that ends without a byte has only checked the port.
    if (socket.readableEnded) socket.destroy();
    return this.enforce(socket, reason, await input.first);
  }

  /**
   * `first` is what the caller has read from the link, which is paused. A link that is not admitted is refused and closed here. `secure` gives
   * the link on which its client can read the refusal.
   */
  async admits(link: Link, first: Buffer | undefined, secure?: () => Promise<Link | null>): Promise<boolean> {
    const reason = await this.judge(link, Promise.resolve(first));
    const answered = reason === null || secure === undefined ? link : await secure();
    return answered !== null && this.enforce(answered, reason, first);
  }

  /** Resolves with the reason for a refusal, or null. A proof that comes late still counts, since a lookup may be slow or fail. */
  private async judge(link: Link, first: Promise<Buffer | undefined>): Promise<string | null> {
    const isProven = first.then(
      (bytes) => bytes !== undefined && hasProof(link, bytes, this.options.secret(), this.listeningSinceMs),
    );
    const isProvenSoon = await new Promise<boolean>((resolve) => {
      const timer = setTimeout(resolve, FIRST_BYTES_MS, false);
      void isProven.then(resolve).then(() => clearTimeout(timer));
    });
    if (isProvenSoon) return null;
    const lookup = this.lookUp(link);
    return Promise.race([
      isProven.then((is) => (is ? null : lookup)),
      lookup.then(async (reason) => (reason === null || (await isProven) ? null : reason)),
    ]);
  }

  private enforce(link: Link, reason: string | null, first: Buffer | undefined): boolean {
    if (reason === null) return !link.destroyed;
    if (first !== undefined) this.log(reason);
    if (!link.destroyed) this.refuse(link, reason);
    return false;
  }

  private async lookUp(link: Link): Promise<string | null> {
    const connection = connectionOf(link);
    if (connection === null || (link.readableEnded && link.bytesRead === 0)) return UNKNOWN_USER;
    const reason = await new Promise<string | null>((decide) => {
      this.waiting.push({ connection, decide });
      if (!this.isLookingUp) void this.serveWaiting();
    });
    if (reason !== null) return reason;
    // After a reset, the row may be that of a later connection with the same ports. Writing nothing reveals a reset behind unread input.
    if (!link.destroyed && !link.writableEnded) link.write('');
    await setImmediate();
    return link.destroyed ? UNKNOWN_USER : null;
  }

  /** One lookup serves all connections that were accepted before it began. */
  private async serveWaiting(): Promise<void> {
    this.isLookingUp = true;
    while (this.waiting.length > 0) {
      if (this.waiting.length >= BURST_CONNECTIONS) await sleep(BURST_MS);
      const batch = this.waiting.splice(0);
      try {
        const users = await this.table.usersAtOtherEnds(batch.map(({ connection }) => connection));
        for (const [at, { decide }] of batch.entries()) decide(this.reasonAgainst(users[at] ?? null));
      } catch (error) {
        for (const { decide } of batch) decide(`${UNKNOWN_USER} (${errorMessage(error)})`);
      }
    }
    this.isLookingUp = false;
  }

  private reasonAgainst(user: number | null): string | null {
    if (user === null) return UNKNOWN_USER;
    return this.users.has(user) ? null : `it comes from the user with id ${user}`;
  }

  private refuse(link: Link, reason: string): void {
    // Closing a socket that has unread input resets it, which can discard the refusal. So what still arrives is dropped.
    link.resume().end(this.options.refusal(reason));
    const timer = setTimeout(() => link.destroy(), REFUSAL_MS).unref();
    link.once('close', () => clearTimeout(timer));
  }

  /** A client that has closed its socket cannot read the refusal, so only the log can explain it. */
  private log(reason: string): void {
    const mayHaveClosed = reason === UNKNOWN_USER;
    const nowMs = performance.now();
    if (nowMs - (this.loggedMs.get(mayHaveClosed) ?? -LOG_INTERVAL_MS) < LOG_INTERVAL_MS) return;
    this.loggedMs.set(mayHaveClosed, nowMs);
    const advice = mayHaveClosed ? '; a client must wait for its first reply before it closes' : '';
    this.options.log(`refused a connection, because ${reason}${advice}`);
  }
}

/** Whether an `OwnerCheck` would work here. It tries a connection of this process to itself. */
export async function canTellUsers(
  table: Pick<ProcessTable, 'usersAtOtherEnds'> = systemTable(),
): Promise<boolean> {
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

/** Null once the other side has reset the connection. */
function connectionOf({
  localAddress,
  localPort,
  remoteAddress,
  remotePort,
}: LinkEnds): TcpConnection | null {
  return localAddress && localPort && remoteAddress && remotePort
    ? { localAddress, localPort, remoteAddress, remotePort }
    : null;
}

/** `first` has the first bytes, unless the input ends, `stop` is called or the time is over. They stay in the socket, which is then paused. */
function peek(socket: Socket): { readonly first: Promise<Buffer | undefined>; stop(): void } {
  let stop = (): void => undefined;
  const first = new Promise<Buffer | undefined>((resolve) => {
    const finish = (bytes?: Buffer): void => {
      clearTimeout(timer);
      socket.pause().off('data', finish).off('end', stop).off('close', stop);
      if (bytes !== undefined) socket.unshift(bytes);
      resolve(bytes);
    };
    stop = () => finish();
    const timer = setTimeout(stop, PROOF_MS);
    socket.on('data', finish).on('end', stop).on('close', stop);
  });
  return { first, stop };
}
