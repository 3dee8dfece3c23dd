/**
 * The way in, for the ports of the nodes and of the endpoint:
 *
 * 1. Accept the link, and look at its first bytes.
 * 2. Check the owner, unless a password decides.
 * 3. Shake hands, if the cluster has TLS.
 * 4. Serve the client, or refuse it with its reason.
 *
 * The owner comes before the handshake, because the endpoint hands a socket over between these two steps. Its node goes on with `takeOver`.
 */

import type { Link } from '../../base/host/link.js';
import type { Scheduler } from '../../base/host/scheduler.js';
import { closeGently } from './close-gently.js';
import { FirstBytes } from './first-bytes.js';
import { checkOwner, type Owners, UNKNOWN_USER } from './owner-check.js';
import type { Refusals } from './refusals.js';

/** How many clients the system keeps until a port accepts them. Any further one would have to try again a second later. */
export const BACKLOG = 4096;
/** A client that is silent for this long goes on without its first bytes. */
const FIRST_BYTES_MS = 50;

export interface Handshakes {
  /** All input of `link` must still be unread. Null: the handshake has failed, and the link is closed. */
  accept(link: Link): Promise<Link | null>;
}

export interface AdmissionDependencies {
  readonly scheduler: Scheduler;
  readonly refusals: Refusals;
  /** Null if a password decides. */
  owners(): Owners | null;
  /** Null without TLS. */
  tls(): Handshakes | null;
  /** All that a client is sent who is not the owner. */
  deniedLine(reason: string): string;
  /** The reply that anybody gets for these first bytes, if there is one. */
  publicReply?(first: Buffer): string | undefined;
}

export class Admission {
  constructor(private readonly dependencies: AdmissionDependencies) {}

  /** All steps. Resolves with the link to serve, whose input is unread and may be paused. Null: the client has left or was refused. */
  async admit(link: Link): Promise<Link | null> {
    const first = await this.checkIn(link);
    return first && this.shakeHands(link, first);
  }

  /** The steps before the handshake. Null: the client has left, or has had its answer. */
  async checkIn(link: Link): Promise<FirstBytes | null> {
    const { dependencies } = this;
    const { publicReply, refusals, scheduler } = dependencies;
    const owners = dependencies.owners();
    // The link closes after an error, and that is handled.
    link.on('error', () => undefined);
    const first = new FirstBytes(link, scheduler);
    const bytes = owners === null && !publicReply ? undefined : await first.within(FIRST_BYTES_MS);
    if (link.destroyed) return null;
    const reply = bytes && publicReply?.(bytes);
    if (reply !== undefined) {
      closeGently(link, scheduler, reply);
      return null;
    }
    const reason = owners && (await checkOwner(link, first, owners));
    if (reason === null) return link.destroyed ? null : first;
    // A client that has closed its socket cannot read the refusal, so only the log can explain it.
    const advice = reason === UNKNOWN_USER ? '; a client must wait for its first reply before it closes' : '';
    if (first.bytes !== undefined) refusals.note(reason + advice);
    await this.refuse(link, first, dependencies.deniedLine(reason));
    return null;
  }

  /** The steps that are left for a socket from the endpoint, which has read `first` from it. */
  takeOver(socket: Link, first: Buffer): Promise<Link | null> {
    socket.on('error', () => undefined);
    socket.pause().unshift(first);
    return this.shakeHands(socket, null);
  }

  async shakeHands(link: Link, first: FirstBytes | null): Promise<Link | null> {
    first?.stop();
    const tls = this.dependencies.tls();
    const secure = tls === null ? link : await tls.accept(link);
    return secure === null || secure.destroyed ? null : secure.on('error', () => undefined);
  }

  /** The handshake comes first, so that the client can read `line`. */
  async refuse(link: Link, first: FirstBytes | null, line: string): Promise<void> {
    const secure = await this.shakeHands(link, first);
    if (secure !== null) closeGently(secure, this.dependencies.scheduler, line);
  }
}
