/** Turns the messages that a Paxos core sends and handles into the facts of a table of ballots. Without followers, it is not called. */

import { describedWrite } from '../../../../base/resp/catalog/catalog.js';
import { scriptTraits } from '../../../../base/resp/catalog/scripts.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { shownBallot } from '../../../../contracts/members/proxy-name.js';
import {
  type BallotAnswer,
  type BallotFact,
  KEY_LENGTH_MAX,
  type Obstacle,
  type Phase,
  type Purpose,
  type Vote,
} from '../../../../contracts/trace/ballots/ballot-fact.js';
import { votersOf } from '../../../../protocols/consensus/quorum.js';
import { isSameBallot } from '../../../../protocols/paxos/ballot.js';
import type { PaxosCore } from '../../../../protocols/paxos/core.js';
import type {
  Accept,
  Accepted,
  PaxosMessage,
  Prepare,
  PromiseGiven,
  Rejected,
} from '../../../../protocols/paxos/messages.js';
import type { Acceptance, RegisterValue } from '../../../../protocols/paxos/register.js';
import type { SingleCommand } from '../../../store/command.js';
import { INTERNAL_DATABASE } from '../../../store/keyspace/keyspace.js';
import type { BallotFollower, Ballots } from '../../contract/ballots.js';
import { shownValue } from '../../contract/traced-message.js';

type Request = Prepare | Accept;
type Answer = PromiseGiven | Accepted | Rejected;

export class BallotFeed implements Ballots {
  private readonly followers = new Set<BallotFollower>();
  /** A request goes to each acceptor in a message of its own, but is one fact. */
  private sent: Request | null = null;
  /** A refusal leaves at once, so it answers the request that was handled last. */
  private handled: Phase = 'prepare';

  /** `commandOf` returns undefined for a request by which the engine deletes an expired key. */
  constructor(
    private readonly core: PaxosCore<unknown>,
    private readonly commandOf: (request: number) => SingleCommand | undefined,
  ) {}

  follow(follower: BallotFollower): () => void {
    this.followers.add(follower);
    this.core.tap = this.see;
    return () => {
      this.followers.delete(follower);
      if (this.followers.size > 0) return;
      this.core.tap = null;
      this.sent = null;
    };
  }

  lastUsed(timeMs: number): BallotFact | null {
    const key = this.core.lastKey;
    if (key === null || !isClients(key)) return null;
    const register = this.core.register(key);
    const vote = voteOf(register?.accepted ?? null);
    return {
      type: 'held',
      key: shortKey(key),
      timeMs,
      node: this.core.id,
      promised: register && shownBallot(register.promised),
      accepted: vote?.ballot ?? null,
      value: vote?.value ?? null,
      isChosen: register?.isChosen ?? false,
      isLastUsed: true,
      floor: this.floor,
    };
  }

  /** A change of the members raises the floor too, but to no ballot of a node. */
  private get floor(): string | undefined {
    const { floor } = this.core;
    return floor === null || floor.nodeId === '' ? undefined : shownBallot(floor);
  }

  private readonly see = (message: PaxosMessage, isSent: boolean): void => {
    if (!('key' in message) || !isClients(message.key)) return;
    if (message.type !== 'prepare' && message.type !== 'accept') this.seeAnswer(message, isSent);
    else if (isSent) this.seeRequest(message);
    else {
      this.handled = message.type;
      for (const follower of this.followers) follower.onLoad?.();
    }
  };

  private seeRequest(message: Request): void {
    const { ballot, key, type } = message;
    if (this.sent?.type === type && isSameBallot(this.sent.ballot, ballot)) return;
    this.sent = message;
    for (const follower of this.followers) {
      // A node without a vote gets no requests, so its own are its load.
      if (!this.core.hasVote) follower.onLoad?.();
      if (follower.wants?.(key, ballot, type) === false) continue;
      const { configuration } = this.core;
      const obstacles = votersOf(configuration).flatMap((node): [string, Obstacle][] => {
        const obstacle = node === this.core.id ? null : follower.obstacleTo(node);
        return obstacle === null ? [] : [[node, obstacle]];
      });
      const current = this.core.round(key);
      const round = isSameBallot(current?.ballot ?? null, ballot) ? current : null;
      const request = this.core.requestOf(message);
      const accept = type === 'accept' ? message : null;
      follower.onFact({
        type: 'request',
        key: shortKey(key),
        timeMs: follower.nowMs(),
        ballot: shownBallot(ballot),
        phase: type,
        value: accept && printable(accept.value),
        adopted: accept && voteOf(round?.newest ?? null),
        next: accept?.next ? shownBallot(accept.next) : null,
        electorates: [configuration.voters, configuration.votersOutgoing].filter(({ length }) => length > 0),
        obstacles: Object.fromEntries(obstacles),
        isBackground: request === null,
        floor: this.floor,
        ...(round && {
          purpose: request === null ? 'upkeep' : purposeOf(this.commandOf(request)),
          isUnchanged: accept?.value.state === (round.newest?.value.state ?? null),
          skipsPrepare: round.skipsPrepare,
        }),
      });
    }
  }

  private seeAnswer(message: Answer, isSent: boolean): void {
    const { ballot, from, key, to, type } = message;
    if (!isSent && from === to) return;
    const phase =
      type === 'promise' ? 'prepare' : type === 'accepted' ? 'accept' : isSent ? this.handled : null;
    for (const follower of this.followers) {
      if (follower.wants?.(key, ballot, null) === false) continue;
      follower.onFact({
        type: 'answer',
        key: shortKey(key),
        timeMs: follower.nowMs(),
        ballot: shownBallot(ballot),
        phase,
        node: from,
        answer: answerOf(message),
        floor: this.floor,
      });
    }
  }
}

/** Locks, scripts and the members have registers too, but those are no keys. */
function isClients(key: string): boolean {
  return key.charCodeAt(0) < INTERNAL_DATABASE;
}

function purposeOf(command: SingleCommand | undefined): Purpose {
  if (command === undefined) return 'expiry';
  const [name = '', , , ...options] = command.arguments;
  if (name === 'SET' && options.join(' ') === 'NX GET') return 'proposal';
  const isRead = scriptTraits(name)?.isReadOnly ?? describedWrite(name) === undefined;
  return isRead ? 'read' : 'write';
}

function shortKey(key: string): string {
  const half = KEY_LENGTH_MAX / 2;
  return key.length > KEY_LENGTH_MAX ? `${key.slice(0, half)}...${key.slice(-half)}` : key;
}

function answerOf(message: Answer): BallotAnswer {
  if (message.type === 'promise') return { type: 'promise', carried: voteOf(message.accepted) };
  if (message.type === 'accepted') return { type: 'accepted', isNextPromised: message.nextPromised };
  return { type: 'refusal', promised: message.promised && shownBallot(message.promised) };
}

function voteOf(acceptance: Acceptance | null): Vote | null {
  return acceptance && { ballot: shownBallot(acceptance.ballot), value: printable(acceptance.value) };
}

function printable(value: RegisterValue): string | null {
  const shown = shownValue(value);
  return shown === null ? null : toPrintable(shown);
}
