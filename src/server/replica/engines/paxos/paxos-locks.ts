/**
 * Locks under Paxos. A node watches what its own acceptor accepts. That may be outdated, or never be chosen, so it only
 * starts the timers of leases and tells waiting clients when to read. Every node ends the leases that it finds to be over.
 *
 * A member without a vote has no acceptor, so it watches the results of its own rounds instead. The acceptors tell it of the other
 * changes. Their notices start no timers: if the next one were lost, nothing would stop such a timer.
 */

import type { BinaryString } from '../../../../base/resp/reply.js';
import { type Requester, singleCommand } from '../../../store/command.js';
import { INTERNAL_DATABASE } from '../../../store/keyspace/keyspace.js';
import { GroupCommand } from '../../../store/locks/handlers.js';
import { decodeLock } from '../../../store/locks/lock.js';
import { GROUP_KEYS, groupKeyOf } from '../../../store/locks/lock-group.js';
import { SingleKeyMachine, type SingleKeyResult } from '../../../store/single-key.js';
import type { Answer } from '../../contract/engine.js';
import { WITHDRAWN } from '../../contract/error-replies.js';
import { isLeftBehind } from '../../contract/host.js';
import type { LockChanged } from '../../contract/notice.js';
import { LeaseTimers } from '../../shared/locks/lease-timers.js';
import { ReplicatedLocks } from '../../shared/locks/replicated-locks.js';
import type { PaxosParts } from './paxos-parts.js';
import { registerOf } from './register-table.js';

/** An acceptor may miss a change, so the locks that clients wait for are also read this often. */
const POLL_MS = 500;

/** Changes a register by a round of Paxos. */
type Decide = (register: string, change: (state: string | null) => SingleKeyResult, answer: Answer) => void;

export interface LockDecisions {
  readonly read: Decide;
  /** A read that avoids the round if it can. */
  readonly probe: Decide;
  /** It may refuse. */
  readonly write: Decide;
}

export class PaxosLocks {
  readonly locks: ReplicatedLocks;
  private readonly machine = new SingleKeyMachine();
  private readonly timers: LeaseTimers;
  /** The text of each lock that the acceptor had last, by group and name. */
  private readonly seen = new Map<BinaryString, ReadonlyMap<BinaryString, BinaryString>>();
  /** The groups that the acceptor has accepted since. */
  private readonly accepted = new Set<BinaryString>();
  /** Without a vote: the states of the groups that this node has proposed since. */
  private readonly proposed = new Map<BinaryString, string | null>();
  /** The locks whose leases are being shortened. Without a majority, further requests would pile up. */
  private readonly shortening = new Set<BinaryString>();
  private polledMs = 0;

  constructor(
    private readonly parts: Pick<PaxosParts, 'core' | 'host' | 'registers'>,
    private readonly decisions: LockDecisions,
  ) {
    const { host, registers } = parts;
    this.timers = new LeaseTimers(host);
    this.locks = new ReplicatedLocks(
      {
        read: (words, answer, isProbe) =>
          this.decide(isProbe ? decisions.probe : decisions.read, words, answer),
        write: (words, answer, requester) => this.decide(decisions.write, words, answer, requester),
      },
      host,
    );
    registers.onInternalSet((key) => {
      if (GROUP_KEYS.includes(key)) this.accepted.add(key);
    });
    if (registers.database(INTERNAL_DATABASE) !== null)
      for (const key of GROUP_KEYS) this.look(key, this.acceptedState(key), true);
  }

  /** Call it in every turn. */
  lookAtAccepted(): void {
    if (this.accepted.size + this.proposed.size === 0) return;
    const states = new Map(this.proposed);
    for (const key of this.accepted) states.set(key, this.acceptedState(key));
    this.proposed.clear();
    this.accepted.clear();
    for (const [key, state] of states) this.look(key, state, false);
  }

  noticed({ name, text }: LockChanged): void {
    this.locks.waits.changed(name, decodeLock(text), false);
  }

  /** For how long `tick` has nothing to do. */
  get quietMs(): number {
    return Math.min(this.timers.quietMs, this.polledMs + POLL_MS - this.parts.host.nowMs());
  }

  tick(): void {
    for (const words of this.timers.takeDue()) {
      const [, name = ''] = words;
      if (this.shortening.has(name)) continue;
      this.shortening.add(name);
      this.decide(this.decisions.write, words, () => void this.shortening.delete(name));
    }
    const nowMs = this.parts.host.nowMs();
    if (nowMs - this.polledMs < POLL_MS) return;
    this.polledMs = nowMs;
    this.locks.waits.missed();
  }

  /** Leases that are over end in the same change, so none of them is granted or renewed. */
  private decide(
    decide: Decide,
    words: readonly BinaryString[],
    answer: Answer,
    requester?: Requester,
  ): void {
    const { core, host } = this.parts;
    const [command, name = ''] = words;
    const isAboutGroup = command === GroupCommand.List || command === GroupCommand.Floor;
    const key = isAboutGroup ? name : groupKeyOf(name);
    const change = (state: string | null): SingleKeyResult => {
      if (isLeftBehind(host, core.id, requester?.generation)) return { state, reply: WITHDRAWN };
      const ending = isAboutGroup ? null : this.timers.ending(name);
      const result = this.run(ending === null ? state : this.run(state, ending).state, words);
      if (!core.hasVote && !isAboutGroup) this.proposed.set(key, result.state);
      return result;
    };
    decide(registerOf(INTERNAL_DATABASE, key), change, answer);
  }

  private acceptedState(key: BinaryString): string | null {
    return this.parts.registers.get(registerOf(INTERNAL_DATABASE, key))?.accepted?.value.state ?? null;
  }

  private look(key: BinaryString, state: string | null, isInherited: boolean): void {
    const { core, host } = this.parts;
    const { reply } = this.run(state, [GroupCommand.List, key]);
    const texts = new Map(reply as [BinaryString, BinaryString][]);
    const before = this.seen.get(key);
    this.seen.set(key, texts);
    const learners = core.hasVote && !isInherited ? core.configuration.learners : [];
    const changed = (name: BinaryString, text: BinaryString | null): void => {
      const lock = decodeLock(text);
      this.timers.see(name, lock, isInherited);
      this.locks.waits.changed(name, lock, false);
      for (const to of learners)
        host.send(to, { type: 'notice', message: { type: 'lockChanged', name, text } });
    };
    for (const [name, text] of texts) if (text !== before?.get(name)) changed(name, text);
    for (const name of before?.keys() ?? []) if (!texts.has(name)) changed(name, null);
  }

  private run(state: string | null, words: readonly BinaryString[]): SingleKeyResult {
    return this.machine.run(state, singleCommand(words), this.parts.host.wallMs());
  }
}
