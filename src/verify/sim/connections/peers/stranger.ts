/** A program at the peer port of a node that is no member. Unless it knows the secret, it must stay out. In no case may it harm the node. */

import { EventLoop } from '../../../../base/host/event-loop.js';
import type { Link } from '../../../../base/host/link.js';
import type { Random } from '../../../../base/random/random.js';
import type { MemberAddress } from '../../../../protocols/consensus/types.js';
import { FRAME_LENGTH_BYTES } from '../../../../server/peers/frames/frame-codec.js';
import { DialerHandshake } from '../../../../server/peers/handshake/dialer-handshake.js';
import {
  HandshakeError,
  handshakeMessage,
  NONCE_BYTES,
  WELCOME,
} from '../../../../server/peers/handshake/handshake.js';
import { FLOOR_OFFER, OWN_OFFER } from '../../../../server/peers/handshake/offer.js';
import { LinkFaults } from '../../../../server/peers/link-faults.js';
import { PeerTransport } from '../../../../server/peers/peer-transport.js';
import {
  DEFAULT_TRANSPORT_LIMITS,
  type TransportOptions,
} from '../../../../server/peers/transport-options.js';
import { ViolationError } from '../../violation.js';
import type { Loopback } from '../links/loopback.js';
import { addressesOf, CLUSTER_ID, type Machine, Program } from '../machine.js';
import type { FrameWatch } from './frame-watch.js';
import { CLUSTER_SECRET, hostAndPort } from './transport-host.js';

/** A simulated node keeps this many unproven connections besides those of its peers. */
export const CROWD_MAX = 8;
const FIRST_PORT = 7700;
/** Longer than a handshake or half a frame may take. */
const STAY_MS = 2500;
/** A guest keeps the cluster version from rising, so it leaves soon. */
const GUEST_STAY_MS = 200;
const ATTEMPTS = 12;
const ATTEMPT_GAP_MS = 10;
const OTHER_SECRET = 'cd'.repeat(32);
const OTHER_PROTOCOLS = [
  '*1\r\n$4\r\nPING\r\n',
  'GET / HTTP/1.1\r\n\r\n',
  '\x16\x03\x01',
  '\xff\xfe',
  '\0\0',
  '\0',
];

const ignore = (): void => {};

export class Stranger {
  private readonly program: Program;
  private readonly random: Random;
  private readonly self: MemberAddress;
  private readonly target: MemberAddress;

  constructor(
    private readonly machine: Machine,
    private readonly loopback: Loopback,
    private readonly frames: FrameWatch,
    place: number,
  ) {
    const id = `stranger${place + 1}`;
    this.program = new Program(machine, id);
    this.random = machine.random.of(id);
    this.self = { id, host: '127.0.0.1', clientPort: 1, peerPort: FIRST_PORT + place };
    this.target = this.random.pick(addressesOf(machine.plan));
  }

  visit(): void {
    const { program, random, self, target } = this;
    const member = { ...self, id: random.pick(this.machine.plan.nodes) };
    const visits = [
      () => this.runTransport({ self: member, secret: OTHER_SECRET }),
      () => this.runTransport({ self: member, clusterId: 'another' }),
      () => this.runTransport({}, { ...target, id: 'nobody' }),
      () => this.repeat(() => this.connect().write(random.pick(OTHER_PROTOCOLS), 'latin1')),
      () => this.repeat(() => this.connect().write(this.damagedHello())),
      () => this.repeat(() => this.guessProof(member)),
      () => this.repeat(() => this.connect(), 3 * CROWD_MAX),
      () => this.repeat(() => this.sendAsGuest(this.damagedFrame())),
      () => this.repeat(() => this.sendAsGuest(this.damagedFrame())),
    ];
    program.process.plan(0, random.pick(visits));
    program.process.plan(STAY_MS, () => program.end());
  }

  private repeat(attempt: () => void, count = ATTEMPTS): void {
    for (let at = 0; at < count; at += 1) this.program.process.plan(at * ATTEMPT_GAP_MS, attempt);
  }

  private connect(): Link {
    const { host, peerPort } = this.target;
    return this.loopback.connect(this.program.process, { host, port: peerPort }).on('error', ignore).resume();
  }

