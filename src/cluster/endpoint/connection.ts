/**
 * One client of the endpoint, from its admission to its end. Once a node may have seen a byte of it, it never moves to another one.
 *
 *     admitting -> choosing -> handedOver -> closing
 *                           -> greeting -> relaying -> closing
 *
 * A socket is handed over if it can be, and otherwise relayed. `SOURCES` also has the ways back, for a client that no node has seen yet.
 */

import type { ClientHost } from '../../base/host/client-host.js';
import { probeAfter } from '../../base/host/keepalive.js';
import type { Link } from '../../base/host/link.js';
import { SLOW_MACHINE } from '../../base/progress/timeouts.js';
import { beginsTls } from '../../base/resp/protocol-error.js';
import { DRAIN_TIMES } from '../../contracts/draining/draining.js';
import type { Reader } from '../../contracts/draining/unread-replies.js';
import { HANDSHAKE_MS_MAX } from '../../contracts/report/tls-mistakes.js';
import type { Admission } from '../../door/admission/admission.js';
import { closeGently } from '../../door/admission/close-gently.js';
import { FirstBytes } from '../../door/admission/first-bytes.js';
import type { Ending, Greeting } from '../../door/handover/handover.js';
import { invariant } from '../../protocols/consensus/invariant.js';
import { Relay, type RelayBuffers } from './relay.js';
import type { Route, RouteClient } from './route.js';
import type { Router } from './router.js';

const NO_NODE = '-CLUSTERDOWN No node of the cluster accepts connections. See: conclave status\r\n';
/** How long a socket waits for its turn in the channel before it is relayed. With TLS, the two further handshakes would take longer. */
const QUEUED_MS_MAX = 50;
/** How long after its handshake a client may send SCRIPT KILL. It has to check the certificate first. */
const KILL_MS = 500;
const SCRIPT_KILL = /^(\*2\r\n\$6\r\nSCRIPT\r\n\$4\r\nKILL\r\n|SCRIPT KILL\r?\n)$/i;
const SCRIPT_KILL_BYTES_MAX = 32;

type State =
  /** The endpoint checks its owner, or shakes hands with it. */
  | { readonly name: 'admitting'; readonly route?: undefined; readonly relay?: undefined }
  /** It waits for a node. */
  | { readonly name: 'choosing'; readonly route?: undefined; readonly relay?: undefined }
  /** The endpoint connects to the node. A silent client stays here, so that the node lists it, until it can be handed over. */
  | { readonly name: 'greeting'; readonly route: Route; readonly relay: Relay }
  /** Its socket is with the node, or on its way. `relay` is that of a client that was silent, and the node closes it. */
  | { readonly name: 'handedOver'; readonly route: Route; readonly relay: Relay | undefined }
  | { readonly name: 'relaying'; readonly route: Route; readonly relay: Relay }
  /** No node runs its requests any more. `sentMs` is when it was last sent a reply. */
  | {
      readonly name: 'closing';
      readonly route?: undefined;
      readonly relay?: undefined;
      readonly sentMs: number;
    };

const SOURCES: Readonly<Record<State['name'], readonly State['name'][]>> = {
  admitting: ['choosing', 'handedOver'],
  choosing: ['admitting', 'greeting', 'handedOver'],
  greeting: ['choosing', 'handedOver'],
  handedOver: ['choosing', 'greeting'],
  relaying: ['greeting'],
  closing: ['admitting', 'choosing', 'greeting', 'handedOver', 'relaying'],
};

export interface ConnectionContext {
  readonly host: ClientHost;
  readonly admission: Admission;
  readonly router: Router;
  readonly buffers: RelayBuffers;
  /** See `IncidentFile`. */
  readonly incidents: { report(kind: 'outage', text: string): void; wakeReader(): void };
  greetingOf(client: Link): Greeting;
  /** Ends long scripts without a connection. Resolves with whether there were any. */
  killScripts(): Promise<boolean>;
  hasLongScripts(): boolean;
}

