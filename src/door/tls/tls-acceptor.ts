/**
 * Turns an accepted socket into a link that speaks TLS, for a node and for the endpoint. Nothing above the link knows of it. Handshakes have
 * a bound in time and in number, and take turns with the other work of the process, so that a burst of them delays no heartbeat.
 */

import type { Socket } from 'node:net';
import type { SecureContextOptions, Server, TLSSocket, TlsOptions } from 'node:tls';
import { MessageChannel } from 'node:worker_threads';
import { SLOW_MACHINE } from '../../base/progress/timeouts.js';
import { beginsTls } from '../../base/resp/protocol-error.js';
import { processScheduler, timeouts } from '../../base/system/process-timeouts.js';
import { offersSharedKey, sharedKeyOf } from '../../base/system/secure-link.js';
import type { CertificateFault } from '../../contracts/faults/certificate-rule.js';
import { HANDSHAKE_MS_MAX, type TlsMistake } from '../../contracts/report/tls-mistakes.js';
import type { TlsSettings } from '../../contracts/settings/cluster-settings.js';
import type { Handshakes } from '../admission/admission.js';
import { closeGently } from '../admission/close-gently.js';
import type { Refusals } from '../admission/refusals.js';
import { PresentedCertificate } from './presented.js';

/** Beyond this, the oldest is closed, so that stalled handshakes cannot keep others out. Each holds about 50 kB. */
const HANDSHAKES_MAX = 2048;
/** Each takes about a millisecond. */
const HANDSHAKES_PER_TURN = 4;
const PLAIN_TEXT = '-ERR this port speaks only TLS. Connect with rediss://, or with redis-cli --tls\r\n';

export interface AcceptorOptions {
  readonly settings: TlsSettings;
  readonly clusterFolder: string;
  readonly secret: string;
  readonly refusals: Refusals;
  fault(): CertificateFault | undefined;
  report(mistake: TlsMistake): void;
  log(message: string): void;
}

export class TlsAcceptor implements Handshakes {
  private readonly certificate: PresentedCertificate;
  /** It never listens. A new certificate gets a new one, which also keeps clients from resuming their sessions. */
  private server: { readonly made: Server; readonly options: SecureContextOptions } | null = null;
  /** For conclave's own programs. It has no certificate, so only the shared key can complete a handshake. */
  private keyServer: Server | null = null;
  /** By the two ends of the connection, oldest first. */
  private readonly pending = new Map<
    string,
    { readonly socket: Socket; finish(link: TLSSocket | null): void }
  >();
  /** Their first bytes have arrived, and show whether they offer the shared key. */
  private readonly waiting = new Map<Socket, boolean>();
  private isTurnDue = false;
  /**
   * Handshakes begin at a message, which Node.js handles with other input. If one began in an immediate, a quick client's answer could be read
   * before Node.js has completed its first write. It would then drop the alert with which it refuses that client.
   */
  private readonly turns = new MessageChannel();

  constructor(
    private readonly options: AcceptorOptions,
    private readonly limits = { handshakeMs: HANDSHAKE_MS_MAX, handshakes: HANDSHAKES_MAX },
  ) {
    this.certificate = new PresentedCertificate(options.settings, options.clusterFolder, options.log);
    this.turns.port1.on('message', () => this.takeTurn()).unref();
  }

  accept(socket: Socket): Promise<Socket | null> {
    const { limits, pending } = this;
    socket.on('error', () => undefined);
    if (socket.destroyed) return Promise.resolve(null);
    if (pending.size >= limits.handshakes) pending.values().next().value?.finish(null);
    const ends = endsOf(socket);
    return new Promise((resolve) => {
      const fail = (): void => finish(null);
      // Half of the work is the client's, which a busy machine slows down too.
      const timeout = timeouts.start(limits.handshakeMs, fail, { excuses: SLOW_MACHINE });
      const finish = (link: TLSSocket | null): void => {
        timeout.cancel();
        if (pending.get(ends)?.socket === socket) pending.delete(ends);
        this.waiting.delete(socket);
        socket.off('close', fail).off('end', fail);
        if (link === null) socket.destroy();
        resolve(link && asLink(link, socket));
      };
      pending.set(ends, { socket, finish });
      socket.once('close', fail).once('end', fail);
      socket.once('data', (first: Buffer) => this.begin(socket, first)).resume();
    });
  }

