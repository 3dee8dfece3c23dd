/**
 * How much a Paxos cluster holds. A voter counts its own registers. A member without a vote has none, yet it has to enforce
 * `max-memory`, stop at a full disk and answer INFO. So each acceptor sends it its figures, and it takes their median, which one acceptor
 * that is away or has missed keys cannot distort.
 *
 * Changed figures leave ahead of the next answer to that member, so they include every write that it has acknowledged. Other changes wait
 * for a tick.
 */

import type { Reply } from '../../../../base/resp/reply.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { WriteAheadLog } from '../../../wal/log/write-ahead-log.js';
import type { Figures } from '../../contract/notice.js';
import type { PaxosParts } from './paxos-parts.js';
import { RegisterIndex } from './register-index.js';

/** A message may be lost, and times to live run down. So unchanged figures are repeated after this long. */
const REPEAT_MS = 1000;

interface Sent {
  readonly atMs: number;
  /** See `RegisterTable.changes`. */
  readonly changes: number;
  readonly isShortOfRoom: boolean;
}

export class AcceptorFigures {
  private readonly index: RegisterIndex;
  private sent: Sent | null = null;
  private readonly received = new Map<NodeId, Figures>();
  /** What every write asks for; null if it has to be computed again. */
  private limits: { readonly dataBytes: number; readonly fullNode: NodeId | null } | null = null;

  constructor(
    private readonly parts: Pick<PaxosParts, 'core' | 'host' | 'registers' | 'turns'>,
    private readonly wal: Pick<WriteAheadLog, 'isShortOfRoom'>,
  ) {
    this.index = new RegisterIndex(parts.registers);
  }

  /** The memory that the registers take. */
  get dataBytes(): number {
    return this.parts.core.hasVote ? this.parts.registers.dataBytes : this.ofAcceptors().dataBytes;
  }

  /** The node whose disk has no room for new writes; null if they can go on. Those that were accepted still fit. */
  get fullNode(): NodeId | null {
    const { core } = this.parts;
    if (this.wal.isShortOfRoom) return core.id;
    return core.hasVote ? null : this.ofAcceptors().fullNode;
  }

  get expiredKeys(): number {
    const { core, registers } = this.parts;
    return core.hasVote ? registers.expiredKeys : this.median(({ expiredKeys }) => expiredKeys);
  }

  /** The number of keys in all databases. */
  get keyCount(): number {
    const { core, host } = this.parts;
    if (core.hasVote) return this.index.countAt(host.wallMs());
    return this.median(({ databases }) => databases.reduce((sum, { keys }) => sum + keys, 0));
  }

  /** The reply to `KEYSPACE_READ`. */
  ofDatabase(number: number): Reply {
    const { core, host } = this.parts;
    if (core.hasVote) return this.index.figures(number, host.wallMs());
    return (['keys', 'expires', 'averageLeftMs'] as const).map((field) =>
      this.median(({ databases }) => databases.find(({ database }) => database === number)?.[field] ?? 0),
    );
  }

  /** When the next key expires on another node's acceptor; Infinity if none does, or if this node has a vote. */
  nextExpiryMsAt(node: NodeId): number {
    const figures = this.parts.core.hasVote ? undefined : this.received.get(node);
    return figures?.nextExpiryMs ?? Number.POSITIVE_INFINITY;
  }

  /** For how long nothing has to be sent, unless the figures change. */
  get quietMs(): number {
    const { core, host } = this.parts;
    if (core.configuration.learners.length === 0 || !core.isEstablished) return Number.POSITIVE_INFINITY;
    return this.sent === null || this.hasChanged ? 0 : this.sent.atMs + REPEAT_MS - host.nowMs();
  }

  tick(): void {
    if (this.quietMs > 0) return;
    this.send();
    this.parts.turns.wake();
  }

  /** Call it before each message of the core leaves. */
  precede(to: NodeId): void {
    const { core } = this.parts;
    if (this.hasChanged && core.configuration.learners.includes(to) && core.isEstablished) this.send();
  }

  receive(from: NodeId, figures: Figures): void {
    this.received.set(from, figures);
    this.limits = null;
  }

  /** The peer may have started again, and then knows no figures. */
  peerUp(peer: NodeId): void {
    if (!this.parts.core.configuration.learners.includes(peer)) return;
    this.sent = null;
    this.parts.turns.wake();
  }

  peerDown(peer: NodeId): void {
    this.received.delete(peer);
    this.limits = null;
  }

  private get hasChanged(): boolean {
    const { sent } = this;
    return sent?.changes !== this.parts.registers.changes || sent.isShortOfRoom !== this.wal.isShortOfRoom;
  }

  private send(): void {
    const { core, host, registers } = this.parts;
    const { changes, dataBytes, expiredKeys, nextExpiryMs } = registers;
    const { isShortOfRoom } = this.wal;
    const databases = this.index.allFigures(host.wallMs());
    const message: Figures = {
      type: 'figures',
      dataBytes,
      isShortOfRoom,
      expiredKeys,
      nextExpiryMs,
      databases,
    };
    this.sent = { atMs: host.nowMs(), changes, isShortOfRoom };
    for (const learner of core.configuration.learners) host.send(learner, { type: 'notice', message });
  }

  /** A full disk stops the writes only if those with room are no quorum. */
  private ofAcceptors(): NonNullable<AcceptorFigures['limits']> {
    if (this.limits !== null) return this.limits;
    const { core } = this.parts;
    const whose = (isShort: boolean): readonly NodeId[] =>
      core.nodes.filter((node) => this.received.get(node)?.isShortOfRoom === isShort);
    const fullNode = core.isQuorum(whose(false)) ? null : (whose(true)[0] ?? null);
    this.limits = { dataBytes: this.median(({ dataBytes }) => dataBytes), fullNode };
    return this.limits;
  }

  /** Of two in the middle, it is the higher one, because an acceptor that was away lacks keys. */
  private median(valueIn: (figures: Figures) => number): number {
    const values = this.parts.core.nodes
      .flatMap((node) => this.received.get(node) ?? [])
      .map(valueIn)
      .sort((one, other) => one - other);
    return values[Math.floor(values.length / 2)] ?? 0;
  }
}