export class Connection implements RouteClient, Reader {
  private state: State = { name: 'admitting' };
  /** Null once the socket can no longer be handed over: the endpoint has read from it, or has waited too long for the channel. */
  private first: FirstBytes | null = null;
  private needsHandshake: boolean;
  /** The nodes that did not accept it. */
  private readonly declined = new Set<Route>();

  /** `socket` must allow half-open connections: it may end its requests and still wait for the replies. See also `first-bytes.ts`. */
  constructor(
    private readonly context: ConnectionContext,
    public socket: Link,
  ) {
    this.needsHandshake = context.router.cluster.tls === true;
  }

  async admit(): Promise<void> {
    this.first = await this.context.admission.checkIn(this.socket);
    if (this.first === null) return this.close();
    if (this.needsHandshake) {
      const hello = await this.first.within(HANDSHAKE_MS_MAX, SLOW_MACHINE);
      if (hello === undefined) this.socket.destroy();
      // The handshake refuses plain text, which need not wait for a node.
      else if (!beginsTls(hello) && !(await this.shakeHands())) return;
    }
    await this.killScripts();
    this.choose();
  }

  get sentMs(): number {
    const { state } = this;
    return state.name === 'closing' ? state.sentMs : (state.relay?.sentMs ?? Number.NEGATIVE_INFINITY);
  }

  get isGone(): boolean {
    return this.socket.destroyed;
  }

  get hasLeft(): boolean {
    return this.socket.readableEnded || this.socket.destroyed;
  }

  /** The endpoint stops. A client without a node has sent it nothing. */
  stop(): void {
    if (this.state.route === undefined && !this.socket.writableEnded) this.socket.destroy();
  }

  probeAfter(seconds: number): void {
    // A node that has the socket probes its client itself.
    if (this.state.name !== 'handedOver') probeAfter(this.socket, seconds);
  }

  cutOff(): void {
    const { socket, state } = this;
    invariant(state.route !== undefined, 'a client without a node was cut off');
    this.context.incidents.wakeReader();
    this.close(this.context.host.nowMs());
    if (state.name !== 'handedOver') socket.destroy();
    // Closing one copy of a socket would tell its client nothing. Without a fence, the node would run the rest of input that is dropped here.
    else if (state.route.generation === null) socket.end(() => socket.destroy());
    else closeGently(socket, this.context.host, '', DRAIN_TIMES.readMs);
  }

  private enter(next: State): void {
    const { name, relay, route } = this.state;
    invariant(SOURCES[next.name].includes(name), () => `a connection went from ${name} to ${next.name}`);
    this.state = next;
    if (relay !== next.relay) relay?.close();
    if (route === next.route) return;
    route?.release(this);
    next.route?.take(this);
  }

  private close(sentMs = Number.NEGATIVE_INFINITY): void {
    this.enter({ name: 'closing', sentMs });
  }

  /** Resolves with false if it has failed, which closes the socket. */
  private async shakeHands(): Promise<boolean> {
    const { first } = this;
    this.first = null;
    this.needsHandshake = false;
    const link = await this.context.admission.shakeHands(this.socket, first);
    this.socket = link ?? this.socket;
    return link !== null;
  }

  /**
   * The node of the clients may be the one that is busy, so the endpoint ends its script itself. Only as the first request can SCRIPT KILL
   * be answered without knowing the state of the connection, and only without a password is the client known to have the right.
   */
  private async killScripts(): Promise<void> {
    const { context } = this;
    if (context.router.cluster.password !== null || this.isGone) return;
    let request = this.first;
    if (this.needsHandshake) {
      if (!context.hasLongScripts() || !(await this.shakeHands())) return;
      request = new FirstBytes(this.socket, context.host);
      await request.within(KILL_MS, SLOW_MACHINE);
      request.stop();
    }
    const text = request?.bytes?.toString('latin1', 0, SCRIPT_KILL_BYTES_MAX) ?? '';
    if (!SCRIPT_KILL.test(text) || !(await context.killScripts())) return;
    this.first = null;
    await request?.drop();
    this.socket.write('+OK\r\n');
  }