  private begin(socket: Socket, first: Buffer): void {
    if (!beginsTls(first)) {
      if (beginsRedisRequest(first)) this.options.report('plain text');
      this.options.refusals.note('it does not speak TLS');
      closeGently(socket, processScheduler, PLAIN_TEXT);
      return;
    }
    socket.pause().unshift(first);
    // Otherwise nothing would close a handshake whose client has left.
    socket.allowHalfOpen = false;
    this.waiting.set(socket, offersSharedKey(first));
    this.awaitTurn();
  }

  private awaitTurn(): void {
    if (this.isTurnDue || this.waiting.size === 0) return;
    this.isTurnDue = true;
    setImmediate(() => this.turns.port2.postMessage(null));
  }

  private takeTurn(): void {
    this.isTurnDue = false;
    for (const [socket, offersKey] of this.waiting.entries().take(HANDSHAKES_PER_TURN).toArray()) {
      this.waiting.delete(socket);
      (offersKey ? this.serverWithKey() : this.currentServer()).emit('connection', socket);
    }
    this.awaitTurn();
  }

  /** Node.js refuses a shared key on a server that asks clients for certificates, so one server cannot do both. */
  private serverWithKey(): Server {
    this.keyServer ??= this.newServer({ pskCallback: () => sharedKeyOf(this.options.secret) });
    return this.keyServer;
  }

  private currentServer(): Server {
    const { fault, refusals, report, settings } = this.options;
    const injected = fault();
    const options = this.certificate.now(injected);
    if (this.server?.options === options) return this.server.made;
    const made = this.newServer({ ...options, requestCert: settings.tlsCaCertFile !== undefined });
    made.prependListener('tlsClientError', (error: Error, link: TLSSocket) => {
      const mistake = mistakeBehind(error, link, injected);
      if (mistake !== null) report(mistake);
      // Node.js checks a certificate only after the handshake, when it can no longer send an alert. So that client sees only the end.
      if (link.authorizationError)
        refusals.note(`its certificate is not accepted (${link.authorizationError})`);
      else if (mistake === 'client certificate') refusals.note('it has no certificate');
      else if (mistake === 'old protocol') refusals.note('it speaks a version of TLS before 1.2');
    });
    this.server = { made, options };
    return made;
  }

  private newServer(options: TlsOptions): Server {
    const made = process.getBuiltinModule('node:tls').createServer({
      // Without this, Node would load the authorities of the internet, and accept their certificates from clients.
      ca: [],
      ...options,
      minVersion: 'TLSv1.2',
      rejectUnauthorized: true,
    });
    made.on('secureConnection', (link) => {
      const handshake = this.pending.get(endsOf(link));
      if (handshake === undefined) link.destroy();
      else handshake.finish(link);
    });
    return made.on('tlsClientError', (_, link) => link.destroy());
  }
}

/** A node also gets sockets of the endpoint's port, and their clients may have the same port as one of its own. */
function endsOf({ localAddress, localPort, remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`;
}

/** Only the TCP socket below can send a reset. */
function asLink(link: TLSSocket, socket: Socket): Socket {
  const resetAndDestroy = (): TLSSocket => {
    socket.resetAndDestroy();
    return link.destroy();
  };
  return Object.assign(link, { allowHalfOpen: true, resetAndDestroy });
}

/** Null if the failed handshake says nothing about an application, as with garbage, or if a client was right to reject the `fault`. */
function mistakeBehind(error: Error, link: TLSSocket, fault?: CertificateFault): TlsMistake | null {
  const { code = '', syscall } = error as NodeJS.ErrnoException;
  if (code === 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE' || link.authorizationError)
    return 'client certificate';
  if (code === 'ERR_SSL_UNSUPPORTED_PROTOCOL') return 'old protocol';
  if (fault !== undefined) return null;
  if (/ALERT_.*(CERTIFICATE|UNKNOWN_CA)/.test(code)) return 'rejected certificate';
  // The code is the same if the server has closed the connection at a bound.
  const hasLeft = code === 'ECONNRESET' && (link.readableEnded || syscall !== undefined);
  return hasLeft ? 'closed handshake' : null;
}

/** Editors and port scanners probe new ports, mostly by HTTP. They are not the user's application. */
function beginsRedisRequest(first: Buffer): boolean {
  return /^(\*|[a-z]+\b(?!.* (HTTP|RTSP)\/))/i.test(first.toString('latin1', 0, 1024));
}