  private handshakeAs(from: MemberAddress, offer = OWN_OFFER): DialerHandshake {
    const hello = { clusterId: CLUSTER_ID, from, to: this.target.id };
    return new DialerHandshake(CLUSTER_SECRET, offer, hello, this.program.host.randomBytes);
  }

  /** A node that was set up wrongly. */
  private runTransport(wrong: Partial<TransportOptions>, target = this.target): void {
    const { host, process } = this.program;
    const transport = new PeerTransport({
      ...hostAndPort(this.loopback, process, this.self.peerPort, this.random),
      self: this.self,
      clusterId: CLUSTER_ID,
      secret: CLUSTER_SECRET,
      faults: new LinkFaults(this.random.next),
      log: { warn: ignore, error: ignore },
      loop: new EventLoop(host.defer, host.nowMs),
      offer: OWN_OFFER,
      clusterVersion: { inForce: FLOOR_OFFER.clusterVersion, raise: ignore },
      limits: DEFAULT_TRANSPORT_LIMITS,
      ...wrong,
    });
    const letIn = (): never => this.letIn();
    transport.setMembers([target], []);
    transport
      .listen({
        frame: letIn,
        partialFrame: letIn,
        lifeSign: letIn,
        peerUp: letIn,
        peerConnected: letIn,
        peerDisconnected: letIn,
        peerDown: letIn,
        removed: letIn,
        leaderEnded: letIn,
      })
      .catch(this.program.failed);
  }

  private guessProof(member: MemberAddress): void {
    const link = this.connect();
    const welcome = handshakeMessage(Uint8Array.of(WELCOME));
    let received = Buffer.alloc(0);
    link.write(this.handshakeAs(member).opening);
    link.once('data', () => link.write(handshakeMessage(this.program.host.randomBytes(NONCE_BYTES))));
    link.on('data', (chunk) => {
      received = Buffer.concat([received, chunk]);
      if (received.subarray(-welcome.length).equals(welcome)) this.letIn();
    });
  }

  /** It knows the secret. Sometimes it offers less than the cluster may have in force. */
  private sendAsGuest(frame: Buffer): void {
    const link = this.connect();
    const handshake = this.handshakeAs(this.self, this.random.chance(0.1) ? FLOOR_OFFER : OWN_OFFER);
    link.write(handshake.opening);
    link.on('data', (chunk) => {
      try {
        const step = handshake.take(chunk);
        if (step === 'welcome') link.removeAllListeners('data').write(frame);
        else if (Buffer.isBuffer(step)) link.write(step);
      } catch (error) {
        if (!(error instanceof HandshakeError)) throw error;
      }
    });
    this.program.process.plan(GUEST_STAY_MS, () => link.destroy());
  }

  private damagedHello(): Buffer {
    const { opening } = this.handshakeAs(this.self);
    if (this.random.chance(0.1)) return Buffer.concat([opening, opening]);
    return handshakeMessage(this.damaged(opening.subarray(2), 0));
  }

  /** The kind stays, so that the frame does not become an announcement, which the node would believe. */
  private damagedFrame(): Buffer {
    const { random } = this;
    const samples = [...this.frames.samples.values()];
    if (samples.length === 0 || random.chance(0.1))
      return Buffer.alloc(FRAME_LENGTH_BYTES, random.pick([0, 255]));
    const content = this.damaged(random.pick(samples).subarray(FRAME_LENGTH_BYTES), 1);
    const length = Buffer.alloc(FRAME_LENGTH_BYTES);
    length.writeUInt32LE(content.length);
    return Buffer.concat([length, content]);
  }

  /** Cuts the bytes short, adds one or changes one, behind the first `intact` ones. */
  private damaged(bytes: Buffer, intact: number): Buffer {
    const { random } = this;
    const at = random.integer(intact, bytes.length);
    const byte = Buffer.of(random.pick([0, 1, 127, 255, random.integer(0, 255)]));
    const rest = random.chance(0.3) ? [] : [byte, bytes.subarray(at + 1)];
    return Buffer.concat([bytes.subarray(0, at), ...rest]);
  }

  private letIn(): never {
    throw new ViolationError('strangers stay out', `${this.target.id} let ${this.self.id} in`);
  }
}