  private choose(): void {
    this.enter({ name: 'choosing' });
    this.context.router.assign(this, this.declined, (route, hasWaited) => {
      // Writing nothing reveals a reset behind unread input, which a client that has waited for long may have sent.
      if (this.isGone || (hasWaited && !this.socket.write(''))) this.close();
      else if (route === null) this.refuse();
      else if (!this.handOver(route)) this.greet(route);
    });
  }

  private refuse(): void {
    const { admission, host, incidents } = this.context;
    incidents.report('outage', 'The endpoint refused a connection, because no node answered');
    this.close();
    if (this.needsHandshake) void admission.refuse(this.socket, this.first, NO_NODE);
    else closeGently(this.socket, host, NO_NODE);
  }

  /** Returns false if that is not possible now. */
  private handOver(route: Route, relay?: Relay): boolean {
    const { context, socket } = this;
    const { generation, sender } = route;
    const first = this.first?.bytes?.toString('latin1');
    if (first === undefined || sender === undefined || generation === null) return false;
    const handover = { ...context.greetingOf(socket), generation, first, replaces: relay?.address };
    const untilMs = this.needsHandshake ? Number.POSITIVE_INFINITY : context.host.nowMs() + QUEUED_MS_MAX;
    this.enter({ name: 'handedOver', route, relay });
    route.requests.reported();
    sender.offer({
      socket,
      handover,
      untilMs,
      ended: (ending) => (ending === 'unsent' ? this.greet(route) : this.end(route, ending)),
    });
    return true;
  }

  private greet(route: Route): void {
    const { context, first, socket } = this;
    if (this.needsHandshake) {
      this.enter({ name: 'admitting' });
      return void this.shakeHands().then((isDone) => (isDone ? this.choose() : this.close()));
    }
    const awaited = first?.bytes === undefined && route.sender !== undefined ? first : null;
    const proceed = (): void => this.leaveGreeting(relay, awaited);
    const ended = (ending: Ending): void => {
      if (this.state.relay === relay && this.state.name !== 'handedOver') this.end(route, ending);
    };
    const greeting = context.greetingOf(socket);
    const relay: Relay = new Relay(context.buffers, socket, route, greeting, { progressed: proceed, ended });
    this.enter({ name: 'greeting', route, relay });
    this.probeAfter(route.keepaliveSeconds);
    void awaited?.arrival.then(proceed);
  }

  /** A client whose first bytes are `awaited` is handed over once they have come and the node has a place for it. Any other is relayed at once. */
  private leaveGreeting(relay: Relay, awaited: FirstBytes | null): void {
    const { state } = this;
    if (state.name !== 'greeting' || state.relay !== relay || this.isGone) return;
    if (awaited !== null && awaited.bytes === undefined) return;
    if (awaited !== null && !relay.isGreeted) state.route.requests.reported();
    else if (awaited === null || !this.handOver(state.route, relay)) {
      this.first?.stop();
      this.enter({ ...state, name: 'relaying' });
      relay.passRequests();
    }
  }

  /** The node has ended the connection. */
  private end(route: Route, ending: Ending): void {
    const { context, socket } = this;
    invariant(this.state.route === route, 'a node ended a connection that it did not have');
    if (typeof ending === 'object' && ending.mayBeLeaving) route.check.expire();
    if (ending === 'declined') {
      this.declined.add(route);
      this.choose();
      return;
    }
    if (socket.readable && ending !== 'left') context.incidents.wakeReader();
    this.close(context.host.nowMs() - (typeof ending === 'object' ? ending.replyAgeMs : 0));
    if (ending === 'left') socket.destroy();
    else if (ending !== 'reset') closeGently(socket, context.host, '', DRAIN_TIMES.readMs);
    else {
      // The replies that have arrived leave first, as far as the system takes them.
      while (socket.writableCorked > 0) socket.uncork();
      socket.resetAndDestroy();
    }
  }
}
